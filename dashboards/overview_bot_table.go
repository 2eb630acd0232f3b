package dashboards

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

const (
	minHourlyMessages   = 10  // fewest messages from which an hour or less is judged as stopped or unanswered
	minDailyMessages    = 5   // the same minimum for a day
	minEvidence         = 5   // fewest events for a value that is clearly above its threshold
	clearlyAbove        = 2.5 // standard deviations by which a small sample must exceed its threshold
	unansweredThreshold = 0.5
)

// Query results that the table displays as words. No rate or count can have these values.
const (
	stoppedCode      = -1
	stoppedDailyCode = -2
	lowVolumeCode    = -3
	noRepliesCode    = 5 // ten times unansweredThreshold, so that a silent bot ranks as high as a stopped bot
)

const week promql.Window = "7d"

const botTableDescription = "Status of each bot and channel in the last hour of the selected time range. If that hour has too few " +
	"events to judge, a cell shows the value for the last day and ends in \"(24 h)\". \"Low volume\" means that the day has too few " +
	"events as well.\n\n" +
	"Rows with firing alerts come first, then rows that exceed a threshold in the last hour, and then rows that exceed a threshold " +
	"over the day.\n\n" +
	"- **Alerts**: firing alerts. An alert about a whole bot, such as a budget alert, counts on each of its channels.\n" +
	"- **Messages/h**: user messages per hour. \"Stopped\" means that none arrived, although some did at the same time last week.\n" +
	"- **Unanswered**: percentage of questions that neither the bot nor a human agent has answered. Consecutive messages from a user " +
	"count as one question. \"No replies\" means that users sent at least 10 messages in the last 10 or 30 minutes and got no reply.\n" +
	"- **Fallback rate**: percentage of bot messages saying that the bot did not understand. \"Not reported\" means that the bot has " +
	"never marked a message as a fallback.\n" +
	"- **Abandonment rate**: percentage of engaged chats that ended with an unanswered message or a fallback.\n" +
	"- **Handover rate**: percentage of chats with a request for a human agent.\n" +
	"- **Handover wait**: average wait for a human agent.\n" +
	"- **LLM error rate**: percentage of LLM calls that failed.\n\n" +
	"Click a value to see the last 3 hours of that bot and channel."

// botTable is the overview's table with one row per bot and channel, sorted from worst to best.
type botTable struct {
	*panel
	// hourlyScores and shownScores name the Grafana fields that rank the rows. A score is a value
	// divided by its threshold. The shown value is the hourly value, or else the daily value.
	hourlyScores, shownScores []string
	percentColumns            []string // titles of the columns that share the mappings for percentages
}

// botTable shows current problems. Values cover the last hour. If an hour says too little about a
// bot, the value covers the last day and is marked.
func (b *board) botTable() *panel {
	t := &botTable{panel: b.table("Bots and channels in the last hour, worst first", botTableDescription).
		key("Bot", metric.Bot, minWidth(110), dashboardLink("bot-chats")).key("Channel", metric.Channel, minWidth(84))}
	firing := t.alertsColumn()
	t.messagesColumn()
	t.unansweredColumn()
	// KPIs are looked up by name because their modules may be removed.
	t.kpiColumn("Fallback rate", collectors.FallbackRate.Name)
	t.kpiColumn("Abandonment rate", collectors.AbandonedChats.Name)
	t.kpiColumn("Handover rate", "Chat handover rate")
	t.kpiColumn("Handover wait", "Average handover wait time")
	t.kpiColumn("LLM error rate", "LLM error rate")
	t.override("byRegexp", "/^("+strings.Join(t.percentColumns, "|")+")$/",
		cellTexts(dailyPercent, valueMapping(fmt.Sprint(noRepliesCode), "no replies")))
	t.sortRows(firing)
	return t.noValue("No bots found. Either Prometheus is not scraping the exporter, or no bot is sending events. Click \"" +
		noDataLinkTitle + "\" above for help.")
}

// count returns a count for each bot and channel.
func (t *botTable) count(c collectors.Count, w, ago promql.Window) promql.Expr {
	return t.board.scope.Count(c, w, ago, botChannel...)
}

// zeros returns 0 for each bot and channel that the exporter knows.
func (t *botTable) zeros() promql.Expr {
	return promql.Number(0).Mul(t.board.of(collectors.ChatsStarted).Now().Sum(botChannel...))
}

// alertsColumn adds the number of firing alerts and returns the name of its field, which has a
// value in every row. An alert without a channel counts on all rows of its bot, and an alert without
// a bot counts on no row.
func (t *botTable) alertsColumn() string {
	ofBots := t.board.alertSelector().Not(metric.Bot, "")
	perChannel := ofBots.Not(metric.Channel, "").Now().Max(alertName, metric.Bot, metric.Channel).Aggregate("count", botChannel...).
		Or(t.zeros())
	perBot := ofBots.Is(metric.Channel, "").Now().Max(alertName, metric.Bot).Aggregate("count", metric.Bot)
	name := t.reduced("Alerts now", "firstNotNull", t.hiddenQuery(perChannel.AddToEach(perBot)), t.hiddenQuery(perChannel))
	t.addColumn(name, "Alerts", append(thresholds(neutral, thresholdStep{1, negative}), mapped(valueMapping("0", "–")), coloredText()))
	return name
}

// messagesColumn adds the number of user messages, or "stopped" if the usual messages are missing.
func (t *botTable) messagesColumn() {
	messages := func(w, ago promql.Window) promql.Expr { return t.count(collectors.MessagesOfUsers.Numerator, w, ago) }
	stopped := func(code float64, w promql.Window, minCount float64) promql.Expr {
		return coded(code, messages(w, week).Where(">=", minCount)).Unless(messages(w, "").Where(">", 0))
	}
	const threshold = stoppedCode / 10.0 // a stopped bot ranks like a value at ten times its threshold
	t.rankedColumn("Messages/h", threshold,
		[]promql.Expr{messages(recentWindow, "").Where(">", 0).Or(stopped(stoppedCode, recentWindow, minHourlyMessages))},
		stopped(stoppedDailyCode, promql.For(day), minDailyMessages).Or(t.zeros()),
		append(thresholds(negative, thresholdStep{0, plain}), coloredText(), minWidth(120), dashboardLink("bot-traffic"),
			mapped(valueMapping(fmt.Sprint(stoppedCode), "stopped", fmt.Sprint(stoppedDailyCode), "stopped"+dailySuffix)))...)
}

// unansweredColumn adds the share of questions without a reply.
//
// Users who keep writing to a silent bot ask no new questions, because their first message is still
// unanswered. The column therefore also looks for user messages without any reply. That check works
// for data from releases without the counter of questions too.
func (t *botTable) unansweredColumn() {
	replies := func(w promql.Window) promql.Expr { return t.count(collectors.All(collectors.ResponseTime), w, "") }
	silent := func(code float64, w promql.Window, minCount float64) promql.Expr {
		return coded(code, t.count(collectors.MessagesOfUsers.Numerator, w, "").Where(">=", minCount)).And(replies(w).Where("==", 0))
	}
	unanswered := func(w promql.Window, minCount float64) promql.Expr {
		questions := t.count(collectors.All(collectors.Questions), w, "").Where(">=", minCount)
		// If fewer scrapes contain questions than replies, an exporter was upgraded within the
		// window, so the two counts cover different periods.
		scrapes := func(s promql.Selector) promql.Expr { return s.EachOver("count_over_time", w).Sum(botChannel...) }
		upgraded := scrapes(t.board.of(collectors.Questions)).
			Compare("<", scrapes(t.board.of(collectors.ResponseTime).Is(sender, "bot").Count()))
		share := promql.Number(1).Sub(replies(w).Div(questions)).Func("clamp_min", 0)
		return silent(1, w, minCount).Or(share.Unless(upgraded))
	}
	const title = "Unanswered"
	t.percentColumns = append(t.percentColumns, title)
	t.rankedColumn(title, unansweredThreshold,
		[]promql.Expr{
			unanswered(recentWindow, minHourlyMessages),
			silent(noRepliesCode, "10m", minHourlyMessages).Or(silent(noRepliesCode, "30m", minHourlyMessages)),
		},
		dailyPercent.tagged(unanswered(promql.For(day), minDailyMessages)),
		append(thresholds(plain, thresholdStep{unansweredThreshold, negative}), unit(unitShare), decimals(0), coloredText(),
			dashboardLink("bot-chats"))...)
}

// kpiColumn adds a column for the named rate or average duration, unless its module was removed.
func (t *botTable) kpiColumn(title, name string) {
	k, uid := findKPI(name)
	if uid == "" {
		return
	}
	value := func(w promql.Window, minCount float64) promql.Expr {
		s := t.board.scope
		s.MinCount = minCount
		return s.KPI(k, w, "", botChannel...)
	}
	threshold := 1.0 // a KPI without a threshold still needs a divisor for its score
	for _, l := range t.board.limits(k) {
		threshold = l.Critical
	}
	fields := append(t.kpiFields(k), decimals(0), dashboardLink(uid))
	// deviation is the standard deviation of one observation if the true value is at the threshold.
	// Durations are assumed to be exponentially distributed.
	scale, deviation := dailyPercent, math.Sqrt(max(0, threshold*(1-threshold)))
	if k.Unit == collectors.UnitSeconds {
		scale, deviation = dailyMinutes, threshold
		fields = append(fields, cellTexts(scale), minWidth(130))
	} else {
		t.percentColumns = append(t.percentColumns, title)
	}
	// A rate exceeds this bound exactly if the lower end of its Wilson interval exceeds the threshold.
	margin := promql.Number(math.Round(100*clearlyAbove*deviation) / 100).Div(t.count(k.Denominator, recentWindow, "").Func("sqrt"))
	hourly := value(recentWindow, minSampleSize).Or(value(recentWindow, minEvidence).Compare(">", promql.Number(threshold).Add(margin)))
	daily := scale.tagged(value(promql.For(day), minSampleSize))
	if k.Optional {
		daily = daily.Or(t.board.scope.Unreported(k, botChannel...))
	}
	daily = daily.Or(coded(lowVolumeCode, t.board.scope.Series(k.Denominator.Series[0]).Now().Sum(botChannel...).Where(">", 0)))
	t.rankedColumn(title, threshold, []promql.Expr{hourly}, daily, fields...)
}

// rankedColumn adds a column that also affects the order of the rows. A cell shows the largest
// result of the hourly queries, or the result of the daily query if they have none.
func (t *botTable) rankedColumn(title string, threshold float64, hourly []promql.Expr, daily promql.Expr, fields ...field) {
	var results []string
	for _, e := range hourly {
		results = append(results, t.hiddenQuery(e))
	}
	now := t.reduced(title+" now", "max", results...)
	// Grafana's reducers read fields in the order in which they were created, and all query results
	// precede the calculated fields. Copying the daily result puts it after the hourly value.
	shown := t.reduced(title+" shown", "firstNotNull", now, t.reduced(title+" daily", "max", t.hiddenQuery(daily)))
	score := func(field string) string {
		t.derived(field+" score", field, "/", fmt.Sprint(threshold))
		return field + " score"
	}
	t.hourlyScores, t.shownScores = append(t.hourlyScores, score(now)), append(t.shownScores, score(shown))
	t.addColumn(shown, title, fields)
}

// sortRows sorts the rows by their number of alerts, and then by their highest score. It also drops
// the rows of bots that only earlier data contains.
func (t *botTable) sortRows(firing string) {
	// A daily score counts as at most 1, so it never outranks an hourly value above its threshold.
	t.derived("zero", firing, "*", "0").derived("one", "zero", "+", "1")
	shown := t.reduced("shown score", "max", append(t.shownScores, "zero")...)
	capped := t.reduced("capped score", "min", shown, "one")
	t.derived("tiebreaker", shown, "/", "1000000")
	const alertScore = "1000000" // one alert outranks any KPI value
	t.derived("alert score", firing, "*", alertScore)
	order := t.summed("order", "alert score", "tiebreaker", t.reduced("score", "max", append(t.hourlyScores, capped)...))

	// Apply the calculations here, because panel.finish would apply them after the sorting.
	t.transform("merge", object{})
	for _, c := range t.calc {
		t.transform("calculateField", c)
	}
	t.calc = nil
	t.transform("sortBy", sortOptions(order, true)).
		transform("filterByValue", object{"type": "include", "match": "all",
			"filters": []object{{"fieldName": firing, "config": object{"id": "isNotNull", "options": object{}}}}})
}

// coded replaces each value of a query with the given code.
func coded(code float64, e promql.Expr) promql.Expr { return e.Func("clamp", code, code) }

// cellTexts returns the mappings that display a column's daily values, codes and missing values.
func cellTexts(scale dailyScale, more ...dashboard.ValueMapping) field {
	lowVolume := dashboard.ValueMapping{ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText,
		Options: map[string]dashboard.ValueMappingResult{fmt.Sprint(lowVolumeCode): {Text: new("low volume"), Color: new(neutral)}}}}
	return mapped(append(more, scale.mapping(), notReportedMapping, lowVolume, ifNull("–", neutral))...)
}

// dashboardLink links a cell to the last hours of a dashboard, filtered to the row's bot and channel.
func dashboardLink(uid string) field {
	return linked(linkToRecent("Open the dashboard for this bot and channel", "/d/"+uid, rowVariables...))
}

// findKPI returns the KPI with the given name and the UID of its dashboard. The UID is empty if
// there is no such KPI.
func findKPI(name string) (collectors.KPI, string) {
	for _, m := range collectors.Catalog() {
		if i := slices.IndexFunc(m.KPIs, func(k collectors.KPI) bool { return k.Name == name }); i >= 0 {
			return m.KPIs[i], m.Dashboard
		}
	}
	return collectors.KPI{}, ""
}
