package report

import (
	"fmt"
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// heatmapShades is the number of shades for cells that have messages. The style sheet defines a class for each.
const heatmapShades = 5

// inHeatmap reports whether the heatmap shows the list to which the row belongs.
func (b *pageBuilder) inHeatmap(row *Row) bool {
	isTraffic := row.KPI == collectors.MessagesByHour.Name || row.KPI == collectors.MessagesByWeekday.Name
	return isTraffic && b.traffic != nil && len(b.By) == 0
}

func newHeatmap(w *weeklyTraffic) *htmlpage.Heatmap {
	dayName := func(day int) string { return time.Weekday((day + 1) % 7).String() }
	hourName := func(hour int) string { return fmt.Sprintf("%02d:00 to %02d:00", hour, hour+1) }
	describe := func(when string, a average) string { return when + " (" + a.describe() + ")" }
	newCell := func(when string, a average) htmlpage.HeatmapCell {
		if !isKnown(a.messages) {
			return htmlpage.HeatmapCell{Tooltip: describe(when, a)}
		}
		return htmlpage.HeatmapCell{Text: formatCompact(a.rounded()), Tooltip: describe(when, a)}
	}
	busiestHour, inHour := w.busiestHour()
	busiestDay, onDay := busiest(7, w.ofDay)
	hourOfWeek, peak := busiest(7*24, func(i int) average { return w.at(i/24, i%24) })
	h := &htmlpage.Heatmap{BusiestHour: describe(hourName(busiestHour), inHour)}
	if w.weekdaysWithData() > 1 {
		h.BusiestDay = describe(dayName(busiestDay), onDay)
		h.Peak = describe(dayName(hourOfWeek/24)+", "+hourName(hourOfWeek%24), peak)
	}
	for hour := range 24 {
		h.Hours = append(h.Hours, fmt.Sprintf("%02d", hour))
		h.AllDays = append(h.AllDays, newCell(hourName(hour), w.ofHour(hour)))
	}
	for day := range 7 {
		row := htmlpage.HeatmapRow{Name: dayName(day), Short: dayName(day)[:3], WholeDay: w.ofDay(day).number()}
		for hour := range 24 {
			a := w.at(day, hour)
			c := newCell(row.Name+", "+hourName(hour), a)
			c.Shade = int(math.Ceil(heatmapShades * zeroIfUnknown(a.messages/peak.messages)))
			row.Cells = append(row.Cells, c)
		}
		h.Days = append(h.Days, row)
	}
	return h
}
