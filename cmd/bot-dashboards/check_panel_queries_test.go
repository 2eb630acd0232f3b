package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/prometheus"
	"github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/httpclient"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

func TestCheckReportsEmptyPanelsAndFailedQueries(t *testing.T) {
	dir := t.TempDir()
	p := startPrometheus(t, proctest.Tool(t, "PROMETHEUS"), dir, filepath.Join(dir, "data"))
	var out strings.Builder
	require.ErrorContains(t, run(t.Context(), []string{"check", "--prometheus.url", p.URL()}, &out, io.Discard), "no panel has data")
	require.Regexp(t, `(?m)^Users +6 +\d+\.\d  .*New users over time, `, out.String())
	require.ErrorContains(t, run(t.Context(), []string{"check", "--selector=a=", "--prometheus.url", p.URL()}, &out, io.Discard), "expected label matchers such as")

	all, err := dashboards.All(dashboards.Defaults())
	require.NoError(t, err)
	for i := range all[1].Panels {
		all[1].Panels[i].Targets = append(all[1].Panels[i].Targets, prometheus.Dataquery{Expr: "(", Instant: new(true)})
	}
	c := &checker{p.api(t), time.Now(), window}
	require.ErrorContains(t, c.check(t.Context(), all[:2], &out), `panel "New users over time" of dashboard "Users": bad_data`)
}

// view is the time range and step with which the tests evaluate panels.
var view = dashboards.View{Range: window, Step: time.Hour, Compare: window}

// promServer is a running Prometheus or a compatible server.
type promServer struct{ *proctest.Server }

func startPrometheus(t *testing.T, program, dir, data string, settings ...string) promServer {
	t.Helper()
	config := filepath.Join(dir, "prometheus.yml")
	require.NoError(t, os.WriteFile(config, []byte(strings.Join(settings, "\n")), 0o600))
	return promServer{promserver.Start(t, promserver.Options{Program: program, ConfigFile: config, DataDir: data, Flags: []string{
		"--storage.tsdb.retention.time=1y", "--web.enable-remote-write-receiver", "--storage.tsdb.block-reload-interval=1s",
	}})}
}

func (s promServer) api(t testing.TB) v1.API {
	t.Helper()
	api, err := httpclient.Prometheus(s.URL(), "")
	require.NoError(t, err)
	return api
}

type series struct {
	Metric map[string]string `json:"metric"`
	Value  [2]any            `json:"value"`
	Values [][2]any          `json:"values"`
}

func (s promServer) query(t *testing.T, api, expr string, args ...any) []series {
	t.Helper()
	form := url.Values{"query": {expr}}
	for i := 0; i < len(args); i += 2 {
		v := args[i+1]
		if at, ok := v.(time.Time); ok {
			v = at.Unix()
		}
		form.Set(fmt.Sprint(args[i]), fmt.Sprint(v))
	}
	r, err := http.PostForm(s.URL()+"/api/v1/"+api, form)
	require.NoError(t, err)
	defer r.Body.Close()
	var answer struct {
		Error string
		Data  struct{ Result []series }
	}
	require.NoError(t, json.NewDecoder(r.Body).Decode(&answer))
	require.Empty(t, answer.Error, expr)
	return answer.Data.Result
}
