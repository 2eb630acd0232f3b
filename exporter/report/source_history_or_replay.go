package report

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// NeedsReplay reports whether the stream gives a better report on p than the history does. That is the case if the history
// is imprecise or incomplete, and the stream reaches back far enough. The function extent is called only if necessary.
func (h *HistorySource) NeedsReplay(p Period, extent func() (stream.Extent, error)) bool {
	bothPeriods := timetext.TimeRange{From: p.Previous(p.TimeRange).From, To: p.To}
	endsBefore := func(t time.Time) bool { return !h.Live && !h.Reaches(t) }
	hasGap := func() bool {
		recorded := Result{Coverage: coverageOf(history.Select(h.Files)), fromHistory: true}
		return recorded.holes(bothPeriods) != nil
	}
	var neededSince time.Time
	switch {
	case boundaryAt(p.From) < h.Recount.MissedUntil, endsBefore(p.From):
		neededSince = p.From
	case boundaryAt(bothPeriods.From) < h.Recount.MissedUntil,
		!h.isInZone(bothPeriods),
		!p.toleratesRounding() && !p.approximate,
		!h.Live && p.endsNow && hasGap(), // a replay gains both the missing days and the newest events
		endsBefore(p.To.Add(-lagTolerance(p.TimeRange))):
		neededSince = bothPeriods.From
	case endsBefore(p.To):
		neededSince = epoch // The last minutes matter less than the earlier visits, which tell new users from returning users.
	default:
		return false
	}
	e, err := extent()
	return err == nil && h.IsInStream(neededSince, e)
}

// lagTolerance returns how long before the end of s a history may end without a warning. A checkpoint is always a little old.
func lagTolerance(s timetext.TimeRange) time.Duration {
	return min(gapTolerance(s), history.Resolution)
}

// IsInStream reports whether the stream still has the events that the history has recorded since the given time.
func (h *HistorySource) IsInStream(since time.Time, e stream.Extent) bool {
	if e.Messages == 0 {
		return false
	}
	expired := streamRange(timetext.TimeRange{From: since, To: e.From.Add(-time.Second)})
	return expired.From >= expired.To || !slices.ContainsFunc(h.Files, func(f history.File) bool { return f.Overlaps(expired) })
}

// Reaches reports whether the history continues up to t.
func (h *HistorySource) Reaches(t time.Time) bool {
	return slices.ContainsFunc(h.Files, func(f history.File) bool { return f.To >= boundaryAt(t) })
}

// isInZone reports whether all days of s were recorded in the time zone of s.
func (h *HistorySource) isInZone(s timetext.TimeRange) bool {
	return !slices.ContainsFunc(h.Files, func(f history.File) bool {
		return f.Overlaps(streamRange(s)) && !f.InZone(s.From.Location())
	})
}

// Approximate returns a period that the history rounds, with a warning, instead of leaving it to a replay of the stream. It returns p
// itself if p needs no replay, or is too short to be rounded.
func (p Period) Approximate() Period {
	p.approximate = !p.toleratesRounding() && p.Length() >= history.Resolution
	return p
}

// toleratesRounding reports whether the period can be rounded to the resolution of the history without a noticeable loss.
func (p Period) toleratesRounding() bool {
	isOnStep := func(t time.Time) bool { return t.Equal(t.Truncate(history.Resolution)) }
	isWholeSteps := isOnStep(p.From) && isOnStep(p.To)
	if isWholeDays(p.requested) || isWholeSteps {
		return true
	}
	// Nobody has chosen the exact times of a period such as the last seven days.
	mayRoundStart := p.startMoves || isOnStep(p.From)
	roundingIsNegligible := gapTolerance(p.TimeRange) >= history.Resolution/2
	return p.endsNow && mayRoundStart && roundingIsNegligible
}
