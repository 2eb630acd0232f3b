package jetstream

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestMessagesKeepTheirOrderAcrossAClockCorrection(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		a, b []int64 // the stored times, in seconds
		want string
	}{
		"both streams go back":       {[]int64{10, 50, 52, 54, 16, 18}, []int64{11, 51, 53, 15, 17}, "abababababa"},
		"one has no early message":   {[]int64{10, 50, 52, 14, 18}, []int64{11, 15, 19}, "abaaabab"},
		"a change of leader is none": {[]int64{10, 13, 12}, []int64{12}, "abaa"},
	} {
		t.Run(name, func(t *testing.T) {
			m := &merger{cursor: &stream.Cursor{Parts: []stream.Part{{Stream: "a"}, {Stream: "b"}}}}
			for _, times := range [][]int64{c.a, c.b} {
				in := &input{}
				for i, seconds := range times {
					in.queue = append(in.queue, stream.Message{Seq: uint64(i + 1), Time: seconds * int64(time.Second)})
				}
				m.inputs = append(m.inputs, in)
				m.findCorrection(in, 0)
			}
			var order strings.Builder
			for m.oldest() >= 0 {
				for _, next := range m.release().Messages {
					name, _ := next.Origin()
					order.WriteString(name)
				}
			}
			require.Equal(t, c.want, order.String())
		})
	}
}

func TestMessageFromTheFutureHoldsNothingBack(t *testing.T) {
	t.Parallel()
	for want, later := range map[string][]string{"a=2 b=3 lost=0": {"b.x", "a.x"}, "a=2 b=2 lost=0": {"a.x"}} {
		tm := newBackdatedTeam(t)
		tm.restore("A", "{}", hoursAgo(1)...)
		tm.restore("B", "{}", hoursAgo(1, -5)...)
		tm.send(later...)
		c := tm.start("A,B", surveyOften)
		c.waitCounts(want)
		require.Empty(t, c.problems())
	}
}
