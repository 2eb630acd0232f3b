package reportpage

import (
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

func TestCachedReportHasTheCurrentIncidents(t *testing.T) {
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
		section := func(query string) string {
			w := s.get(query)
			require.Equal(t, http.StatusOK, w.Code)
			require.True(t, strings.HasPrefix(w.Body.String(), "<!doctype html>"))
			return regexp.MustCompile(`(?s)id="incidents".*?</section>`).FindString(w.Body.String())
		}
		var cause incident.Cause
		s.reporter.cfg.Cause = func(incident.Subject) incident.Cause { return cause }
		bots := []string{"1", "2", "3", "4", "5", `a/"b"`}
		for _, bot := range bots {
			callTool(time.Now().Add(-25*time.Hour), bot, "")
		}
		require.Empty(t, section(""), "the report must not give an all-clear")

		for _, bot := range bots {
			callTool(time.Now().Add(-time.Hour), bot, "timeout")
		}
		require.Equal(t, 5, strings.Count(section(""), "Tool error rate of orders is up on web."))
		require.Contains(t, section(""), "Bots that are not listed: 1.")
		cause = incident.Cause{Name: "model <m>", Evidence: "Figures."}
		require.Contains(t, section(""), "<strong>Likely cause: model &lt;m&gt;.</strong> Figures.")
		require.EqualValues(t, 1, s.started.Load(), "calculations")

		ofBot := section("bot=" + url.QueryEscape(bots[5]))
		require.Equal(t, []string{"Bot a/&#34;b&#34;"}, regexp.MustCompile(`Bot [^,]*`).FindAllString(ofBot, -1))
	})
}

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

func TestAllClearIsOmittedOnlyIfAnOpenIncidentTouchesTheSelection(t *testing.T) {
	inReportBubble(t, func(t *testing.T, s *reportServer) {
		set := collectors.New(collectors.Defaults())
		s.Handler = s.reporter.Handler(engineWithSet{idleEngine(t), set})
		s.takes = 0 // so that no report expires
		s.moreSenders = []report.Pair{{Bot: `a/"b"`, Channel: "voice"}, {Bot: "shop", Channel: "web"}}
		const bot = "&bot=a/%22b%22"
		touches := map[string]bool{
			"from=today": true, "from=now-6d/d&channel=web" + bot: true,
			"from=yesterday&to=yesterday": false, "from=today&channel=voice": false, "from=today&bot=shop": false,
		}
		hasAllClear := func(query string) bool {
			w := s.get(query)
			require.Equal(t, http.StatusOK, w.Code)
			require.Equal(t, strings.Count(w.Body.String(), "<div"), strings.Count(w.Body.String(), "</div>"))
			return strings.Contains(w.Body.String(), "No rate, score or response time")
		}
		for query := range touches {
			require.True(t, hasAllClear(query), query)
		}

		for n, age := range []time.Duration{25 * time.Hour, time.Hour} {
			for i := range 100 {
				id := strconv.Itoa(100*n + i)
				e := event.Event{Kind: event.ToolCalled, ID: id, Bot: `a/"b"`, Channel: "web", Chat: id, Tool: "orders"}
				e.Error = []string{"", "timeout"}[n]
				set.Apply(time.Now().Add(-age).UnixNano(), &e, nil)
			}
		}
		for query, want := range touches {
			assert.Equal(t, !want, hasAllClear(query), query)
		}
		assert.EqualValues(t, len(touches), s.started.Load(), "calculations")
	})
}
