package turns

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSmallMapKeepsItsEntriesWhileItGrows(t *testing.T) {
	var m smallMap[int, int]
	for i := range maxLinearSearch + 3 {
		require.Zero(t, m.get(i))
		m.put(i, -1)
		m.put(i, i+100)
		m.shrink()
		require.Len(t, m.entries, i+1)
		for k := range i + 1 {
			require.Equal(t, k+100, m.get(k))
		}
	}
}
