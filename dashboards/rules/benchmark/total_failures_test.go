package benchmark

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// Every failure starts at 09:00 on a Tuesday, and lasts for two days.
var outage = lasting(15*day+9*hour, 2*day)

// The team watches for this long after the fix, because a chat on a messenger closes a day after its last message.
const aftermath = 30 * hour

// A failure is something that breaks completely.
type failure struct {
	name   string
	alerts string // pattern for the alerts that describe it
	within int
	fault  change
	// milder is an earlier problem of the same KPI, for the circumstances that need one.
	milder change
}

var (
	csat18 = scores{0.62, 0.15, 0.10, 0.07, 0.06}

	noFailure = failure{name: "Healthy", alerts: ".", fault: unchanged, milder: unchanged}

	totalFailures = []failure{
		{"LLM", "ModelErrors", 4 * hour, llmErrorRate(1), llmErrorRate(0.08)},
		{"Tool", "ToolErrors", 4 * hour, toolErrorRate(1), toolErrorRate(0.14)},
		{"Renamed tool", "ToolErrors", 8 * hour, func(w *world) { w.tool, w.toolErrors = "search_v2", 1 }, toolErrorRate(0.14)},
		{"Handovers", "HandoverRate", 4 * hour, handoverRate(0.65), handoverRate(0.24)},
		{"Fallbacks", "Fallback", 4 * hour, fallbackRate(0.6), fallbackRate(0.15)},
		{"CSAT", "CSATDropped", 8 * hour, rated(csat18), rated(csat36)},
		{"Help desk", "EventsMissing|HandoverWait|Unanswered", 4 * hour, acceptedShare(0), acceptedShare(0.6)},
		{"Survey", "EventsMissing|CSATResponse", day, responseRate(0), responseRate(0.12)},
		{"Traffic", "Traffic", 4 * hour, trafficTimes(0.05), trafficTimes(0.6)},
		{"LLM events", "EventsMissing", 4 * hour, func(w *world) { w.llmCalls = 0 }, llmErrorRate(0.08)},
		{"Segment", "Segment|HandoverRate", 12 * hour, segmentAt("paid", 0.95), handoverRate(0.2)},
		{"New segment", "Segment|HandoverRate", day, segmentAt("trial", 0.95), handoverRate(0.2)},
	}
)

// A circumstance is a situation in which an exemption of the detector or of the rules applies. Each exemption needs one.
type circumstance struct {
	name        string
	chatsPerDay float64 // the default is 1,000; fewer chats double the time limits
	changes     []change
	milder      period // the time of the failure's milder problem
	earlier     period // the time of an earlier failure of the same kind
}

var circumstances = []circumstance{
	{name: "Steady"},
	{name: "Small", chatsPerDay: 300},
	{name: "Variable", changes: with(func(w *world) { w.swing = 0.5 })},
	{name: "Side channel", changes: with(func(w *world) { w.sideChats, w.sideErrors = 30, oneIf(w.minute > outage.from-3*day) })},
	{name: "Side channel recovers", changes: with(func(w *world) {
		w.sideChats, w.sideErrors = 300, oneIf(lasting(outage.from, 3*hour).contains(w.minute))
	})},
	{name: "Open incident", milder: period{outage.from - 5*day, outage.from}},
	{name: "Young", changes: with(pilot(outage.from-4*day, 0))},
	{name: "Office hours", changes: with(officeDesk)},
	{name: "Trickle at night", changes: with(officeDesk, trickleWhileClosed)},
	{name: "Overnight queue", changes: with(officeDesk, queue(day, 1), onWhatsApp)},
	{name: "Day after an LLM outage", changes: with(onWhatsApp, func(w *world) { w.apologizes = true },
		during(lasting(outage.from-16*hour, 4*hour), llmErrorRate(0.9)))},
	{name: "Fixed yesterday", earlier: lasting(outage.from-2*day, 26*hour)},
	{name: "Weekly closure", changes: with(closedOnTuesdayEvenings)},
	{name: "Open LLM incident", changes: with(during(from(outage.from-5*day), llmErrorRate(0.25)))},
	{name: "Recent incident", milder: lasting(outage.from-2*day, 36*hour)},
	{name: "Same time last week", milder: lasting(outage.from-week, 8*hour)},
	{name: "Failed last week", earlier: days(8, 9)},
	{name: "Holiday last week", changes: with(during(days(8, 9), trafficTimes(0.1)), during(days(8, 9), acceptedShare(0)))},
	{name: "Five chat IDs", changes: with(func(w *world) { w.workers = 5 })},
	{name: "One chat ID", changes: with(func(w *world) { w.workers = 1 })},
	{name: "Retries", changes: with(func(w *world) { w.toolShare, w.attempts = 0.05, 10 })},
	{name: "Stuck chat", changes: with(during(from(outage.from-day), func(w *world) { w.retryInterval = 1 }))},
	{name: "Crawlers", changes: with(func(w *world) { w.emptyChats = 20 })},
	{name: "Crawler wave", changes: with(during(outage, func(w *world) { w.emptyChats = 8 }))},
	{name: "Campaign", changes: with(during(outage, trafficTimes(3)))},
	{name: "After a pilot", changes: with(pilot(outage.from-8*day, 0.015))},
	{name: "Late signals", changes: with(during(period{0, outage.from - 8*day}, func(w *world) { w.omitsSignal = true }))},
	{name: "Agent", changes: with(func(w *world) { w.llmShare, w.llmCalls = 0.3, 6 })},
	{name: "Often handed over", changes: with(handoverRate(0.35))},
}

// quickCells are the cells that "make test" runs.
var quickCells = []string{"Steady/Traffic", "Open incident/LLM", "Side channel/Handovers", "Steady/Survey", "Office hours/Healthy"}

// missedCells lists the cells that miss their goals. The manual must name their kinds.
var missedCells = []string{
	"Small/New segment",          // it has 30 chats a day
	"Weekly closure/New segment", // it has too few chats before the closure
	"Fixed yesterday/Segment",    // yesterday's alert still fires, so the team gets only reminders
	"Fixed yesterday/New segment",
	"Campaign/Traffic", // 5% of three times the usual traffic remains
	"Variable/Healthy", // its worst ordinary days look like outages
}

// lateCells lists the cells in which an alert starts after the fix. Both are false alarms on a KPI that did not fail.
var lateCells = []string{"Side channel/CSAT", "Variable/Handovers"}

func unchanged(*world)                   {}
func llmErrorRate(rate float64) change   { return func(w *world) { w.llmErrors = rate } }
func acceptedShare(share float64) change { return func(w *world) { w.accepted *= share } }

func closedOnTuesdayEvenings(w *world) {
	if lasting(day+18*hour, 6*hour).contains(w.minute % week) {
		trafficTimes(0.2)(w)
		w.handovers = 1
	}
}

// trickleWhileClosed must follow officeDesk.
func trickleWhileClosed(w *world) {
	if w.accepted == 0 {
		trafficTimes(0.015)(w)
		w.handovers = 1
	}
}

func segmentAt(name string, handovers float64) change {
	return func(w *world) { w.segment, w.segmentHandovers = name, handovers }
}

// A cell is the result of one failure in one circumstance.
type cell struct {
	text string
	met  bool
}

func TestTotalFailuresAlertInEveryCircumstance(t *testing.T) {
	m := monitoring{rules: loadRules(t, strings.Join(namesOfAlertsOnBots(t), "|"), ""), scrapeInterval: 4, evaluationInterval: 4}
	var mu sync.Mutex
	cells := map[string]cell{}
	t.Cleanup(func() { checkFailureTable(t, cells) })
	for _, c := range circumstances {
		for _, f := range append(slices.Clone(totalFailures), noFailure) {
			name := c.name + "/" + f.name
			if !fullRun && !slices.Contains(testutil.Sample(1, quickCells), name) {
				continue
			}
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				result := c.check(t, m, f)
				checkGoal(t, result.met, slices.Contains(missedCells, name), result.text)
				mu.Lock()
				defer mu.Unlock()
				cells[name] = result
			})
		}
	}
}

// check simulates a bot from its events to its notifications. The team must hear of the failure in time, and again on its second day.
// No alert may start after the fix.
func (c circumstance) check(t *testing.T, m monitoring, f failure) cell {
	changes := append(slices.Clone(c.changes), during(c.milder, f.milder), during(c.earlier, f.fault), during(outage, f.fault))
	random := newRandom(2, uint64(crc32.ChecksumIEEE([]byte(c.name+f.name))))
	watched := period{outage.from - 4*hour, outage.until + aftermath}
	scraped := period{outage.from - 9*day, watched.until}
	history := m.scrapeFullBot(random, cmp.Or(c.chatsPerDay, 1000), scraped, changes)
	alerts := m.evaluate(t, history, watched).Alerts()

	channel := fullWorld(0, changes).channel
	pattern := regexp.MustCompile(f.alerts)
	describes := func(a promtest.Alert) bool {
		isWarning := a.Labels.Get("severity") != "info"
		return isWarning && pattern.MatchString(a.Name) && a.Labels.Get("channel") == channel && minuteOf(a.From) >= outage.from
	}
	sent := notify(t, alerts, watched)
	late := afterFix(firstNotifications(sent), outage.until)
	sent = slices.DeleteFunc(sent, func(n notification) bool {
		n.log(t, channel)
		return n.minute >= outage.until || !slices.ContainsFunc(n.firing, describes)
	})
	switch {
	case f.name == noFailure.name:
		return cell{timeline(sent), len(sent) == 0}
	case len(sent) == 0:
		return cell{"never", false}
	}

	checkGoal(t, len(late) == 0, slices.Contains(lateCells, c.name+"/"+f.name), "after the fix: "+describeAlerts(late))

	delay := sent[0].minute - outage.from
	limit := f.within
	if c.chatsPerDay > 0 {
		limit *= 2
	}
	nextAfternoon := timeOf(outage.from + day + 6*hour)
	stillFires := slices.ContainsFunc(alerts, func(a promtest.Alert) bool {
		return describes(a) && a.From.Before(nextAfternoon) && a.Until.After(nextAfternoon)
	})
	text := fmt.Sprintf("%.1f", float64(delay)/hour)
	if !stillFires || sent[len(sent)-1].minute < outage.from+day {
		return cell{text + ", ends", false}
	}
	return cell{text, delay <= limit}
}

// BotSilent needs no closed chats. The abandoned chats confirm it once they time out, which takes a day on messengers and by email.
func TestDeadBotAlertsOnEveryKindOfChannel(t *testing.T) {
	m := monitoring{rules: loadRules(t, "Silent|Abandoned", ""), scrapeInterval: 4, evaluationInterval: 4}
	for channel, timeout := range map[string]int{"web": 30, "whatsapp": day, "email": day} {
		t.Run(channel, func(t *testing.T) {
			t.Parallel()
			changes := with(officeDesk, queue(3*day, 1), func(w *world) {
				w.channel = channel
				w.unanswered = oneIf(outage.contains(w.minute))
			})
			watched := period{outage.from - day, outage.until}
			history := m.scrapeFullBot(newRandom(9, 0), 1000, period{outage.from - 9*day, outage.until}, changes)
			delays := map[string]int{"BotSilent": never, "BotChatsAbandoned": never}
			for _, a := range m.evaluate(t, history, watched).Alerts() {
				delays[a.Name] = min(delays[a.Name], minuteOf(a.From)-outage.from)
			}
			t.Log("minutes until each alert:", delays)
			assert.True(t, lasting(0, 30).contains(delays["BotSilent"]), delays)
			assert.True(t, lasting(timeout, 2*hour).contains(delays["BotChatsAbandoned"]), delays)
		})
	}
}

// By email, an outage leaves abandoned chats a day later if the bot was silent, and three days later if it apologized.
func TestAbandonedEmailsDoNotAlertAfterAnLLMOutage(t *testing.T) {
	m := monitoring{rules: loadRules(t, "ModelErrors|Abandoned|Segment", ""), scrapeInterval: 4, evaluationInterval: 4}
	for name, reaction := range map[string]change{
		"silent":     func(w *world) { w.unanswered = 1 },
		"apologizes": func(w *world) { w.apologizes = true },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			broken, watched := lasting(outage.from, 4*hour), days(14, 20)
			changes := with(func(w *world) { w.channel = "email" }, during(broken, llmErrorRate(1), reaction))
			history := m.scrapeFullBot(newRandom(10, 0), 1000, days(6, 20), changes)
			first := firstNotifications(notify(t, m.evaluate(t, history, watched).Alerts(), watched))
			require.NotEmpty(t, first)
			assert.Empty(t, describeAlerts(afterFix(first, broken.until)))
		})
	}
}

// Unanswered emails and missed requests close two days before the chats that went well, which distorts the first days and each week.
func TestHealthyEmailBotIsQuietFromItsFirstDay(t *testing.T) {
	m := monitoring{rules: loadRules(t, "Abandoned|Segment", ""), scrapeInterval: 4, evaluationInterval: 4}
	for _, chatsPerDay := range testutil.Sample(1, []float64{300, 1000, 4000}) {
		t.Run(fmt.Sprint(chatsPerDay), func(t *testing.T) {
			t.Parallel()
			changes := with(officeDesk, queue(3*day, 2), func(w *world) {
				w.channel = "email"
				w.unanswered = 0.03
			})
			history := m.scrapeFullBot(newRandom(11, 0), chatsPerDay, days(0, 18), changes)
			assert.Empty(t, describeAlerts(firstNotifications(notify(t, m.evaluate(t, history, days(0, 18)).Alerts(), days(0, 18)))))
		})
	}
}

// The default threshold is 30%, which the few chats of a night often exceed if the usual rate is a little lower.
func TestAbandonmentNearTheThresholdIsQuietAndHidesNoFailure(t *testing.T) {
	m := monitoring{rules: loadRules(t, "Abandoned", ""), scrapeInterval: 4, evaluationInterval: 4}
	for name, c := range map[string]struct {
		before, after float64
		within        int
	}{
		"healthy":             {0.25, 0.25, never},
		"total failure":       {0.25, 1, 2 * hour},
		"above the threshold": {0.25, 0.4, day},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			abandons := func(share float64) change {
				return func(w *world) { w.handovers, w.fallbacks, w.unanswered = 0, 0, share }
			}
			watched := period{outage.from - 7*day, outage.until}
			history := m.scrapeFullBot(newRandom(13, 0), 1000, period{0, outage.until}, with(abandons(c.before), during(outage, abandons(c.after))))
			delay := never
			for _, a := range m.evaluate(t, history, watched).Alerts() {
				delay = min(delay, minuteOf(a.From)-outage.from)
			}
			if c.within == never {
				assert.Equal(t, never, delay)
				return
			}
			t.Log("minutes until the alert:", delay)
			assert.True(t, lasting(0, c.within).contains(delay), delay)
		})
	}
}

// BotSilent needs an earlier response, so only the abandoned chats show this failure.
func TestEmailBotThatIsDeadFromItsFirstDayAlerts(t *testing.T) {
	m := monitoring{rules: loadRules(t, "Abandoned", ""), scrapeInterval: 4, evaluationInterval: 4}
	history := m.scrapeFullBot(newRandom(12, 0), 1000, days(0, 2), with(func(w *world) {
		w.channel = "email"
		w.unanswered = 1
	}))
	first := firstNotifications(notify(t, m.evaluate(t, history, days(0, 2)).Alerts(), days(0, 2)))
	t.Log(describeAlerts(first))
	assert.NotEmpty(t, first, "expected an alert on the day on which the first chats close")
}

// A question that comes soon after the end of a chat starts no chat unless it is answered, and BotSilent must not wait for new chats.
func TestBotThatEndsEveryChatDiesWithOnlyReturningUsers(t *testing.T) {
	const users, interval, death, end = 75, 25, 2 * hour, 4 * hour
	question := event.Event{Kind: event.MessageUser}
	ended := event.Event{Kind: event.ChatEnded}
	for name, c := range map[string]struct {
		afterDeath []event.Event
		attempts   int
		fires      bool
	}{
		"users give up":                    {[]event.Event{question}, 1, true},
		"users retry":                      {[]event.Event{question}, 4, true},
		"the gateway still ends the chats": {[]event.Event{question, ended}, 4, true},
		"users only answer a survey":       {[]event.Event{question, {Kind: event.CSATSubmitted, Score: 5, Scale: 5}}, 1, false},
	} {
		t.Run(name, func(t *testing.T) {
			m := monitoring{rules: loadRules(t, "BotSilent", ""), scrapeInterval: 1, evaluationInterval: 1}
			set := collectors.New(collectors.Defaults())
			scraper := m.newSetScraper(end)
			for minute := range end {
				scraper.scrape(set, minute)
				events := []event.Event{question, {Kind: event.MessageBot}, ended}
				if minute >= death {
					events = c.afterDeath
				}
				for user := minute % interval; user < users && minute < death+c.attempts*interval; user += interval {
					for i, e := range events {
						e.Bot, e.Channel, e.Chat = "shop", "web", strconv.Itoa(user)
						set.Apply(timeOf(minute).Add(time.Duration(user/interval*10+i+1)*time.Second).UnixNano(), &e, nil)
					}
				}
			}
			alerts := m.evaluate(t, sorted(scraper.history), period{hour, end}).Alerts()
			if !c.fires {
				assert.Empty(t, alerts)
				return
			}
			assert.True(t, slices.ContainsFunc(alerts, func(a promtest.Alert) bool {
				return a.Labels.Get("severity") == "critical" && lasting(death, 12).contains(minuteOf(a.From))
			}), "expected a critical alert within 12 minutes, got %v", alerts)
		})
	}
}

// checkFailureTable prints the hours until each notification, and checks the goal, if all cells have run.
func checkFailureTable(t *testing.T, cells map[string]cell) {
	columns := append(slices.Clone(totalFailures), noFailure)
	if len(cells) < len(circumstances)*len(columns) {
		return
	}
	table := "| |"
	for _, f := range columns {
		table += " " + f.name + " |"
	}
	table += "\n|" + strings.Repeat(" --- |", len(columns)+1)
	passed := 0
	for _, c := range circumstances {
		table += "\n| " + c.name + " |"
		for _, f := range columns {
			result := cells[c.name+"/"+f.name]
			if !result.met {
				result.text = "**" + result.text + "**"
			} else if f.name != noFailure.name {
				passed++
			}
			table += " " + result.text + " |"
		}
	}
	fmt.Println("\n" + table)
	all := len(circumstances) * len(totalFailures)
	publish(t, fmt.Sprintf("%d of %d simulated total failures", passed, all))
	assert.GreaterOrEqual(t, float64(passed), 0.9*float64(all), "total failures that alert in time")
}
