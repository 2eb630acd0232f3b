package report

import (
	"net/url"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// Controls hold the state of the period picker and the filters of a served page.
type Controls struct {
	From, To, Bot, Channel string    // the selection, as in the request
	Bots, Channels         []string  // the choices of the filter menus
	Now                    time.Time // the current time, in the time zone of the report
	InProgress             bool      // the report is still being calculated, so a MessagePage reloads itself
}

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

type link struct {
	Text, URL string
	Current   bool
}

// controlsView is the input of the template "controls".
type controlsView struct {
	Presets, Downloads  []link
	FieldType, From, To string            // the type and the values of the two date fields
	Hidden              map[string]string // the hidden fields; see URLOfForm
	Menus               []menu
	ReloadURL           string // the address of the selection if the page reloads itself, and "" otherwise
	request             Controls
}

type menu struct {
	Name, Label, All, Selected string
	Choices                    []string
}

// view returns the controls for the selected period, which is zero if the request is invalid.
func (c Controls) view(selected timetext.TimeRange) *controlsView {
	v := &controlsView{FieldType: "text", From: c.From, To: c.To, request: c, Menus: []menu{
		{"bot", "Bot", "All bots", c.Bot, withChoice(c.Bots, c.Bot)},
		{"channel", "Channel", "All channels", c.Channel, withChoice(c.Channels, c.Channel)},
	}}
	if c.InProgress {
		v.ReloadURL = c.url("")
	}
	// A date field cannot hold a time of day or an invalid value, so such a selection stays in text fields.
	if !selected.From.IsZero() && selected.From.Equal(startOf(selected.From, Day)) && selected.To.Equal(startOf(selected.To, Day)) {
		v.FieldType = "date"
		v.From = selected.From.Format(time.DateOnly)
		v.To = startOfDate(selected.To, 0, -1).Format(time.DateOnly)
		v.Hidden = map[string]string{"shown": v.From + "/" + v.To, "original_from": c.From, "original_to": c.To}
	}
	for _, preset := range presets {
		c.From = preset.from
		c.To = preset.to
		p, err := ParsePeriod(c.From, c.To, c.Now, c.Now.Location())
		current := err == nil && p.requested.From.Equal(selected.From) && p.requested.To.Equal(selected.To)
		v.Presets = append(v.Presets, link{Text: preset.name, URL: c.url(""), Current: current})
	}
	return v
}

// selectDays selects the days that a span touches.
func (c *Controls) selectDays(span timetext.TimeRange) {
	c.From = span.From.Format(time.DateOnly)
	c.To = span.To.Add(-time.Nanosecond).Format(time.DateOnly)
}

// URLOfForm returns the address to which a submitted form leads, or "" if the query does not come from a form with date fields. Those
// fields cannot hold a relative period, so the address has the original period unless the user has edited the dates.
func URLOfForm(query url.Values) string {
	if !query.Has("shown") {
		return ""
	}
	c := Controls{From: query.Get("from"), To: query.Get("to"), Bot: query.Get("bot"), Channel: query.Get("channel")}
	if query.Get("shown") == c.From+"/"+c.To {
		c.From = query.Get("original_from")
		c.To = query.Get("original_to")
	}
	return c.url(query.Get("format"))
}

// withChoice adds the selected value to the choices of a menu, so that the form keeps a filter that matches no data.
func withChoice(choices []string, selected string) []string {
	if selected == "" || slices.Contains(choices, selected) {
		return choices
	}
	return append(slices.Clip(choices), selected)
}

// url returns the address of the selection in the given format. It is relative, so that it works behind a proxy with a path prefix.
func (c Controls) url(format string) string {
	query := url.Values{}
	for name, value := range map[string]string{"from": c.From, "to": c.To, "bot": c.Bot, "channel": c.Channel, "format": format} {
		if value != "" {
			query.Set(name, value)
		}
	}
	return "report?" + query.Encode()
}

// urlOfBot returns the address of a bot's page for the selected period and channel.
func (v *controlsView) urlOfBot(bot string) string {
	request := v.request
	request.Bot = bot
	return request.url("")
}
