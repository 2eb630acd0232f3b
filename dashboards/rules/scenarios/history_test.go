package scenarios

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// now is the present for all scenarios. Budget forecasts depend on the day of the month. The time is
// late in a step of every chart.
var now = time.Date(2026, 3, 18, 17, 58, 0, 0, time.UTC)

const historyLength = 15 * day

// brokenChannel is the channel that has the problem. Its name must be escaped in links.
const brokenChannel = "web & app"

const ready = "bot_exporter_ready"

// history returns the series of the scenarios, and a ready exporter. A bot without a budget also has a
// healthy channel with far more traffic, which hides the problem in a chart of the whole bot.
func history(t *testing.T, list ...scenario) (h promtest.History) {
	t.Helper()
	var times []time.Time
	for ago := historyLength; ago >= 0; ago -= minute {
		if ago <= 3*hour || ago%(3*minute) == 0 { // older samples are sparser to save time
			times = append(times, now.Add(-ago))
		}
	}
	for _, s := range list {
		all := s.inputs
		if firesForABot(s.alert(t)) && !all.include(startedChats) { // the exporter exposes this counter for every bot
			all = all.with(inputs{"chats": counter(startedChats, 1, 1)})
		}
		h = append(h, all.series(t, s.subject(t, brokenChannel), times, func(name string) []float64 {
			return all[name].values(times, s.lasts)
		})...)
		if firesForABot(s.alert(t)) && s.budget == 0 {
			h = append(h, all.series(t, s.subject(t, "voice"), times, func(name string) []float64 {
				return all[name].busy().values(times, 0)
			})...)
		}
	}
	if !list[0].inputs.include(ready) {
		h = append(h, readyExporter(t, times)...)
	}
	return h
}

// subject returns the labels of a scenario's series, besides those of the exporter.
func (s scenario) subject(t *testing.T, channel string) string {
	t.Helper()
	if !firesForABot(s.alert(t)) {
		return ""
	}
	return fmt.Sprintf("bot=%q,channel=%q,", s.bot(), channel)
}

func readyExporter(t *testing.T, times []time.Time) promtest.History {
	t.Helper()
	return inputs{"ready": gauge(ready, 1, 1)}.series(t, "", times, func(string) []float64 { return slices.Repeat([]float64{1}, len(times)) })
}

// include reports whether any input adds to a metric.
func (in inputs) include(metric string) bool {
	for _, one := range in {
		for series := range one.series {
			if name, _, _ := strings.Cut(series, "{"); name == metric {
				return true
			}
		}
	}
	return false
}

// series adds up the values of the inputs, which have a sample at each of the times.
func (in inputs) series(t *testing.T, subject string, times []time.Time, values func(name string) []float64) (h promtest.History) {
	t.Helper()
	totals := map[string][]float64{}
	for _, name := range in.names() {
		for series, amount := range in[name].series {
			if totals[series] == nil {
				totals[series] = make([]float64, len(times))
			}
			for i, v := range values(name) {
				totals[series][i] += amount * v
			}
		}
	}
	for _, series := range slices.Sorted(maps.Keys(totals)) {
		s := promql.Series{Metric: labelsOf(t, series, subject), Floats: make([]promql.FPoint, 0, len(times))}
		for i, v := range totals[series] {
			if !math.IsNaN(v) {
				s.Floats = append(s.Floats, promql.FPoint{T: times[i].UnixMilli(), F: v})
			}
		}
		h = append(h, s)
	}
	return h
}

// labelsOf parses a series, and adds the labels of its subject and exporter.
func labelsOf(t *testing.T, series, subject string) labels.Labels {
	t.Helper()
	name, own, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
	if !strings.Contains(own, "instance=") {
		subject += `instance="a",`
	}
	parsed, err := parser.NewParser(parser.Options{}).ParseMetric(name + `{job="bots",` + subject + own + "}")
	require.NoError(t, err, series)
	return parsed
}

// values returns the input's samples for a problem of the given length.
func (in input) values(times []time.Time, lasts time.Duration) []float64 {
	change := now.Add(in.delay - lasts)
	values := make([]float64, len(times))
	for i, at := range times {
		since := max(0, at.Sub(change))
		switch {
		case in.kind == counterKind:
			values[i] = in.before*(at.Sub(times[0])-since).Hours() + in.during*since.Hours()
		case in.kind == timerKind:
			values[i] = since.Seconds()
		case since > 0:
			values[i] = in.during
		default:
			values[i] = in.before
		}
	}
	return values
}

// busy returns the input of a channel with far more traffic.
func (in input) busy() input {
	if in.kind == counterKind {
		in.before *= 50
	}
	return in
}
