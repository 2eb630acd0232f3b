package diagnostics

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRecentTracesKeepsTheLatestTracesWhateverTheirHashes(t *testing.T) {
	const added = 2*generationSize + 1
	hash := func(i int) uint64 { return uint64(i) << 32 } // these hashes would share a slot in a table
	var recent recentTraces
	for i := 1; i <= added; i++ {
		recent.add(hash(i))
	}
	recent.add(0)

	for i := 0; i <= added; i++ {
		require.Equal(t, i > generationSize, recent.contains(hash(i)), "trace %d", i)
	}
}
