package stream

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestSameStreamComparesNameCreationAndEpoch(t *testing.T) {
	created := time.Unix(100, 0)
	at := Position{Stream: "A", Created: created, Epoch: 1}
	require.True(t, at.SameStream(Position{Stream: "A", Created: created.UTC(), Epoch: 1, Applied: Applied{Seq: 9}}))
	require.False(t, at.SameStream(Position{Stream: "B", Created: created, Epoch: 1}))
	require.False(t, at.SameStream(Position{Stream: "A", Created: created.Add(1), Epoch: 1}))
	require.False(t, at.SameStream(Position{Stream: "A", Created: created, Epoch: 2}))
}

func TestAppliedMessageIsRecognizedByTimeAndPayload(t *testing.T) {
	m := &Message{Seq: 3, Time: 5, Data: []byte("a")}
	applied := NewApplied(m, 2)
	require.Equal(t, Applied{Seq: 3, Count: 2, Time: 5, Hash: 0xd24ec4f1a98c6e5b}, applied)
	require.True(t, applied.Is(m))
	require.False(t, applied.Is(&Message{Time: 6, Data: []byte("a")}))
	require.False(t, applied.Is(&Message{Time: 5, Data: []byte("b")}))
	require.True(t, Applied{Time: 5}.Is(m), "the first checkpoint format has no hash")
}

func TestMaxMsgSizeLeavesRoomForHeaders(t *testing.T) {
	require.EqualValues(t, event.DefaultMaxSize+8192, MaxMsgSize(1))
	require.EqualValues(t, 5_008_192, MaxMsgSize(5_000_000))
	require.EqualValues(t, math.MaxInt32, MaxMsgSize(math.MaxInt32))
}

func TestMismatchNamesTheDifferenceAndTheRemedy(t *testing.T) {
	const restore = "restore the original stream, or restart with --on-stream-mismatch=rebase (keep the totals) or reset (discard them); " +
		"to count another stream separately, such as after a trial, use an empty --storage.path"
	for field, want := range map[string]string{
		"name":          "name is 1, expected 2; " + restore,
		"created":       "its creation time is 1, expected 2; " + restore,
		"last_sequence": "its last sequence number is 1, expected 2; " + restore,
		"anchor":        "the message at the last counted position is 1, expected 2; " + restore,
		"subjects": "the subject filter is 1, expected 2; change --nats.subjects or --mapping.file back, or restart with --on-stream-mismatch=reset to " +
			"discard the totals",
	} {
		require.EqualError(t, &Mismatch{Field: field, Have: "1", Want: "2"},
			"stream does not match the checkpoint ("+field+"): "+want+"; see deploy/docs/how-to/recovery.md")
	}
}
