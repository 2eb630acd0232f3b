package tracesummary

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestLargeGapNeedsEnoughFailuresAndMoreThanAQuarter(t *testing.T) {
	for text, want := range map[string]bool{"x": false, "xx": true, "xx.": false, "xxx.": true, "xxx........": true, "xxx.........": false} {
		require.Equal(t, want, results(text).hasLargeGap(3), text)
	}
}

func TestRetractTurnsOnlyTheNewestFailureIntoAPass(t *testing.T) {
	e := results("xxx")
	e.Retract()
	require.Equal(t, results("xx."), e)
}

func TestMergedEvidenceHasTheNewerResultsAndTheLatestPass(t *testing.T) {
	older := Evidence{Failures: 2, Results: 2, Last: 5, LastPass: 5, Passed: true, Settled: true}
	newer := Evidence{Failures: 1, Results: 1, Last: 6}
	want := Evidence{Failures: 1, Results: 1, Last: 6, LastPass: 5, Settled: true}
	require.Equal(t, want, older.merge(newer))
	require.Equal(t, want, newer.merge(older))
}

func TestRegressionNeedsAFullHistoryAndMoreThanADay(t *testing.T) {
	require.False(t, results("."+strings.Repeat("x", 63)).alwaysFails(1))
	e := results("." + strings.Repeat("x", 64))
	e.LastPass = e.Last - Retention.Milliseconds()
	require.False(t, e.alwaysFails(1))
	e.LastPass--
	require.True(t, e.alwaysFails(1))
}
