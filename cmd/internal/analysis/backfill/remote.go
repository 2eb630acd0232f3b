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
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/prompb"
	writev2 "github.com/prometheus/prometheus/prompb/io/prometheus/write/v2"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// RemoteRange is how much time a segment for RemoteWrite should have. It writes one series after the other, and a
// Prometheus without an out-of-order window takes samples only up to an hour older than its newest.
const RemoteRange = time.Hour

const (
	samplesPerRequest = 20_000 // some hundred kilobytes
	requestsAtOnce    = 4      // with different series, so that their order does not matter
)

// RemoteOptions say where RemoteWrite writes to.
type RemoteOptions struct {
	URL    string
	Client *http.Client
	Labels []Label
	Native bool // write native histograms beside the classic ones
	Log    *slog.Logger
	Done   func(until time.Time) error // called when everything up to a step is written; may be nil
}

// RemoteWrite sends samples in the protocol Prometheus Remote-Write 2.0, or 1.0 where the target takes only that.
type RemoteWrite struct {
	o     RemoteOptions
	api   *remote.API
	taken atomic.Value // the type of message that the target took first
}

// NewRemoteWrite repeats requests that fail for some minutes.
func NewRemoteWrite(o RemoteOptions) (*RemoteWrite, error) {
	to, err := url.Parse(o.URL)
	if err != nil || to.Host == "" {
		return nil, fmt.Errorf("%q is not a URL; it must look like http://prometheus:9090/api/v1/write", o.URL)
	}
	if to.Path == "" || to.Path == "/" {
		to.Path = "/api/v1/write"
	}
	api, err := remote.NewAPI(to.String(), remote.WithAPIPath(""), remote.WithAPIHTTPClient(o.Client),
		remote.WithAPIBackoff(remote.BackoffConfig{Min: 500 * time.Millisecond, Max: 30 * time.Second, MaxRetries: 20}))
	return &RemoteWrite{o: o, api: api}, err
}

// Write sends a history.
func (w *RemoteWrite) Write(ctx context.Context, h *History) (err error) {
	var s *Segment
	for i := range h.segments {
		if s, err = h.segment(i, s); err == nil {
			err = w.segment(ctx, s)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (w *RemoteWrite) segment(ctx context.Context, s *Segment) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	requests := make(chan *request)
	var senders sync.WaitGroup
	for range requestsAtOnce {
		senders.Go(func() {
			for r := range requests {
				if err := w.send(ctx, r); err != nil {
					cancel(err)
				}
			}
		})
	}
	r := newRequest()
	for i := range s.Families {
		t := &s.Families[i]
		for k := range t.labels {
			r.add(s, t, k, w.o.Labels, w.o.Native)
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
	if w.o.Done != nil {
		return w.o.Done(time.UnixMilli(s.time(s.Steps - 1)))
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
		if taken := w.taken.Load(); taken != nil && taken != kind {
			continue
		}
		message := any(&r.Request)
		if kind == remote.WriteV1MessageType {
			message = r.old()
		}
		_, refused := w.api.Write(ctx, kind, message, remote.WithWriteRetryCallback(func(err error) {
			w.o.Log.Warn("remote write failed; trying again", "err", err)
		}))
		if refused == nil {
			w.taken.Store(kind)
			return nil
		}
		err = errors.Join(err, fmt.Errorf("remote write of %s: %w", kind, refused))
		var unreachable interface{ RetryAfter() time.Duration }
		if ctx.Err() != nil || errors.As(refused, &unreachable) {
			break
		}
	}
	for _, text := range []string{"out of order", "out-of-order", "out of bounds", "too old"} { // the second is Mimir's
		if strings.Contains(err.Error(), text) {
			return errors.Join(err, errWindow)
		}
	}
	return err
}

var errWindow = errors.New("the target does not take samples this old: set out_of_order_time_window to more than the age of the first " +
	"event, below storage.tsdb of Prometheus or limits of Mimir")

// request is one with the series that it is about.
type request struct {
	writev2.Request
	symbols writev2.SymbolsTable
	samples int
}

func newRequest() *request { return &request{symbols: writev2.NewSymbolTable()} }

// old returns the request in the form of version 1.0.
func (r *request) old() any {
	var out prompb.WriteRequest
	var b labels.ScratchBuilder
	for i := range r.Timeseries {
		s := &r.Timeseries[i]
		set, err := s.ToLabels(&b, r.Symbols)
		if err != nil {
			panic("BUG: " + err.Error())
		}
		series := prompb.TimeSeries{Labels: prompb.FromLabels(set, nil)}
		for _, v := range s.Samples {
			series.Samples = append(series.Samples, prompb.Sample{Value: v.Value, Timestamp: v.Timestamp})
		}
		for k := range s.Histograms {
			series.Histograms = append(series.Histograms, prompb.FromIntHistogram(s.Histograms[k].Timestamp, s.Histograms[k].ToIntHistogram()))
		}
		out.Timeseries = append(out.Timeseries, series)
	}
	return &out
}

var kinds = map[metric.Type]writev2.Metadata_MetricType{
	metric.TypeCounter:   writev2.Metadata_METRIC_TYPE_COUNTER,
	metric.TypeGauge:     writev2.Metadata_METRIC_TYPE_GAUGE,
	metric.TypeHistogram: writev2.Metadata_METRIC_TYPE_HISTOGRAM,
}

// add adds all samples of a series in a segment.
func (r *request) add(s *Segment, t *Family, series int, target []Label, native bool) {
	changes := t.of(series)
	common := labelsOf(t.Def, t.labels[series], target)
	about := writev2.Metadata{Type: kinds[t.Def.Type], HelpRef: r.symbols.Symbolize(t.Def.Help)}
	for k, p := range partsOf(t.Def) {
		out := writev2.TimeSeries{LabelsRefs: r.symbols.SymbolizeLabels(p.labels(common), nil), Metadata: about,
			Samples: make([]writev2.Sample, 0, s.Steps)}
		for c, end := range s.runs(changes) {
			for step := int(c.step); step < end; step++ {
				out.Samples = append(out.Samples, writev2.Sample{Value: t.value(c, k), Timestamp: s.time(step)})
			}
		}
		r.Timeseries = append(r.Timeseries, out)
		r.samples += len(out.Samples)
	}
	if !native || t.Def.Type != metric.TypeHistogram {
		return
	}
	var b buckets
	b.layout(t, changes[len(changes)-1])
	out := writev2.TimeSeries{LabelsRefs: r.symbols.SymbolizeLabels(part{name: t.Def.Name}.labels(common), nil), Metadata: about}
	for c, end := range s.runs(changes) {
		h := writev2.FromIntHistogram(0, 0, b.value(t, c))
		for step := int(c.step); step < end; step++ {
			h.Timestamp = s.time(step)
			out.Histograms = append(out.Histograms, h)
		}
	}
	r.Timeseries = append(r.Timeseries, out)
	r.samples += len(out.Histograms)
}
