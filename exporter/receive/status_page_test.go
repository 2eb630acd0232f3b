package receive

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/diagnostics"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestSpanSummaryShowsRoleLagAndLoss(t *testing.T) {
	for want, status := range map[string]SpanStatus{
		"": {},
		"Span stream: this receiver is the active reader. Lag: 3s. Lost spans found by this receiver: 0": {
			InUse: true, Active: true, Lag: 3200 * time.Millisecond},
		"Span stream: this receiver is on standby. Lag: 1m30s. Lost spans found by this receiver: 7": {
			InUse: true, Lag: 90 * time.Second, Dropped: 5, Unreadable: 2},
	} {
		t.Run(want, func(t *testing.T) { require.Equal(t, want, spanSummary(status)) })
	}
}

func TestSpanWarningsNameTheProblemAndItsRunbook(t *testing.T) {
	for name, c := range map[string]struct {
		status SpanStatus
		want   []string // one pattern per warning
	}{
		"unused":          {},
		"lag of a minute": {status: SpanStatus{InUse: true, Lag: time.Minute}},
		"longer lag":      {SpanStatus{InUse: true, Lag: 61 * time.Second}, []string{"is 1m1s old.*BotReceiverLagging"}},
		"dropped":         {SpanStatus{InUse: true, Dropped: 1}, []string{`dropped .*\(at least 1 since.*BotReceiverLostSpans`}},
		"unreadable":      {SpanStatus{InUse: true, Unreadable: 2}, []string{`unreadable \(at least 2 since.*BotReceiverLostSpans`}},
		"all":             {SpanStatus{InUse: true, Lag: time.Hour, Dropped: 1, Unreadable: 1}, []string{"old", "dropped", "unreadable"}},
	} {
		t.Run(name, func(t *testing.T) {
			warnings := spanWarnings(c.status)
			require.Len(t, warnings, len(c.want))
			for i, pattern := range c.want {
				require.Regexp(t, pattern, warnings[i])
			}
		})
	}
}

func TestStatusPageOmitsUnusedSpanStream(t *testing.T) {
	require.Equal(t, "No warnings.\n", newReceiver(t, Config{}).do(http.MethodGet, "/-/status", "").Body.String())
}

func TestStatusPageSaysNoWarningsOnlyIfNoServiceHasAny(t *testing.T) {
	r := newReceiver(t, Config{})
	now := time.Unix(1_800_000_000, 0)
	tracker := diagnostics.New(nil, func() time.Time { return now })
	r.Handler.(*Receiver).server.diagnostics = tracker
	withoutChats := strings.Replace(receivetest.TurnTrace("shop"), "bot.chats", "other", 1)
	require.Equal(t, http.StatusOK, r.post("/v1/traces", withoutChats, "Content-Type", "application/json").Code)
	report := func() string { return "\n" + strings.Join(tracker.Reports()[0].Lines(), "\n") + "\n" }
	require.Equal(t, "No warnings.\n"+report(), r.do(http.MethodGet, "/-/status", "").Body.String())

	now = now.Add(time.Minute)

	require.Equal(t, report(), r.do(http.MethodGet, "/-/status", "").Body.String())
}

func TestStatusPageReportsUnreadableSpans(t *testing.T) {
	testutil.Slow(t)
	r := receiverWithTurn(t)
	_, err := r.JetStream().Publish(t.Context(), "bot.events_spans.spans", []byte("not spans"))
	require.NoError(t, err)

	r.run()

	proctest.Until(t, "the status page reports the loss", func() bool {
		status := r.Handler.(*Receiver).SpanStatus()
		return status.InUse && status.Unreadable > 0
	}, nil)
	lines := strings.Split(r.do(http.MethodGet, "/-/status", "").Body.String(), "\n")
	require.Contains(t, lines[0], "Span stream: spans were unreadable (at least 1 since")
	require.Regexp(t, `^Span stream: this receiver is the active reader\. Lag: \w+\. Lost spans found by this receiver: 1\.$`, lines[1])
}
