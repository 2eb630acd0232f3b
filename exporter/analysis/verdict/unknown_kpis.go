package verdict

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/input"
)

// hideDictatedKPIs lists the KPIs that the layout of a chat log dictates as not measured. The verdict stays the same,
// because the other KPIs can still be compared.
func hideDictatedKPIs(in *input.Events, r *Result) error {
	for _, kpi := range []string{collectors.Containment.Name, chats.SingleMessageRate.Name} {
		reason, err := chats.ExplainDictatedKPI(in, kpi)
		if err != nil {
			return err
		}
		if reason == "" {
			continue
		}
		markNotMeasured(&r.Comparison, kpi)
		state := "is unknown"
		if slices.ContainsFunc(r.KPIs, func(k Change) bool { return k.Name == kpi }) {
			state = "has changed, but its values may be too high"
		}
		in.Std.Warn(fmt.Sprintf("The KPI %q %s, because %s", kpi, state, reason))
		for i := range r.Bots {
			markNotMeasured(&r.Bots[i].Comparison, kpi)
		}
	}
	return nil
}

// markNotMeasured moves a KPI to c.NotMeasured, unless it is clearly better or worse. It copies the slices, because
// comparisons can share them.
func markNotMeasured(c *Comparison, kpi string) {
	i := slices.IndexFunc(c.KPIs, func(k Change) bool { return k.Name == kpi && k.Assessment != Worse && k.Assessment != Better })
	if i >= 0 {
		c.KPIs = slices.Delete(slices.Clone(c.KPIs), i, i+1)
		c.NotMeasured = append(slices.Clone(c.NotMeasured), kpi)
	}
}
