package verdict

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Options select the release to judge and the chats to judge it by.
type Options struct {
	Old, New     string // versions or CloudEvents sources of the two releases; empty when comparing periods
	Bot, Channel string
	Segment      string
	From, To     time.Time // either may be zero
	Tolerances   Tolerances
}

// readAndJudge is JudgeRelease for the events that part selects. If isNeeded is not nil, it selects the ended chats to keep.
func readAndJudge(ctx context.Context, in *input.Events, o Options, part input.ReadOptions,
	isNeeded func(*chats.Record) bool) (*Result, input.ReadResult, error) {
	collector, set := NewCollector(in.Config.KPIs, o.Old, o.New)
	set.FactsOnly()
	collector.Bot = o.Bot
	collector.Channel = o.Channel
	collector.Segment = o.Segment
	collector.IsNeeded = isNeeded
	part.Scope = in.ScopeOfChats(timetext.TimeRange{To: o.To}, 0) // the chats before the release are the baseline
	part.UntilNow = true
	read, err := in.Read(ctx, set, part)
	if err != nil {
		return nil, read, err
	}
	// An export can end in the middle of chats, which then look abandoned. The baseline has no such chats, so they stay open and
	// are left out, unless the whole file is too short for that.
	stored := read.Stored
	end := time.Unix(0, set.Clock()).Add(-QuietTime)
	if in.File != nil && stored.Length() <= 2*QuietTime {
		in.CloseLastChats(set)
		if quietSince := time.Now().Add(-QuietTime); quietSince.Before(stored.To) {
			end = quietSince
		} else {
			end = stored.To
		}
	}
	end = end.Add(time.Nanosecond) // The period excludes its end.
	if in.IsChatLog() {
		collector.Senders.IgnoreColumns()
	}
	collector.Senders.Add(in.KnownSenders())
	collector.Finish()
	if err := collector.CheckFilterMatched(set); err != nil {
		return nil, read, err
	}
	if !o.To.IsZero() && o.To.Before(end) {
		end = o.To
		collector.Releases = slices.DeleteFunc(collector.Releases, func(r chats.Release) bool { return r.At.After(end) })
	}
	r, err := collector.Judge(o.From, end, o.Tolerances)
	if errors.Is(err, errShortHistory) && in.File == nil && end.After(stored.To) {
		// The silence is too long to compare. The time before it can still show that the release is worse, but cannot approve it.
		r, err = collector.Judge(o.From, stored.To.Add(time.Nanosecond-QuietTime), o.Tolerances)
		if err == nil && r.Verdict != Worse {
			err = fmt.Errorf("no events have arrived since %s; check that the bot is running, or set --to to judge an earlier period",
				stored.To.UTC().Format(time.RFC3339))
		}
	}
	if err != nil {
		return nil, read, err
	}
	if len(part.Ranges) > 0 && o.New == "" { // Both sides of a canary have the same history.
		r.hasFollowUps = collector.hasFollowUps(timetext.TimeRange{From: r.Since, To: end}, r.New)
	}
	if r.Since.After(stored.To) {
		fmt.Fprintf(in.Std.Err, "There are no events after the release. The available events are %s.\n", stored)
	}
	return r, read, hideDictatedKPIs(in, r)
}
