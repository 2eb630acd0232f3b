package event

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A dead letter is a message in which the HTTP receiver reports rejected events. Decoding it must
// return the Reject that it was built from. If its contents are invalid, the decoder must report
// unknown_type instead.
func TestDeadLetterRoundTripsRejects(t *testing.T) {
	decode := func(payload string) *Reject {
		var e Event
		var r *Reject
		require.ErrorAs(t, NewDecoder(Config{}).Decode(nil, []byte(payload), &e), &r)
		return r
	}
	kinds := append(Kinds(), None)
	for i, f := range Fields() {
		want := &Reject{Reason: Reason(i%len(reasons) + 1), Kind: kinds[i%len(kinds)], Field: f.Path(), ReceiverRejected: 1 + uint64(i)}
		text, err := want.DeadLetter("/receive", "1")
		require.NoError(t, err)
		require.Equal(t, want, decode(string(text)))
	}
	many, err := (&Reject{Reason: Malformed, ReceiverRejected: 3e9}).DeadLetter("/receive", "1")
	require.NoError(t, err)
	require.Equal(t, &Reject{Reason: Malformed, ReceiverRejected: 1e6}, decode(string(many)), "the count is capped")
	text, err := (&Reject{Reason: Malformed, ReceiverRejected: 7}).DeadLetter("/receive", "1")
	require.NoError(t, err)
	for _, change := range [][2]string{{`"malformed"`, `"bad"`}, {`"times":7`, `"times":0`}, {`"times":7`, `"times":1e15`}, {`"times":7`, `"times":-1`}, {`"times":7`, `"field":"secret","times":7`}, {`"times":7`, `"kind":"secret","times":7`}} {
		other := strings.Replace(string(text), change[0], change[1], 1)
		require.NotEqual(t, string(text), other)
		require.Equal(t, &Reject{Reason: UnknownType, Field: "type"}, decode(other))
	}
}
