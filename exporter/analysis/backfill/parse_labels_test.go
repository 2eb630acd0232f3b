package backfill

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// FuzzParseLabels checks that parsed labels survive a round trip. Written back with quoted values,
// they must parse to the same result, both as separate arguments and as one list.
func FuzzParseLabels(f *testing.F) {
	for _, text := range []string{`job=x`, `job="x", instance='a:9850',`, `regions=eu,us`, `query="a=1,b=2",job=x`, `url=http://a/?b=c,d`, "a=\n"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		defer watchdog.Watch(text)()
		all, err := ParseLabels(nil, []string{text}, func(string) {})
		if err != nil {
			return
		}
		var each []string
		for _, l := range all {
			if strings.Contains(l.Value, `"`) {
				return // a quote inside the value could end the quoting
			}
			each = append(each, l.Name+`="`+l.Value+`"`)
		}
		for _, list := range [][]string{each, {strings.Join(each, ",")}} {
			again, err := ParseLabels(nil, list, failOnWarning(t))
			require.NoError(t, err)
			require.Equal(t, all, again)
		}
	})
}

func TestLongLabelListIsParsedInLinearTime(t *testing.T) {
	var text strings.Builder
	for i := range 20_000 {
		_, _ = fmt.Fprintf(&text, "a%d=b,", i)
	}
	defer watchdog.Watch(text.String())()
	all, err := ParseLabels(nil, []string{text.String()}, failOnWarning(t))
	require.NoError(t, err)
	require.Len(t, all, 20_000)
}

// failOnWarning returns a warn function for ParseLabels that fails the test.
func failOnWarning(t *testing.T) func(string) {
	return func(text string) { t.Errorf("unexpected warning: %s", text) }
}

func TestQuestionableLabelsKeepTheirValueWithAWarning(t *testing.T) {
	for text, c := range map[string]struct{ labels, warning string }{
		`job==x`:            {`[{job =x}]`, `--label job==x looks like a PromQL matcher, but it sets the label to the literal value "=x"; use job=x`},
		`job=~x,instance=y`: {`[{instance y} {job ~x}]`, `--label job=~x looks like a PromQL matcher`},
		`job= `:             {`[{job  }]`, `--label job has the blank value " "`},
		`job=""`:            {`[{job ""}]`, `everything after the first = of each --label as the value`},
		`job="x`:            {`[{job "x}]`, `everything after the first =`},
		`job=x,le=5`:        {`[{job x,le=5}]`, `label name le is reserved by Prometheus; using everything after the first =`},
		`job=x,job=y`:       {`[{job x,job=y}]`, `which gives {job="x,job=y"}`},
	} {
		t.Run(text, func(t *testing.T) {
			var warnings []string
			got, err := ParseLabels(nil, []string{text}, func(text string) { warnings = append(warnings, text) })
			require.NoError(t, err)
			require.Equal(t, c.labels, fmt.Sprint(got))
			require.Len(t, warnings, 1)
			require.Contains(t, warnings[0], c.warning)
		})
	}
}

func TestParseLabels(t *testing.T) {
	for text, want := range map[string]string{
		`job=x`:                       "[{job x}]",
		`job="x"`:                     "[{job x}]",
		`job='x y'`:                   "[{job x y}]",
		`job=x,instance=a:9850`:       "[{instance a:9850} {job x}]",
		`job="x", instance="a:9850",`: "[{instance a:9850} {job x}]",
		`regions=eu,us`:               "[{regions eu,us}]",
		`query="a=1,b=2",job=x`:       "[{job x} {query a=1,b=2}]",
		`url=http://a/?b=c,d`:         "[{url http://a/?b=c,d}]",
		"job=“bot-exporter”":          "[{job bot-exporter}]",
		"job = bot-exporter ,a=b ":    "[{a b} {job bot-exporter}]",
		`job="=x"`:                    "[{job =x}]",
		`job=`:                        "[]",
		`"job"=x`:                     "[]",
	} {
		t.Run(text, func(t *testing.T) {
			got, err := ParseLabels(nil, []string{text}, failOnWarning(t))
			require.Equal(t, want, fmt.Sprint(got), text)
			require.Equal(t, want == "[]", err != nil, text)
		})
	}
}

// Each invalid label must cause a specific error. Valid labels must be merged with the exporter's
// constant labels.
func TestInvalidLabelsAreRejected(t *testing.T) {
	for text, want := range map[string]string{
		`job`:            `expected name=value, such as job=bot-exporter, but got "job"`,
		`{job="x"`:       `"{job" is not a valid label name`,
		`le=5`:           `label name le is reserved by Prometheus`,
		`partition=2`:    `label partition is set more than once`,
		`__name__=bot_x`: `label name __name__ is reserved by Prometheus`,
	} {
		t.Run(text, func(t *testing.T) {
			_, err := ParseLabels(map[string]string{"partition": "1"}, []string{text}, failOnWarning(t))
			require.EqualError(t, err, want)
		})
	}
	all, err := ParseLabels(map[string]string{"partition": "1"}, []string{"job=x", "a=b"}, failOnWarning(t))
	require.NoError(t, err)
	require.Equal(t, []Label{{Name: "a", Value: "b"}, {Name: "job", Value: "x"}, {Name: "partition", Value: "1"}}, all)
}

func TestEveryLabelNameOfAMetricIsAccepted(t *testing.T) {
	for _, module := range collectors.Catalog() {
		for _, d := range module.Defs {
			for _, name := range d.LabelNames() {
				_, err := ParseLabels(nil, []string{name + "=x"}, failOnWarning(t))
				require.NoError(t, err)
			}
		}
	}
}
