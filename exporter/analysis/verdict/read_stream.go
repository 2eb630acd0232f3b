package verdict

import (
	"context"
	"errors"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

const (
	// readMargin is read before and after each period that is compared. It shows which chats began
	// before the period or continued after it, and it contains the late ratings.
	readMargin = time.Hour
	// readHistory is read before the release, for the usual rate of rejected events and the earlier chats
	// of the groups that a canary took over. A version counts as new if it had no events for this long.
	readHistory = 24 * time.Hour
)

// JudgeRelease reads the events and compares a release with its baseline. It can be called
// repeatedly. If the release has no chats at all, the error wraps ErrNoChats.
func JudgeRelease(ctx context.Context, in *input.Events, o Options) (*Result, input.ReadResult, error) {
	part, found, err := locateRelease(ctx, in, o)
	if err != nil {
		return nil, input.ReadResult{}, err
	}
	r, read, err := readAndJudge(ctx, in, o, part, nil)
	if err == nil && found && r.hasFollowUps {
		return judgeWithCases(ctx, in, o, part)
	}
	// A bot with little traffic may have all of its earlier chats outside the ranges, so that it seems
	// to have no history. An error is therefore confirmed with the whole stream.
	if err != nil && found && !errors.Is(err, ErrNoChats) && ctx.Err() == nil {
		return readAndJudge(ctx, in, o, input.ReadOptions{Extent: part.Extent}, nil)
	}
	return r, read, err
}

// locateRelease returns options that restrict the read of a large stream to the time since the release and its
// baseline. It reports whether the stream is large and the time of the release is known.
func locateRelease(ctx context.Context, in *input.Events, o Options) (part input.ReadOptions, found bool, err error) {
	source, extent, disconnect := in.OpenLargeStream(ctx, in.Budget)
	part.Extent = extent
	if source == nil {
		return part, false, nil
	}
	defer disconnect()
	since := o.From
	end := extent.Now.Add(-QuietTime)
	searchEnd := extent.To.Add(time.Nanosecond)
	if !o.To.IsZero() && o.To.Before(end) {
		end = o.To
		searchEnd = o.To.Add(time.Nanosecond)
	}
	if since.IsZero() {
		since, err = findRelease(ctx, in, source, o, timetext.TimeRange{From: extent.From, To: searchEnd})
		if err != nil {
			return part, false, err
		}
	}
	found = !since.IsZero()
	if !found || since.After(end) { // There is nothing to judge, but the result must say why.
		since = end
	}
	needed := []timetext.TimeRange{{From: since.Add(-readHistory), To: end}}
	if o.New == "" {
		// The stream may grow before it is read, which can change the days to compare with.
		zone := in.Config.KPIs.Session.Location
		span := timetext.TimeRange{From: since.In(zone), To: end.In(zone)}
		grown := timetext.TimeRange{From: span.From, To: span.To.Add(QuietTime)}
		for _, days := range append(lookback.BaselineDays(span), lookback.BaselineDays(grown)...) {
			needed = append(needed, lookback.DaysEarlier(span, days))
		}
	}
	part.Ranges = lookback.Pad(needed, readMargin, readMargin, extent.To)
	return part, found, nil
}

// isChatOfNewRelease reports whether the new release sent an event in a chat on the selected channel.
func (o *Options) isChatOfNewRelease(f *session.Fact) bool {
	isNew := f.Version == o.New || f.Source == o.New
	isOnChannel := o.Channel == "" || f.Channel == o.Channel
	return isNew && isOnChannel && f.Session != 0
}

// findRelease returns the time of the latest custom event "release" in span or, if o names a new
// version, of that version's first event. It returns the zero time if there is no such event.
func findRelease(ctx context.Context, in *input.Events, source jetstream.Reader, o Options, span timetext.TimeRange) (time.Time, error) {
	var quiet time.Duration
	if o.New != "" {
		quiet = readHistory
	}
	scan := func(ctx context.Context, r timetext.TimeRange) (found time.Time, err error) {
		set := collectors.New(in.Config.KPIs)
		set.FactsOnly()
		set.OnFact(func(f *session.Fact) {
			isOtherBot := o.Bot != "" && f.Bot != o.Bot
			if f.Kind == event.None || isOtherBot {
				return
			}
			switch at := time.Unix(0, f.At); {
			case o.New == "":
				if f.Kind == event.Custom && f.Key == "release" && at.Before(span.To) {
					found = at
				}
			case o.isChatOfNewRelease(f):
				if found.IsZero() || at.Before(found) {
					found = at
				}
			}
		})
		_, err = count.Stream(ctx, in.Config, set, source, in.Log, count.StreamOptions{Ranges: []timetext.TimeRange{r}})
		return found, err
	}
	return lookback.Search(ctx, span, quiet, scan)
}
