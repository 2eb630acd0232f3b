package turns

import "time"

// clockMargin allows for the time that an event needs to reach the stream.
const clockMargin = time.Minute

// CorrectClocks shifts the turns whose times the exporter would not accept, so that they end now.
// The exporter accepts times up to maxPast before and maxFuture after it stored an event, and uses
// the time of storage otherwise. The user's message and the answer would then have the same time.
//
// The turns of one bot are shifted by the same amount, which preserves their order. Event IDs do
// not change, so it is harmless if two receivers shift a turn differently.
func (c *Completed) CorrectClocks(now time.Time, maxPast, maxFuture time.Duration) {
	earliest := now.Add(-maxPast + min(clockMargin, maxPast/2)).UnixNano()
	latest := now.Add(maxFuture).UnixNano()
	type group struct {
		bot   string
		ahead bool
	}
	var lastEnd smallMap[group, uint64]
	var shifted []*Turn
	groupOf := func(t *Turn) group { return group{t.conversation.bot, t.end > uint64(latest)} }
	for _, e := range c.Exchanges {
		t := e.Turn
		if e.lateAnswer || t.start == 0 {
			continue
		}
		if int64(t.start) < earliest || t.end > uint64(latest) {
			lastEnd.put(groupOf(t), max(lastEnd.get(groupOf(t)), t.start, t.end))
			shifted = append(shifted, t)
		}
	}
	for _, t := range shifted {
		t.shift = now.UnixNano() - int64(lastEnd.get(groupOf(t)))
	}
}

// Corrected returns the time of one of the turn's events after [Completed.CorrectClocks]. A missing
// time stays 0.
func (t *Turn) Corrected(at uint64) uint64 {
	if at == 0 {
		return 0
	}
	return at + uint64(t.shift)
}
