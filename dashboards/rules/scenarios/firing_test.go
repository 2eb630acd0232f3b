package scenarios

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// longestWait is the longest "for" of any rule.
const longestWait = hour

// serverUntil returns a server that runs just long enough for every rule to fire.
func serverUntil(end time.Time) promtest.Server {
	return promtest.Server{From: end.Add(-longestWait), Until: end, Interval: minute}
}

// stillFiring returns the alerts that have not resolved.
func stillFiring(e *promtest.Evaluation) []promtest.Alert {
	return slices.DeleteFunc(e.Alerts(), func(a promtest.Alert) bool { return !a.Until.After(now) })
}

// requireAlert returns the alert that the scenario's rule has sent about the problem.
func (s scenario) requireAlert(t *testing.T, firing []promtest.Alert) promtest.Alert {
	t.Helper()
	rule := s.alert(t)
	i := slices.IndexFunc(firing, func(a promtest.Alert) bool {
		return isFrom(a, rule) && (!firesForABot(rule) || a.Labels.Get("bot") == s.bot())
	})
	require.True(t, i >= 0, "the rule %q does not fire after the problem has lasted %s", s.rule, s.lasts)
	return firing[i]
}

func isFrom(a promtest.Alert, rule *rules.Alert) bool {
	same := func(label string) bool { return a.Labels.Get(label) == rule.Labels[label] }
	return a.Name == rule.Name && a.Labels.Get("severity") == rule.Severity && same("window") && same("baseline") && same("state")
}

func TestEveryRuleFiresOnlyDuringItsProblem(t *testing.T) {
	var notifications []string
	for _, s := range scenarios {
		t.Run(s.name(), func(t *testing.T) {
			rule, past := s.alert(t), history(t, s)
			file := "prometheus/rules/bot-" + rule.Module + ".yml"
			loaded := promtest.LoadRules(t, map[string][]byte{file: s.ruleSet().files[file]}, rule.Name)

			for _, a := range loaded.Evaluate(t, past, serverUntil(now.Add(-s.lasts))).Alerts() {
				t.Errorf("%s fires before the problem", a.Labels)
			}

			firing := stillFiring(loaded.Evaluate(t, past, serverUntil(now)))
			alert := s.requireAlert(t, firing)
			text := s.name() + " " + alert.Labels.MatchLabels(true, "alertname", "module", "severity").String() + "\n"
			for _, name := range []string{"summary", "description", "dashboard_url"} {
				text += "\t" + alert.Annotation(t, name, now) + "\n"
			}
			notifications = append(notifications, text)

			withoutWindow := slices.DeleteFunc(firing, func(a promtest.Alert) bool { return a.Labels.Has("window") })
			assert.LessOrEqual(t, len(withoutWindow), 1, "two rules fire, and neither inhibits the other")
		})
	}
	if len(notifications) == len(scenarios) { // otherwise, a subtest has failed or was not selected
		slices.Sort(notifications)
		golden.File(t, "testdata/notifications.txt", strings.Join(notifications, ""))
	}
}
