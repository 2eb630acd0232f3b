package rules

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestBudgetsThatCannotFireGetAWarning(t *testing.T) {
	for budget, want := range map[string]string{
		`amount: 5, match: 'agent="faq"'`: "has no label agent, so the budget alerts never fire unless Prometheus adds it as a target " +
			"label; the labels of the metric are bot, channel, provider, model, currency",
		`amount: 5, match: 'providers="openai"'`:                               "has no label providers",
		`amount: 5, match: 'agent!="faq"'`:                                     "this matcher has no effect",
		`amount: 5, match: 'model="gpt-5*"'`:                                   `write model=~"gpt-5.*"`,
		`amount: 5, match: 'model="gpt-5.*"'`:                                  `write model=~"gpt-5.*"`,
		`amount: 5, match: 'model=~"gpt-5*"'`:                                  `write model=~"gpt-5.*"`,
		`amount: 5, match: 'bot="shop|bank"'`:                                  `write bot=~"shop|bank"`,
		`amount: 5, match: 'currency="EUR"'`:                                   "it excludes the budget's currency, USD",
		`amount: 5, match: 'bot="shop",bot="bank"'`:                            `no series matches both bot="shop" and bot="bank"`,
		`amount: 5, match: 'bot="shop "'`:                                      "has no extra whitespace",
		`amount: .inf, bot: shop`:                                              "no cost can exceed it",
		`amount: 5, match: 'namespace="bots",model=~"gpt-5.*|o\\d*",bot!="a"'`: "",
		`amount: 5, match: 'currency="EUR"', currency: EUR`:                    "",
		`amount: 5`: "",
	} {
		t.Run(budget, func(t *testing.T) {
			c, w := Defaults(), Warnings{}
			require.NoError(t, Decode("budgets: [{"+budget+"}]", &c, &w))
			require.NoError(t, c.Check(&w))
			if want == "" {
				require.Empty(t, w)
				return
			}
			require.NotEmpty(t, w)
			require.Contains(t, w[0], want)
		})
	}
}
