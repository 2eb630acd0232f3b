package recount

import (
	"context"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// job is one attempt at a recount.
type job struct {
	*Recounter
	isRequested bool
	keepsUsers  bool // the stored numbers of users stay, so the replay need not remember its users for long

	recount *engine.Recount
	before  history.Reason // see history.Correction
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
	result = Result{At: time.Now(), ReplacedDays: plan.Replaced, Kept: plan.Kept}
	result.KeptBaselines = learned.ComparableFrom > j.until() && j.before != history.OtherInput
	for _, days := range plan.Kept {
		j.Log.Info("the recount has kept some days", "first", days.First.String(), "last", days.Last.String(), "reason", string(days.Reason))
	}
	j.Ended()
	j.Log.Info("recounted the stream", "replaced_days", plan.Replaced, "changed_baselines", changed,
		"took", time.Since(start).Round(time.Millisecond))
	return result, nil
}

// until returns the stream time up to which the history is recounted.
func (j *job) until() int64 { return j.recount.Status.Clock.UnixNano() }

// correctsMapping reports whether the user has declared the mapping of some days wrong.
func (j *job) correctsMapping() bool {
	return j.isRequested && j.recount.Status.Recount.OtherMappingUntil != 0
}

// planDays replays the stream, and compares its days with the stored days.
func (j *job) planDays(ctx context.Context) (*replay, history.Plan, error) {
	extent, err := j.inspectStream(ctx)
	if err != nil {
		return nil, history.Plan{}, err
	}
	stored, err := j.Store.History()
	if err != nil {
		return nil, history.Plan{}, err
	}
	from := j.chooseStart(extent, stored)
	r := j.newReplay(from, j.before != "")
	r.recordDays(j.until(), r.isLate || extent.First > 1)
	if err := r.readUpTo(ctx, j.until()); err != nil {
		return nil, history.Plan{}, err
	}
	correction := history.Correction{
		Range: history.Range{From: from - 1, To: j.until()}, Settings: &r.input.Config.KPIs.Session, Before: j.before,
		MissedUntil: j.recount.Status.Recount.MissedUntil, KeepsUsers: j.keepsUsers,
		IsRequested: j.isRequested, CorrectsMapping: j.correctsMapping(),
	}
	correction.Days, correction.Chats = r.endRecording()
	return r, correction.Plan(stored), nil
}

// inspectStream returns the extent of the stream. It also looks up when the input last changed, which the checkpoints of release
// 0.12.0 know only roughly.
func (j *job) inspectStream(ctx context.Context) (stream.Extent, error) {
	source, disconnect, err := j.Input().Connect(ctx)
	if err != nil {
		return stream.Extent{}, err
	}
	defer disconnect()
	j.recount.DateChanges(func(seq uint64) *stream.Message {
		m, _, _ := source.Peek(ctx, stream.Position{Applied: stream.Applied{Seq: seq - 1}}) // after a failure, the rough time stays
		return m
	})
	return source.Extent(ctx)
}

// chooseStart returns the time at which the replay starts, and sets j.before.
func (j *job) chooseStart(extent stream.Extent, stored []history.File) (from int64) {
	status := &j.recount.Status
	from = max(status.FirstMessageTime, extent.From.UnixNano())
	if extent.Messages == 0 {
		from = j.until() + 1
	}
	hasOlderDays := len(stored) > 0 && history.Select(stored)[0].From+1 < from
	if from > status.FirstMessageTime || hasOlderDays {
		j.before = history.Expired
	}
	if changed := status.Recount.InputChanged; !j.isRequested && changed > from {
		j.before = history.OtherInput
		return changed + 1
	}
	return from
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
