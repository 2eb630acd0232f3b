package report

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// HistorySource is a Source that reads the history that the exporter records. Its cost depends on the number of days
// and series, but not on the number of events.
type HistorySource struct {
	Files    []history.File // in any order
	Settings session.Config // the exporter's current settings
	Warnings []string       // for Report.Warnings
	List     *stream.Cursor // the exporter's position in a list of streams, or nil

	// Live says that the files come from a running exporter that has caught up, rather than from a checkpoint.
	Live bool
	// Recount says which days are not corrected yet.
	Recount history.Recount

	// Counted, if set, saves a search of the files outside the periods for a signal that a bot has never sent.
	Counted func() Counted

	// OnDamage, if set, is called for each file that cannot be read. The report treats its time as missing.
	OnDamage func(history.Label, error)
}

// Read implements Source.
func (h *HistorySource) Read(ctx context.Context, q *Query) (*Result, error) {
	files := history.Select(h.Files)
	if len(files) == 0 {
		return nil, ErrNoEvents
	}
	q.AdaptTo(Capabilities{Coverage: coverageOf(files), Resolution: history.Resolution, CountsUsers: true})
	r := newHistoryReader(h, q)
	r.start = files[0].From
	r.result.Warnings = append(r.result.Warnings, h.Recount.Warnings(q.Previous.From, q.Period.To, q.Period.From.Location())...)
	// Later days can still have visits, ratings and acceptances that belong to the period. The newest day has all bots and channels.
	s := &h.Settings
	reach := max(s.FeedbackWindow, s.RecontactWindow+s.MaxPast, session.CaseWindow+s.LongestTimeout())
	needed := streamRange(timetext.TimeRange{From: q.Previous.From, To: q.Period.To.Add(reach)})
	var intact, skipped []history.File
	for i, f := range files {
		isNeeded := f.Overlaps(needed) || i == len(files)-1
		if !isNeeded {
			skipped = append(skipped, f)
		}
		if !isNeeded || r.readFile(f) {
			intact = append(intact, f)
		}
		if err := cmp.Or(ctx.Err(), r.evaluator.err()); err != nil {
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
	r.findSenders(skipped)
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
