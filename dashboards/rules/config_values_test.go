package rules

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAmountsAreDecimalAndMayBeQuoted(t *testing.T) {
	for text, want := range map[string]Amount{"500": 500, `"500"`: 500, "0500": 500, "1_500": 1500, "4.5": 4.5} {
		c := Defaults()
		require.NoError(t, Decode("budgets: [{amount: "+text+"}]", &c, new(Warnings)), text)
		require.Equal(t, []Budget{{Amount: want}}, c.Budgets, text)
	}
}

func TestOctalCountGetsAWarning(t *testing.T) {
	c, w := Defaults(), Warnings{}
	require.NoError(t, Decode("alerts: {BotCSATLow: {min_count: 0100}}", &c, &w))
	require.Equal(t, Warnings{`alerts.BotCSATLow.min_count is "0100"; YAML reads a number with a leading zero as octal; remove the zero`}, w)
}
