package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSplitListSplitsAtCommas(t *testing.T) {
	for _, v := range []struct{ values, want []string }{
		{[]string{"a,b"}, []string{"a", "b"}},
		{[]string{" a , b,", "c\r"}, []string{"a", "b", "c"}},
		{[]string{"a", ""}, []string{"a"}},
		{[]string{" ,"}, []string{""}},
	} {
		require.Equal(t, v.want, SplitList(v.values), "%q", v.values)
	}
}

func TestSplitNamesDropsEmptyNames(t *testing.T) {
	require.Empty(t, SplitNames([]string{" ,"}))
	require.Equal(t, []string{"a", "b"}, SplitNames([]string{"a,,b"}))
}
