package dashboards

import (
	"fmt"
	"slices"
	"sync"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

const (
	minQuestions        = 10 // fewest questions from which the unanswered share is shown
	unansweredThreshold = 0.25
	// rateWindow is long enough to give a small bot a reliable sample. The columns for outages use recentWindow.
	rateWindow promql.Window = "3h"
	// nearThreshold is the fraction of its threshold from which a value gets the warning color. An alert
	// keeps firing for a while after its value has dipped below the threshold.
	nearThreshold = 0.8
)

// botTable shows the last hours of each bot and channel, with the statistics that the alerts test.
func (b *board) botTable() *panel {
	p := b.table("Bots and channels in the last hours", "Status of each bot and channel. User messages, unanswered questions and "+
		"LLM errors cover the last hour, and the other rates the last 3 hours. Rows with firing alerts come first.\n\n"+
		"- **Unanswered**: percentage of questions that neither the bot nor a human agent has answered. Consecutive messages from a user "+
		"count as one question. A thank-you or a typed rating counts too, so a healthy bot can be above 0%.\n"+
		"- **Fallback rate**: percentage of bot messages, except proactive ones, saying that the bot did not understand.\n"+
		"- **Abandonment rate**: percentage of engaged chats that ended with an unanswered message, a fallback or a dropped workflow.\n"+
		"- **Handover rate**: percentage of chats with a request for a human agent.\n"+
		"- **Waiting now**: number of users who asked for a human agent in the last hour, and are still waiting.\n"+
		"- **LLM error rate**: percentage of LLM calls that failed.\n\n"+
		"A value is yellow if it is near its alert's fixed threshold, and orange above it. Alerts also fire on values that are unusual "+
		fmt.Sprintf("for a bot. A dash means too few events, which is fewer than %v for most rates.\n\n", minSampleSize)+
		"Click a value to see the last 3 hours of that bot and channel.").
		key("Bot", metric.Bot, minWidth(110), dashboardLink("bot-chats")).key("Channel", metric.Channel, minWidth(84))

	firing := b.firingAlerts().Not(metric.Channel, "").Each().Max(alertName, metric.Bot, metric.Channel).Aggregate("count", botChannel...)
	none := promql.Number(0).Mul(b.of(collectors.ChatsStarted).Now().Sum(botChannel...))
	p.column("Alerts", firing.Or(none), append(thresholds(neutral, thresholdStep{1, negative}), coloredText())...)

	const messages = "User messages"
	p.column(messages, b.lastHour(collectors.UserMessageCount.Numerator), dashboardLink("bot-traffic"))

	questions := b.lastHour(collectors.All(collectors.Questions)).Where(">=", minQuestions)
	answered := b.lastHour(collectors.AllAnswers).Div(questions)
	p.column("Unanswered", promql.Number(1).Sub(answered).Func("clamp_min", 0),
		append(upperLimit(unansweredThreshold).fields(), unit(unitShare), coloredText(), dashboardLink("bot-chats"))...)

	// KPIs are looked up by name because their modules may be removed.
	p.statusColumn("Fallback rate", collectors.FallbackRate.Name, rateWindow)
	p.statusColumn("Abandonment rate", collectors.AbandonedChats.Name, rateWindow)
	p.statusColumn("Handover rate", "Chat handover rate", rateWindow)
	p.statusColumn("Waiting now", "Waiting for a human agent", recentWindow)
	p.statusColumn("LLM error rate", "LLM error rate", recentWindow)
	return p.sortBy("Alerts", messages).noValue("No bots found. Either Prometheus is not scraping the exporter, or no bot is sending " +
		"events. Click \"" + noDataLinkTitle + "\" above for help.").atPresent()
}

// lastHour returns a count for each bot and channel.
func (b *board) lastHour(c collectors.Count) promql.Expr {
	return b.scope.Count(c, recentWindow, "", botChannel...)
}

// statusColumn adds a column for the named KPI. It adds nothing if the KPI's module was removed.
func (p *panel) statusColumn(title, name string, w promql.Window) {
	k, uid := findKPI(name)
	if uid == "" {
		return
	}
	b := p.board
	l, ok := b.limitOf(k)
	fields := append(slices.Clone(units[k.Unit]), dashboardLink(uid))
	if ok {
		l.Warning = nearThreshold * l.Critical
		fields = slices.Concat(fields, l.fields(), []field{coloredText()})
	}

	// A minimum for the numerator would show a small bot's rate only in its bad hours.
	reliable := b.scope
	reliable.MinCount = minSampleSize
	p.column(title, reliable.KPI(k, w, "", botChannel...), append(fields, decimals(0))...)
}

// dashboardLink links a cell to the last hours of a dashboard, filtered to the row's bot and channel.
func dashboardLink(uid string) field {
	return linked(linkToRecent("Open the dashboard for this bot and channel", "/d/"+uid, rowVariables...))
}

// sharedCatalog builds the catalog only once, because every dashboard reads it. Callers must not modify it.
var sharedCatalog = sync.OnceValue(collectors.Catalog)

// findKPI returns the KPI with the given name and the UID of its dashboard. The UID is empty if
// there is no such KPI.
func findKPI(name string) (collectors.KPI, string) {
	for _, m := range sharedCatalog() {
		kpis := slices.Concat(m.KPIs, m.Headlines)
		if i := slices.IndexFunc(kpis, func(k collectors.KPI) bool { return k.Name == name }); i >= 0 {
			return kpis[i], m.Dashboard
		}
	}
	return collectors.KPI{}, ""
}
