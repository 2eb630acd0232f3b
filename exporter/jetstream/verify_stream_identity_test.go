package jetstream

import (
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestMismatchShowsTheExpectedAndTheActualValue(t *testing.T) {
	t.Parallel()
	_, _, r := startAndRead(t, 2)
	created := r.at.Created.UTC().Format(time.RFC3339Nano)
	anchor := "message 2 stored at " + time.Unix(0, r.at.Time).UTC().Format(time.RFC3339Nano) + " with hash "
	for _, c := range []struct {
		change            func(*stream.Position)
		field, want, have string
	}{
		{func(p *stream.Position) { p.Created = fakeCreated.In(time.FixedZone("", 3600)) }, "created", "2026-11-01T12:00:00.000000001Z", created},
		{func(p *stream.Position) { p.Seq = 3 }, "last_sequence", "3 or more", "2"},
		{func(p *stream.Position) { p.Subjects = []string{"b", "a"} }, "subjects", "a b", "the whole stream"},
		{func(p *stream.Position) { p.Hash = 255 }, "anchor", anchor + "00000000000000ff", fmt.Sprintf("%s%016x", anchor, r.at.Hash)},
	} {
		at := r.at
		c.change(&at)
		want := &stream.Mismatch{Field: c.field, Want: c.want, Have: c.have}
		require.Equal(t, want, errorOf(r.source.Check(t.Context(), at)))
		if c.field == "created" {
			_, _, err := r.source.Peek(t.Context(), at)
			require.Equal(t, want, err)
		}
	}
}

func TestReplicatedStreamGetsTimeToCatchUp(t *testing.T) {
	t.Parallel()
	behind := fakeInfo(9, `"num_replicas":3`, `"num_replicas":2`)
	s := newSource(t, fakeAPI(t, map[string][]string{"STREAM.INFO.EV": {behind, behind, fakeInfo(10)}}))
	at := after(10)
	at.Created = fakeCreated
	s.timing.settle = -1
	require.ErrorAs(t, errorOf(s.settledInfo(t.Context(), at)), new(*stream.Mismatch))
	s.timing = longTiming
	require.NoError(t, errorOf(s.settledInfo(t.Context(), at)))
}

func TestFailedLeaderRequestNamesTheStream(t *testing.T) {
	t.Parallel()
	s := newSource(t, fakeAPI(t, map[string][]string{"STREAM.INFO.EV": {fakeInfo(20)}, "STREAM.MSG.GET.EV": {"{", "{", ""}}))
	_, _, err := s.Peek(t.Context(), after(7))
	require.EqualError(t, err, "failed to read the message after sequence 7 in stream EV: unexpected end of JSON input")
	require.EqualError(t, errorOf(s.verifyAnchor(t.Context(), after(7))),
		"failed to verify message 7 of stream EV against the checkpoint: unexpected end of JSON input")
	s.timing.request = time.Millisecond
	require.EqualError(t, errorOf(s.LastOn(t.Context(), subject)),
		"context deadline exceeded; check that the NATS user is allowed to publish to $JS.API.STREAM.MSG.GET.EV")
}

func TestUnansweredInfoRequestIsRepeated(t *testing.T) {
	t.Parallel()
	requireErrorEventually(t, stream.ErrNoStream.Error(), func() error {
		s := newSource(t, fakeAPI(t, map[string][]string{"STREAM.INFO.EV": {"", refusal(jetstream.JSErrCodeStreamNotFound)}}))
		s.timing.request = shortTimeout
		return errorOf(s.info(t.Context()))
	})
}
