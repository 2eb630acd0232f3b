package causes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/metrics"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/why"
	"github.com/bot-exporter/bot-exporter/cmd/internal/input/count"
	"github.com/bot-exporter/bot-exporter/cmd/internal/throttle"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
)

// limits bound one search.
type limits struct {
	sample   uint64 // messages to aim for; a larger stream is sampled
	messages uint64 // the shortest useful sample of a very busy stream can be larger
	heap     uint64 // growth of the live heap in bytes
	time     time.Duration
}

var defaultLimits = limits{sample: 300_000, messages: 1_000_000, heap: 100 << 20, time: 2 * time.Minute}

var (
	errHeapLimit = errors.New("the search reached its memory limit")
	errTimeLimit = errors.New("the search reached its time limit")
)

// alerts has the argument of the why command for each KPI. The alerts on tools, models and segments already name their subject.
var alerts = map[incident.Subject]string{
	{KPI: "handover", Direction: collectors.Up}:          "BotHandoverRateHigh",
	{KPI: "csat", Direction: collectors.Down}:            "BotCSATDropped",
	{KPI: "fallback", Direction: collectors.Up}:          "BotFallbackRateHigh",
	{KPI: "abandonment", Direction: collectors.Up}:       "BotChatsAbandoned",
	{KPI: "negative_feedback", Direction: collectors.Up}: "BotNegativeFeedbackHigh",
}

func alertOf(s incident.Subject) string {
	return alerts[incident.Subject{KPI: s.KPI, Direction: s.Direction}]
}

// search reads the stream once for a result of [queue.next].
func (f *Finder) search(ctx context.Context, batch []incident.Incident) (found map[incident.Subject]incident.Cause, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("BUG: the search panicked: %v", p)
		}
	}()
	ctx, stop := context.WithTimeoutCause(ctx, f.limits.time, errTimeLimit)
	defer stop()
	cases, err := f.read(ctx, batch[0])
	if err != nil {
		return nil, err
	}
	found = map[incident.Subject]incident.Cause{}
	for n := range batch {
		i := &batch[n]
		if ctx.Err() != nil {
			return found, context.Cause(ctx)
		}
		until := cmp.Or(i.Recovering, time.Unix(0, cases.Clock()))
		found[i.Subject] = cases.Summarize(i.Channel, i.Since, until)
	}
	return found, nil
}

// read returns the cases of all channels of the incident's bot, because one channel often has too few.
func (f *Finder) read(ctx context.Context, i incident.Incident) (*why.Cases, error) {
	question, err := why.Lookup(alertOf(i.Subject))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	maxHeap := liveHeap() + f.limits.heap
	afterBatch := throttle.Progress(f.cfg.Engine, cancel, func(_, _ uint64) {
		if heapExceeds(maxHeap) {
			cancel(errHeapLimit)
		}
		if !f.engineIsLive() {
			cancel(errors.New("the exporter is reconnecting to the stream"))
		}
	})
	events := f.cfg.Events()
	in := events.WithoutLog()
	in.Budget = f.limits.sample
	cases, err := why.ReadBot(ctx, in, question, i.Bot, i.Since, count.StreamOptions{Progress: afterBatch, MaxMessages: f.limits.messages})
	return cases, cmp.Or(context.Cause(ctx), err)
}

// heapExceeds reports whether the live heap is above a limit. The caches of an embedded NATS server do not count. They are held
// by weak pointers and then by pools, so it takes several collections to free them.
func heapExceeds(limit uint64) bool {
	const collections = 3
	for i := 0; i < collections && liveHeap() > limit; i++ {
		runtime.GC()
	}
	return liveHeap() > limit
}

// liveHeap returns the size of the heap after the last garbage collection.
func liveHeap() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// resultOf returns the value of the label result for the outcome of a search.
func resultOf(err error) string {
	var tooLarge *count.TooLargeError
	switch {
	case err == nil:
		return "success"
	case errors.Is(err, errTimeLimit):
		return "time_limit"
	case errors.As(err, &tooLarge):
		return "event_limit"
	case errors.Is(err, errHeapLimit), errors.Is(err, throttle.ErrMemory):
		return "memory_limit"
	default:
		return "error"
	}
}
