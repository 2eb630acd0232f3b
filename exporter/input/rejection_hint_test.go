package input

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSuggestedCheckReachesTheOldestMessage(t *testing.T) {
	in := Events{CheckCommand: "check"}
	for size, want := range map[uint64]string{500: "check", 501: "check --last=10000", 5000: "check --last=10000", 5001: "check --last=100000"} {
		require.Equal(t, want, in.CheckAllCommand(size))
	}
}
