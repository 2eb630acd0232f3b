package report

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// recordedWindows holds the rolling windows of users that a history has for each time range, oldest first. They differ from the
// window of a report if the setting users.windows has changed.
type recordedWindows []windowsOfRange

type windowsOfRange struct {
	history.Range
	names []string
}

// add adds the windows of the next day. It ignores a day without any, because no bot was known on that day.
func (w *recordedWindows) add(day history.Range, names []string) {
	if len(names) == 0 {
		return
	}
	if last := len(*w) - 1; last >= 0 && slices.Equal((*w)[last].names, names) {
		(*w)[last].To = day.To
		return
	}
	*w = append(*w, windowsOfRange{day, names})
}

// lacks reports whether the history has only other windows than the given window at the end of s.
func (w *recordedWindows) lacks(window string, s timetext.TimeRange) bool {
	end := boundaryAt(s.To)
	return slices.ContainsFunc(*w, func(r windowsOfRange) bool {
		return r.From < end && end <= r.To && !slices.Contains(r.names, window)
	})
}

// missingWindowNote returns a note if the history lacks the report's rolling window, and "" otherwise.
func (r *Report) missingWindowNote() string {
	if r.missingWindow == "" {
		return ""
	}
	return "Some values with \"(last " + r.missingWindow + ")\" in their names are missing, because the setting users.windows did not " +
		"include " + r.missingWindow + " when their days were recorded."
}
