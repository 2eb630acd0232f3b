package recount

import (
	"context"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// job is one attempt at a recount.
type job struct {
	*Recounter
	isRequested bool
	keepsUsers  bool // the stored numbers of users stay, so the replay need not remember its users for long

	recount *engine.Recount
}

func (j *job) run(ctx context.Context) (result Result, err error) {
	start := time.Now()
	j.recount, err = j.Engine.BeginRecount()
	if err != nil {
		return Result{}, err
	}
	replay, plan, err := j.planDays(ctx)
	if err != nil {
		return Result{}, err
	}
	if plan.DoubtUntil != 0 { // the usual values must not learn from incomplete days
		replay = j.newReplay(plan.DoubtUntil, true)
		if err := replay.readUpTo(ctx, j.until()); err != nil {
			return Result{}, err
		}
	}
	learned := collectors.Replay{Set: replay.set, Changed: j.recount.Status.Recount.Changed, IsRequested: j.isRequested}
	learned.ComparableFrom = j.comparableFrom(replay)
	changed, err := j.recount.Finish(engine.RecountEnd{
		Replay:   learned,
		Plan:     plan,
		CatchUp:  func(clock int64) error { return replay.readUpTo(ctx, clock) },
		SaveDays: func() error { return j.Store.ChangeHistory(plan.Change) },
	})
	if err == nil {
		err = j.Store.SaveLastRecount(replay.until)
	}
	if err == nil && j.isRequested {
		err = j.Store.RemoveRecountRequest()
	}
	if err != nil {
		return Result{}, err
	}
	result = Result{At: time.Now(), ReplacedDays: plan.Replaced, KeptBaselines: learned.ComparableFrom > j.until()}
	if plan.KeptUntil != 0 {
		result.KeptUntil = time.Unix(0, plan.KeptUntil)
		j.Log.Info("the recount has kept some days, because the stream lacks their messages or earlier chats, or the mapping "+
			"may not suit them", "until", result.KeptUntil.UTC())
	}
	j.Ended()
	j.Log.Info("recounted the stream", "replaced_days", plan.Replaced, "changed_baselines", changed,
		"took", time.Since(start).Round(time.Millisecond))
	return result, nil
}

// until returns the stream time up to which the history is recounted.
func (j *job) until() int64 { return j.recount.Status.Clock.UnixNano() }

// planDays replays the stream, and compares its days with the stored days.
func (j *job) planDays(ctx context.Context) (*replay, history.Plan, error) {
	status := &j.recount.Status
	extent, err := j.Input().Extent(ctx)
	if err != nil {
		return nil, history.Plan{}, err
	}
	stored, err := j.Store.History()
	if err != nil {
		return nil, history.Plan{}, err
	}
	from := max(status.FirstMessageTime, extent.From.UnixNano())
	if extent.Messages == 0 {
		from = j.until() + 1
	}
	if !j.isRequested {
		from = max(from, status.Recount.InputChanged+1)
	}
	isLate := from > status.FirstMessageTime || len(stored) > 0 && history.Select(stored)[0].From+1 < from
	r := j.newReplay(from, isLate)
	r.recordDays(j.until(), isLate || extent.First > 1)
	if err := r.readUpTo(ctx, j.until()); err != nil {
		return nil, history.Plan{}, err
	}
	correction := history.Correction{
		Range: history.Range{From: from - 1, To: j.until()}, Days: r.takeDays(), Settings: &r.input.Config.KPIs.Session,
		MissedUntil: status.Recount.MissedUntil, IsLate: isLate, KeepsUsers: j.keepsUsers, IsRequested: j.isRequested,
	}
	return r, correction.Plan(stored), nil
}

// comparableFrom returns collectors.Replay.ComparableFrom. After a user's request, a short stream is better than wrong values.
func (j *job) comparableFrom(r *replay) int64 {
	settings := &r.input.Config.KPIs.Session
	switch {
	case !r.isLate:
		return 0
	case j.isRequested:
		return r.from + int64(settings.LongestTimeout())
	}
	return r.from + history.WarmUp(settings)
}
