package report

import (
	"io"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestStreamIsReplayedOnlyIfItGivesABetterReport(t *testing.T) {
	const never = 0
	justAfter := inDecember(12).Add(config.Defaults().CheckpointInterval) // the history ends on 12 December at midnight
	for name, c := range map[string]struct {
		from, to    string
		now         time.Time
		live        bool
		missedUntil int64
		latestStart float64 // the last day of December on which the stream may start
	}{
		"complete":                 {from: "2026-12-10 12:00", to: "2026-12-11 12:00", now: justAfter, latestStart: never},
		"lacks one interval":       {from: "1d", now: justAfter, latestStart: 7},
		"lacks the last hour":      {from: "1d", now: justAfter.Add(time.Hour), latestStart: 10},
		"lacks the whole period":   {from: "1d", now: inDecember(13.5), latestStart: 12},
		"live with a backlog":      {from: "1d", now: justAfter, live: true, latestStart: never},
		"chosen times":             {from: "2026-12-11 09:10", to: "2026-12-11 10:00", now: justAfter, latestStart: 11},
		"other time zone":          {from: "1d", now: justAfter.In(time.FixedZone("", 3600)), live: true, latestStart: 10},
		"period is unfilled":       {from: "1d", now: justAfter, live: true, missedUntil: inDecember(11.5).UnixNano(), latestStart: 11},
		"previous one is unfilled": {from: "1d", now: justAfter, live: true, missedUntil: inDecember(10.5).UnixNano(), latestStart: 10},
	} {
		t.Run(name, func(t *testing.T) {
			h := decemberHistory()
			h.Live = c.live
			h.Recount.MissedUntil = c.missedUntil
			p := periodOf(t, c.from, c.to, c.now)
			for start := 6.0; start <= 12; start++ {
				extent := stream.Extent{From: inDecember(start), Messages: 1}
				replays := h.NeedsReplay(p, func() (stream.Extent, error) { return extent, nil })
				assert.Equal(t, start <= c.latestStart, replays, "the stream starts on %v December", start)
				assert.False(t, h.NeedsReplay(p, func() (stream.Extent, error) { return extent, io.EOF }), "NATS is unreachable")
			}
		})
	}
}

func TestCheckpointWithAMissingDayYieldsToTheStreamUpToNow(t *testing.T) {
	p := periodOf(t, "1d", "", inDecember(11.5))
	extent := func() (stream.Extent, error) { return stream.Extent{From: inDecember(9), Messages: 1}, nil }
	for day, replays := range map[int]bool{8: false, 10: true} {
		h := decemberHistory()
		h.Files = slices.Delete(h.Files, day-7, day-6)
		assert.Equal(t, replays, h.NeedsReplay(p, extent), "without %d December", day)
	}
}

func TestApproximatePeriodIsReplayedOnlyIfItIsTooShortToRound(t *testing.T) {
	extent := func() (stream.Extent, error) { return stream.Extent{From: inDecember(6), Messages: 1}, nil }
	for from, replays := range map[string]bool{"1h": false, "09:10": false, "15m": false, "14m": true} {
		p := periodOf(t, from, "", inDecember(11.5).Add(time.Minute))
		assert.True(t, decemberHistory().NeedsReplay(p, extent), from)
		assert.Equal(t, replays, decemberHistory().NeedsReplay(p.Approximate(), extent), from)
	}
}
