package verdict

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// options select the release to judge and the chats to judge it by.
type options struct {
	old, new     string // versions or CloudEvents sources of the two releases; empty when comparing periods
	bot, channel string
	segment      string
	from, to     time.Time // either may be zero
	tolerances   Tolerances
}

// addToleranceFlags adds the flags that set how much slower and more expensive a release may be.
func addToleranceFlags(cmd *kingpin.CmdClause) *Tolerances {
	t := &Tolerances{}
	cmd.Flag("tolerance.cost", "How much the cost per chat may rise before the release counts as worse, as a percentage. "+
		"A rise of up to 0.0001 in the currency of the cost is always accepted.").Default("25%").SetValue((*percentage)(&t.Cost))
	cmd.Flag("tolerance.latency", "How much the response time may rise before the release counts as worse, as a percentage. "+
		"A rise of up to half a second is always accepted.").Default("25%").SetValue((*percentage)(&t.Latency))
	return t
}

// percentage is a flag value such as "25%", which it stores as 0.25.
type percentage float64

func (p *percentage) String() string { return strconv.FormatFloat(100*float64(*p), 'g', -1, 64) + "%" }

// Set requires the percent sign, because a bare 0.5 could mean 50% or 0.5%.
func (p *percentage) Set(text string) error {
	number, hasSign := strings.CutSuffix(text, "%")
	v, err := strconv.ParseFloat(number, 64)
	isAmbiguous := !hasSign && v != 0
	isInRange := v >= 0 && v <= maxPercentage // false for NaN
	if err != nil || isAmbiguous || !isInRange {
		return fmt.Errorf("invalid tolerance %q; use a percentage from 0%% to %d%%, such as 25%%", text, maxPercentage)
	}
	*p = percentage(v / 100)
	return nil
}

const maxPercentage = 1_000_000

// readAndJudge is judgeRelease for the events that part selects.
func readAndJudge(ctx context.Context, in *input.Events, o options, part input.ReadOptions) (*Result, input.ReadResult, error) {
	collector, set := NewCollector(in.Config.KPIs, o.old, o.new)
	set.FactsOnly()
	collector.Bot = o.bot
	collector.Channel = o.channel
	collector.Segment = o.segment
	part.Scope = in.ScopeOfChats(timetext.TimeRange{To: o.to}, 0) // the chats before the release are the baseline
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
	if !o.to.IsZero() && o.to.Before(end) {
		end = o.to
		collector.Releases = slices.DeleteFunc(collector.Releases, func(r chats.Release) bool { return r.At.After(end) })
	}
	r, err := collector.Judge(o.from, end, o.tolerances)
	if errors.Is(err, errShortHistory) && in.File == nil && end.After(stored.To) {
		// The silence is too long to compare. The time before it can still show that the release is worse, but cannot approve it.
		r, err = collector.Judge(o.from, stored.To.Add(time.Nanosecond-QuietTime), o.tolerances)
		if err == nil && r.Verdict != Worse {
			err = fmt.Errorf("no events have arrived since %s; check that the bot is running, or set --to to judge an earlier period",
				stored.To.UTC().Format(time.RFC3339))
		}
	}
	if err != nil {
		return nil, read, err
	}
	if r.Since.After(stored.To) {
		fmt.Fprintf(in.Std.Err, "There are no events after the release. The available events are %s.\n", stored)
	}
	return r, read, hideDictatedKPIs(in, r)
}
