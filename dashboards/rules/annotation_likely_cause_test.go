package rules

import (
	"fmt"
	"strings"
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func TestSummaryEndsWithTheLikelyCause(t *testing.T) {
	found := func(target, cause string) string {
		return fmt.Sprintf(`bot_incident_cause_info{kpi="handover",direction="up",bot="b",channel="web",%s,cause=%q} 1;`, target, cause)
	}
	const a, b = `instance="a"`, `instance="b"`
	for name, c := range map[string]struct{ alert, series, want string }{
		"no search":                {handoverAlert, "", ""},
		"a cause":                  {handoverAlert, found(a, `"50%"`), ` Likely cause: "50%".`},
		"no single cause":          {handoverAlert, found(a, ""), " No single cause stands out so far."},
		"only one partition knows": {handoverAlert, found(a, "") + found(b, "x") + found(`instance="c"`, ""), " Likely cause: x."},
		"replicas disagree":        {handoverAlert, found(a, "x") + found(b, "y"), " Likely cause: y."},
		"in the other order":       {handoverAlert, found(a, "y") + found(b, "x"), " Likely cause: y."},
		"another cluster":          {handoverAlert, found(`cluster="staging"`, "x"), ""},
		"another KPI":              {"BotFallbackRateHigh", found(a, "x"), ""},
		"the other direction":      {fellAlert, found(a, "x"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			h := firingCase{interval: "1m", series: c.series}.history(t)
			firing := promql.Sample{Metric: labels.FromStrings("job", "j", "bot", "b", "channel", "web", "worsened", "1")}
			for _, r := range rulesNamed(t, c.alert, forAllBots(c.alert, "severity: critical")) {
				_, end, _ := strings.Cut(h.expandAnnotation(t, r.prometheusRule(Defaults()).Annotations["summary"], firing), ".")
				assert.Equal(t, c.want, end, r.Suffix)
			}
		})
	}
}

func TestEverySearchedKPIHasOneAlertWithItsCause(t *testing.T) {
	var kpis []string
	for _, a := range AlertRules(Defaults()) {
		if a.CauseKPI != "" {
			kpis = append(kpis, a.CauseKPI)
		}
	}
	assert.ElementsMatch(t, collectors.CauseKPI.Values, kpis)
}
