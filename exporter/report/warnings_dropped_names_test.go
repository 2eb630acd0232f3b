package report

import (
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestReportSaysWhenNamesWereDropped(t *testing.T) {
	const dropped = `Some tool and topic names were dropped, because there were too many. They are counted under "(all others)", so a ` +
		"frequent name can be missing from its list. Send fewer names, or raise the limits.* settings."
	for names, want := range map[int]string{1000: "", 1001: dropped} {
		var l chatLog
		for i := range names {
			name := "name-" + strconv.Itoa(i)
			l.exchange(logStart, "shop", name, event.Event{Kind: event.ToolCalled, Tool: name}, event.Event{Kind: event.ChatEnded, Topic: name})
		}
		r := l.report(t, func(_ *Events, o *Options) { o.Detailed = true })
		require.Equal(t, want, strings.Join(r.Warnings, " "), names)
		require.Contains(t, render(t, r.CSV), "Chats by topic: name-999,count,1,")
	}
}

func TestReportSaysWhenSegmentsWereDropped(t *testing.T) {
	var l chatLog
	for i := range 201 {
		l.segmentChats(logStart, "tenant-"+strconv.Itoa(i), 1, 0)
	}
	r := l.report(t, func(e *Events, _ *Options) { e.Config.MaxSegments, e.Config.MaxSeries = 200, 200*seriesPerSegment })
	require.Len(t, r.Warnings, 1)
	require.Contains(t, r.Warnings[0], "Some segment names were dropped")
}
