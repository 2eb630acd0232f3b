package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
)

// changingModels returns a log that calls the models "a", "b" and "a" again, 40 days apart, and a
// configuration with room for only one model.
func changingModels() (chatLog, collectors.Config) {
	var l chatLog
	for i, model := range []string{"a", "b", "a"} {
		l.exchange(logStart.AddDate(0, 0, 40*i), "shop", "ada",
			event.Event{Kind: event.LLMCalled, Provider: "p", Model: model, Operation: event.OperationChat, Cost: 1e9, Currency: "USD"})
	}
	cfg := collectors.Defaults()
	cfg.MaxModels = 1
	return l, cfg
}

// valuesOf returns the values of a KPI, keyed by item.
func valuesOf(s *Sheet, k collectors.KPI) map[string]float64 {
	values := map[string]float64{}
	for i := range s.Rows {
		if r := &s.Rows[i]; r.KPI == k.Name {
			values[r.Item] = r.Value
		}
	}
	return values
}

func TestReportIncludesLabelValuesThatWereRetiredInThePeriod(t *testing.T) {
	l, cfg := changingModels()
	r := l.report(t, func(e *Events, _ *Options) { e.Config = cfg })
	require.Equal(t, map[string]float64{"": 3}, valuesOf(&r.Sheet, collectors.AllLLMCalls))
	require.Equal(t, map[string]float64{"USD": 3}, valuesOf(&r.Sheet, collectors.Cost))
}

func TestAllTimeTotalsIncludeRetiredLabelValues(t *testing.T) {
	l, cfg := changingModels()
	set := collectors.New(cfg)
	for i := range l {
		set.Apply(l[i].Time, &l[i], nil)
	}
	require.Positive(t, set.Removals())
	sheet, err := Current(expose.NewSnapshot(set, set.Clock()).Families(), time.Unix(0, set.Clock()), cfg.Session.Windows)
	require.NoError(t, err)
	require.Equal(t, map[string]float64{"": 3}, valuesOf(sheet, collectors.AllLLMCalls))
	require.Equal(t, map[string]float64{"USD": 3}, valuesOf(sheet, collectors.Cost))
}
