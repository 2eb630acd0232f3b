package incident

import (
	"html"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

var noon = time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)

func rise(bot, channel, kpi string) Incident {
	return Incident{Subject: Subject{Bot: bot, Channel: channel, KPI: kpi, Direction: "up"}, Since: noon, Observations: 25, Observed: 0.52, Usual: 0.08}
}

func render(t *testing.T, o ListOptions, open ...Incident) string {
	t.Helper()
	var page strings.Builder
	require.NoError(t, MustParsePage(`{{template "incidents by bot" .}}`, nil).Execute(&page, NewList(open, o)))
	return page.String()
}

// texts returns the text of each element whose tag matches a pattern.
func texts(page, tags string) (list []string) {
	for _, line := range regexp.MustCompile(`<(`+tags+`)>.*`).FindAllString(page, -1) {
		list = append(list, strings.TrimSpace(html.UnescapeString(regexp.MustCompile(`<[^>]*>`).ReplaceAllString(line, ""))))
	}
	return list
}

func TestListGroupsIncidentsByBotAndCause(t *testing.T) {
	causes := map[string]Cause{
		"web": {Name: `model "a"`, Evidence: "On the web."}, "app": {Name: `model "a"`, Evidence: "In the app."},
		"sms": {Name: `topic "b"`, Evidence: "By SMS.", With: "topic b"}, "voice": {Evidence: "By voice."},
	}
	o := ListOptions{Zone: time.UTC, MaxBots: 2, Cause: func(s Subject) Cause { return causes[s.Channel] }}
	recovering := rise("shop", "app", "handover")
	recovering.Since = noon.Add(-time.Hour)
	recovering.Recovering = noon
	page := render(t, o, recovering, rise("bank", "voice", "handover"), rise("shop", "email", "handover"),
		rise("shop", "web", "handover"), rise("shop", "sms", "handover"), rise("shop", "web", "fallback"))
	assert.Equal(t, []string{
		"Bot shop, since about Mar 2 12:00 UTC",
		"Handover rate is up on web, app. Fallback rate is up on web.", `Likely cause: model "a". On the web.`,
		"Handover rate is up on sms.", `Likely cause: topic "b". By SMS.`,
		"Handover rate is up on email.",
		"Bot bank, since about Mar 2 12:00 UTC",
		"Handover rate is up on voice.", "No single cause stands out so far.",
	}, texts(page, "h3|p"))
	assert.Len(t, texts(page, "li"), 6)
	assert.Equal(t, 1, strings.Count(page, "usual again"), "only the details name a recovery")
	assert.NotContains(t, page, "href", "the report is switched off")
}

func TestLinksBeginSixDaysBeforeTheIncidentInTheZoneOfTheReport(t *testing.T) {
	for offset, day := range map[int]string{-13: "2026-02-23", -12: "2026-02-24", 11: "2026-02-24", 12: "2026-02-25"} {
		page := render(t, ListOptions{Zone: time.FixedZone("X", offset*3600), HasReport: true, MaxBots: 1}, rise("a&b #", "web", "handover"))
		assert.Equal(t, []string{
			"report?bot=a%26b%20%23&from=" + day + "&to=today", "report?bot=a%26b%20%23&channel=web&from=" + day + "&to=today",
		}, regexp.MustCompile(`report\?[^"]*`).FindAllString(html.UnescapeString(page), -1))
	}
}

func TestHeadingHasTheMedianStartAndItsLinkCoversTheEarliest(t *testing.T) {
	for want, hours := range map[string][]time.Duration{
		"Mar 1 23:00": {-13}, "Mar 2 12:00": {0, -13}, "Mar 2 11:00": {5, -13, -1},
	} {
		var open []Incident
		for n, offset := range hours {
			i := rise("shop", strconv.Itoa(n), "handover")
			i.Since = noon.Add(offset * time.Hour)
			open = append(open, i)
		}
		page := render(t, ListOptions{Zone: time.UTC, HasReport: true, MaxBots: 1}, open...)
		assert.Equal(t, []string{"Bot shop, since about " + want + " UTC"}, texts(page, "h3"))
		assert.Contains(t, page, `<h3><a href="report?bot=shop&amp;from=2026-02-23&amp;to=today">`)
	}
}

func TestHeadingNamesTheReleasesWithinADayOfTheStart(t *testing.T) {
	for want, times := range map[string][]time.Time{
		"":                             nil,
		" ▼ Release on 2 March, 13:30": {noon.Add(30 * time.Minute)},
		" ▼ 2 releases from 2 March, 12:00 to 2 March, 13:00": {noon.Add(-time.Hour), noon},
	} {
		releases := func(bot string, span timetext.TimeRange) []time.Time {
			assert.Equal(t, "shop", bot)
			assert.Equal(t, timetext.TimeRange{From: noon.AddDate(0, 0, -1), To: noon.AddDate(0, 0, 1)}, span)
			return times
		}
		page := render(t, ListOptions{Zone: time.FixedZone("X", 3600), MaxBots: 1, Releases: releases}, rise("shop", "web", "handover"))
		assert.Equal(t, []string{"Bot shop, since about Mar 2 13:00 X" + want}, texts(page, "h3"))
	}
}

func TestCauseLinksToTheFailedChatsOfEachIncident(t *testing.T) {
	const onWeb = "report?format=chats-excel&bot=a%26b&channel=web&failed=handover&from=2026-03-02T12%3A00%3A00Z"
	const inApp = "report?format=chats-excel&bot=a%26b&channel=app&failed=csat%3A4&from=2026-03-02T11%3A00%3A00Z"
	const both = "&with=tool+a%2Bb%26bot%3Dc+%23&with=model+m"
	for name, c := range map[string]struct {
		cause        Cause
		hasDownloads bool
		want         []string
	}{
		"two attributes":    {Cause{Name: "x", With: "tool a+b&bot=c #\nmodel m"}, true, []string{onWeb + both, inApp + both}},
		"a release event":   {Cause{Name: "x"}, true, []string{onWeb, inApp}},
		"no single cause":   {Cause{Evidence: "Figures."}, true, nil},
		"downloads are off": {Cause{Name: "x", With: "tool orders"}, false, nil},
	} {
		t.Run(name, func(t *testing.T) {
			o := ListOptions{Zone: time.UTC, HasDownloads: c.hasDownloads, MaxBots: 1, Cause: func(s Subject) Cause {
				c.cause.MaxScore = map[string]int{"csat": 4}[s.KPI]
				return c.cause
			}}
			earlier := rise("a&b", "app", "csat")
			earlier.Since = noon.Add(-time.Hour)
			page := html.UnescapeString(render(t, o, rise("a&b", "web", "handover"), earlier))
			assert.Equal(t, c.want, regexp.MustCompile(`report\?[^"]*`).FindAllString(page, -1))
		})
	}
}

func TestNamesAndCausesStayText(t *testing.T) {
	const markup = `"><img src=x>{{.}}`
	cause := Cause{Name: markup, Evidence: markup, With: markup}
	o := ListOptions{Zone: time.UTC, HasReport: true, HasDownloads: true, MaxBots: 1, Cause: func(Subject) Cause { return cause }}
	page := render(t, o, Incident{Subject: Subject{Bot: markup, Channel: markup, Tool: markup, Segment: markup, Evaluator: markup}})
	assert.NotContains(t, page, "<img")
	assert.Contains(t, texts(page, "p"), "Likely cause: "+markup+". "+markup+" Download the affected chats for Excel:  on "+markup+".")
}

func TestLongListIsShortenedWithoutLosingACause(t *testing.T) {
	open := []Incident{rise("bank", "web", "llm_errors")}
	for n := range 200 {
		i := rise("shop", "web", "tool_errors")
		i.Tool = strconv.Itoa(n)
		open = append(open, i)
	}
	open = append(open, rise("shop", "web", "handover"))
	causes := map[string]Cause{"handover": {Name: "x", Evidence: "Figures."}}
	o := ListOptions{Zone: time.UTC, MaxBots: 1, Cause: func(s Subject) Cause { return causes[s.KPI] }}
	page := render(t, o, open...)
	assert.Equal(t, 1, NewList(open, o).MoreBots)
	assert.Equal(t, "Likely cause: x. Figures.", texts(page, "p")[1])
	assert.Equal(t, 5, strings.Count(texts(page, "p")[2], "Tool error rate"))
	assert.Equal(t, []string{"Figures for each channel, and 44 more KPIs"}, texts(page, "summary"))
	assert.Equal(t, []string{"Incidents that are not listed: 151."}, texts(page, "li")[maxRows:])
}
