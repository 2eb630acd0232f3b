package main

import (
	"maps"
	"net/url"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/backfill"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// linkedIncident is a failure that causes a learned alert, and the series that show it in the alert's chart.
type linkedIncident struct {
	failure   func(*chats)
	line, dot string
	reference string // the dot must be beyond this line; if empty, it must be beyond the first point of the subject's line
	falls     bool
}

// withDetails adds a segment, a reply, a thumb and a tool call to each chat, which are bad with the given probabilities.
func withDetails(fallback, negative, toolError float64) func(*chats) {
	return func(c *chats) {
		c.more = func(b *scriptedBot, add func(event.Kind) *event.Event) {
			call := add(event.ToolCalled)
			call.Tool = "search"
			if b.happens(toolError) {
				call.Error = "timeout"
			}
			add(event.MessageUser).Segment = "acme"
			reply := add(event.MessageBot)
			reply.Reviewable = true
			reply.Fallback = b.happens(fallback)
			thumb := add(event.FeedbackGiven)
			thumb.Message = reply.Message
			thumb.Rating = event.Positive
			if b.happens(negative) {
				thumb.Rating = event.Negative
			}
		}
	}
}

// inBrokenSegment moves a fifth of the chats to a segment whose chats end with a fallback with the given probability.
func inBrokenSegment(fallback float64) func(*chats) {
	return func(c *chats) {
		c.more = func(b *scriptedBot, add func(event.Kind) *event.Event) {
			question := add(event.MessageUser)
			question.Segment = "others"
			share := 0.05
			if b.happens(0.2) {
				question.Segment = "acme"
				share = fallback
			}
			add(event.MessageBot).Fallback = b.happens(share)
		}
	}
}

// linkedIncidents has an incident for each alert that compares with usual values, by its name and module.
func linkedIncidents() map[string]linkedIncident {
	const dot, rateDot, badDay = "last $trailing", "rate ($trailing)", "ordinary bad day"
	return map[string]linkedIncident{
		"BotHandoverRateHigh handover":      {func(c *chats) { c.handover = 1 }, "rate", rateDot, badDay, false},
		"BotHandoverFell handover":          {func(c *chats) { c.handover = 0 }, "rate", rateDot, "usual", true},
		"BotFallbackRateHigh chats":         {withDetails(1, 0.1, 0.01), "rate", rateDot, badDay, false},
		"BotChatsAbandoned chats":           {withDetails(1, 0.1, 0.01), "rate", rateDot, badDay, false},
		"BotNegativeFeedbackHigh feedback":  {withDetails(0.05, 1, 0.01), "rate", rateDot, badDay, true},
		"BotToolErrorsHigh tools":           {withDetails(0.05, 0.1, 1), "shop search", dot + ", shop search", "", false},
		"BotModelErrorsHigh llm":            {func(c *chats) { c.llmError = 1 }, "shop openai gpt-5", dot + ", shop openai gpt-5", "usual, shop", false},
		"BotCSATDropped satisfaction":       {func(c *chats) { c.csat = 1 }, "CSAT score", "CSAT score ($trailing)", badDay, true},
		"BotEvaluationScoreDropped quality": {func(c *chats) { c.score = 0.2 }, "tone", dot + ", tone", "", true},
		"BotSegmentUnhealthy segments":      {inBrokenSegment(1), "abandoned", dot + ", abandoned", "usual, abandoned", false},
		"BotTrafficStopped traffic":         {func(c *chats) { c.perHour /= 20 }, "web", "latest, web", "", true},
		"BotEventsMissing handover":         {func(c *chats) { c.accepted = 0 }, "accepted", "latest, accepted", "", true},
		"BotEventsMissing satisfaction":     {func(c *chats) { c.csat = 0 }, "ratings", "latest, ratings", "", true},
		"BotEventsMissing llm":              {func(c *chats) { c.llmError = 0 }, "calls", "latest, calls", "", true},
	}
}

func TestEveryLearnedAlertHasALinkedIncident(t *testing.T) {
	var learned []string
	for _, a := range rules.AlertRules(rules.Defaults()) {
		if a.Labels["baseline"] == "learned" {
			learned = append(learned, a.Name+" "+a.Module)
		}
	}
	assert.ElementsMatch(t, learned, slices.Collect(maps.Keys(linkedIncidents())))
}

// A small bot has few events in the link's window, and a busy bot alerts before the chart's next step.
func TestLinkOfTheFirstNotificationShowsTheIncident(t *testing.T) {
	testutil.Slow(t)
	files := defaultRules(t)
	boards, err := dashboards.All(dashboards.Defaults())
	require.NoError(t, err)
	for key, incident := range linkedIncidents() {
		sizes := map[string]float64{"small": 10}
		if strings.Contains(key, "ErrorsHigh") || strings.Contains(key, "RateHigh") { // the fastest alerts
			sizes["busy"] = 120
		}
		for size, perHour := range sizes {
			t.Run(key+" "+size, func(t *testing.T) {
				if size == "busy" {
					testutil.Nightly(t)
				}
				t.Parallel()
				name, module, _ := strings.Cut(key, " ")
				board := boards[slices.IndexFunc(boards, func(d dashboards.Dashboard) bool { return d.UID == collectors.DashboardOf(module) })]
				charts := slices.DeleteFunc(slices.Clone(board.Panels), func(p dashboards.Panel) bool { return !slices.Contains(p.Alerts, name) })
				require.Len(t, charts, 1)

				history := incident.history(t, name, perHour, charts[0].Metrics)
				server := promtest.Server{From: linkedFailure.time(), Until: linkedHistoryEnd.time(), Interval: time.Minute}
				alerts := promtest.LoadRules(t, files, name).Evaluate(t, history, server).Alerts()
				i := slices.IndexFunc(alerts, func(a promtest.Alert) bool {
					return a.Labels.Get("baseline") == "learned" && a.Labels.Get("module") == strings.TrimPrefix(board.UID, "bot-")
				})
				require.GreaterOrEqual(t, i, 0, "the incident must cause the alert")

				page := openLink(t, board, history, alerts[i])
				lines := page.lines(t, &charts[0])
				incident.assertShown(t, lines)
				if strings.HasSuffix(name, "ErrorsHigh") {
					line := lines[incident.line]
					assert.Greater(t, line[len(line)-1].F, 0.04, "the legend ranks the lines, so the line must have risen far above the usual 1%")
					highest := line[len(line)-1].F
					for _, point := range lines[incident.line+" ($outage)"] {
						highest = max(highest, point.F)
					}
					assert.Greater(t, highest, 0.1, "the line or its orange points must show an outage")
				}
				page.assertStartIsMarked(t)
			})
		}
	}
}

var linkedFailure, linkedHistoryEnd = on(8, 10), on(9, 22)

// history returns the series that the rules and a chart read, from a day before the failure.
func (i linkedIncident) history(t *testing.T, alert string, perHour float64, shown []*metric.Def) promtest.History {
	t.Helper()
	usual := chats{perHour: perHour, llmError: 0.01, handover: 0.2, accepted: 1, csat: 4.3, score: 0.85}
	withDetails(0.05, 0.1, 0.01)(&usual)
	if alert == "BotSegmentUnhealthy" {
		inBrokenSegment(0.05)(&usual)
	}
	steps := backfill.Range{From: on(7, 0).time(), Until: linkedHistoryEnd.time(), Step: time.Minute}
	data := recordBlocks(t, "bots", steps, func(set *collectors.Set) {
		for _, e := range scriptedEvents(usual, []phase{{since(linkedFailure), i.failure}}, linkedHistoryEnd) {
			set.Apply(e.Time, e, nil)
		}
	}, shown...)
	return readBlocks(t, data, func(labels.Labels) bool { return true })
}

func (i linkedIncident) assertShown(t *testing.T, lines map[string][]promql.FPoint) {
	t.Helper()
	require.NotEmpty(t, lines[i.line], "the subject must have a line; the chart has %q", slices.Sorted(maps.Keys(lines)))
	require.NotEmpty(t, lines[i.dot], "the subject must have a dot")
	reference := lines[i.line][0].F
	if i.reference != "" {
		points := lines[i.reference]
		require.NotEmpty(t, points, i.reference)
		reference = points[len(points)-1].F
	}
	if i.falls {
		assert.Less(t, lines[i.dot][0].F, reference)
	} else {
		assert.Greater(t, lines[i.dot][0].F, reference)
	}
	assert.NotContains(t, lines, "threshold", "the default threshold does not apply during an incident")
}

// linkedPage is a dashboard that someone opens from a notification.
type linkedPage struct {
	board     dashboards.Dashboard
	history   promtest.History
	from, now time.Time
	smoothing time.Duration
	selected  map[string]string
}

// openLink opens an alert's dashboard as soon as the alert fires.
func openLink(t *testing.T, board dashboards.Dashboard, history promtest.History, alert promtest.Alert) linkedPage {
	t.Helper()
	page := linkedPage{board: board, now: alert.From.Add(20 * time.Second), selected: map[string]string{}}
	for _, s := range history {
		s.Floats = slices.DeleteFunc(slices.Clone(s.Floats), func(p promql.FPoint) bool { return p.T > page.now.UnixMilli() })
		if len(s.Floats) > 0 {
			page.history = append(page.history, s)
		}
	}
	link, err := url.Parse(alert.Annotation(t, "dashboard_url", alert.From))
	require.NoError(t, err)
	require.Equal(t, board.UID, path.Base(link.Path))
	duration := func(text string) time.Duration {
		d, err := model.ParseDuration(text)
		require.NoError(t, err, link)
		return time.Duration(d)
	}
	if text, relative := strings.CutPrefix(link.Query().Get("from"), "now-"); relative {
		page.from = page.now.Add(-duration(text))
	} else {
		millis, err := strconv.ParseInt(text, 10, 64)
		require.NoError(t, err, link)
		page.from = time.UnixMilli(millis)
	}
	for _, v := range board.Classic.Templating.List {
		value := link.Query().Get("var-" + v.Name)
		if value == "" {
			continue
		}
		if v.Type == dashboard.VariableTypeCustom {
			assert.Contains(t, strings.Split(*v.Query.String, ","), value, "Grafana resets a value that is not in the menu")
		}
		page.selected[v.Name] = value
	}
	view := dashboards.View{Range: page.now.Sub(page.from), End: page.now}
	page.smoothing = grafanatest.TrailingWindow(t, board, view, page.selected, page.history)
	return page
}

// lines returns the points of a chart's series by legend.
func (page linkedPage) lines(t *testing.T, chart *dashboards.Panel) map[string][]promql.FPoint {
	t.Helper()
	view, err := chart.View(page.now.Sub(page.from), page.now)
	require.NoError(t, err)
	view.Smoothing = page.smoothing
	lines := map[string][]promql.FPoint{}
	for _, q := range chart.Queries() {
		first, last := view.Points()
		if *q.Instant {
			first, last = page.now, page.now
		}
		for _, s := range page.history.Over(t, grafanatest.SelectValues(view, q.Expr, page.selected), first, last, view.Step) {
			lines[grafanatest.FillLegend(*q.LegendFormat, s.Metric)] = s.Floats
		}
	}
	return lines
}

// assertStartIsMarked checks that the page marks the time that the exporter reports as the start of an incident.
func (page linkedPage) assertStartIsMarked(t *testing.T) {
	t.Helper()
	annotations := page.board.Classic.Annotations.List
	i := slices.IndexFunc(annotations, func(a dashboard.AnnotationQuery) bool { return strings.HasPrefix(a.Name, "Incidents") })
	require.GreaterOrEqual(t, i, 0)
	view := dashboards.View{Range: page.now.Sub(page.from), Step: 5 * time.Minute, End: page.now}
	first, last := view.Points()
	marks := page.history.Over(t, grafanatest.SelectValues(view, *annotations[i].Expr, page.selected), first, last, view.Step)
	require.NotEmpty(t, marks, "the page must mark the incident's start")
	for _, mark := range marks {
		at := time.UnixMilli(int64(mark.Floats[len(mark.Floats)-1].F))
		assert.WithinRange(t, at, page.from, page.now, mark.Metric)
	}
}
