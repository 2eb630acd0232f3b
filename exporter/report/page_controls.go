package report

import (
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// presets are the periods that the picker offers. They are relative, so that a bookmark keeps its meaning.
var presets = []struct{ name, from, to string }{
	{"Today", "today", "today"},
	{"Yesterday", "yesterday", "yesterday"},
	{"Last 7 days", "now-6d/d", "today"},
	{"Last week", "now-1w/w", "now-1w/w"},
	{"Last 30 days", "now-29d/d", "today"},
	{"This month", "now/M", "now/M"},
	{"Last month", "now-1M/M", "now-1M/M"},
}

// newForm returns the controls for the selected period, which is zero if the request is invalid.
func newForm(c htmlpage.Controls, selected timetext.TimeRange) *htmlpage.Form {
	v := c.Form()
	// A date field cannot hold a time of day or an invalid value, so such a selection stays in text fields.
	if !selected.From.IsZero() && selected.From.Equal(startOf(selected.From, Day)) && selected.To.Equal(startOf(selected.To, Day)) {
		v.UseDateFields(selected.From, startOfDate(selected.To, 0, -1))
	}
	for _, preset := range presets {
		c.From = preset.from
		c.To = preset.to
		p, err := ParsePeriod(c.From, c.To, c.Now, c.Now.Location())
		current := err == nil && p.requested.From.Equal(selected.From) && p.requested.To.Equal(selected.To)
		v.Presets = append(v.Presets, htmlpage.Link{Text: preset.name, URL: c.URL(""), Current: current})
	}
	return v
}
