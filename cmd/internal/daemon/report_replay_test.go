package daemon

import (
	"fmt"
	"io"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

func TestReplayReadsTheSameSubjectsButNeverCreatesTheStream(t *testing.T) {
	d := parseDaemon(t, "--nats.url=a", "--nats.user=me", "--nats.stream=S", "--nats.subjects=s.>", "--nats.jetstream-domain=hub",
		"--nats.create-stream")
	d.nats.Observer.Closed = func(error) {}
	assert.Equal(t, &streamReader{
		nats:        jetstream.Config{URLs: []string{"a"}, User: "me", InboxPrefix: "_INBOX", Name: "bot-exporter /report"},
		source:      jetstream.Options{API: jetstream.API{Domain: "hub"}, Stream: "S", Subjects: []string{"s.>"}},
		maxMessages: 2_000_000,
	}, d.newStreamReader(nil))
}

func TestStreamWithoutValidEventsIsNoReadFailure(t *testing.T) {
	assert.False(t, isReadFailure(nil))
	assert.False(t, isReadFailure(fmt.Errorf("stream: %w", input.ErrNoValidEvents)))
	assert.True(t, isReadFailure(io.EOF))
}

func TestReplayOfOnlyRejectedEventsHasNoData(t *testing.T) {
	s := startStream(t)
	_, err := s.js.Publish("a.events.shop", []byte("{"))
	require.NoError(t, err)
	d := parseDaemon(t, s.flags("--storage.path="+t.TempDir())...)
	eng, _ := d.startEngine(t, s)
	_, err = d.newStreamReader(eng).replay(t.Context(), periodOptions(t, "3d", ""), ignoreProgress)
	require.ErrorIs(t, err, input.ErrNoValidEvents)
	require.ErrorIs(t, err, report.ErrNoData)
}
