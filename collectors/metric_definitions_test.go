package collectors

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// TestEveryMetricIsDefined compares each module's metrics with the manually maintained file
// definitions.txt in testdata/<module>.txtar. That file lists each metric's name, type and buckets,
// the values of its enum labels, and the limits of its free-form labels. It omits the bot and
// channel labels, which every module except the stream module has.
func TestEveryMetricIsDefined(t *testing.T) {
	for _, m := range Catalog() {
		var have []string
		for _, d := range m.Defs {
			fields := []string{d.Name, d.Type.String()}
			for i, b := range d.Buckets {
				fields[1] += fmt.Sprintf("%c%v", ":,"[min(i, 1)], b)
			}
			labels := d.Labels
			if m.Name != "stream" {
				require.True(t, d.PerPair(), d.Name)
				require.Equal(t, []metric.Label{metric.Bot, metric.Channel}, labels[:2])
				labels = labels[2:]
			}
			for _, l := range labels {
				text := l.Name
				if l.Limit > 0 {
					text += fmt.Sprintf("[%d]", l.Limit)
				}
				if len(l.Values) > 0 {
					text += "=" + strings.Join(l.Values, ",")
				}
				fields = append(fields, text)
			}
			have = append(have, strings.Join(fields, " "))
		}
		g := readExample(t, m.Name)
		require.Equal(t, strings.TrimSpace(string(*g.file("definitions.txt"))), strings.Join(have, "\n"),
			"add each metric of the module to definitions.txt in %s, and to the module's list of families", examplePath(m.Name))
	}
}

// notReported lists the counters that deliberately appear in no KPI, and gives the reason for each.
// Every other per-bot counter whose labels are all enums must be used by a KPI.
var notReported = map[*metric.Def]string{
	ChatsEnded: "outcomes are more informative", ChatsRecontacted: "refers to chats from an earlier period",
	Feedback: "reports use the current ratings", FeedbackChanges: "reports use the current ratings",
	CSATChanges: "reports use the current ratings", Questions: "reports show unanswered users as abandoned chats",
	ResponsesUntimed: "reports have no count of responses", UserIDs: "only decides whether the returning rate is known",
	NonFallbacks: "only decides whether the fallback rate is known",
}

func TestEveryCounterIsReported(t *testing.T) {
	reported := map[*metric.Def]bool{}
	for _, m := range Catalog() {
		for _, k := range m.KPIs {
			for _, s := range slices.Concat(k.Numerator.Series, k.Denominator.Series) {
				reported[s.Metric] = true
			}
		}
	}
	for _, m := range Catalog() {
		for _, d := range m.Defs {
			if d.Type == metric.TypeCounter && d.PerPair() && hasOnlyEnumLabels(d) {
				require.NotEqual(t, reported[d], notReported[d] != "",
					"%s: define a KPI for it and add it to KPIs in collectors/%s.go, or list it in notReported", d.Name, m.Name)
			}
		}
	}
}

// hasOnlyEnumLabels reports whether all labels of a metric other than bot and channel are enums.
func hasOnlyEnumLabels(d *metric.Def) bool {
	return !slices.ContainsFunc(d.Labels, func(l metric.Label) bool {
		return l.Limit > 0 && l.Name != metric.Bot.Name && l.Name != metric.Channel.Name
	})
}

func TestLabelLimitsMatchDefaultSettings(t *testing.T) {
	c := Defaults()
	require.NoError(t, c.Validate())
	limits := map[string][]int{ // default limits by label name; "evaluator" has two because two metrics limit it separately
		"bot": {c.MaxBots}, "channel": {c.MaxChannels}, "device": {c.Session.MaxDevices}, "browser": {c.Session.MaxBrowsers},
		"title": {c.MaxClicks}, "destination": {c.MaxClicks}, "agent": {c.MaxAgents}, "event": {c.MaxCustom}, "topic": {c.MaxTopics},
		"tool": {c.MaxTools}, "error": {c.MaxErrors}, "provider": {c.MaxModels}, "model": {c.MaxModels}, "currency": {c.MaxCurrencies},
		"segment": {c.MaxSegments}, "guardrail": {c.MaxGuardrails}, "label": {c.MaxEvaluations}, "evaluator": {c.MaxEvaluations, c.MaxEvaluators},
	}
	for _, m := range Catalog() {
		for _, d := range m.Defs {
			for _, l := range d.Labels {
				if l.Limit > 0 {
					require.Contains(t, limits[l.Name], l.Limit, l.Name)
				}
			}
		}
	}
}

// unitless matches the names of histograms that measure a count or a score. The names of all other
// histograms must end in _seconds.
var unitless = regexp.MustCompile("_(messages|score)$")

// The naming conventions apply to the KPI metrics and also to the exporter's and the receiver's own
// metrics.
func TestMetricsFollowNamingConventions(t *testing.T) {
	seen := map[string]bool{}
	for _, d := range allDefs() {
		require.False(t, seen[d.Name], "%s is defined twice", d.Name)
		seen[d.Name] = true
		require.Regexp(t, `^bot(_[a-z0-9]+)+$`, d.Name)
		require.Regexp(t, `^[A-Z0-9].*[^.]\.$`, d.Help, "the help of %s must be a sentence", d.Name)
		require.Equal(t, d.Type == metric.TypeCounter, strings.HasSuffix(d.Name, "_total"), d.Name)
		require.Equal(t, d.Type == metric.TypeHistogram, len(d.Buckets) > 0, d.Name)
		if d.Type == metric.TypeHistogram && !unitless.MatchString(d.Name) {
			require.True(t, strings.HasSuffix(d.Name, "_seconds"), "%s has no unit", d.Name)
		}
		for i := 1; i < len(d.Buckets); i++ {
			require.Less(t, d.Buckets[i-1], d.Buckets[i], d.Name)
		}
		labels := map[string]bool{"le": true, "quantile": true, "job": true, "instance": true}
		for _, l := range d.Labels {
			require.Regexp(t, `^[a-z_]+$`, l.Name, d.Name)
			require.False(t, labels[l.Name], "label %s of %s", l.Name, d.Name)
			labels[l.Name] = true
			if l.Limit > 0 {
				require.Empty(t, l.Values, "label %s of %s is both an enum and free-form", l.Name, d.Name)
			}
			require.Equal(t, l.Limit > 0, l.Scope != "", "label %s of %s", l.Name, d.Name)
		}
	}
}
