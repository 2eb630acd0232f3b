package count

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// flakySource is a stream that delivers two messages at a time, with a run of failures after each
// batch. Open fails if openErr is set.
type flakySource struct {
	stream.Source
	info     stream.Info
	messages []stream.Message
	fails    int
	openErr  error

	failuresLeft int // failures remaining before the next batch
	opened       []stream.Position
}

func (s *flakySource) Open(_ context.Context, at stream.Position) (stream.Info, error) {
	s.opened = append(s.opened, at)
	s.info.Pending = uint64(len(s.messages))
	return s.info, s.openErr
}

func (s *flakySource) Next(context.Context) (stream.Batch, error) {
	if s.failuresLeft > 0 {
		s.failuresLeft--
		return stream.Batch{}, errors.New("connection reset")
	}
	b := stream.Batch{Messages: s.messages[:2], Pending: uint64(len(s.messages) - 2)}
	s.messages, s.failuresLeft = s.messages[2:], s.fails
	return b, nil
}

func (*flakySource) Close() error { return nil }

func TestStreamIsReadOnlyUntilTheGivenTime(t *testing.T) {
	start, set := time.Now(), collectors.New(collectors.Defaults())
	s := &flakySource{info: stream.Info{First: 1, Last: 8}}
	for seq := range uint64(8) {
		e := event.Event{Kind: event.Custom, ID: fmt.Sprint(seq), Source: "/b", Bot: "b", Channel: "c", Key: "k"}
		stored := start.Add(time.Duration(seq) * time.Hour)
		s.messages = append(s.messages, stream.Message{Seq: seq + 1, Time: stored.UnixNano(), Data: e.AppendJSON(nil, "")})
	}
	read, err := Stream(t.Context(), config.Defaults(), set, s, slog.New(slog.DiscardHandler), StreamOptions{Until: start.Add(3 * time.Hour)})
	require.NoError(t, err)
	require.False(t, read.Expired)
	require.Equal(t, start.Add(4*time.Hour).UnixNano(), set.Clock(), "the first message after the time must be the last to be applied")
}

func TestStreamIsReadUpToItsInitialLastMessage(t *testing.T) {
	for name, c := range map[string]struct {
		fails  int
		filter []string
		lost   int
		err    string
	}{
		"no failures":        {lost: 3},
		"subject filter":     {filter: []string{"bot.events.>"}},
		"temporary failures": {fails: maxAttempts - 1, lost: 3},
		"too many failures":  {fails: maxAttempts, err: "connection reset"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start, set := time.Now(), collectors.New(collectors.Defaults())
				s := &flakySource{fails: c.fails, info: stream.Info{
					Name: "EV", Created: start.Add(-time.Hour), First: 11, Last: 18, Filter: []string{"as configured"}, Subjects: c.filter,
				}}
				for _, seq := range []uint64{11, 12, 14, 15, 18, 19} { // 19 was stored after the stream was opened
					e := event.Event{Kind: event.Custom, ID: fmt.Sprint(seq), Source: "/b", Bot: "b", Channel: "c", Key: "k"}
					s.messages = append(s.messages, stream.Message{Seq: seq, Time: start.UnixNano(), Data: e.AppendJSON(nil, ""), Skip: seq == 15})
				}
				var progress []uint64
				o := StreamOptions{Progress: func(done, all uint64) {
					require.EqualValues(t, 8, all)
					progress = append(progress, done)
				}}
				read, err := Stream(t.Context(), config.Defaults(), set, s, slog.New(slog.DiscardHandler), o)
				require.WithinDuration(t, start, read.Opened, 0)
				require.True(t, read.Expired, "the stream starts at message 11")
				var text strings.Builder
				require.NoError(t, expose.NewSnapshot(set, set.Clock()).Render(&text, expose.Options{Format: expfmt.FmtText}))
				if c.err != "" {
					require.ErrorContains(t, err, c.err)
					return
				}
				require.NoError(t, err)
				require.Equal(t, []uint64{2, 5}, progress)
				require.Regexp(t, `(?m)^bot_events_total\{kind="custom"\} 4$`, text.String())
				require.Regexp(t, fmt.Sprintf(`(?m)^bot_events_lost_total %d$`, c.lost), text.String())
				for _, at := range s.opened[1:] {
					require.Equal(t, "EV", at.Stream)
					require.Equal(t, s.info.Created, at.Created)
					require.Equal(t, s.info.Filter, at.Subjects)
				}
			})
		})
	}
}

// Stream must not retry if the stream is missing or was replaced, because those errors are
// permanent. It must retry an unreachable server, which may be about to start.
func TestOnlyConnectionErrorsAreRetriedOnOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			error
			tries int
		}{{stream.ErrNoStream, 1}, {&stream.Mismatch{}, 1}, {errors.New("connection refused"), 2}} {
			s := &flakySource{openErr: c.error}
			_, err := Stream(t.Context(), config.Defaults(), collectors.New(collectors.Defaults()), s, slog.New(slog.DiscardHandler),
				StreamOptions{})
			require.ErrorIs(t, err, c.error)
			require.Len(t, s.opened, c.tries, c.error)
		}
	})
}

func TestStreamWithoutMatchingMessagesReturnsImmediately(t *testing.T) {
	s := &flakySource{info: stream.Info{First: 5, Last: 9, Subjects: []string{"bot.events.>"}}}
	_, err := Stream(t.Context(), config.Defaults(), collectors.New(collectors.Defaults()), s, slog.New(slog.DiscardHandler), StreamOptions{})
	require.NoError(t, err)
}

// trimmedSource is a stream whose first messages have expired, and whose last messages are deleted
// while it is being read.
type trimmedSource struct {
	stream.Source
	remaining []stream.Message
	last      uint64
}

func (s *trimmedSource) Open(context.Context, stream.Position) (stream.Info, error) {
	return stream.Info{First: s.remaining[0].Seq, Last: s.last, Pending: s.last - s.remaining[0].Seq + 1}, nil
}

func (s *trimmedSource) Next(ctx context.Context) (stream.Batch, error) {
	if len(s.remaining) == 0 {
		<-ctx.Done()
		return stream.Batch{}, ctx.Err()
	}
	b := stream.Batch{Messages: s.remaining, Pending: s.last - s.remaining[len(s.remaining)-1].Seq}
	s.remaining = nil
	return b, nil
}

func (s *trimmedSource) Peek(context.Context, stream.Position) (*stream.Message, stream.Info, error) {
	return nil, stream.Info{}, nil
}

func (*trimmedSource) Close() error { return nil }

// Messages that expired before the read are not lost. Stream must not wait for the messages that
// are deleted during the read.
func TestOnlyMessagesDeletedDuringReadCountAsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := config.Defaults()
		set, log := collectors.New(cfg.KPIs), slog.New(slog.DiscardHandler)
		from := &trimmedSource{last: 1_000_015}
		for seq := range uint64(10) {
			from.remaining = append(from.remaining, stream.Message{Seq: 1_000_001 + seq, Time: time.Now().UnixNano(), Data: []byte("{}")})
		}
		_, err := Stream(t.Context(), cfg, set, from, log, StreamOptions{Progress: func(done, all uint64) { require.LessOrEqual(t, done, all) }})
		require.NoError(t, err)
		var text strings.Builder
		require.NoError(t, expose.NewSnapshot(set, set.Clock()).Render(&text, expose.Options{Format: expfmt.FmtText}))
		require.Regexp(t, `(?m)^bot_events_rejected_total\{.* 10$`, text.String())
		require.Regexp(t, `(?m)^bot_events_lost_total 5$`, text.String())
	})
}

// brokenSource is a stream that can be opened but not read.
type brokenSource struct{ trimmedSource }

func (*brokenSource) Next(context.Context) (stream.Batch, error) {
	return stream.Batch{}, errors.New("no route to host")
}

// Only the first of several failed reads must be logged, because Stream returns the last error
// anyway.
func TestRepeatedFailuresLogOneWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, log := config.Defaults(), &strings.Builder{}
		from := &brokenSource{trimmedSource{last: 1, remaining: []stream.Message{{Seq: 1}}}}
		_, err := Stream(t.Context(), cfg, collectors.New(cfg.KPIs), from, slog.New(slog.NewTextHandler(log, nil)), StreamOptions{})
		require.ErrorContains(t, err, "no route to host")
		require.Equal(t, 1, strings.Count(log.String(), "\n"), log)
	})
}

// stalledSource is a stream that has a message, but never delivers it.
type stalledSource struct{ trimmedSource }

func (*stalledSource) Open(context.Context, stream.Position) (stream.Info, error) {
	return stream.Info{First: 1, Last: 1, Pending: 1}, nil
}

func (*stalledSource) Peek(context.Context, stream.Position) (*stream.Message, stream.Info, error) {
	return &stream.Message{Seq: 1}, stream.Info{}, nil
}

func TestStalledStreamIsNotTakenForComplete(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		began := time.Now()
		_, err := Stream(t.Context(), config.Defaults(), collectors.New(collectors.Defaults()), &stalledSource{}, slog.New(slog.DiscardHandler), StreamOptions{})
		require.EqualError(t, err, "timed out after 5s waiting for the next message, although the stream has unread messages")
		require.Equal(t, 95*time.Second, time.Since(began), "ten timeouts, with pauses of one to nine seconds")
	})
}
