package daemon

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestGCPercentFallsAsTheHeapGrows(t *testing.T) {
	for live, want := range map[uint64]int{0: 400, 1 << 20: 400, 20 << 20: 300, 32 << 20: 200, 50 << 20: 100, 64 << 20: 100, 1 << 40: 100} {
		t.Run(strconv.FormatUint(live, 10), func(t *testing.T) {
			require.Equal(t, want, gcPercent(live), "%d bytes", live)
		})
	}
}
