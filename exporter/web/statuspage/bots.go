package statuspage

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// maxListedBots limits the number of rows in the status page's table of bots.
const maxListedBots = 50

// botTable is the status page's table with a row for each bot.
type botTable struct {
	Rows        []*botRow
	More        int    // number of bots that are not listed
	UsersWindow string // rolling window of the unique users, such as "(last 1d)"
}

// botRow holds the current state of one bot. A KPI is NaN if it is unknown. The row has no rates, because a rate since the start
// of counting hides an incident.
type botRow struct {
	Name         string
	LastEvent    time.Time
	Chats, Users float64
	Problems     []string
}

// newBotTable lists the bots that have problems first, and then the bots with the most chats.
func newBotTable(families []metric.Family, problemsOf func(bot string) []string, services []tracesummary.Report, now time.Time,
	windows []time.Duration) (botTable, error) {
	sheet, err := report.CurrentByBot(families, now, windows, collectors.Chats, collectors.UniqueUsers)
	if err != nil {
		return botTable{}, err
	}
	var table botTable
	bots := map[string]*botRow{}
	nan := math.NaN()
	row := func(name string) *botRow {
		if bots[name] == nil {
			bots[name] = &botRow{Name: name, Chats: nan, Users: nan, Problems: problemsOf(name)}
		}
		return bots[name]
	}
	for name, last := range lastEvents(families, now) {
		row(name).LastEvent = last
	}
	for i := range sheet.Rows {
		switch r := &sheet.Rows[i]; r.KPI {
		case collectors.Chats.Name:
			row(r.Group[0]).Chats = r.Value
		default:
			if window, ok := strings.CutPrefix(r.KPI, collectors.UniqueUsers.Name+" "); ok && strings.HasPrefix(window, "(") {
				row(r.Group[0]).Users = r.Value
				table.UsersWindow = window
			}
		}
	}
	for _, b := range bots {
		if b.Chats == 0 && !(b.Users > 0) { // the bot does not report its chats, for example because it sends only LLM calls
			b.Chats = nan
			b.Users = nan
		}
	}
	for i := range services {
		if b := bots[services[i].Service]; b != nil {
			b.applyTraces(&services[i])
		}
	}
	rows := slices.SortedFunc(maps.Values(bots), func(a, b *botRow) int {
		return cmp.Or(cmp.Compare(len(b.Problems), len(a.Problems)), cmp.Compare(b.Chats, a.Chats), cmp.Compare(a.Name, b.Name))
	})
	table.Rows = rows[:min(len(rows), maxListedBots)]
	table.More = max(0, len(rows)-maxListedBots)
	return table, nil
}

// problemsOf returns short descriptions of the warnings and the recent rejections of a bot.
func (d *statusPageData) problemsOf(bot string) []string {
	hash := event.BotHash(bot)
	isOfBot := func(r engine.Rejected) bool { return slices.Contains(r.Bots, hash) && isRecent(&r, d.Status.Clock) }
	if slices.ContainsFunc(d.Rejects, isOfBot) {
		return append([]string{"Rejected events"}, d.Mistakes.ByBot[bot]...)
	}
	return d.Mistakes.ByBot[bot]
}

// traceProblem is the problem of a bot whose traces have a warning.
const traceProblem = "Traces"

// ProblemsAnchor returns the ID of the page's section that describes the bot's first problem.
func (b *botRow) ProblemsAnchor() string {
	if b.Problems[0] == traceProblem {
		return "traces-" + b.Name
	}
	return "problems"
}

// applyTraces adds the problems in the bot's traces, and makes the users unknown if these traces name none.
func (b *botRow) applyTraces(r *tracesummary.Report) {
	if len(r.Warnings) > 0 {
		b.Problems = append(b.Problems, traceProblem)
	}
	if r.CountsChats() && r.Counts.Chats > 0 && r.Counts.Users == 0 {
		b.Users = math.NaN()
	}
}

// lastEvents returns, by bot name, when the bot's latest event was stored.
func lastEvents(families []metric.Family, now time.Time) map[string]time.Time {
	last := map[string]time.Time{}
	for _, f := range families {
		if s, ok := f.(metric.Scalars); ok && f.Def() == collectors.LastEvent {
			for i, seconds := range s.Read(nil, now.UnixNano()) {
				bot := f.Labels(nil, i)[0]
				at := time.Unix(int64(seconds), 0)
				if seconds > 0 && at.After(last[bot]) {
					last[bot] = at
				}
			}
		}
	}
	return last
}

// formatAgo formats the time from then until now, such as "5 min ago". It returns a dash if then is zero.
func formatAgo(then, now time.Time) string {
	switch d := now.Sub(then); {
	case then.IsZero():
		return "–"
	case d < time.Minute:
		return "just now"
	case d < 2*time.Hour:
		return fmt.Sprintf("%d min ago", d/time.Minute)
	case d < 48*time.Hour:
		return fmt.Sprintf("%d hours ago", d/time.Hour)
	default:
		return fmt.Sprintf("%d days ago", d/(24*time.Hour))
	}
}
