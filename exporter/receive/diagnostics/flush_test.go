package diagnostics

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

func TestSummariesAreTwoSecondsApartAndASuccessResetsTheBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		tracker := New(nil, time.Now)
		change := func() { tracker.Translated(&traces.Outcome{Turns: []turns.Summary{{Service: "shop"}}}) }
		change()
		start := time.Now()
		ctx, cancel := context.WithTimeout(t.Context(), 100*time.Second)
		defer cancel()
		var seconds []float64
		tracker.Run(ctx, slog.New(slog.DiscardHandler), func(attempt context.Context, _ *tracesummary.Summary) error {
			deadline, _ := attempt.Deadline()
			require.Equal(t, 2*time.Second, time.Until(deadline))
			seconds = append(seconds, time.Since(start).Seconds())
			change()
			if len(seconds) == 2 {
				return nil
			}
			return errors.New("no stream")
		})
		require.Equal(t, []float64{1, 3, 5, 7, 9, 69}, seconds)
	})
}

func TestBusyServicesTakeTurnsToPublish(t *testing.T) {
	s := newSimulation(t)
	for range 4 {
		for i := range 4 * maxPerFlush {
			s.Translated(&traces.Outcome{Turns: []turns.Summary{{Service: fmt.Sprint(i)}}})
		}
		s.wait(time.Second)
	}
	require.Len(t, s.board.Reports(s.now), 4*maxPerFlush)
}

func TestBusyServicePublishesEachNewFindingPromptly(t *testing.T) {
	for name, r := range map[string]*tracesummary.Report{
		"chat mode": {Summary: tracesummary.Summary{ChatMode: tracesummary.ChatsEnabled}},
		"pass":      {Summary: tracesummary.Summary{Evidence: map[tracesummary.Check]tracesummary.Evidence{tracesummary.NoUser: {LastPass: 1}}}},
		"warning":   {Warnings: []tracesummary.Warning{{Problem: "no user"}}},
	} {
		log := slog.New(slog.DiscardHandler)
		d := delivery{published: trialSummaries, attemptedAt: epoch}
		d.update(&tracesummary.Report{}, log)
		d.publishedFindings = d.findings
		require.False(t, d.isDue(epoch.Add(promptInterval)), name)
		d.update(r, log)
		require.True(t, d.isDue(epoch.Add(promptInterval)), name)
	}
}
