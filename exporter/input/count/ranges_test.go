package count

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// dailySource is a stream whose message n was stored n days after start. It delivers one message at a time.
type dailySource struct {
	stream.Source
	last, position uint64
	failAfter      uint64 // Next fails once at this position
	recreated      bool
	seekErr        error
	openErr        error
	calls          []string
}

func dayOf(n uint64) time.Time { return start.AddDate(0, 0, int(n)) }

func (s *dailySource) Check(context.Context, stream.Position) (stream.Info, error) {
	return stream.Info{Name: "EV", Created: start, First: 1, Last: s.last, Pending: s.last - s.position}, nil
}

func (s *dailySource) Open(ctx context.Context, at stream.Position) (stream.Info, error) {
	s.calls = append(s.calls, fmt.Sprintf("open %s@%d", at.Stream, at.Seq))
	if s.openErr != nil {
		return stream.Info{}, s.openErr
	}
	s.position = at.Seq
	info, err := s.Check(ctx, at)
	if s.recreated {
		info.Created = dayOf(1)
	}
	return info, err
}

func (s *dailySource) SeqBefore(_ context.Context, t time.Time) (uint64, error) {
	return uint64((t.Sub(start) - 1) / (24 * time.Hour)), s.seekErr
}

func (s *dailySource) Next(context.Context) (stream.Batch, error) {
	if s.failAfter > 0 && s.position == s.failAfter {
		s.failAfter = 0
		return stream.Batch{}, io.ErrUnexpectedEOF
	}
	s.position++
	m := stream.Message{Seq: s.position, Time: dayOf(s.position).UnixNano(), Data: []byte(message("q", "A", int(s.position)*24*60, ""))}
	return stream.Batch{Messages: []stream.Message{m}, Pending: s.last - s.position}, nil
}

func (s *dailySource) Close() error {
	s.calls = append(s.calls, "close")
	return nil
}

// read returns the stream time after the read.
func (s *dailySource) read(ctx context.Context, o StreamOptions) (time.Time, error) {
	set := collectors.New(collectors.Defaults())
	o.Progress = func(done, all uint64) { s.calls = append(s.calls, fmt.Sprintf("%d/%d", done, all)) }
	_, err := Stream(ctx, config.Defaults(), set, s, slog.New(slog.DiscardHandler), o)
	return time.Unix(0, set.Clock()).UTC(), err
}

func TestOnlyTheRangesAreRead(t *testing.T) {
	days := func(from, to uint64) timetext.TimeRange { return timetext.TimeRange{From: dayOf(from), To: dayOf(to)} }
	for name, c := range map[string]struct {
		ranges []timetext.TimeRange
		calls  string
		clock  uint64
	}{
		"up to the end":   {[]timetext.TimeRange{days(2, 4), {From: dayOf(90)}}, "open @1, 1/3, 2/3, close, open @89, 3/3, close, close", 90},
		"end is too late": {[]timetext.TimeRange{days(90, 95)}, "open @89, 1/1, close, close", 90},
		"after the end":   {[]timetext.TimeRange{days(93, 95)}, "close", 93},
		"failure midway":  {[]timetext.TimeRange{days(1, 2), days(50, 52)}, "open @0, 1/3, close, open @49, 2/3, open EV@50, 3/3, close, close", 52},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				source := dailySource{last: 90, failAfter: 50}
				clock, err := source.read(t.Context(), StreamOptions{Ranges: c.ranges})
				require.NoError(t, err)
				require.Equal(t, c.calls, strings.Join(source.calls, ", "))
				require.Equal(t, dayOf(c.clock), clock)
			})
		})
	}
}

func TestReadOfRangesReportsFailures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := StreamOptions{Ranges: []timetext.TimeRange{{From: dayOf(2)}}}
		_, err := (&dailySource{last: 9, recreated: true}).read(t.Context(), o)
		require.Equal(t, &stream.Mismatch{Field: "created", Want: "2026-03-02T09:00:00Z", Have: "2026-03-03T09:00:00Z"}, err)
		_, err = (&dailySource{last: 9, seekErr: io.ErrClosedPipe}).read(t.Context(), o)
		require.ErrorIs(t, err, io.ErrClosedPipe)
		refusing := &dailySource{last: 9, openErr: io.ErrClosedPipe}
		_, err = refusing.read(t.Context(), o)
		require.ErrorIs(t, err, io.ErrClosedPipe)
		require.Equal(t, []string{"open @1", "open @1", "close"}, refusing.calls)

		ctx, cancel := context.WithCancelCause(t.Context())
		cancel(io.ErrNoProgress)
		_, err = (&dailySource{last: 9}).read(ctx, o)
		require.ErrorIs(t, err, io.ErrNoProgress)
	})
}

func TestTooLargeStreamIsRefusedAtOnce(t *testing.T) {
	_, err := (&dailySource{last: 3}).read(t.Context(), StreamOptions{MaxMessages: 3})
	require.NoError(t, err)
	source := dailySource{last: 4}
	_, err = source.read(t.Context(), StreamOptions{MaxMessages: 3})
	require.EqualError(t, err, "the stream has too many messages (4)")
	require.Equal(t, []string{"open @0", "close"}, source.calls)
}
