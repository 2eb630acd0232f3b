package incident

import (
	"cmp"
	_ "embed"
	"html/template"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Limits for the entry of one bot.
const (
	maxRows     = 50 // incidents in the details
	maxSymptoms = 6  // KPIs that are visible without opening the details
)

//go:embed list.html
var listHTML string

// MustParsePage parses the template of a page, which can show a List with the template "incidents by bot".
func MustParsePage(text string, funcs template.FuncMap) *template.Template {
	list := template.Must(template.New("incidents by bot").Parse(listHTML))
	return template.Must(list.New("page").Funcs(funcs).Parse(text))
}

// ReleaseFinder returns the times in a span at which a bot had a release, oldest first.
type ReleaseFinder func(bot string, span timetext.TimeRange) []time.Time

// ListOptions configures a List.
type ListOptions struct {
	Cause        func(Subject) Cause // may be nil
	Releases     ReleaseFinder       // may be nil
	Zone         *time.Location      // the time zone of the report
	HasReport    bool                // whether the entries can link to the report
	HasDownloads bool                // whether the reader may download chats
	MaxBots      int
}

// List has one entry for each bot with open incidents. The grouping is only for display, and does not affect alerts.
type List struct {
	ListOptions
	Bots     []botEntry
	MoreBots int
}

type botEntry struct {
	Name                   string
	Since, Earliest        time.Time // the median and the minimum of the incidents' starts
	Groups                 []causeGroup
	Rows                   []*row
	MoreSymptoms, MoreRows int
}

// causeGroup holds the incidents of a bot that have the same cause. The evidence is about the first incident.
type causeGroup struct {
	Cause
	Rows     []*row
	Symptoms [][]*row // the incidents of a symptom differ only in their channels
}

type row struct {
	Incident
	Cause Cause
}

// NewList groups a result of Open by bot.
func NewList(open []Incident, o ListOptions) List {
	rows := make([]*row, len(open))
	for i := range open {
		rows[i] = &row{Incident: open[i]}
		if o.Cause != nil {
			rows[i].Cause = o.Cause(open[i].Subject)
		}
	}
	slices.SortStableFunc(rows, func(a, b *row) int { return cmp.Compare(a.rank(), b.rank()) })
	bots := groupBy(rows, func(r *row) string { return r.Bot })
	list := List{ListOptions: o}
	bots, list.MoreBots = Shorten(bots, o.MaxBots)
	for _, ofBot := range bots {
		list.Bots = append(list.Bots, newBotEntry(ofBot))
	}
	return list
}

// FirstDay returns the first day of the report on an incident. The report has the week that ends with the incident's first day,
// because a shorter period often has too few chats to compare, and a new exporter has no previous period.
func (l List) FirstDay(since time.Time) string {
	const daysBefore = 6
	year, month, day := since.In(l.Zone).Date()
	return time.Date(year, month, day-daysBefore, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
}

// ReleasesNear names the releases of a bot around the start of an incident, or returns "". It includes later releases, because
// the estimated start can be hours early.
func (l List) ReleasesNear(bot string, since time.Time) string {
	if l.Releases == nil {
		return ""
	}
	span := timetext.TimeRange{From: since.Add(-report.ReleaseLead), To: since.Add(report.ReleaseLead)}
	return report.DescribeReleases(l.Releases(bot, span), l.Zone)
}

func newBotEntry(rows []*row) botEntry {
	// Each start is an estimate, so the earliest of many is often far too early.
	byStart := slices.SortedFunc(slices.Values(rows), compareStarts)
	entry := botEntry{Name: rows[0].Bot, Since: byStart[len(rows)/2].Since, Earliest: byStart[0].Since}
	entry.Rows, entry.MoreRows = Shorten(rows, maxRows)
	room := maxSymptoms
	for _, group := range groupBy(entry.Rows, func(r *row) string { return r.Cause.Headline() }) {
		symptoms, more := Shorten(groupBy(group, (*row).withoutChannel), max(room, 1)) // Every cause is visible.
		room -= len(symptoms)
		entry.MoreSymptoms += more
		entry.Groups = append(entry.Groups, causeGroup{group[0].Cause, group, symptoms})
	}
	return entry
}

func compareStarts(a, b *row) int { return a.Since.Compare(b.Since) }

// rank orders the incidents by how much they help a reader to act.
func (r *row) rank() int {
	switch {
	case r.Explained || !r.Recovering.IsZero():
		return 2
	case r.Cause.Name == "":
		return 1
	default:
		return 0
	}
}

func (r *row) withoutChannel() Subject {
	s := r.Subject
	s.Channel = ""
	return s
}

// ChatsURL returns the address of the chats that the incident counts as failed, and that have its cause.
func (r *row) ChatsURL() string {
	query := url.Values{"bot": {r.Bot}, "channel": {r.Channel}, "from": {r.Since.Format(time.RFC3339)}, "failed": {r.KPI}}
	if r.Cause.MaxScore > 0 {
		query.Set("failed", r.KPI+":"+strconv.Itoa(r.Cause.MaxScore))
	}
	if r.Cause.With != "" {
		query["with"] = strings.Split(r.Cause.With, "\n")
	}
	return "report?format=" + report.FormatChatsExcel + "&" + query.Encode()
}

// Format returns a value of the incident's KPI as text.
func (r *row) Format(v float64) string {
	if b := collectors.BaselineNamed(r.KPI); b != nil && b.Scale != baseline.Rate {
		return report.FormatValue(collectors.AverageCSAT.Unit, v)
	}
	return report.FormatValue(collectors.UnitRatio, v)
}

// Count returns the number of observations as text.
func (r *row) Count() string { return report.FormatValue(collectors.UnitCount, r.Observations) }

// groupBy returns the groups of rows that have the same key, in the order of their first rows.
func groupBy[K comparable](rows []*row, key func(*row) K) (groups [][]*row) {
	indexes := map[K]int{}
	for _, r := range rows {
		i, ok := indexes[key(r)]
		if !ok {
			i = len(groups)
			indexes[key(r)] = i
			groups = append(groups, nil)
		}
		groups[i] = append(groups[i], r)
	}
	return groups
}

// Shorten returns the start of a list, and the number of items beyond the limit.
func Shorten[T any](list []T, limit int) (listed []T, more int) {
	n := min(len(list), limit)
	return list[:n], len(list) - n
}
