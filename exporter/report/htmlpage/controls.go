package htmlpage

import (
	"net/url"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Controls hold the state of the period picker and the filters of a served page.
type Controls struct {
	From, To, Bot, Channel string    // the selection, as in the request
	Bots, Channels         []string  // the choices of the filter menus
	Now                    time.Time // the current time, in the time zone of the report
	InProgress             bool      // the report is still being calculated, so the page reloads itself
}

// Link leads to another selection or format.
type Link struct {
	Text, URL string
	Current   bool
}

// Form is the input of the template "controls".
type Form struct {
	Presets, Downloads  []Link
	FieldType, From, To string            // the type and the values of the two date fields
	Hidden              map[string]string // the hidden fields; see URLOfForm
	Menus               []Menu
	ReloadURL           string // the address of the selection if the page reloads itself, and "" otherwise
	Request             Controls
}

// Menu is the filter for bots or channels.
type Menu struct {
	Name, Label, All, Selected string
	Choices                    []string
}

// Form returns the controls with text fields for the period, and without presets.
func (c Controls) Form() *Form {
	v := &Form{FieldType: "text", From: c.From, To: c.To, Request: c, Menus: []Menu{
		{"bot", "Bot", "All bots", c.Bot, withChoice(c.Bots, c.Bot)},
		{"channel", "Channel", "All channels", c.Channel, withChoice(c.Channels, c.Channel)},
	}}
	if c.InProgress {
		v.ReloadURL = c.URL("")
	}
	return v
}

// UseDateFields shows the period as its first and its last day.
func (v *Form) UseDateFields(first, last time.Time) {
	v.FieldType = "date"
	v.From = first.Format(time.DateOnly)
	v.To = last.Format(time.DateOnly)
	v.Hidden = map[string]string{"shown": v.From + "/" + v.To, "original_from": v.Request.From, "original_to": v.Request.To}
}

// SelectDays selects the days that a span touches.
func (c *Controls) SelectDays(span timetext.TimeRange) {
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
	return c.URL(query.Get("format"))
}

// withChoice adds the selected value to the choices of a menu, so that the form keeps a filter that matches no data.
func withChoice(choices []string, selected string) []string {
	if selected == "" || slices.Contains(choices, selected) {
		return choices
	}
	return append(slices.Clip(choices), selected)
}

// URL returns the address of the selection in the given format. It is relative, so that it works behind a proxy with a path prefix.
func (c Controls) URL(format string) string {
	query := url.Values{}
	for name, value := range map[string]string{"from": c.From, "to": c.To, "bot": c.Bot, "channel": c.Channel, "format": format} {
		if value != "" {
			query.Set(name, value)
		}
	}
	return "report?" + query.Encode()
}

// URLOfBot returns the address of a bot's page for the selected period and channel.
func (v *Form) URLOfBot(bot string) string {
	request := v.Request
	request.Bot = bot
	return request.URL("")
}
