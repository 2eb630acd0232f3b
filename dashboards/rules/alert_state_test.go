package rules

import (
	"fmt"
	"math"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/model/value"
	"github.com/prometheus/prometheus/promql"
)

// transitions evaluates rules for one subject step by step, so that they can read their own ALERTS series.
// It lists when each rule fires and resolves.
func (h history) transitions(t *testing.T, alerts []*Alert, from, until, every Duration) (list []string) {
	t.Helper()
	states := make([]struct {
		trueFor, falseFor Duration
		series            int // index of the ALERTS series while the rule fires
	}, len(alerts))
	for at := from; at <= until; at += every {
		now := time.Unix(0, 0).Add(time.Duration(at))
		for i, a := range alerts {
			s := &states[i]
			result := h.At(t, a.stateful, now)
			s.trueFor += every
			s.falseFor += every
			if len(result) == 0 {
				s.trueFor = 0
			} else {
				s.falseFor = 0
			}
			if s.series == 0 && s.trueFor-every >= a.For {
				b := labels.NewBuilder(result[0].Metric).Set("__name__", "ALERTS").Set("alertname", a.Name).Set("alertstate", "firing")
				b.Set("window", a.Window).Set("severity", a.Severity).Set("since", at.String())
				s.series = len(h.History)
				h.History = append(h.History, promql.Series{Metric: b.Labels()})
				list = append(list, fmt.Sprint(a.Severity, " at ", time.Duration(at)))
			}
			if s.series == 0 {
				continue
			}
			series := &h.History[s.series]
			point := promql.FPoint{T: now.UnixMilli(), F: 1}
			if s.falseFor > a.KeepFiring {
				point.F = math.Float64frombits(value.StaleNaN)
				s.series = 0
				list = append(list, fmt.Sprint("resolved at ", time.Duration(at)))
			}
			// A step can be longer than the lookback, so the state is repeated just before the next step.
			series.Floats = append(series.Floats, point, promql.FPoint{T: point.T + time.Duration(every).Milliseconds() - 1, F: point.F})
		}
	}
	return list
}
