package promql

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestIndentShowsOnlyParenthesesThatSpanLines(t *testing.T) {
	for query, want := range map[string]string{
		"":                                       "",
		"sum by (job) (rate(a[1h:5m]))":          "sum by (job) (rate(a[1h:5m]))",
		"sum(a{bot=\":)\"}\nor (b\nand abs(c)))": "sum(\n  a{bot=\":)\"}\n  or (\n    b\n    and abs(c)\n  )\n)",
		"a)":                                     "a)",
		"(a":                                     "(a",
	} {
		assert.Equal(t, want, Indent(query))
	}
}
