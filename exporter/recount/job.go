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

	recount    *engine.Recount
	stored     []history.File
	before     history.Reason // see history.Correction
	hasExpired bool           // the stream has lost its oldest messages
}

func (j *job) run(ctx context.Context) (result Result, err error) {
	start := time.Now()
	j.recount, err = j.Engine.BeginRecount()
	if err != nil {
		return Result{}, err
	}
	from, err := j.chooseStart(ctx)
	if err != nil {
		return Result{}, err
	}
	replay, plan, err := j.replayFrom(ctx, from, j.before)
	if err != nil {
		return Result{}, err
	}
	latest := plan
	if plan.DoubtUntil != 0 { // the usual values must not learn from incomplete days
		replay, latest, err = j.replayFrom(ctx, plan.DoubtUntil+1, history.Expired)
		if err != nil {
			return Result{}, err
		}
	}
	learned := collectors.Replay{Set: replay.set, Changed: j.recount.Status.Recount.Changed, IsRequested: j.isRequested}
	learned.ComparableFrom = j.comparableFrom(replay, latest)
	changed, err := j.recount.Finish(engine.RecountEnd{
		Replay:    learned,
		KeptUntil: plan.KeptUntil,
		CatchUp:   func(clock int64) error { return replay.readUpTo(ctx, clock) },
		SaveDays:  func() error { return j.Store.ChangeHistory(plan.Change) },
	})
	if err == nil {
		err = j.Store.SaveLastRecount(j.until())
	}
	if err == nil && j.isRequested {
		err = j.Store.RemoveRecountRequest()
	}
	if err != nil {
		return Result{}, err
	}
	j.Ended()
	result = Result{At: time.Now(), ReplacedDays: plan.Replaced, Kept: plan.Kept}
	result.KeptBaselines = learned.ComparableFrom >= j.until() && j.before != history.OtherInput
	for _, days := range plan.Kept {
		j.Log.Info("the recount has kept some days", "first", days.First.String(), "last", days.Last.String(), "reason", string(days.Reason))
	}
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

// replayFrom replays the stream from a time on, and compares its days with the stored days.
func (j *job) replayFrom(ctx context.Context, from int64, before history.Reason) (*replay, history.Plan, error) {
	r := j.newReplay(from, before != "")
	r.recordDays(j.until(), r.isLate || j.hasExpired)
	if err := r.readUpTo(ctx, j.until()); err != nil {
		return nil, history.Plan{}, err
	}
	correction := history.Correction{
		Range: history.Range{From: from - 1, To: j.until()}, Settings: r.set.SettingsInUse(), Before: before,
		Recount: j.recount.Status.Recount, KeepsUsers: j.keepsUsers, IsRequested: j.isRequested,
		HasOtherSubjects: j.recount.HasOtherSubjects(),
	}
	correction.Days, correction.Chats = r.endRecording()
	return r, correction.Plan(j.stored), nil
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

// chooseStart returns the time at which the replay starts, and notes what precedes it.
func (j *job) chooseStart(ctx context.Context) (from int64, err error) {
	extent, err := j.inspectStream(ctx)
	if err != nil {
		return 0, err
	}
	j.hasExpired = extent.First > 1
	j.stored, err = j.Store.History()
	if err != nil {
		return 0, err
	}
	status := &j.recount.Status
	from = max(status.FirstMessageTime, extent.From.UnixNano())
	if extent.Messages == 0 {
		from = j.until() + 1
	}
	hasOlderDays := len(j.stored) > 0 && history.Select(j.stored)[0].From+1 < from
	if from > status.FirstMessageTime || hasOlderDays {
		j.before = history.Expired
	}
	if changed := status.Recount.InputChanged; !j.isRequested && changed > from {
		j.before = history.OtherInput
		return changed + 1, nil
	}
	return from, nil
}

// comparableFrom returns collectors.Replay.ComparableFrom.
func (j *job) comparableFrom(r *replay, plan history.Plan) int64 {
	switch {
	case !r.isLate:
		return 0
	case j.correctsMapping() && plan.Replaced == 0 && plan.DoubtUntil == 0: // a short stream is better than a wrong mapping
		return r.from + int64(r.set.SettingsInUse().LongestTimeout())
	}
	return max(r.from, plan.RefusedUntil)
}
