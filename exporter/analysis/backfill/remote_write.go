package backfill

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/exp/api/remote"
	writev2 "github.com/prometheus/client_golang/exp/api/remote/genproto/v2"
	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// RemoteRange is the longest time span that a window may cover if it is sent by remote write. A
// window is sent series by series, so the timestamps jump back for each new series. Without an
// out-of-order window, Prometheus rejects samples that are over an hour older than its newest
// sample.
const RemoteRange = time.Hour

const (
	samplesPerRequest  = 20_000 // a few hundred kilobytes
	concurrentRequests = 4      // concurrent requests hold different series, so their order does not matter
)

// RemoteOptions configures a RemoteWrite.
type RemoteOptions struct {
	URL    string
	Client *http.Client
	Labels []Label
	Native bool // write native histograms in addition to classic histograms
	Log    *slog.Logger
	Done   func(until time.Time) error // called after each window with the time of its last step; may be nil
}

// RemoteWrite sends samples with the Prometheus Remote-Write 2.0 protocol. It falls back to 1.0 if
// the server rejects 2.0.
type RemoteWrite struct {
	opts         RemoteOptions
	api          *remote.API
	acceptedType atomic.Value // the remote.WriteMessageType that the server accepted first
}

// NewRemoteWrite returns a client that retries failed requests for several minutes.
func NewRemoteWrite(o RemoteOptions) (*RemoteWrite, error) {
	to, err := url.Parse(o.URL)
	if err != nil || to.Host == "" {
		return nil, fmt.Errorf("expected a URL such as http://prometheus:9090/api/v1/write, but got %q", o.URL)
	}
	if to.Path == "" || to.Path == "/" {
		to.Path = "/api/v1/write"
	}
	api, err := remote.NewAPI(to.String(), remote.WithAPIPath(""), remote.WithAPIHTTPClient(o.Client),
		remote.WithAPIBackoff(remote.BackoffConfig{Min: 500 * time.Millisecond, Max: 30 * time.Second, MaxRetries: 20}))
	return &RemoteWrite{opts: o, api: api}, err
}

// Write sends all samples of rec, oldest window first.
func (w *RemoteWrite) Write(ctx context.Context, rec *Recording) (err error) {
	var win *Window
	for i := range rec.windows {
		win, err = rec.readWindow(i, win)
		if err == nil {
			err = w.sendWindow(ctx, win)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *RemoteWrite) sendWindow(ctx context.Context, win *Window) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	requests := make(chan *request)
	var senders sync.WaitGroup
	for range concurrentRequests {
		senders.Go(func() {
			for r := range requests {
				if err := w.send(ctx, r); err != nil {
					cancel(err)
				}
			}
		})
	}
	r := newRequest()
	for i := range win.Families {
		fam := &win.Families[i]
		for k := range fam.labels {
			r.add(win, fam, k, w.opts.Labels, w.opts.Native)
			if r.samples >= samplesPerRequest {
				requests <- r
				r = newRequest()
			}
		}
	}
	if r.samples > 0 {
		requests <- r
	}
	close(requests)
	senders.Wait()
	if err := context.Cause(ctx); err != nil {
		return err
	}
	if w.opts.Done != nil {
		return w.opts.Done(time.UnixMilli(win.time(win.Steps - 1)))
	}
	return nil
}

func (w *RemoteWrite) send(ctx context.Context, r *request) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	r.Symbols = r.symbols.Symbols()
	var err error
	for _, kind := range []remote.WriteMessageType{remote.WriteV2MessageType, remote.WriteV1MessageType} {
		if accepted := w.acceptedType.Load(); accepted != nil && accepted != kind {
			continue
		}
		message := any(&r.Request)
		if kind == remote.WriteV1MessageType {
			message = r.toV1()
		}
		_, writeErr := w.api.Write(ctx, kind, remote.WriteModeNone, message, remote.WithWriteRetryCallback(func(err error) {
			w.opts.Log.Warn("remote write failed; retrying", "err", err)
		}))
		if writeErr == nil {
			w.acceptedType.Store(kind)
			return nil
		}
		err = errors.Join(err, fmt.Errorf("send remote write request (%s): %w", kind, writeErr))
		var unreachable interface{ RetryAfter() time.Duration }
		if ctx.Err() != nil || errors.As(writeErr, &unreachable) {
			break
		}
	}
	for _, text := range []string{"out of order", "out-of-order", "out of bounds", "too old"} { // Mimir writes "out-of-order"
		if strings.Contains(err.Error(), text) {
			return errors.Join(err, errSamplesTooOld)
		}
	}
	return err
}

var errSamplesTooOld = errors.New("the server rejected the samples as too old; set out_of_order_time_window (under " +
	"storage.tsdb in Prometheus, or under limits in Mimir) to more than the age of the first event")

// request is a remote write request under construction.
type request struct {
	writev2.Request
	symbols writev2.SymbolsTable
	samples int
}

func newRequest() *request { return &request{symbols: writev2.NewSymbolTable()} }

// symbolize returns the references to the names and values of labels.
func (r *request) symbolize(set labels.Labels) (refs []uint32) {
	set.Range(func(l labels.Label) { refs = append(refs, r.symbols.Symbolize(l.Name), r.symbols.Symbolize(l.Value)) })
	return refs
}

var metadataTypes = map[metric.Type]writev2.Metadata_MetricType{
	metric.TypeCounter:   writev2.Metadata_METRIC_TYPE_COUNTER,
	metric.TypeGauge:     writev2.Metadata_METRIC_TYPE_GAUGE,
	metric.TypeHistogram: writev2.Metadata_METRIC_TYPE_HISTOGRAM,
}

// add appends all samples that a series has in win.
func (r *request) add(win *Window, fam *Family, series int, target []Label, native bool) {
	changes := fam.changesOf(series)
	common := labelsOf(fam.Def, fam.labels[series], target)
	metadata := &writev2.Metadata{Type: metadataTypes[fam.Def.Type], HelpRef: r.symbols.Symbolize(fam.Def.Help)}
	for k, p := range partsOf(fam.Def) {
		out := &writev2.TimeSeries{LabelsRefs: r.symbolize(p.labels(common)), Metadata: metadata, Samples: make([]*writev2.Sample, 0, win.Steps)}
		samples := make([]writev2.Sample, win.Steps) // one allocation for all samples
		for c, end := range win.runs(changes) {
			for step := int(c.step); step < end; step++ {
				sample := &samples[step]
				sample.Value = fam.value(c, k)
				sample.Timestamp = win.time(step)
				out.Samples = append(out.Samples, sample)
			}
		}
		r.Timeseries = append(r.Timeseries, out)
		r.samples += len(out.Samples)
	}
	if !native || fam.Def.Type != metric.TypeHistogram {
		return
	}
	var b bucketLayout
	b.reset(fam, changes[len(changes)-1])
	out := &writev2.TimeSeries{LabelsRefs: r.symbolize(part{name: fam.Def.Name}.labels(common)), Metadata: metadata}
	for c, end := range win.runs(changes) {
		h := b.histogram(fam, c)
		for step := int(c.step); step < end; step++ {
			out.Histograms = append(out.Histograms, histogramAt(win.time(step), h))
		}
	}
	r.Timeseries = append(r.Timeseries, out)
	r.samples += len(out.Histograms)
}

// histogramAt converts a histogram that has no negative buckets.
func histogramAt(timestamp int64, h *histogram.Histogram) *writev2.Histogram {
	out := &writev2.Histogram{
		Count: &writev2.Histogram_CountInt{CountInt: h.Count}, Sum: h.Sum, Schema: h.Schema, ZeroThreshold: h.ZeroThreshold,
		ZeroCount: &writev2.Histogram_ZeroCountInt{ZeroCountInt: h.ZeroCount}, PositiveDeltas: h.PositiveBuckets, Timestamp: timestamp,
	}
	for _, span := range h.PositiveSpans {
		out.PositiveSpans = append(out.PositiveSpans, &writev2.BucketSpan{Offset: span.Offset, Length: span.Length})
	}
	return out
}
