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

// flakySource is a stream that delivers two messages at a time, with a run of failures after each
// batch. Open fails if openErr is set.
type flakySource struct {
	stream.Source
	info     stream.Info
	messages []stream.Message
	fails    int
	openErr  error

	failuresLeft int // before the next batch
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
				opened, err := Stream(t.Context(), config.Defaults(), set, s, slog.New(slog.DiscardHandler), func(done, all uint64) {
					require.EqualValues(t, 8, all)
					progress = append(progress, done)
				})
				require.WithinDuration(t, start, opened, 0)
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
					require.Equal(t, "EV", at.Stream)
					require.Equal(t, s.info.Created, at.Created)
					require.Equal(t, s.info.Filter, at.Subjects)
				}
			})
		})
	}
}

// A missing or replaced stream is a permanent error, but an unreachable server may be about to
// start.
func TestOnlyConnectionErrorsAreRetriedOnOpen(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for _, c := range []struct {
			error
			tries int
		}{{stream.ErrNoStream, 1}, {&stream.Mismatch{}, 1}, {errors.New("connection refused"), 2}} {
			s := &flakySource{openErr: c.error}
			_, err := Stream(t.Context(), config.Defaults(), collectors.New(collectors.Defaults()), s, slog.New(slog.DiscardHandler), nil)
			require.ErrorIs(t, err, c.error)
			require.Len(t, s.opened, c.tries, c.error)
		}
	})
}

func TestStreamWithoutMatchingMessagesReturnsImmediately(t *testing.T) {
	s := &flakySource{info: stream.Info{First: 5, Last: 9, Subjects: []string{"bot.events.>"}}}
	_, err := Stream(t.Context(), config.Defaults(), collectors.New(collectors.Defaults()), s, slog.New(slog.DiscardHandler), nil)
	require.NoError(t, err)
}

func TestFileCountsRejectedMessagesAndWarnsAboutTimes(t *testing.T) {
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
