package rules

import (
	"cmp"
	"context"
	"net/url"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/template"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// history evaluates rules against series that start at the Unix epoch.
type history struct{ promtest.History }

// fires emulates Prometheus's alert evaluation. It returns the firing series for each evaluation
// time.
func (h history) fires(t *testing.T, r rule, every, until time.Duration) map[time.Duration][]promql.Sample {
	t.Helper()
	duration := func(text string) time.Duration {
		d, err := model.ParseDuration(cmp.Or(text, "0s"))
		require.NoError(t, err)
		return time.Duration(d)
	}
	wait, keep := duration(r.For), duration(r.KeepFiringFor)
	firing := map[time.Duration][]promql.Sample{}
	for _, s := range h.Over(t, r.Expr, time.Unix(0, 0), time.Unix(0, 0).Add(until), every) {
		var since, gone time.Duration = -1, -1 // when the condition became true, and when it became false; -1 if it has not
		points, on, last := s.Floats, false, 0.0
		for at := time.Duration(0); at <= until; at += every {
			holds := len(points) > 0 && points[0].T == at.Milliseconds()
			switch {
			case holds:
				last, points, gone = points[0].F, points[1:], -1
				if since < 0 {
					since = at
				}
				on = on || at-since >= wait
			case gone < 0:
				gone = at
			}
			if !holds && (!on || at-gone >= keep) {
				since, on = -1, false
			}
			if on {
				firing[at] = append(firing[at], promql.Sample{T: at.Milliseconds(), F: last, Metric: s.Metric})
			}
		}
	}
	return firing
}

// expandAnnotation expands an annotation template for a firing series as Prometheus does.
func (h history) expandAnnotation(t *testing.T, text string, sample promql.Sample) string {
	t.Helper()
	const variables = "{{ $labels := .Labels }}{{ $value := .Value }}"
	at := time.UnixMilli(sample.T)
	query := func(_ context.Context, expr string, at time.Time) (promql.Vector, error) {
		return h.At(t, expr, at), nil
	}
	data := template.AlertTemplateData(sample.Metric.Map(), nil, "", sample)
	expanded, err := template.NewTemplateExpander(t.Context(), variables+text, "", data, model.TimeFromUnixNano(at.UnixNano()), query, &url.URL{}, nil).Expand()
	require.NoError(t, err, text)
	return expanded
}
