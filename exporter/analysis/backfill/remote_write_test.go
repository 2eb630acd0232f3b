package backfill

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/exp/api/remote"
	"github.com/prometheus/prometheus/model/histogram"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/prompb"
	writev2 "github.com/prometheus/prometheus/prompb/io/prometheus/write/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// edgeCaseScenario produces label values that need escaping, an empty label, and gauges that change
// between events.
const edgeCaseScenario = `
08:01:00 shop web c element.clicked "element":"link","title":"Say \"hi\" \\ 50 %","target":"url","destination":"https://a.example/é","user":"ada"
08:02:00 shop web c element.clicked "element":"quick_reply","user":"ada"
08:03:00 shop web c handover.requested "user":"ada"
08:04:00 shop web c csat.submitted "score":4
08:13:00 shop web d message.user "user":"bob"
08:13:01 shop web d csat.submitted "score":1
08:32:00 shop web c handover.accepted
08:33:00 shop web d csat.offered`

func edgeCaseHistory(t *testing.T, story string) *Recording {
	t.Helper()
	return scenarioHistory(t, story, 10*time.Minute, 20*time.Minute, collectors.Clicks.Name, "bot_handover_waiting",
		"bot_handover_oldest_wait_seconds", collectors.CSATScore.Name, self.FirstEvent.Name, self.Ready.Name)
}

// receiver stores the samples that it receives by remote write, keyed by time and series.
type receiver struct {
	sync.Mutex
	samples  map[string]map[string]float64
	natives  map[string]*histogram.Histogram
	metadata map[string]string // type and help text by metric name
}

func (r *receiver) add(set labels.Labels, at int64, v float64, h *histogram.Histogram) {
	series, when := seriesText(set), fmt.Sprint(at/1000)
	if h != nil {
		r.natives[when+" "+series] = h
		return
	}
	if r.samples[when] == nil {
		r.samples[when] = map[string]float64{}
	}
	r.samples[when][series] = v
}

func (r *receiver) Store(req *http.Request, kind remote.WriteMessageType, _ remote.WriteMode) (*remote.WriteResponse, error) {
	r.Lock()
	defer r.Unlock()
	body, err := io.ReadAll(req.Body)
	if err != nil {
		return nil, err
	}
	response := remote.NewWriteResponse()
	response.Samples = 1 // if the response confirms no samples, the client assumes that the server lacks Remote-Write 2.0
	var b labels.ScratchBuilder
	if kind == remote.WriteV1MessageType {
		var in prompb.WriteRequest
		err := in.Unmarshal(body)
		for _, s := range in.Timeseries {
			for _, v := range s.Samples {
				r.add(s.ToLabels(&b, nil), v.Timestamp, v.Value, nil)
			}
			for _, h := range s.Histograms {
				r.add(s.ToLabels(&b, nil), h.Timestamp, 0, h.ToIntHistogram())
			}
		}
		return response, err
	}
	var in writev2.Request
	if err := in.Unmarshal(body); err != nil {
		return nil, err
	}
	for _, s := range in.Timeseries {
		set, err := s.ToLabels(&b, in.Symbols)
		if err != nil {
			return nil, err
		}
		r.metadata[set.Get("__name__")] = fmt.Sprint(s.Metadata.Type, " ", in.Symbols[s.Metadata.HelpRef])
		for _, v := range s.Samples {
			r.add(set, v.Timestamp, v.Value, nil)
		}
		for _, h := range s.Histograms {
			r.add(set, h.Timestamp, 0, h.ToIntHistogram())
		}
	}
	return response, nil
}

// Remote-Write 1.0 and 2.0 must both deliver the same samples as the OpenMetrics output, and report
// the same progress.
func TestRemoteWriteEqualsOpenMetrics(t *testing.T) {
	h, target := edgeCaseHistory(t, edgeCaseScenario), []Label{{Name: "job", Value: "bots"}}
	want := parseSamples(t, openMetricsText(t, h, target), "")
	for path, kind := range map[string]remote.WriteMessageType{
		"": remote.WriteV2MessageType, "/": remote.WriteV2MessageType, "/receive": remote.WriteV1MessageType,
	} {
		t.Run("path="+path, func(t *testing.T) {
			got := &receiver{samples: map[string]map[string]float64{}, natives: map[string]*histogram.Histogram{}, metadata: map[string]string{}}
			mux := http.NewServeMux()
			mux.Handle(cmp.Or(strings.TrimSuffix(path, "/"), "/api/v1/write"), remote.NewWriteHandler(got, remote.MessageTypes{kind}))
			server := httptest.NewServer(mux)
			defer server.Close()
			var steps []string
			to, err := NewRemoteWrite(RemoteOptions{
				URL: server.URL + path, Client: server.Client(), Labels: target, Native: true, Log: slog.New(slog.DiscardHandler),
				Done: func(until time.Time) error { steps = append(steps, until.UTC().Format("15:04")); return nil },
			})
			require.NoError(t, err)
			require.NoError(t, to.Write(t.Context(), h))
			require.Equal(t, []string{"08:10", "08:30", "08:40"}, steps)
			require.Equal(t, want, got.samples)
			require.Len(t, got.natives, 5)
			requireNativesMatchClassic(t, got.samples, got.natives)
			if kind == remote.WriteV2MessageType {
				require.Equal(t, "METRIC_TYPE_COUNTER "+collectors.Clicks.Help, got.metadata["bot_clicks_total"])
				require.Equal(t, "METRIC_TYPE_GAUGE "+self.Ready.Help, got.metadata[self.Ready.Name])
				require.Equal(t, "METRIC_TYPE_HISTOGRAM "+collectors.CSATScore.Help, got.metadata["bot_csat_score_bucket"])
			}
		})
	}
}

// Each server has its own wording for rejecting old samples.
func TestRemoteWriteRecognizesTooOldErrors(t *testing.T) {
	for _, text := range []string{"out of order sample", "out-of-order samples are not allowed", "out of bounds", "sample is too old"} {
		t.Run(text, func(t *testing.T) {
			rejecting := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, text, http.StatusBadRequest) }))
			defer rejecting.Close()
			remote, err := NewRemoteWrite(RemoteOptions{URL: rejecting.URL, Client: rejecting.Client(), Log: slog.New(slog.DiscardHandler)})
			require.NoError(t, err)
			set := collectors.New(collectors.Defaults())
			recorder, _ := Record(t.Context(), set, Range{Step: time.Minute, Filter: func(d *metric.Def) bool { return d == self.Ready }}, time.Hour, t.TempDir())
			defer recorder.Close()
			applySimulated(set, 20, time.Minute, nil)
			h, err := recorder.Finish(time.Time{})
			require.NoError(t, err)
			require.ErrorIs(t, remote.Write(t.Context(), h), errSamplesTooOld, text)
		})
	}
}

func TestRemoteWriteNeedsAURLWithAHost(t *testing.T) {
	for _, url := range []string{"/api/v1/write", "%"} {
		_, err := NewRemoteWrite(RemoteOptions{URL: url})
		require.EqualError(t, err, `expected a URL such as http://prometheus:9090/api/v1/write, but got "`+url+`"`)
	}
}

func TestLargeWindowIsSentInSeveralRequests(t *testing.T) {
	h := scenarioHistory(t, `00:00:00 shop web - custom "event":"a"
		00:00:00 shop web - custom "event":"b"
		00:00:00 shop web - custom "event":"c"
		02:46:38`, time.Second, 0, collectors.CustomEvents.Name) // 10,000 steps
	sizes := make(requestSizes, h.Series+1)
	server := httptest.NewServer(remote.NewWriteHandler(sizes, remote.MessageTypes{remote.WriteV2MessageType}))
	defer server.Close()
	to, err := NewRemoteWrite(RemoteOptions{URL: server.URL, Client: server.Client(), Log: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	require.NoError(t, to.Write(t.Context(), h))
	require.Len(t, sizes, 2)
	require.ElementsMatch(t, []int{20_000, h.Samples - 20_000}, []int{<-sizes, <-sizes})
}

// requestSizes receives the number of samples in each request.
type requestSizes chan int

func (sizes requestSizes) Store(req *http.Request, _ remote.WriteMessageType, _ remote.WriteMode) (*remote.WriteResponse, error) {
	body, err := io.ReadAll(req.Body)
	if err != nil {
		return nil, err
	}
	var in writev2.Request
	err = in.Unmarshal(body)
	response := remote.NewWriteResponse()
	for _, s := range in.Timeseries {
		response.Samples += len(s.Samples)
	}
	sizes <- response.Samples
	return response, err
}
