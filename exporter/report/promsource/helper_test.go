package promsource

import (
	"context"
	"io"
	"math"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// inDecember returns a time in December 2026, in UTC. For example, 7.5 is noon on 7 December.
func inDecember(day float64) time.Time {
	return time.Date(2026, 12, 0, 0, 0, int(math.Round(day*24*3600)), 0, time.UTC)
}

func decemberRange(from, to float64) timetext.TimeRange {
	return timetext.TimeRange{From: inDecember(from), To: inDecember(to)}
}

func parsePeriod(t *testing.T, from, to, zone string) report.Period {
	t.Helper()
	location, err := time.LoadLocation(zone)
	require.NoError(t, err)
	p, err := report.ParsePeriod(from, to, inDecember(1), location)
	require.NoError(t, err)
	return p
}

// simulated returns the events of a shop and a bank from 20 March 2026.
func simulated(days int, perHour float64) *report.Events {
	start := time.Date(2026, 3, 20, 0, 0, 0, 0, time.UTC)
	end := start.AddDate(0, 0, days)
	bots := []simulate.Bot{{Name: "shop"}, {Name: "bank", Role: simulate.Bank}}
	return &report.Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
		sim := simulate.New(simulate.Config{Seed: 3, Start: start, ChatsPerHour: perHour, Bots: bots})
		for at, e := sim.Next(); at.Before(end); at, e = sim.Next() {
			set.Apply(at.UnixNano(), e, nil)
		}
		return end, nil
	}}
}

// watchedSource passes each result of a source to a function, which may change it.
type watchedSource struct {
	report.Source
	onResult func(*report.Result)
}

func (s watchedSource) Read(ctx context.Context, q *report.Query) (*report.Result, error) {
	result, err := s.Source.Read(ctx, q)
	if err == nil {
		s.onResult(result)
	}
	return result, err
}

func makeReport(t *testing.T, source report.Source, o report.Options) *report.Report {
	t.Helper()
	r, err := report.Make(t.Context(), source, o)
	require.NoError(t, err)
	return r
}

func render(t *testing.T, write func(io.Writer) error) string {
	t.Helper()
	var text strings.Builder
	require.NoError(t, write(&text))
	return text.String()
}
