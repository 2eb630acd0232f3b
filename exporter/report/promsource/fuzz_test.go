package promsource

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/prometheus/client_golang/api"
	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// cannedClient is a Prometheus client that returns fixed responses to instant and range queries. It
// is also a stub QueryWriter.
type cannedClient struct{ instant, ranged string }

func (a cannedClient) URL(path string, _ map[string]string) *url.URL { return &url.URL{Path: path} }

func (a cannedClient) Do(_ context.Context, r *http.Request) (*http.Response, []byte, error) {
	text := a.instant
	if r.URL.Path == "/api/v1/query_range" {
		text = a.ranged
	}
	return &http.Response{StatusCode: http.StatusOK}, []byte(text), nil
}

func (cannedClient) Report(collectors.KPI, time.Duration, string, ...metric.Label) (string, error) {
	return "x", nil
}
func (cannedClient) BotsWith(collectors.Count, time.Duration) (string, error) { return "x", nil }

func (cannedClient) KPIsExposed(time.Duration) (string, error)  { return "x", nil }
func (cannedClient) TimeZones(time.Duration) (string, error)    { return "x", nil }
func (cannedClient) Targets() (string, error)                   { return "x", nil }
func (cannedClient) Alerts(time.Duration, bool) (string, error) { return "x", nil }

var _ api.Client = cannedClient{}

// FuzzPrometheus checks that no server response makes a report panic or hang.
func FuzzPrometheus(f *testing.F) {
	f.Add(`{"status":"success","data":{"resultType":"vector","result":[{"metric":{},"value":[1700000000,"1700000000"]}]}}`,
		`{"status":"success","data":{"resultType":"matrix","result":[{"metric":{"bot":"b","channel":"web"},"values":[[1772496000,"3"],[1772582400,"NaN"]]}]}}`)
	f.Add(`{"status":"success","data":{"resultType":"vector","result":[]}}`, `{"status":"success","data":["x"],"warnings":["y"]}`)
	f.Add(`{"data":{"resultType":"vector","result":[{"value":[7,"1700000000"]}]}}`, `{}`)
	f.Add(`{"status":"success","data":{"resultType":"vector","result":[null]}}`, `{"status":"error","errorType":"bad_data"}`)
	period, err := report.ParsePeriod("2026-03-02", "2026-03-04", time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC), time.UTC)
	require.NoError(f, err)
	f.Fuzz(func(t *testing.T, instant, ranged string) {
		defer watchdog.Watch(instant, ranged)()
		client := cannedClient{instant, ranged}
		r, err := report.Make(t.Context(), &Source{API: v1.NewAPI(client), Writer: client, Merged: mergingWriter}, report.Options{Period: period, By: []string{"day", "bot"}})
		if err == nil {
			require.NoError(t, r.HTML(io.Discard))
		}
	})
}
