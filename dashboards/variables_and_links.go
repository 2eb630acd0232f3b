package dashboards

import (
	"fmt"
	"strings"

	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	v2 "github.com/grafana/grafana-foundation-sdk/go/dashboardv2"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
)

// Dashboard variables that hold durations: the rolling window for unique users, the offset of
// the comparison period, and the trailing windows of trends (see autoWindow).
const (
	userWindow    promql.Window = "$window"
	compareOffset promql.Window = "$offset"
	smoothing     promql.Window = "$trailing"
	wholeDays     promql.Window = "$days"
	peakWindow    promql.Window = "$peak"
	outageWindow  promql.Window = "$outage"
)

// Texts for panel titles and legends.
const (
	userWindowText   = "last $window"
	userWindowSuffix = " (" + userWindowText + ")" // ends the titles of panels that count users in a rolling window
	comparedWith     = "${offset:text}"            // name of the comparison period that the user selected
)

func stringQuery(s string) *dashboard.StringOrMap { return &dashboard.StringOrMap{String: &s} }

func option(text, value string) *dashboard.VariableOption {
	return &dashboard.VariableOption{
		Selected: new(true), Text: dashboard.StringOrArrayOfString{String: &text}, Value: dashboard.StringOrArrayOfString{String: &value},
	}
}

func (b *board) addVariable(v dashboard.VariableModel) {
	b.Classic.Templating.List = append(b.Classic.Templating.List, v)
}

// addBotChannelVariables adds the variables that select bots and channels.
func (b *board) addBotChannelVariables() {
	b.variable(metric.Bot, "Bot", collectors.ChatsStarted, promql.Job)
	b.variable(metric.Channel, "Channel", collectors.ChatsStarted, promql.Job, metric.Bot)
}

// filter adds a dashboard variable that filters by a label. The filter applies to every query that
// is built afterward and whose metric has the label. The label's value may be empty.
func (b *board) filter(l metric.Label, label string, def *metric.Def) {
	b.variable(l, label, def, promql.Job, metric.Bot, metric.Channel)
	b.scope.Filters = append(b.scope.Filters, l)
}

// withoutFilters returns the dashboard's scope without the variables that filter added.
func (b *board) withoutFilters() promql.Scope {
	s := b.scope
	s.Filters = nil
	return s
}

// allBots returns the dashboard's scope without the variables that select bots and channels.
func (b *board) allBots() promql.Scope {
	s := b.scope
	s.BotChannel = nil
	return s
}

// variable adds a multi-value dashboard variable for a label. The last argument lists other
// variables that narrow its options. For example, the channel variable offers only the channels of
// the selected bots. "All" expands to ".*", for which Prometheus needs no index lookup.
func (b *board) variable(l metric.Label, label string, def *metric.Def, with ...metric.Label) {
	v := b.labelValuesVariable(l.Name, l, def, with...)
	v.Label = &label
	v.AllValue = new(".*")
	v.Multi = new(true)
	v.IncludeAll = new(true)
	v.Current = &dashboard.VariableOption{
		Selected: new(true), Text: dashboard.StringOrArrayOfString{ArrayOfString: []string{"All"}},
		Value: dashboard.StringOrArrayOfString{ArrayOfString: []string{"$__all"}},
	}
	b.addVariable(v)
}

func (b *board) labelValuesVariable(name string, l metric.Label, def *metric.Def, with ...metric.Label) dashboard.VariableModel {
	matchers := b.cfg.matchers()
	series := def.Name
	for _, w := range with {
		matchers = append(matchers, promql.Selected(w))
	}
	if len(matchers) > 0 {
		series += "{" + strings.Join(matchers, ",") + "}"
	}
	return queryVariable(name, fmt.Sprintf("label_values(%s, %s)", series, l.Name))
}

func queryVariable(name, query string) dashboard.VariableModel {
	return dashboard.VariableModel{
		Type: dashboard.VariableTypeQuery, Name: name, Datasource: &promDatasource, Query: stringQuery(query),
		Refresh: new(dashboard.VariableRefreshOnTimeRangeChanged), Sort: new(dashboard.VariableSortAlphabeticalCaseInsensitiveAsc),
	}
}

func variableName(w promql.Window) string { return strings.TrimPrefix(string(w), "$") }

// customVariable returns a menu of fixed options, in which the option with the given value is selected.
func customVariable(name, label, selected string, choices ...*dashboard.VariableOption) dashboard.VariableModel {
	v := dashboard.VariableModel{Type: dashboard.VariableTypeCustom, Name: name, Label: &label}
	var entries []string
	for _, o := range choices {
		entry := *o.Value.String
		*o.Selected = entry == selected
		if *o.Selected {
			v.Current = o
		}
		if *o.Text.String != entry {
			entry = *o.Text.String + " : " + entry
		}
		entries = append(entries, entry)
		v.Options = append(v.Options, *o)
	}
	v.Query = stringQuery(strings.Join(entries, ","))
	return v
}

// addUserWindowVariable adds the variable for the rolling window of unique users.
func (b *board) addUserWindowVariable() {
	var windows []*dashboard.VariableOption
	for _, w := range collectors.Window.Values {
		windows = append(windows, option(w, w))
	}
	selected := week
	if b.UID == overviewUID {
		selected = promql.For(day) // the tiles beside the users cover a day by default
	}
	v := customVariable(variableName(userWindow), "User window", string(selected), windows...)
	b.addOptionalVariable(v, b.uses(v.Name))
}

// addOptionalVariable adds a variable, and hides it unless it is used. Links still pass it on to other dashboards.
func (b *board) addOptionalVariable(v dashboard.VariableModel, used bool) {
	if !used {
		v.Hide = new(dashboard.VariableHideHideVariable)
	}
	b.addVariable(v)
}

// uses reports whether a query or a legend refers to the variable.
func (b *board) uses(variable string) bool {
	text := b.queries.String()
	return strings.Contains(text, "$"+variable) || strings.Contains(text, "${"+variable)
}

// linkTo returns a data link. If variables are given, the link passes them and the time range to
// the target dashboard.
func linkTo(title, url string, variables ...string) v2.DataLink {
	if len(variables) > 0 {
		url += "?${__url_time_range}&" + strings.Join(variables, "&")
	}
	return v2.DataLink{Title: title, Url: url}
}

// linkToRecent returns a data link for a table that shows the current state. The link opens the last
// three hours instead of the selected time range, in which a new incident would be hard to see.
func linkToRecent(title, url string, variables ...string) v2.DataLink {
	return linkToLast(rules.IncidentRange.String(), title, url, variables...)
}

// linkToLast returns a data link that opens a time range of the given length, up to the present.
func linkToLast(length, title, url string, variables ...string) v2.DataLink {
	return v2.DataLink{Title: title, Url: url + "?from=now-" + length + "&to=now&" + strings.Join(variables, "&")}
}

// linked returns a field setting that makes a value clickable. When it is applied to a whole panel,
// the links are converted to DashboardLink, because the classic schema uses that type there.
func linked(to ...v2.DataLink) field {
	return setting("links", to, func(c *fieldConfig) {
		for _, l := range to {
			c.Links = append(c.Links, dashboard.DashboardLink{Title: l.Title, Type: dashboard.DashboardLinkTypeLink, Url: &l.Url, Tags: []string{}})
		}
	})
}

// link links the panel to another dashboard and passes on all variables.
func (p *panel) link(title, uid string) *panel {
	return p.set(linked(linkTo(title, "/d/"+uid, "${__all_variables}")))
}

// fromAllKPIs returns a [module.breakdown] with the same title on all dashboards that have such links.
func fromAllKPIs(title string) map[string]string {
	return map[string]string{"bot-chats": title, "bot-handover": title, "bot-satisfaction": title}
}

// linkToBreakdowns links the dashboard and its main chart to the dashboards that show which part of a bot has a
// problem. The links keep the bot and the time range.
func (b *board) linkToBreakdowns(chart *panel) *panel {
	for _, m := range modules() {
		title, ok := m.breakdown[b.UID]
		if !ok {
			continue
		}
		chart.link(title, m.uid)
		b.Classic.Links = append(b.Classic.Links, dashboard.DashboardLink{
			Title: title, Type: dashboard.DashboardLinkTypeLink, Icon: "dashboard", Tags: []string{}, Url: new("/d/" + m.uid),
			IncludeVars: true, KeepTime: true,
		})
	}
	return chart
}

// rowVariables holds the URL parameters that select a table row's bot and channel. The names are
// percent-encoded because they would otherwise end at the first & or #.
var rowVariables = []string{
	"${datasource:queryparam}", "${job:queryparam}",
	"var-bot=${__data.fields.Bot:percentencode}", "var-channel=${__data.fields.Channel:percentencode}",
}
