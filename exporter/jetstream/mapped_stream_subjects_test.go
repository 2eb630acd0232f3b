package jetstream

import (
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

type subjectsInMemory []string

func (s *subjectsInMemory) Subjects() []string     { return *s }
func (s *subjectsInMemory) SetSubjects(l []string) { *s = l }

// allowNewSubjects makes a source own a stream for a mapping with the subject "chat", and returns the configuration of that stream.
func allowNewSubjects(s *Source) jetstream.StreamConfig {
	s.opts.MappingIsConfigured = true
	s.opts.Create = &StreamSettings{Name: streamName}
	s.opts.Applied = &subjectsInMemory{"chat"}
	return jetstream.StreamConfig{Name: streamName, Description: foreignDescription, Subjects: []string{"chat"}, NoAck: true}
}

func TestSubjectOfAnotherStreamIsLoggedOnceAndAddedWhenItIsFree(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	s := newSource(t, nc, "chat", "desk")
	for _, c := range []jetstream.StreamConfig{allowNewSubjects(s), {Name: "DESK", Subjects: []string{"desk"}}} {
		require.NoError(t, errorOf(api(t, nc).CreateStream(t.Context(), c)))
	}
	var advice []stream.Advice
	s.opts.Report = func(r Report) { advice = r.Advice }
	log := captureLog(s)

	for range 3 {
		require.NoError(t, errorOf(s.Check(t.Context(), stream.Position{})))
	}
	require.Equal(t, 1, strings.Count(log.String(), "failed to add subjects"), log.String())
	want := stream.Advice{Setting: stream.AdviceSubjects, Reason: "the stream stores chat, but the exporter reads chat desk; " +
		"another stream already stores a missing subject, so correct --nats.subjects, or list both streams in --nats.stream"}
	require.Contains(t, advice, want)

	require.NoError(t, api(t, nc).DeleteStream(t.Context(), "DESK"))
	require.NoError(t, errorOf(s.Check(t.Context(), stream.Position{})))
	require.Contains(t, log.String(), "added subjects to the stream")
	require.NotContains(t, advice, want)
}

func TestFailureToAddSubjectsIsLoggedAgainIfItChangesOrReturns(t *testing.T) {
	t.Parallel()
	const updated = `{"config":{"name":"EV"}}`
	responses := []string{refusal(codeOverlap), refusal(codeOverlap), refusal(codeNoPeers), updated, refusal(codeNoPeers)}
	s := newSource(t, fakeAPI(t, map[string][]string{"STREAM.UPDATE.EV": responses}), "chat", "desk")
	log := captureLog(s)
	var warnings []int
	for range responses {
		s.addSubjects(t.Context(), allowNewSubjects(s))
		warnings = append(warnings, strings.Count(log.String(), "failed to add subjects"))
	}
	require.Equal(t, []int{1, 1, 2, 2, 3}, warnings)
}
