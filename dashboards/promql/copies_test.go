package promql

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMergingIgnoresOnlyTheLabelsInWhichCopiesDiffer(t *testing.T) {
	copies := Copies{Labels: []string{"job", "zone"}, Streams: [][][]string{{{"bots", "east"}, {"bots", "west"}}}}
	require.Equal(t, []string{"instance", "pod", "zone"}, Rules().Merging(copies).Replicas)
}
