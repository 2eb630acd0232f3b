package jetstream

import (
	"bytes"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// reasons returns the report's advice about a setting, with one line for each reason.
func reasons(r Report, setting string) string { return strings.Join(reasonList(r, setting), "\n") }

func reasonList(r Report, setting string) (list []string) {
	for _, a := range r.Advice {
		if a.Setting == setting {
			list = append(list, a.Reason)
		}
	}
	return list
}

// openWithReports opens a source and returns a function that calls Check and returns the resulting
// report.
func openWithReports(t *testing.T, s *Source, at stream.Position) (check func() Report, log *bytes.Buffer) {
	t.Helper()
	log = &bytes.Buffer{}
	var last Report
	s.opts.Report, s.opts.Logger = func(r Report) { last = r }, slog.New(slog.NewTextHandler(log, nil))
	info, err := s.Open(t.Context(), at)
	require.NoError(t, err)
	if at.Created.IsZero() {
		at = stream.Position{Stream: info.Name, Created: info.Created, Subjects: info.Filter}
	}
	return func() Report {
		t.Helper()
		_, err := s.Check(t.Context(), at)
		require.NoError(t, err)
		return last
	}, log
}

// The next Check reports a configuration change, and the advice disappears when the change is
// reverted.
func TestStreamEditsAreReported(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	s := create(t, nc)
	js := api(t, nc)
	check, log := openWithReports(t, newSource(t, nc, "bot.events.>"), stream.Position{})
	before := check()
	require.Empty(t, reasons(before, "subjects"))
	require.Empty(t, before.Edits)
	require.NotContains(t, log.String(), "edited")
	plain := s.CachedInfo().Config
	for _, v := range []struct {
		setting string
		change  func(*jetstream.StreamConfig)
		advice  string
		reason  string
	}{
		{"max_age", func(c *jetstream.StreamConfig) { c.MaxAge = time.Hour }, "max_age", "1h"},
		{"subjects", func(c *jetstream.StreamConfig) { c.Subjects = []string{"bot.other.>"} }, "subjects", "no events can arrive on bot.events.> because the stream stores only bot.other.>"},
		{"subject_transform", func(c *jetstream.StreamConfig) {
			c.SubjectTransform = &jetstream.SubjectTransformConfig{Source: "bot.events.>", Destination: "moved.>"}
		}, "subjects", "only moved.>"},
	} {
		c := plain
		v.change(&c)
		_, err := js.UpdateStream(t.Context(), c)
		require.NoError(t, err)
		log.Reset()
		r := check()
		require.Contains(t, reasons(r, v.advice), v.reason)
		require.True(t, slices.ContainsFunc(r.Edits, func(e Edit) bool { return e.Setting == v.setting }), "%+v", r.Edits)
		require.Contains(t, log.String(), "stream configuration changed")
		require.Contains(t, log.String(), "setting="+v.setting)
		log.Reset()
		require.Empty(t, check().Edits)
		require.Empty(t, log.String(), "the edit is logged only once")
		_, err = js.UpdateStream(t.Context(), plain)
		require.NoError(t, err)
		require.Empty(t, reasons(check(), v.advice))
	}
}

// A server upgrade changes the server's own keys in the stream metadata. Only changes to other keys
// are edits.
func TestServerMetadataIsNotAnEdit(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	c := create(t, nc).CachedInfo().Config
	s := newSource(t, nc)
	check, log := openWithReports(t, s, stream.Position{})
	require.NotEmpty(t, s.config.Metadata["_nats.ver"])
	s.config.Metadata["_nats.ver"] = "2.11.0"
	require.Empty(t, check().Edits)
	require.NotContains(t, log.String(), "edited")
	c.Metadata = map[string]string{"owner": "bots"}
	_, err := api(t, nc).UpdateStream(t.Context(), c)
	require.NoError(t, err)
	require.Equal(t, []Edit{{"metadata", "", `{"owner":"bots"}`}}, check().Edits)
}

func TestEditsIncludeAddedAndRemovedSettings(t *testing.T) {
	t.Parallel()
	before := &jetstream.StreamConfig{Description: "events", MaxMsgs: 1}
	after := &jetstream.StreamConfig{MaxMsgs: 2, Sealed: true}
	require.Equal(t, []Edit{{"description", `"events"`, ""}, {"max_msgs", "1", "2"}, {"sealed", "", "true"}}, Edits(before, after))
}

func TestUnmatchedFilterSubjectIsReported(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	check, _ := openWithReports(t, newSource(t, nc, "bot.events.>", "bot.event.>"), stream.Position{})
	require.Contains(t, reasons(check(), "subjects"), "no events can arrive on bot.event.> because")
}

// The inspection warns about a filter subject that the stream can never hold. For a mirror or a
// stream with sources, it must derive the possible subjects from the upstream streams and the
// subject transforms.
func TestFilterSubjectMissingFromOriginsIsReported(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	js := api(t, nc)
	_, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "ORIGIN", Subjects: []string{"chat.>"}})
	require.NoError(t, err)
	for name, c := range map[string]struct {
		config  jetstream.StreamConfig
		subject string // a subject that the stream does hold
	}{
		"mirror":  {jetstream.StreamConfig{Mirror: &jetstream.StreamSource{Name: "ORIGIN"}}, "chat.>"},
		"sources": {jetstream.StreamConfig{Sources: []*jetstream.StreamSource{{Name: "ORIGIN", FilterSubject: "chat.a"}}}, "chat.a"},
		"moved": {jetstream.StreamConfig{Mirror: &jetstream.StreamSource{Name: "ORIGIN", SubjectTransforms: []jetstream.SubjectTransformConfig{
			{Source: "chat.>", Destination: "moved.>"}}}}, "moved.>"},
	} {
		t.Run(name, func(t *testing.T) {
			c.config.Name = name
			_, err = js.CreateStream(t.Context(), c.config)
			require.NoError(t, err)
			for subject, unmatched := range map[string]bool{"bot.events.>": true, c.subject: false} {
				source, err := NewSource(nc, Options{Stream: name, Subjects: []string{subject}})
				require.NoError(t, err)
				check, _ := openWithReports(t, source, stream.Position{})
				advice := reasons(check(), "subjects")
				require.NoError(t, source.Close())
				if unmatched {
					require.Contains(t, advice, "no events can arrive on bot.events.> because the stream stores only "+c.subject+";", name)
				} else {
					require.Empty(t, advice, name)
				}
			}
		})
	}
}

func TestBrokerClockOffsetIsEstimated(t *testing.T) {
	t.Parallel()
	asked := time.Now()
	for ahead, want := range map[time.Duration]time.Duration{time.Second: 0, time.Hour: time.Hour - time.Second, -time.Hour: -time.Hour - time.Second} {
		t.Run(ahead.String(), func(t *testing.T) {
			s := newLeaderInfo(&jetstream.StreamInfo{TimeStamp: asked.Add(ahead).UTC().Round(0)}, asked, asked.Add(2*time.Second))
			require.True(t, s.hasClock)
			require.Equal(t, want, s.clockOffset)
		})
	}
	require.False(t, newLeaderInfo(&jetstream.StreamInfo{}, asked, asked).hasClock)

	nc := client(t, natstest.Start(t))
	create(t, nc)
	before := time.Now()
	check, _ := openWithReports(t, newSource(t, nc), stream.Position{})
	r := check()
	require.True(t, r.HasClockOffset)
	require.LessOrEqual(t, r.ClockOffset.Abs(), time.Since(before), "it is the same clock")
}

// createMirror creates an origin stream, and creates the test stream as its mirror.
func createMirror(t *testing.T, js jetstream.JetStream, change ...func(*jetstream.StreamConfig)) (origin, mirror jetstream.Stream) {
	t.Helper()
	origin, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "ORIGIN", Subjects: []string{"bot.events.>"}, AllowDirect: true})
	require.NoError(t, err)
	c := jetstream.StreamConfig{Name: streamName, Mirror: &jetstream.StreamSource{Name: "ORIGIN"}}
	for _, f := range change {
		f(&c)
	}
	mirror, err = js.CreateStream(t.Context(), c)
	require.NoError(t, err)
	return origin, mirror
}

func waitLastSeq(t *testing.T, s jetstream.Stream, seq uint64) {
	t.Helper()
	require.EventuallyWithT(t, func(c *assert.CollectT) {
		info, err := s.Info(t.Context())
		require.NoError(c, err)
		require.Equal(c, seq, info.State.LastSeq)
	}, testTimeout, pollInterval)
}

// A mirror keeps the sequence numbers of its upstream stream, so deleted messages leave gaps. The
// source must read the mirror without a consumer filter, so that the exporter can count each gap as
// lost messages.
func TestMirrorGapsCountAsLosses(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	_, mirror := createMirror(t, api(t, nc))
	publish(t, nc, 0, 20)
	waitLastSeq(t, mirror, 20)
	for seq := uint64(11); seq < 15; seq++ {
		require.NoError(t, mirror.DeleteMsg(t.Context(), seq))
	}
	r := newReader(t, nc, "bot.events.>")
	r.readUntil(20)
	require.Empty(t, r.info.Subjects, "no consumer filter, so that every gap is a loss")
	require.Len(t, r.seqs, 16)

	check, _ := openWithReports(t, newSource(t, nc, "bot.events.>"), r.at)
	report := check()
	require.Len(t, reasonList(report, "mirror"), 1)
	require.Empty(t, reasons(report, "origin"))
	require.Empty(t, reasons(report, "subjects"))
}

// A mirror that copies only some subjects keeps the upstream stream's sequence numbers. The
// resulting gaps must not count as lost messages.
func TestFilteredMirrorGapsAreExpected(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	js := api(t, nc)
	_, mirror := createMirror(t, js, func(c *jetstream.StreamConfig) { c.Mirror.FilterSubject = "bot.events.a" })
	for _, s := range []string{"bot.events.a", "bot.events.b", "bot.events.b", "bot.events.a"} {
		_, err := js.Publish(t.Context(), s, nil)
		require.NoError(t, err)
	}
	waitLastSeq(t, mirror, 4)
	r := newReader(t, nc)
	r.readUntil(4)
	require.NotEmpty(t, r.info.Subjects, "gaps are not losses")
	require.Equal(t, []uint64{1, 4}, r.seqs)
	report, err := r.source.inspect(t.Context(), r.at)
	require.NoError(t, err)
	require.Contains(t, reasons(report, "mirror"), "is a filtered mirror")
}

// If a mirror's upstream stream (its origin) is recreated, the origin's first new messages never
// reach the mirror. The inspection must report this, even after the new origin has grown longer
// than the mirror, and even in a process that started after the recreation.
func TestRecreatedOriginIsReported(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	js := api(t, nc)
	_, mirror := createMirror(t, js)
	publish(t, nc, 0, 10)
	waitLastSeq(t, mirror, 10)
	r := newReader(t, nc)
	r.readUntil(10)
	running := newSource(t, nc)
	check, _ := openWithReports(t, running, r.at)
	require.Empty(t, reasons(check(), "origin"))

	require.NoError(t, js.DeleteStream(t.Context(), "ORIGIN"))
	require.Contains(t, reasons(check(), "origin"), "no longer exists")
	_, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "ORIGIN", Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	for _, total := range []int{5, 25} {
		publish(t, nc, 100, total)
		require.Contains(t, reasons(check(), "origin"), "it was recreated")
		later, _ := openWithReports(t, newSource(t, nc), r.at)
		require.Contains(t, reasons(later(), "origin"), "it was recreated")
	}
	require.NoError(t, mirror.Purge(t.Context()))
	later, _ := openWithReports(t, newSource(t, nc), r.at)
	require.Contains(t, reasons(later(), "origin"), "it was recreated", "detected from the last counted message")

	require.NoError(t, js.DeleteStream(t.Context(), streamName))
	_, err = js.CreateStream(t.Context(), mirror.CachedInfo().Config)
	require.NoError(t, err)
	_, err = running.Open(t.Context(), stream.Position{})
	require.NoError(t, err)
	report, err := running.inspect(t.Context(), stream.Position{})
	require.NoError(t, err)
	require.NotContains(t, reasons(report, "origin"), "it was recreated", "the mirror is new, too")
}

// A mirror may lag behind its upstream stream. If the mirror is ahead instead, the upstream stream
// has lost messages, and the inspection must report that.
func TestOriginBehindItsMirrorIsReported(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	create(t, nc)
	publish(t, nc, 0, 20)
	for last, early := range map[uint64]bool{15: false, 20: false, 25: true} {
		t.Run(fmt.Sprint(last), func(t *testing.T) {
			now := &leaderInfo{StreamInfo: &jetstream.StreamInfo{Mirror: &jetstream.StreamSourceInfo{Name: streamName}, State: jetstream.StreamState{LastSeq: last}}}
			problem, err := newSource(t, nc).inspectOrigin(t.Context(), now, now.Mirror, stream.Position{})
			require.NoError(t, err)
			require.Equal(t, early, strings.Contains(problem, "has lost its newest messages"), problem)
		})
	}
}

func TestOriginLagAndSilenceAreReported(t *testing.T) {
	t.Parallel()
	s := newSource(t, client(t, natstest.Start(t)))
	now := &leaderInfo{StreamInfo: &jetstream.StreamInfo{Sources: []*jetstream.StreamSourceInfo{
		{Name: "A", Lag: 3, External: &jetstream.ExternalStream{APIPrefix: "x"}},
		{Name: "B", Lag: 7, Active: -1, External: &jetstream.ExternalStream{APIPrefix: "x"}},
		{Name: "C", External: &jetstream.ExternalStream{APIPrefix: "x"}, Error: &jetstream.APIError{Description: "no way"}},
	}}}
	look := func() (r Report) {
		s.inspectOrigins(t.Context(), now, stream.Position{}, &r)
		return r
	}
	r := look()
	require.EqualValues(t, 7, r.OriginLag)
	require.Contains(t, reasons(r, "sources"), "(3 not checked); the exporter cannot check a stream in another account")
	require.NotContains(t, reasons(r, "sources"), "allow the NATS user")
	require.Len(t, reasonList(r, "origin"), 1)
	require.Contains(t, reasons(r, "origin"), "C: ")
	r = look()
	require.Contains(t, reasons(r, "origin"), "B: it is not responding", "at the second inspection")
	now.Sources[1].Active = time.Second
	require.Len(t, reasonList(look(), "origin"), 1)
}

// If a stream copies messages from other streams, the consumer normally gets no subject filter. It
// needs a filter only if the stream also stores subjects of its own that the exporter is not
// configured to read.
func TestStreamWithSourcesIsFilteredOnlyIfNeeded(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	js := api(t, nc)
	_, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "ORIGIN", Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	s, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: streamName, Sources: []*jetstream.StreamSource{{Name: "ORIGIN"}}})
	require.NoError(t, err)
	publish(t, nc, 0, 10)
	waitLastSeq(t, s, 10)
	require.NoError(t, s.DeleteMsg(t.Context(), 4))
	r := newReader(t, nc, "bot.events.>")
	r.readUntil(10)
	require.Empty(t, r.info.Subjects)
	report, err := r.source.inspect(t.Context(), r.at)
	require.NoError(t, err)
	require.Len(t, reasonList(report, "sources"), 1)

	c := s.CachedInfo().Config
	c.Subjects = []string{"other.>"}
	_, err = js.UpdateStream(t.Context(), c)
	require.NoError(t, err)
	require.NoError(t, r.open(t.Context()))
	require.Equal(t, []string{"bot.events.>"}, r.info.Subjects)
	check, _ := openWithReports(t, newSource(t, nc, "bot.events.>"), r.at)
	require.Empty(t, reasons(check(), "origin"))
	require.NoError(t, js.DeleteStream(t.Context(), "ORIGIN"))
	require.Contains(t, reasons(check(), "origin"), "no longer exists")
}
