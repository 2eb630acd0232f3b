package publish

import (
	"slices"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
)

func TestChunksAndRoundsEndAtTheLimitsOfABatch(t *testing.T) {
	for name, c := range map[string]struct{ sizes, want []int }{
		"nothing":      {},
		"count":        {make([]int, 501), []int{500, 1}},
		"bytes":        {[]int{1<<20 - 2, 1, 1, 1}, []int{3, 1}},
		"huge message": {[]int{1<<20 + 1, 1, 1}, []int{1, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			q := queue{rule: &batchRule{}}
			var messages []*nats.Msg
			for i, size := range c.sizes {
				messages = append(messages, &nats.Msg{Data: make([]byte, size)})
				q.waiting = slices.AppendSeq(q.waiting, chunks(t.Context(), slices.Values(messages[i:])))
			}
			var lengths []int
			for part := range chunks(t.Context(), slices.Values(messages)) {
				lengths = append(lengths, len(part.messages))
			}
			require.Equal(t, c.want, lengths)
			for _, want := range append(lengths, 0) {
				require.Len(t, q.nextRound(), want)
				require.Equal(t, want > 0, q.draining)
				require.Equal(t, want >= smallBatch, q.batching)
			}
		})
	}
}
