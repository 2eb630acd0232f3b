package benchmark

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// A reason says why Alertmanager sends a notification about a group of alerts.
type reason string

const (
	fired          reason = "fired"
	repeated       reason = "repeated"
	partlyResolved reason = "partly resolved"
	resolved       reason = "resolved"
)

type notification struct {
	minute int
	reason reason
	alert  promtest.Alert // an alert to which the reason applies
	added  alertList      // the firing alerts that were not in the group's previous notification
	ended  alertList      // the resolved alerts in the notification
	firing alertList      // all firing alerts in the notification
}

// notify returns the notifications that Alertmanager sends in a period with the shipped configuration.
func notify(t *testing.T, alerts []promtest.Alert, p period) []notification {
	config, err := os.ReadFile("../../../deploy/alertmanager/alertmanager.yml")
	require.NoError(t, err)
	var am alertmanager
	require.NoError(t, yaml.Unmarshal(config, &am))
	for minute := p.from; minute < p.until; minute++ {
		now := timeOf(minute)
		for len(alerts) > 0 && !alerts[0].From.After(now) {
			am.receive(alerts[0], minute)
			alerts = alerts[1:]
		}
		am.firing = slices.DeleteFunc(am.firing, func(a promtest.Alert) bool { return !a.Until.After(now) })
		for _, g := range am.groups {
			if len(g.alerts) > 0 && minute >= g.nextFlush {
				am.flush(g, minute)
			}
		}
	}
	return am.sent
}

func (n notification) log(t *testing.T, bot string) {
	if !logNotifications {
		return
	}
	t.Helper()
	at := timeOf(n.minute)
	t.Logf("%s, day %d, %s: %s %s %s: %s", bot, n.minute/day, at.Format("Mon 15:04"), n.reason, n.alert.Name,
		n.alert.Labels.MatchLabels(true, "baseline", "severity", "window"), n.alert.Annotation(t, "summary", at))
}

type matchers struct{ labels.Selector }

func (m *matchers) UnmarshalYAML(node *yaml.Node) (err error) {
	var list []string
	if err := node.Decode(&list); err != nil {
		return err
	}
	m.Selector, err = promParser.ParseMetricSelector("{" + strings.Join(list, ",") + "}")
	return err
}

type route struct {
	Matchers       matchers
	Continue       bool
	GroupBy        []string        `yaml:"group_by"`
	GroupWait      *model.Duration `yaml:"group_wait"`
	GroupInterval  *model.Duration `yaml:"group_interval"`
	RepeatInterval *model.Duration `yaml:"repeat_interval"`
	Routes         []route

	path string
}

func wholeMinutes(d *model.Duration) int { return int(time.Duration(*d) / time.Minute) }

// find returns the route of an alert. It skips routes that continue, so that a critical alert counts once.
func (r route) find(alert labels.Labels) route {
	for i, child := range r.Routes {
		if child.Continue || !child.Matchers.Matches(alert) {
			continue
		}
		child.path = fmt.Sprint(r.path, "/", i)
		child.GroupWait = cmp.Or(child.GroupWait, r.GroupWait)
		child.GroupInterval = cmp.Or(child.GroupInterval, r.GroupInterval)
		child.RepeatInterval = cmp.Or(child.RepeatInterval, r.RepeatInterval)
		if child.GroupBy == nil {
			child.GroupBy = r.GroupBy
		}
		return child.find(alert)
	}
	return r
}

func (r route) groupKey(alert labels.Labels) string {
	if !slices.Contains(r.GroupBy, "...") {
		alert = alert.MatchLabels(true, r.GroupBy...)
	}
	return r.path + alert.String()
}

type inhibitRule struct {
	Source matchers `yaml:"source_matchers"`
	Target matchers `yaml:"target_matchers"`
	Equal  []string
}

func (r inhibitRule) inhibits(source, target labels.Labels) bool {
	if !r.Source.Matches(source) || !r.Target.Matches(target) {
		return false
	}
	if r.Source.Matches(target) && r.Target.Matches(source) {
		return false // alerts that match both sides do not inhibit each other
	}
	return !slices.ContainsFunc(r.Equal, func(name string) bool { return source.Get(name) != target.Get(name) })
}

type alertList []promtest.Alert

func (l alertList) contains(alert promtest.Alert) bool {
	return slices.ContainsFunc(l, func(a promtest.Alert) bool { return labels.Equal(a.Labels, alert.Labels) })
}

// names returns each alert name once.
func (l alertList) names() (names []string) {
	for _, a := range l {
		names = append(names, a.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func (l alertList) hasName(part string) bool {
	return slices.ContainsFunc(l, func(a promtest.Alert) bool { return strings.Contains(a.Name, part) })
}

func (l alertList) without(drop func(promtest.Alert) bool) alertList {
	return slices.DeleteFunc(slices.Clone(l), drop)
}

type alertGroup struct {
	key       string
	route     route
	alerts    alertList
	last      notification
	nextFlush int
}

// alertmanager emulates routing, grouping and inhibition.
type alertmanager struct {
	Route        route
	InhibitRules []inhibitRule `yaml:"inhibit_rules"`

	firing alertList
	groups []*alertGroup
	sent   []notification
}

func (am *alertmanager) receive(alert promtest.Alert, minute int) {
	r := am.Route.find(alert.Labels)
	key := r.groupKey(alert.Labels)
	i := slices.IndexFunc(am.groups, func(g *alertGroup) bool { return g.key == key })
	if i < 0 {
		i = len(am.groups)
		am.groups = append(am.groups, &alertGroup{key: key, route: r})
	}
	g := am.groups[i]
	if len(g.alerts) == 0 {
		g.nextFlush = minute + wholeMinutes(r.GroupWait)
	}
	g.alerts = append(g.alerts.without(alertList{alert}.contains), alert)
	am.firing = append(am.firing, alert)
}

func (am *alertmanager) hasEnded(alert promtest.Alert) bool { return !am.firing.contains(alert) }

func (am *alertmanager) isInhibited(alert promtest.Alert) bool {
	for _, r := range am.InhibitRules {
		for _, source := range am.firing {
			if r.inhibits(source.Labels, alert.Labels) {
				return true
			}
		}
	}
	return false
}

// flush sends a notification if the group has changed or a reminder is due. It decides like Alertmanager's DedupStage.
func (am *alertmanager) flush(g *alertGroup, minute int) {
	g.nextFlush = minute + wholeMinutes(g.route.GroupInterval)
	repeatInterval := wholeMinutes(g.route.RepeatInterval)
	if minute-g.last.minute > 2*repeatInterval {
		g.last = notification{} // the entry in the notification log has expired
	}
	visible := g.alerts.without(am.isInhibited)
	g.alerts = g.alerts.without(am.hasEnded)

	n := notification{minute: minute, firing: visible.without(am.hasEnded), ended: visible.without(am.firing.contains)}
	n.added = n.firing.without(g.last.firing.contains)
	newlyEnded := n.ended.without(g.last.ended.contains)
	switch {
	case len(n.added) > 0:
		n.reason, n.alert = fired, n.added[0]
	case len(n.firing) == 0 && len(n.ended) > 0 && len(g.last.firing) > 0:
		n.reason, n.alert = resolved, n.ended[0]
	case len(n.firing) > 0 && len(newlyEnded) > 0:
		n.reason, n.alert = partlyResolved, newlyEnded[0]
	case len(n.firing) > 0 && minute-g.last.minute > repeatInterval:
		n.reason, n.alert = repeated, n.firing[0]
	default:
		return
	}
	am.sent = append(am.sent, n)
	g.last = n
}
