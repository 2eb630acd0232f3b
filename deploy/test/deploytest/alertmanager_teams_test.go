package deploytest

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// segmentAlerts returns one alert for each of several segments. The texts are as long as those of the shipped rules.
func segmentAlerts(count int, name string, start, end time.Time) (alerts []string) {
	for i := range count {
		segment := fmt.Sprint(name, i)
		alerts = append(alerts, fmt.Sprintf(`{
			"labels": {"alertname": "BotSegmentUnhealthy", "severity": "warning", "bot": "shop", "channel": "web", "segment": %[1]q},
			"startsAt": %[2]q, "endsAt": %[3]q, "annotations": {
				"summary": "Segment %[1]s of bot shop on web: 300 of 300 chats were escalated since Mar 18 17:40 UTC, where 30 are usual.",
				"description": "%[4]sTo find the cause, run: bot-exporter why BotSegmentUnhealthy --bot=shop --segment=%[1]s",
				"runbook_url": "https://github.com/bot-exporter/bot-exporter/blob/main/deploy/runbooks/BotSegmentUnhealthy.md",
				"dashboard_url": "http://localhost:3000/d/bot-segments?var-bot=shop&var-channel=web&var-segment=%[1]s&to=now"}}`,
			segment, start.Format(time.RFC3339), end.Format(time.RFC3339), strings.Repeat("Many chats fail. ", 6)))
	}
	return alerts
}

// newTeamsInbox returns an inbox that keeps the bytes of each request, because Teams limits their number.
func newTeamsInbox(t *testing.T) *inbox {
	in := &inbox{got: make(chan [2]string, 100)}
	in.web = httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		in.got <- [2]string{"teams", string(body)}
	}))
	t.Cleanup(in.web.Close)
	return in
}

func TestTeamsMessagesStayWithinTheSizeLimit(t *testing.T) {
	const teamsLimit = 28_000
	for name, c := range map[string]struct {
		segment string
		count   int
		omits   bool
	}{
		"few alerts":  {"customer_", 20, false},
		"many alerts": {"customer_", 100, true},
		"long names":  {strings.Repeat("_", 126), 100, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			teams := newTeamsInbox(t)
			config := strings.Replace(quickExamples(t), "webhook_url_file: /etc/alertmanager/teams", "webhook_url: "+teams.web.URL, 1)
			server, _ := alertmanagerWithInbox(t, config)
			await := func(title string) (message string) {
				t.Helper()
				for !strings.Contains(message, title) {
					_, message = teams.next(t)
					require.Less(t, len(message), teamsLimit, "bytes")
				}
				require.Equal(t, c.omits, strings.Contains(message, "More alerts do not fit"), message)
				return message
			}

			now := time.Now()
			start := now.Add(-time.Hour)
			postAlerts(t, server, segmentAlerts(c.count, c.segment, start, now.Add(time.Hour))...)
			message := await(fmt.Sprintf(" %d firing: ", c.count))
			if !c.omits {
				require.Equal(t, c.count, strings.Count(message, "To find the cause"))
			}

			postAlerts(t, server, segmentAlerts(c.count/2, c.segment, start, now)...)
			message = await(fmt.Sprintf("| %d firing: ", c.count/2))
			require.Contains(t, message, "Resolved: Segment")
			require.Contains(t, message, "Firing: Segment", "resolved alerts must leave room for firing alerts")
		})
	}
}
