package scenarios

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// ruleSet holds the rules that a configuration generates.
type ruleSet struct {
	cfg    dashboards.Config
	files  map[string][]byte
	byName map[string]*rules.Alert // keyed like scenario.rule
}

// defaultRules returns the default rules, and those for the budgets of the scenarios.
var defaultRules = sync.OnceValue(func() *ruleSet {
	cfg := dashboards.Defaults()
	for _, s := range scenarios {
		if s.budget > 0 {
			cfg.Rules.Budgets = append(cfg.Rules.Budgets, rules.Budget{Bot: rules.Name(s.bot()), Amount: rules.Amount(s.budget)})
		}
	}
	return newRuleSet(cfg)
})

// tunedRules returns the rules of a user who has turned off the comparison with usual values.
var tunedRules = sync.OnceValue(func() *ruleSet {
	text := "rules:\n  alerts:\n"
	for _, a := range defaultRules().byName {
		if a.Labels["baseline"] == "fixed" {
			text += "    " + a.Key + ": {sensitivity: off}\n"
		}
	}
	cfg, _, err := dashboards.Load(strings.NewReader(text))
	if err != nil {
		panic(err)
	}
	return newRuleSet(cfg)
})

func newRuleSet(cfg dashboards.Config) *ruleSet {
	files, err := rules.Generate(cfg.Rules)
	if err != nil {
		panic(err)
	}
	set := &ruleSet{cfg, files, map[string]*rules.Alert{}}
	for _, a := range rules.AlertRules(cfg.Rules) {
		budget := a.Labels["budget"]
		name := strings.TrimSpace(a.Key + " " + strings.TrimSuffix(a.Suffix, budget))
		// Each budget has its own copy of the rules. Keep the copy for the bot of the rule's scenario.
		if set.byName[name] == nil || strings.HasPrefix(budget, scenario{rule: name}.bot()+" ") {
			set.byName[name] = a
		}
	}
	return set
}

// ruleSet returns the default rules if they include the scenario's rule, and otherwise the tuned rules.
func (s scenario) ruleSet() *ruleSet {
	if defaultRules().byName[s.rule] != nil {
		return defaultRules()
	}
	return tunedRules()
}

func (s scenario) alert(t *testing.T) *rules.Alert {
	t.Helper()
	a := s.ruleSet().byName[s.rule]
	require.NotNil(t, a, "there is no rule %q", s.rule)
	return a
}

func firesForABot(a *rules.Alert) bool { return slices.Contains(a.Expr.Labels(), metric.Bot.Name) }

func TestEveryRuleHasACompleteScenario(t *testing.T) {
	const threshold = `[<>]=? [0-9.]*[1-9]`
	all := maps.Clone(tunedRules().byName)
	maps.Copy(all, defaultRules().byName)
	for name, a := range all {
		own := slices.DeleteFunc(slices.Clone(scenarios), func(s scenario) bool { return s.rule != name })
		if !assert.NotEmpty(t, own, "add a scenario for the rule %q", name) {
			continue
		}
		hasChart := slices.ContainsFunc(own, func(s scenario) bool { return s.chart != chart{} })
		assert.Equal(t, firesForABot(a), hasChart, "the scenario for %q needs a chart if and only if the rule fires for a bot", name)

		hasCondition := slices.ContainsFunc(own, func(s scenario) bool { return s.condition != nil })
		onlyCountsProcesses := slices.Contains([]string{"BotExporterDown", "BotReceiverDown", "BotCountedTwice"}, name)
		if !hasCondition && !onlyCountsProcesses && a.Labels["budget"] == "" {
			expr, err := a.Expr.PromQL()
			require.NoError(t, err)
			assert.NotRegexp(t, threshold, expr, "the scenario for %q needs a condition, because the rule has a threshold", name)
		}
	}
}
