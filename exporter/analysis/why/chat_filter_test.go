package why

import (
	"cmp"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// applyTraffic applies traffic in the notation of the examples.
func applyTraffic(t *testing.T, set *collectors.Set, traffic string) {
	var events []*event.Event
	for line := range strings.Lines(traffic) {
		events = append(events, cohortEvents(t, line)...)
	}
	slices.SortStableFunc(events, func(a, b *event.Event) int { return cmp.Compare(a.Time, b.Time) })
	for _, e := range events {
		set.Apply(e.Time, e, nil)
	}
}

func countChats(t *testing.T, traffic, failed string, period timetext.TimeRange, with ...string) int {
	filter, err := ParseFilter(with, failed, period)
	require.NoError(t, err)
	rows, set := chats.NewRows(collectors.Defaults())
	rows.Prepare(filter)
	applyTraffic(t, set, traffic)
	rows.Finish()
	written, err := rows.Write(io.Discard, chats.Table{Filter: filter, Zone: period.From.Location()})
	require.NoError(t, err)
	return written.Rows
}

func TestFilterSelectsTheChatsWhoseFailureHasTheAttribute(t *testing.T) {
	// Each line has a power of two as its number of chats, so the sum tells which lines were selected.
	const tools = "8-9 1 ask tool:a:timeout fallback\n8-9 2 ask tool:a fallback\n8-9 4 ask tool:a:timeout reply ask fallback\n" +
		"8-9 8 ask tool:a:timeout reply\n7-7.5 16 ask tool:a:timeout fallback\n10-11 32 ask tool:a:timeout fallback"
	const ratings = "8-9 1 ask reply csat:1\n8-9 2 ask reply csat:3\n8-9 4 ask reply csat:4\n8-9 8 ask reply csat:5\n8-9 16 ask reply"
	for name, c := range map[string]struct {
		traffic, failed, with string
		want                  int
	}{
		"any failure in the period":    {tools, "fallback", "bot shop", 1 + 2 + 4},
		"a tool in the turn":           {tools, "fallback", "tool a", 1 + 2},
		"an error in the turn":         {tools, "fallback", "tool a: timeout", 1},
		"an error anywhere":            {tools, "", "tool a: timeout", 1 + 4 + 8 + 16 + 32},
		"a topic before the handover":  {"8-9 1 ask:a handover\n8-9 2 ask handover ask:a\n8-9 4 ask:a reply", "handover", "topic a", 1},
		"a chat that began earlier":    {"7.9-8 1 ask 10m handover\n7.9-8 2 ask handover 10m ask", "handover", "bot shop", 1},
		"low scores":                   {ratings, "csat", "bot shop", 1 + 2},
		"the lowest score":             {ratings, "csat:1", "bot shop", 1},
		"all but the highest score":    {ratings, "csat:4", "bot shop", 1 + 2 + 4},
		"a late rating":                {"2-3 1 topic=a ask reply end 6h csat:1", "csat", "topic a", 1},
		"abandoned when it closes":     {"7.9-8 1 ask 10m end\n8-9 2 ask reply end\n9.9-10 4 ask", "abandonment", "bot shop", 1},
		"a source":                     {"8-9 1 ask source=b fallback\n8-9 2 ask fallback", "fallback", "source b", 1},
		"a name with a control symbol": {"8-9 1 topic=a\x01b ask fallback\n8-9 2 topic=a ask fallback", "fallback", "topic a\x01b", 1},
	} {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, c.want, countChats(t, c.traffic, c.failed, timetext.TimeRange{From: hour("8"), To: hour("10")}, c.with))
		})
	}
}

func TestFilterSelectsAsManyChatsAsAHandoverIncidentCounts(t *testing.T) {
	const traffic = "0-54 1000 ask reply end\n0-54 50 ask handover accept end\n52-54 60 ask handover accept end"
	set := collectors.New(collectors.Defaults())
	applyTraffic(t, set, traffic)
	open := incident.Open(set, hour("54"))
	require.Len(t, open, 1)
	i := open[0]
	assert.InDelta(t, i.Observed*i.Observations, countChats(t, traffic, i.KPI, timetext.TimeRange{From: i.Since}), 0.01)
}

func TestInvalidFilterIsRejected(t *testing.T) {
	for _, failed := range []string{"Fallback", "tool_errors", "fallback:1", "csat:", "csat:0", "csat:5"} {
		_, err := ParseFilter(nil, failed, timetext.TimeRange{})
		assert.ErrorContains(t, err, "invalid failure", failed)
	}
	for _, with := range []string{"", "model", "model=a", "models a", "release 1"} {
		_, err := ParseFilter([]string{with}, "", timetext.TimeRange{})
		assert.ErrorContains(t, err, "invalid attribute", with)
	}
}
