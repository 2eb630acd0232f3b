package reportpage

import (
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestCachedReportHasTheCurrentNumberOfOpenIncidents(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		set := collectors.New(collectors.Defaults())
		s.Handler = s.reporter.Handler(engineWithSet{idleEngine(t), set})
		callTool := func(at time.Time, bot, failure string) {
			for i := range 100 {
				id := bot + failure + strconv.Itoa(i)
				e := event.Event{Kind: event.ToolCalled, ID: id, Bot: bot, Channel: "web", Chat: id, Tool: "orders", Error: failure}
				set.Apply(at.UnixNano(), &e, nil)
			}
		}
		link := func(query string) string {
			w := s.get(query)
			require.Equal(t, http.StatusOK, w.Code)
			return regexp.MustCompile(`href="./#incidents">[^<]*`).FindString(w.Body.String())
		}
		const prefix, bot = `href="./#incidents">`, `a/"b"`
		require.Empty(t, link(""), "no KPI is tested yet")

		callTool(time.Now().Add(-25*time.Hour), bot, "")
		callTool(time.Now().Add(-25*time.Hour), "bank", "")
		require.Equal(t, prefix+"No open incidents", link(""))

		callTool(time.Now().Add(-time.Hour), bot, "timeout")
		callTool(time.Now().Add(-time.Hour), "bank", "timeout")
		require.Equal(t, prefix+"2 open incidents", link(""))
		require.EqualValues(t, 1, s.started.Load(), "calculations")
		require.Equal(t, prefix+"1 open incident for this bot", link("bot="+url.QueryEscape(bot)))
	})
}

// The status page links each incident to such an address.
func TestReportWithOnlyAStartTimeEndsNow(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		for from, title := range map[string]string{
			"2000-01-01T08:20:00Z": "1 January 2000, 08:20 to 12:00",
			"1999-12-30T23:13:00Z": "30 December 1999, 23:13 to 1 January 2000, 12:00",
		} {
			w := s.get("from=" + url.QueryEscape(from))
			require.Equal(t, http.StatusOK, w.Code)
			require.Equal(t, title, regexp.MustCompile(`<h1>(.*) <small`).FindStringSubmatch(w.Body.String())[1])
		}
	})
}
