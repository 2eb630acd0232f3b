package rules

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// Budget limits the LLM cost per calendar month, for one bot, for the series that Match selects, or
// for all bots if neither is set.
type Budget struct {
	Bot      Name   `yaml:"bot,omitempty"`
	Match    string `yaml:"match,omitempty"`
	Amount   Amount `yaml:"amount"`
	Currency string `yaml:"currency,omitempty"`
}

var currencyCode = regexp.MustCompile(`^([A-Z]{3})?$`)

// CheckCurrency returns an error unless code is a three-letter currency code or empty. An empty
// code means the default currency of events.
func CheckCurrency(code string) error {
	return errorIf("currency", code, !currencyCode.MatchString(code), "a currency code of three capital letters, such as USD")
}

// coversSameCost reports whether two budgets differ at most in their amounts.
func (b Budget) coversSameCost(o Budget) bool {
	b.Amount = o.Amount
	b.Currency = cmp.Or(b.Currency, event.DefaultCurrency)
	o.Currency = cmp.Or(o.Currency, event.DefaultCurrency)
	return b == o
}

// validate returns an error that identifies the first invalid setting.
func (b Budget) validate() error {
	match, err := promql.Matchers(b.Match)
	return cmp.Or(
		errorIf("amount", b.Amount, b.Amount <= 0, "a number above 0, such as 500"),
		CheckCurrency(b.Currency),
		errorIf("match", b.Match, err != nil, `label matchers such as 'provider="openai"'`),
		errorIf("match", b.Match, b.Bot != "" && match != "",
			fmt.Sprintf("either bot or match, so remove the bot setting and add bot=%q to match", b.Bot)),
	)
}

// commonTargetLabels lists labels that the series of an exporter usually have besides those of the metric.
var commonTargetLabels = []string{"job", "instance", "namespace", "pod", "cluster", "partition"}

// warnAboutBudgets warns about budgets whose alerts probably can never fire. The budgets must be valid.
func (c Config) warnAboutBudgets(w *Warnings) {
	for i, b := range c.Budgets {
		path := fmt.Sprintf("rules.budgets[%d].", i)
		if amount := float64(b.Amount); math.IsNaN(amount) || math.IsInf(amount, 0) {
			w.Add(path+"amount", amount, "no cost can exceed it, so the budget alerts never fire; use a number such as 500")
		}
		matchers, _ := promql.ParseMatchers(b.Match) // validate has already checked the syntax
		for _, m := range matchers {
			if advice := cmp.Or(c.unknownLabel(m), misusedPattern(m), b.impossibleValue(m, matchers)); advice != "" {
				w.Add(path+"match", b.Match, advice)
			}
		}
	}
}

// unknownLabel returns advice if the cost metric does not have the matcher's label.
func (c Config) unknownLabel(m *labels.Matcher) string {
	own := collectors.LLMMonthCost.LabelNames()
	if slices.Contains(slices.Concat(own, commonTargetLabels, c.Replicas), m.Name) {
		return ""
	}
	effect := "the budget alerts never fire"
	if m.Matches("") {
		effect = "this matcher has no effect"
	}
	return fmt.Sprintf("%s has no label %s, so %s unless Prometheus adds it as a target label; the labels of the metric are %s",
		collectors.LLMMonthCost.Name, m.Name, effect, strings.Join(own, ", "))
}

// shellWildcard matches an asterisk that repeats a character of a name instead of matching any text.
var shellWildcard = regexp.MustCompile(`(^|[^\\])([\w/-])\*`)

// misusedPattern returns advice if the matcher has a wildcard or a list that its operator does not expand.
func misusedPattern(m *labels.Matcher) string {
	switch {
	case m.Type == labels.MatchEqual && strings.ContainsAny(m.Value, "*|"):
		pattern := strings.NewReplacer(`\.\*`, ".*", `\*`, ".*", `\|`, "|").Replace(regexp.QuoteMeta(m.Value))
		return fmt.Sprintf("= compares the exact text, so the budget alerts never fire; write %s=~%q", m.Name, pattern)
	case m.Type == labels.MatchRegexp && shellWildcard.MatchString(m.Value):
		return fmt.Sprintf("* only repeats the preceding character in a regular expression, so the budget may miss costs; write %s=~%q",
			m.Name, shellWildcard.ReplaceAllString(m.Value, "$1$2.*"))
	}
	return ""
}

// impossibleValue returns advice if no cost of the budget can satisfy m, which is an element of all.
func (b Budget) impossibleValue(m *labels.Matcher, all []*labels.Matcher) string {
	if currency := cmp.Or(b.Currency, event.DefaultCurrency); m.Name == collectors.Currency.Name && !m.Matches(currency) {
		return fmt.Sprintf("it excludes the budget's currency, %s, so the budget alerts never fire; use the budget's currency setting instead",
			currency)
	}
	if m.Type != labels.MatchEqual {
		return ""
	}
	neverExposed := m.Value == "" || m.Value != event.Normalize(m.Value)
	if neverExposed && slices.Contains(collectors.LLMMonthCost.LabelNames(), m.Name) {
		return fmt.Sprintf("the %s label is never empty and has no extra whitespace, so the budget alerts never fire; correct the value", m.Name)
	}
	for _, other := range all {
		if other.Name == m.Name && !other.Matches(m.Value) {
			return fmt.Sprintf(`no series matches both %s and %s, so the budget alerts never fire; to select several values, write %s=~"a|b"`,
				m, other, m.Name)
		}
	}
	return ""
}
