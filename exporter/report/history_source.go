package report

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// History is a Source that reads the history that the exporter records. Its cost depends on the number of days
// and series, but not on the number of events.
type History struct {
	Files    []history.File // in any order
	Settings session.Config // the exporter's current settings
	Warnings []string       // for the HTML report

	// OnDamage, if set, is called for each file that cannot be read. The report treats its time as missing.
	OnDamage func(history.Label, error)
}

// HasDataBefore reports whether the history has data from before t that a report on the period needs.
func (h *History) HasDataBefore(t time.Time, p Period) bool {
	needed := history.Range{From: boundaryAt(p.Previous(p.TimeRange).From), To: boundaryAt(t.Add(-time.Second))}
	return needed.From < needed.To && slices.ContainsFunc(h.Files, func(f history.File) bool { return f.Overlaps(needed) })
}

// Reaches reports whether the history continues up to t.
func (h *History) Reaches(t time.Time) bool {
	return slices.ContainsFunc(h.Files, func(f history.File) bool { return f.To >= boundaryAt(t) })
}

// Suits reports whether the history can answer for p without a noticeable loss of precision. Otherwise, a report
// rounds the period, or counts users by the days of another time zone.
func (h *History) Suits(p Period) bool {
	if isMidnight(p.From) && !h.isInZone(timetext.TimeRange{From: p.Previous(p.TimeRange).From, To: p.To}) {
		return false
	}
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

// isInZone reports whether all days of s were recorded in the time zone of s.
func (h *History) isInZone(s timetext.TimeRange) bool {
	return !slices.ContainsFunc(h.Files, func(f history.File) bool {
		return f.Overlaps(streamRange(s)) && !f.InZone(s.From.Location())
	})
}

// Read implements Source.
func (h *History) Read(ctx context.Context, q *Query) (*Result, error) {
	files := history.Select(h.Files)
	if len(files) == 0 {
		return nil, ErrNoEvents
	}
	q.adaptTo(Offer{Coverage: coverageOf(files), Resolution: history.Resolution, CountsUsers: true})
	r := newHistoryReader(h, q)
	r.start = files[0].From
	// Later days can still have visits and ratings that belong to the period. The newest day has all bots and channels.
	s := &h.Settings
	needed := streamRange(timetext.TimeRange{From: q.Previous.From, To: q.Period.To.Add(max(s.FeedbackWindow, s.RecontactWindow+s.MaxPast))})
	var intact []history.File
	for i, f := range files {
		isNeeded := f.Overlaps(needed) || i == len(files)-1
		if !isNeeded || r.readFile(f) {
			intact = append(intact, f)
		}
		if err := cmp.Or(ctx.Err(), r.books.err()); err != nil {
			return nil, err
		}
	}
	if intact == nil {
		return nil, ErrNoEvents
	}
	r.result.Coverage = coverageOf(intact)
	// A damaged file at either end must look like a gap, and not like the start or the end of the history.
	first := time.Unix(0, files[0].From)
	last := time.Unix(0, files[len(files)-1].To)
	if r.result.Coverage[len(r.result.Coverage)-1].To.Before(last) {
		r.result.Coverage = append(r.result.Coverage, timetext.TimeRange{From: last, To: last})
	}
	if r.result.Coverage[0].From.After(first) {
		r.result.Coverage = slices.Insert(r.result.Coverage, 0, timetext.TimeRange{From: first, To: first})
	}
	return r.finish()
}

func streamRange(s timetext.TimeRange) history.Range {
	return history.Range{From: boundaryAt(s.From), To: boundaryAt(s.To)}
}

// coverageOf returns the time ranges that files cover, which history.Select has returned.
func coverageOf(files []history.File) (list []timetext.TimeRange) {
	for i, f := range files {
		if i > 0 && f.From <= files[i-1].To {
			list[len(list)-1].To = time.Unix(0, f.To)
		} else {
			list = append(list, timetext.TimeRange{From: time.Unix(0, f.From), To: time.Unix(0, f.To)})
		}
	}
	return list
}
