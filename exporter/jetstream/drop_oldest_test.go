package jetstream

import (
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestDropNeedsACheckpointOfTheStreamAndTheDiscardPolicyOld(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	_, err := EnsureStream(t.Context(), nc, StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	for range 4 {
		_, err = api(t, nc).Publish(t.Context(), "bot.events.a", nil)
		require.NoError(t, err)
	}
	r := retentionOf(t, nc)
	at := func(seq uint64) stream.Position {
		return stream.Position{Created: r.info.Created, Applied: stream.Applied{Seq: seq}}
	}
	for seq, want := range []error{errOldestUnsaved, errOldestUnsaved, nil, nil, nil, errOldestUnsaved} {
		require.Equal(t, want, r.CheckDrop(at(uint64(seq))), seq)
	}
	ofOtherStream := at(4)
	ofOtherStream.Created = r.info.Created.Add(-1)
	require.ErrorIs(t, r.CheckDrop(ofOtherStream), errOldestUnsaved)

	config := r.info.Config
	config.Discard = jetstream.DiscardNew
	require.NoError(t, r.update(t.Context(), config))
	require.ErrorContains(t, retentionOf(t, nc).CheckDrop(at(4)), "discard policy")
}
