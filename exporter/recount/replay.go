package recount

import (
	"cmp"
	"context"
	"errors"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/util/throttle"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// maxHeapShare is the share of GOMEMLIMIT that the live heap may reach. It is higher than for a report, because a recount is rare,
// and must fit into the memory that the manual leaves to the garbage collector.
const maxHeapShare = 0.9

// replay counts the stream again from a given time on.
type replay struct {
	recounter *Recounter
	input     *input.Events
	set       *collectors.Set
	from      int64
	until     int64 // the messages up to here have been applied
	isLate    bool  // the engine has counted messages before from

	fill *history.Fill // nil unless days are recorded
	days []history.File
}

func (j *job) newReplay(from int64, isLate bool) *replay {
	r := &replay{recounter: j.Recounter, input: j.Input(), from: from, until: from - 1, isLate: isLate}
	cfg := r.input.Config.KPIs
	if j.forgetsUsers(isLate) {
		forgetUsersEarly(&cfg.Session)
	}
	if !isLate {
		r.set = collectors.New(cfg)
		return r
	}
	r.set = j.recount.EmptyCopy(cfg)
	r.set.StartsLate(from)
	if j.correctsMapping() {
		r.set.DoubleLimits()
	}
	return r
}

// forgetsUsers reports whether the days of a replay take their numbers of users from the stored days anyway.
func (j *job) forgetsUsers(isLate bool) bool {
	if j.recount.Status.Recount.MissedUntil != 0 { // some days are not stored
		return false
	}
	return j.keepsUsers || isLate && !j.correctsMapping()
}

// forgetUsersEarly saves memory by remembering the users only as long as their later chats depend on them.
func forgetUsersEarly(c *session.Config) {
	const day = 24 * time.Hour
	needed := c.RecontactWindow + c.MaxPast + c.LongestTimeout() + day
	c.Windows = []time.Duration{day}
	c.Retention = min(c.Retention, needed.Truncate(time.Hour))
}

// recordDays must be called before the first read.
func (r *replay) recordDays(until int64, lacksOldMessages bool) {
	knownSince := int64(0)
	if lacksOldMessages {
		knownSince = r.from
	}
	r.fill = history.NewFill(r.set, r.input.Config.KPIs, until, knownSince)
}

// endRecording returns the recorded days and chats.
func (r *replay) endRecording() ([]history.File, history.ClosedChats) {
	r.fill.Finish()
	days := slices.Concat(r.days, r.fill.Take())
	chats := r.fill.Chats
	r.fill = nil
	r.days = nil
	return days, chats
}

// readUpTo applies the further messages up to a stream time, and moves the clock there.
func (r *replay) readUpTo(ctx context.Context, until int64) error {
	if until <= r.until {
		return nil
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	pending := func() uint64 { return r.recounter.Engine.Status().Pending }
	o := count.StreamOptions{
		Ranges:      []timetext.TimeRange{{From: time.Unix(0, r.until+1), To: time.Unix(0, until+1)}},
		MaxMessages: math.MaxUint64, // without a limit, a mapping would also read the chats before the range
		Progress:    throttle.ProgressWithin(maxHeapShare, pending, cancel, r.afterBatch),
	}
	if r.fill != nil {
		o.OnMessage = r.fill.CountMessage
	}
	if r.set.Clock() == 0 {
		count.AdvanceClock(r.set, o.Ranges[0].From)
	}
	_, err := r.input.Read(ctx, r.set, input.ReadOptions{StreamOptions: o})
	if errors.Is(err, input.ErrNoValidEvents) { // the comparison with the stored days decides what that means
		err = nil
	}
	if err := cmp.Or(context.Cause(ctx), err); err != nil {
		return err
	}
	r.set.AdvanceTo(until)
	count.AdvanceClock(r.set, time.Unix(0, until)) // the engine may have stopped where the replay has no step
	r.until = until
	return nil
}

func (r *replay) afterBatch(done, all uint64) {
	r.recounter.update(func(s *Status) {
		s.Done = done
		s.All = all
	})
	if r.fill != nil {
		r.days = append(r.days, r.fill.Take()...)
	}
}
