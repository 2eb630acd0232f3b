package jetstream

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const testMargin = 5 // nanoseconds

// storedStream is the content of a stream. Its messages become readable up to testMargin after their stored times.
type storedStream struct {
	messages   []stream.Message
	readable   []int64
	isFiltered bool
}

func drawStream(t *rapid.T, name string) storedStream {
	s := storedStream{isFiltered: rapid.Bool().Draw(t, "filtered")}
	var seq uint64
	var stored, readable int64
	for range rapid.IntRange(0, 12).Draw(t, "messages") {
		seq += rapid.Uint64Range(1, 3).Draw(t, "step")
		stored += rapid.Int64Range(0, 8).Draw(t, "pause")
		readable = max(readable, stored+rapid.Int64Range(0, testMargin).Draw(t, "delay"))
		s.messages = append(s.messages, stream.Message{Seq: seq, Time: stored, Subject: fmt.Sprint(name, seq)})
		s.readable = append(s.readable, readable)
	}
	return s
}

// replayMerge reads the streams from a position, with surveys and fetches at random times.
func replayMerge(t *rapid.T, streams []storedStream, from stream.Applied) (merged []stream.Message) {
	m := &merger{opts: Options{Logger: slog.New(slog.DiscardHandler)}, margin: testMargin, cursor: from.Cursor, seq: from.Seq}
	for i, s := range streams {
		in := &input{received: from.Cursor.Parts[i], examined: maxExamined}
		if s.isFiltered {
			in.applied = []string{"x"}
		}
		m.inputs = append(m.inputs, in)
	}
	const quiet = 12*8 + 2*testMargin
	for now := int64(0); now <= quiet || m.backlog() > 0 || m.inputs[0].mark <= quiet; now++ {
		for i, in := range m.inputs {
			s := &streams[i]
			n := len(s.messages)
			for n > 0 && s.readable[n-1] > now {
				n--
			}
			if now > quiet || rapid.Bool().Draw(t, "survey") {
				in.mark = now
				if n > 0 {
					in.end = s.messages[n-1].Seq
				}
			}
			unread := slices.DeleteFunc(slices.Clone(s.messages[:n]), func(m stream.Message) bool { return m.Seq <= in.received.Seq })
			if len(in.queue) == 0 && len(unread) > 0 && (now > quiet || rapid.Bool().Draw(t, "fetch")) {
				in.queue = unread[:rapid.IntRange(1, len(unread)).Draw(t, "batch")]
				in.received.Seq = in.queue[len(in.queue)-1].Seq
			}
		}
		merged = append(merged, m.release().Messages...)
	}
	return merged
}

func TestMergeOrderDependsOnlyOnTheStreamsContents(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		var streams []storedStream
		var sorted []stream.Message
		var deleted uint64
		start := stream.Applied{Cursor: &stream.Cursor{}}
		for _, name := range []string{"A", "B", "C", "D"}[:rapid.IntRange(1, 4).Draw(t, "streams")] {
			s := drawStream(t, name)
			streams = append(streams, s)
			sorted = append(sorted, s.messages...)
			start.Cursor.Parts = append(start.Cursor.Parts, stream.Part{Stream: name})
			if n := len(s.messages); n > 0 && !s.isFiltered {
				deleted += s.messages[n-1].Seq - uint64(n)
			}
		}
		slices.SortStableFunc(sorted, func(a, b stream.Message) int { return int(a.Time - b.Time) })

		merged := replayMerge(t, streams, start)
		require.Len(t, merged, len(sorted))
		var seq, lost uint64
		for i, m := range merged {
			name, own := m.Origin()
			require.Equal(t, sorted[i].Subject, fmt.Sprint(name, own))
			require.Equal(t, sorted[i].Subject, m.Subject)
			require.Greater(t, m.Seq, seq)
			lost += m.MissingAfter(seq)
			seq = m.Seq
		}
		require.Equal(t, deleted, lost, "only the gaps of unfiltered streams are losses")

		if len(merged) > 0 {
			i := rapid.IntRange(0, len(merged)-1).Draw(t, "checkpoint")
			replayed := replayMerge(t, streams, stream.NewApplied(&merged[i], 0))
			require.Equal(t, merged, append(slices.Clone(merged[:i+1]), replayed...), "a replay has the same numbers and cursors")
		}
	})
}

func TestLateMessageIsCountedOnceAndLogged(t *testing.T) {
	t.Parallel()
	s := &Source{}
	log := captureLog(s)
	late := &input{examined: maxExamined, queue: []stream.Message{{Seq: 1, Time: int64(time.Second)}}}
	cursor := &stream.Cursor{Parts: []stream.Part{{Stream: "A", Seq: 1, Time: int64(8 * time.Second)}, {Stream: "B"}}}
	m := &merger{opts: s.opts, margin: testMargin, cursor: cursor, seq: 1, inputs: []*input{{mark: int64(time.Minute)}, late}}
	require.Len(t, m.release().Messages, 1)
	require.Empty(t, m.release().Messages)
	require.Equal(t, `level=WARN msg="counting a message out of order" stream=B sequence=1 late_by=7s`+"\n", log.String())
}

func TestCountedMessagesThatReappearAreSkipped(t *testing.T) {
	t.Parallel()
	in := &input{queue: []stream.Message{{Seq: 8, Time: 90}, {Seq: 9, Time: 100}, {Seq: 10, Time: 101}, {Seq: 11, Time: 50}}}
	m := &merger{inputs: []*input{in}, cursor: &stream.Cursor{Parts: []stream.Part{{Seq: 7, Joined: 10, After: 100}}}}
	var skipped []bool
	for _, message := range m.release().Messages {
		skipped = append(skipped, message.Skip)
	}
	require.Equal(t, []bool{true, true, false, false}, skipped, "a clock that is set back later must not hide new messages")
}
