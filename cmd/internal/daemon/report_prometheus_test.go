package daemon

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/web"
)

func TestUnusablePrometheusFlagsOnlyCauseAWarning(t *testing.T) {
	const instead = "^/report reads the exporter's history instead of Prometheus: "
	for args, want := range map[string]string{
		"":                         "^$",
		"--prometheus.url=nowhere": instead + "invalid --prometheus.url",
		"--prometheus.url=http://p --prometheus.selector=job==": instead + "invalid --prometheus.selector",
	} {
		warning := ""
		assert.Nil(t, parseDaemon(t, strings.Fields(args)...).report.prometheusSource(func(text string) { warning += text }), args)
		assert.Regexp(t, want, warning)
	}
}

func TestFailureOfPrometheusIsNotMistakenForMissingData(t *testing.T) {
	const success = `"status":"success"`
	var status atomic.Value
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		kind := "vector"
		if strings.HasSuffix(r.URL.Path, "_range") {
			kind = "matrix"
		}
		fmt.Fprintf(w, `{%s,"data":{"resultType":%q,"result":[]}}`, status.Load(), kind)
	}))
	defer server.Close()
	d := parseDaemon(t, "--prometheus.url="+server.URL, "--storage.path="+t.TempDir())
	c, fill := d.reportConfig(d.newEngine(t))
	require.Nil(t, fill)
	for response, failed := range map[string]bool{success: false, success + `,"warnings":["partial"]`: true, `"status":"error"`: true} {
		t.Run(response, func(t *testing.T) {
			status.Store(response)
			_, err := c.Make(t.Context(), periodOptions(t, "2d", ""), ignoreProgress)
			require.Error(t, err)
			assert.Equal(t, !failed, errors.Is(err, web.ErrNoReportData), err)

			instant := watchedAPI{API: d.report.prometheusSource(nil).API}
			ranged := instant
			for _, next := range []string{response, success} { // A later success must not hide a failure.
				status.Store(next)
				_, warnings, _, err := instant.Query(t.Context(), "up", today)
				assert.Equal(t, next == success, err == nil && len(warnings) == 0)
				assert.Equal(t, failed, instant.failed)
				_, warnings, _, err = ranged.QueryRange(t.Context(), "up", v1.Range{})
				assert.Equal(t, next == success, err == nil && len(warnings) == 0)
				assert.Equal(t, failed, ranged.failed)
			}
		})
	}
}
