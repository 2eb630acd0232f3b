package causes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"runtime/metrics"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/util/throttle"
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

// alertOf returns the argument of the why command for an incident, or "" if the incident gets no search.
func alertOf(s incident.Subject) string {
	b := collectors.BaselineNamed(s.KPI)
	if b == nil || !b.FindsCause || s.Direction != b.Direction(baseline.Worse) {
		return ""
	}
	return b.Alerts[0]
}

// answers holds the causes that a search has found.
type answers = map[incident.Subject]incident.Cause

// search reads the stream once for a result of [queue.next]. It returns the incidents that it has dealt with, which include the first.
func (f *Finder) search(ctx context.Context, batch []incident.Incident) (searched []incident.Incident, found answers, err error) {
	searched, found, err = f.searchTogether(ctx, batch)
	// Each KPI needs memory, so the first KPI alone may still fit.
	hasOtherKPI := func(i incident.Incident) bool { return i.KPI != batch[0].KPI }
	if resultOf(err) == memoryLimit && slices.ContainsFunc(batch, hasOtherKPI) {
		runtime.GC() // The next limit on the heap must not include the first attempt.
		return f.searchTogether(ctx, slices.DeleteFunc(slices.Clone(batch), hasOtherKPI))
	}
	return searched, found, err
}

func (f *Finder) searchTogether(ctx context.Context, batch []incident.Incident) (searched []incident.Incident, found answers, err error) {
	// A sample does not suit the incidents with another start, and a failure to read it says nothing about them.
	searched = slices.DeleteFunc(slices.Clone(batch), func(i incident.Incident) bool { return i.Since.Sub(batch[0].Since).Abs() > sameStart })
	defer func() {
		if p := recover(); p != nil {
			err = fmt.Errorf("BUG: the search panicked: %v", p)
		}
	}()
	ctx, stop := context.WithTimeoutCause(ctx, f.limits.time, errTimeLimit)
	defer stop()

	var kpis []string
	var questions []*why.Question
	for n := range batch {
		if slices.Contains(kpis, batch[n].KPI) {
			continue
		}
		question, err := why.Lookup(alertOf(batch[n].Subject))
		if err != nil {
			return searched, nil, err
		}
		kpis = append(kpis, batch[n].KPI)
		questions = append(questions, question)
	}
	oldest := slices.MinFunc(searched, func(a, b incident.Incident) int { return a.Since.Compare(b.Since) })
	list, isSample, err := f.read(ctx, questions, &oldest)
	if err != nil {
		return searched, nil, err
	}
	if !isSample {
		searched = batch
	}

	found = answers{}
	for n := range searched {
		i := &searched[n]
		if ctx.Err() != nil {
			return searched, found, context.Cause(ctx)
		}
		cases := list[slices.Index(kpis, i.KPI)]
		until := cmp.Or(i.Recovering, time.Unix(0, cases.Clock()))
		found[i.Subject] = cases.Summarize(i.Channel, i.Since, until)
	}
	return searched, found, nil
}

// read returns the cases of all channels of the incident's bot for each question, because one channel often has too few.
func (f *Finder) read(ctx context.Context, questions []*why.Question, i *incident.Incident) (list []*why.Cases, isSample bool, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	maxHeap := liveHeap() + f.limits.heap
	pending := func() uint64 { return f.cfg.Engine.Status().Pending }
	afterBatch := throttle.Progress(pending, cancel, func(_, _ uint64) {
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
	options := count.StreamOptions{Progress: afterBatch, MaxMessages: f.limits.messages}
	list, isSample, err = why.ReadBot(ctx, in, questions, i.Bot, i.Since, options)
	return list, isSample, cmp.Or(context.Cause(ctx), err)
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

const memoryLimit = "memory_limit"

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
		return memoryLimit
	default:
		return "error"
	}
}
