package benchmark

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

var twoMonths = days(0, 61)

// The company has three bots on six channels. Its help desk has office hours.
var companyChannels = []struct {
	bot, channel string
	chatsPerDay  float64
	desk         change
}{
	{"shop", "web", 2000, unchanged}, // requests expire while the desk is closed
	{"shop", "whatsapp", 600, queue(day, 1)},
	{"shop", "app", 150, queue(20, 1)},
	{"billing", "web", 800, queue(20, 1)},
	{"billing", "whatsapp", 300, queue(day, 1)},
	{"staff", "slack", 120, queue(4*hour, 1)},
}

// Like Christmas and New Year's Day, the holidays are a week apart.
var companyHolidays = []period{days(45, 47), days(53, 54)}

type companyIncident struct {
	name, bot string
	alerts    string // pattern for the alerts that describe it
	effects   string // pattern for the other alerts that it justifies
	period
	fault change
}

var companyIncidents = []companyIncident{
	{"Handovers rise", "billing", "HandoverRate", "Segment", lasting(16*day+10*hour, 30*hour), handoverRate(0.3)},
	{"CSAT drops", "shop", "CSATDropped", "Feedback|Evaluation", lasting(22*day+9*hour, 3*day), worseAnswers},
	{"Help desk fails", "shop", deskAlerts, deskAlerts, lasting(30*day+10*hour, 5*hour), acceptedShare(0)},
	{"LLM fails", "billing", "ModelErrors", "Fallback|Abandoned|Segment", lasting(35*day+17*hour, 5*hour), llmErrorRate(0.9)},
	{"Survey fails", "shop", "EventsMissing", "CSATResponse", lasting(37*day+9*hour, 30*hour), responseRate(0)},
	{"Tool fails", "shop", "ToolErrors", "ToolErrors", lasting(57*day+13*hour, 3*hour), toolErrorRate(0.8)},
}

func worseAnswers(w *world) {
	w.scores = csat36
	w.negativeFeedback = 0.5
}

// explains reports whether an alert belongs to the incident, which includes the alerts that start in the two days after its fix.
func (i companyIncident) explains(a promtest.Alert) bool {
	isRelated := regexp.MustCompile(i.alerts + "|" + i.effects).MatchString(a.Name)
	return isRelated && a.Labels.Get("bot") == i.bot && period{i.from, i.until + 2*day}.contains(minuteOf(a.From))
}

func simulatedCompany() (channels []simulatedChannel) {
	for _, c := range companyChannels {
		changes := with(officeDesk, c.desk, func(w *world) {
			w.bot = c.bot
			w.channel = c.channel
			w.lateRatings = 0.3
			w.reviewed = 0.08
			w.negativeFeedback = 0.27
			w.apologizes = true
		})
		for _, p := range companyHolidays {
			changes = append(changes, during(p, trafficTimes(0.5), acceptedShare(0)))
		}
		for _, i := range companyIncidents {
			if i.bot == c.bot {
				changes = append(changes, during(i.period, i.fault))
			}
		}
		channels = append(channels, simulatedChannel{c.chatsPerDay, changes})
	}
	return channels
}

// The test loads every shipped rule, route and inhibit rule, and watches the company from its first day.
func TestCompanyWithOfficeHoursGetsFewNotifications(t *testing.T) {
	if !fullRun {
		t.Skip("takes a minute: run by make check-alerts")
	}
	m := monitoring{rules: loadRules(t, "Bot", ""), scrapeInterval: 4, evaluationInterval: 4}
	listed := m
	listed.rules = loadConfiguredRules(t, "Bot", listHolidays(companyHolidays...))
	history := listed.scrapeChannels(newRandom(4, 0), twoMonths, simulatedCompany()...) // these rules read more series
	sent := notify(t, m.evaluate(t, history, twoMonths).Alerts(), twoMonths)
	for _, n := range sent {
		n.log(t, n.alert.Labels.Get("bot"))
	}

	fmt.Println("\n| Incident | First notification | Notifications | New alerts after the fix |\n| --- | ---: | ---: | --- |")
	for _, i := range companyIncidents {
		i.check(t, sent)
	}

	falseAlarms := companyFalseAlarms(t, sent)
	onHolidays := slices.DeleteFunc(slices.Clone(falseAlarms), func(n notification) bool {
		return !slices.ContainsFunc(companyHolidays, func(p period) bool { return p.contains(n.minute) })
	})
	fmt.Printf("\nAll notifications: %d. False alarms: %s.\n", len(sent), describeAlerts(falseAlarms))
	publish(t, fmt.Sprintf("%d false alarms in two months, %d of them on holidays", len(falseAlarms), len(onHolidays)))
	assert.LessOrEqual(t, len(falseAlarms), 12, "false alarms")

	falseAlarms = companyFalseAlarms(t, notify(t, listed.evaluate(t, history, twoMonths).Alerts(), twoMonths))
	fmt.Printf("\nFalse alarms with a list of holidays: %s.\n", describeAlerts(falseAlarms))
	publish(t, fmt.Sprintf("It gets about %d if it lists its holidays", len(falseAlarms)))
	assert.LessOrEqual(t, len(falseAlarms), 5, "false alarms with a list of holidays")
}

// companyFalseAlarms returns the first notifications of the alerts that no incident explains.
func companyFalseAlarms(t *testing.T, sent []notification) (falseAlarms []notification) {
	for _, n := range firstNotifications(sent) {
		if slices.ContainsFunc(companyIncidents, func(i companyIncident) bool { return i.explains(n.alert) }) {
			continue
		}
		assert.NotEqual(t, "critical", n.alert.Labels.Get("severity"), "false page: %s", n.alert.Labels)
		falseAlarms = append(falseAlarms, n)
	}
	return falseAlarms
}

func (i companyIncident) check(t *testing.T, sent []notification) {
	sent = slices.DeleteFunc(slices.Clone(sent), func(n notification) bool {
		return !i.explains(n.alert) && !slices.ContainsFunc(n.firing, i.explains)
	})
	first := slices.DeleteFunc(firstNotifications(sent), func(n notification) bool { return !i.explains(n.alert) })
	delay := never
	for _, n := range first {
		if regexp.MustCompile(i.alerts).MatchString(n.alert.Name) {
			delay = min(delay, n.minute-i.from)
		}
	}
	late := describeAlerts(afterFix(first, i.until))
	fmt.Printf("| %s | %s | %d | %s |\n", i.name, formatMinutes(delay), len(sent), late)
	assert.Less(t, i.from+delay, i.until, "%s: minute of the first notification", i.name)
	limit := 20
	if i.alerts == "CSATDropped" { // three alerts on three channels start and end hours apart
		limit = 30
	}
	assert.LessOrEqual(t, len(sent), limit, "%s: notifications", i.name)
	checkGoal(t, late == "", false, i.name+": "+late)
}

// firstNotifications returns the first notification of each alert, so that alerts count separately even if they are sent together.
func firstNotifications(sent []notification) (first []notification) {
	seen := map[string]bool{}
	for _, n := range sent {
		for _, a := range n.firing {
			key := fmt.Sprint(a.Labels, a.From)
			if !seen[key] {
				first = append(first, notification{minute: n.minute, reason: fired, alert: a})
			}
			seen[key] = true
		}
	}
	return first
}

// afterFix returns the first notifications that follow a fix. It allows for an alert that was already waiting for its group.
func afterFix(first []notification, fixed int) []notification {
	const groupInterval = 30
	return slices.DeleteFunc(slices.Clone(first), func(n notification) bool { return n.minute <= fixed+groupInterval })
}

func describeAlerts(sent []notification) string {
	var parts []string
	for _, n := range sent {
		l := n.alert.Labels
		rule := strings.TrimSuffix(n.alert.Name+"/"+l.Get("baseline")+l.Get("window"), "/")
		at := timeOf(n.minute).Format("Mon 15:04")
		parts = append(parts, fmt.Sprintf("%s of %s on %s (day %d, %s)", rule, l.Get("bot"), l.Get("channel"), n.minute/day, at))
	}
	return strings.Join(parts, ", ")
}
