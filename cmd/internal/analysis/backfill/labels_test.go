package backfill

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// FuzzParseLabels checks that accepted labels are parsed to the same result after quoting, both as
// separate arguments and as one list.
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
