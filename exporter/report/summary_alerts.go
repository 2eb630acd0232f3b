package report

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Alert summarizes how often and for how long an alert fired. Bot is empty if the alert is not
// specific to a bot.
type Alert struct {
	Name, Bot      string
	Times, Seconds float64
}

// AlertID identifies an Alert.
type AlertID struct{ Name, Bot string }

// alertTitles overrides the display names of some alerts. The names of all other alerts are split
// into words with wordBoundary, so that BotCSATLow becomes "CSAT Low".
var (
	alertTitles  = map[string]string{"BotSilent": "Not Responding", "BotCountedAnew": "Exporter State Lost"}
	wordBoundary = regexp.MustCompile(`([a-z])([A-Z])|([A-Z])([A-Z][a-z])`)
)

// alerts returns the section of the summary page that lists the alerts that fired, longest first.
func (r *Report) alerts() Table {
	t := Table{Title: "Alerts", fixedOrder: true}
	t.Columns = []TableColumn{{Name: "Name", IsText: true}, {Name: "Times fired"}, {Name: "Total duration"}}
	if len(r.result.Firing) > 0 {
		t.Columns = append(t.Columns, TableColumn{Name: "Started", IsText: true})
	}
	for _, a := range r.result.Alerts[:min(len(r.result.Alerts), maxSummaryItems)] {
		name := cmp.Or(alertTitles[a.Name], wordBoundary.ReplaceAllString(strings.TrimPrefix(a.Name, "Bot"), "$1$3 $2$4"))
		if a.Bot != "" {
			name = a.Bot + ": " + name
		}
		// Show at least 1 occurrence. An alert that was already firing when the period began has a
		// count of 0.
		times := max(1, a.Times)
		duration := model.Duration(a.Seconds * float64(time.Second))
		cells := []Cell{textCell(name), {formatInteger(times), times}, {duration.String(), a.Seconds}}
		if len(r.result.Firing) > 0 {
			cells = append(cells, textCell(startTimes(r.result.Firing[AlertID{a.Name, a.Bot}])))
		}
		t.Rows = append(t.Rows, cells)
	}
	t.Note = truncationNote("longest-firing alerts", len(t.Rows), len(r.result.Alerts))
	if t.Rows == nil {
		t.Note = "No alerts fired in this period."
	} else if r.filter.Channel != "" {
		t.Note = strings.TrimSpace(t.Note + " The alerts of a bot cover all of its channels.")
	}
	return t
}

// startTimes lists when the first few of the spans start.
func startTimes(spans []timetext.TimeRange) string {
	const maxTimes = 3
	var list []string
	for _, s := range spans[:min(len(spans), maxTimes)] {
		list = append(list, s.From.Format("2 Jan 15:04"))
	}
	if len(spans) > maxTimes {
		list = append(list, "…")
	}
	return cmp.Or(strings.Join(list, ", "), None)
}
