package count

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/iotest"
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

// flaky is a stream that fails so many times in a row after each two messages, or that cannot be opened.
type flaky struct {
	stream.Source
	info     stream.Info
	messages []stream.Message
	fails    int
	closed   error

	left   int // failures until the next messages
	opened []stream.Position
}

func (s *flaky) Open(_ context.Context, at stream.Position) (stream.Info, error) {
	s.opened = append(s.opened, at)
	s.info.Pending = uint64(len(s.messages))
	return s.info, s.closed
}

func (s *flaky) Next(context.Context) (stream.Batch, error) {
	if s.left > 0 {
		s.left--
		return stream.Batch{}, errors.New("connection reset")
	}
	b := stream.Batch{Messages: s.messages[:2], Pending: uint64(len(s.messages) - 2)}
	s.messages, s.left = s.messages[2:], s.fails
	return b, nil
}

func (*flaky) Close() error { return nil }

// A stream is counted up to the message that was its last at the beginning, whatever happens on the way.
func TestStream(t *testing.T) {
	for name, c := range map[string]struct {
		fails  int
		filter []string
		lost   int
		err    string
	}{
		"a calm stream":           {lost: 3},
		"others' messages":        {filter: []string{"bot.events.>"}},
		"failures":                {fails: attempts - 1, lost: 3},
		"failures without an end": {fails: attempts, err: "connection reset"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				start, set := time.Now(), collectors.New(collectors.Defaults())
				s := &flaky{fails: c.fails, info: stream.Info{
					Name: "EV", Created: start.Add(-time.Hour), First: 11, Last: 18, Filter: []string{"as configured"}, Subjects: c.filter,
				}}
				for _, seq := range []uint64{11, 12, 14, 15, 18, 19} { // the last one came later
					e := event.Event{Kind: event.Custom, ID: fmt.Sprint(seq), Source: "/b", Bot: "b", Channel: "c", Key: "k"}
					s.messages = append(s.messages, stream.Message{Seq: seq, Time: start.UnixNano(), Data: e.AppendJSON(nil, ""), Skip: seq == 15})
				}
				var progress []uint64
				opened, err := Stream(t.Context(), config.Defaults(), set, s, slog.New(slog.DiscardHandler), func(done, all uint64) {
					require.EqualValues(t, 8, all)
					progress = append(progress, done)
				})
				require.True(t, start.Equal(opened))
				var text strings.Builder
				require.NoError(t, expose.Of(set, set.Clock()).Render(&text, expose.Page{Format: expfmt.FmtText}))
				if c.err != "" {
					require.ErrorContains(t, err, c.err)
					return
				}
				require.NoError(t, err)
				require.Equal(t, []uint64{2, 5}, progress)
				require.Regexp(t, `(?m)^bot_events_total\{kind="custom"\} 4$`, text.String())
				require.Regexp(t, fmt.Sprintf(`(?m)^bot_events_lost_total %d$`, c.lost), text.String())
				for _, at := range s.opened[1:] {
					require.Equal(t, []any{"EV", s.info.Created, s.info.Filter}, []any{at.Stream, at.Created, at.Subjects})
				}
			})
		})
	}
}

// A stream that is not there, or another one, is no reason to try again; a server may be about to start.
func TestNoStream(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			error
			tries int
		}{{stream.ErrNoStream, 1}, {&stream.Mismatch{}, 1}, {errors.New("connection refused"), 2}} {
			s := &flaky{closed: c.error}
			_, err := Stream(t.Context(), config.Defaults(), collectors.New(collectors.Defaults()), s, slog.New(slog.DiscardHandler), nil)
			require.ErrorIs(t, err, c.error)
			require.Len(t, s.opened, c.tries, c.error)
		}
	})
}

// A stream that has only others' messages is not waited for.
func TestOthersAlone(t *testing.T) {
	s := &flaky{info: stream.Info{First: 5, Last: 9, Subjects: []string{"bot.events.>"}}}
	_, err := Stream(t.Context(), config.Defaults(), collectors.New(collectors.Defaults()), s, slog.New(slog.DiscardHandler), nil)
	require.NoError(t, err)
}

// All messages of a file count, also those that are rejected, and its doubtful times are told.
func TestFile(t *testing.T) {
	const one = `{"specversion":"1.0","id":"%d","source":"/b","type":"com.acme.custom","data":{"bot":"b","channel":"c","event":"k"}}` + "\n"
	cfg, set := config.Defaults(), collectors.New(collectors.Defaults())
	cfg.Events.TypePrefix = "com.acme."
	result, err := File(cfg, set, strings.NewReader(fmt.Sprintf("{}\n"+one+one+"{}\nx", 1, 2)))
	require.NoError(t, err)
	require.EqualValues(t, 5, result.Messages)
	require.Equal(t, map[event.Reason]uint64{event.Malformed: 1, event.NotCloudEvent: 2}, result.Rejected)
	require.Equal(t, []string{"no event has a time, so no period has any of them; give each event its time"}, result.Doubts)
	_, err = File(cfg, set, iotest.ErrReader(errors.New("disk broken")))
	require.EqualError(t, err, "read events: disk broken")
}
