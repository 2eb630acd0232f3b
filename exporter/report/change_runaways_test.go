package report

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

func TestHistoryKeepsItsNameForRunaways(t *testing.T) {
	assert.Equal(t, "runaway_failures", history.RunawaysName)
	assert.Equal(t, []string{"bot", "channel", "kpi", "unit"}, collectors.Runaways.LabelNames())
}

func TestRunawayChatIsNoFindingButOutagesAre(t *testing.T) {
	type calls struct{ good, failed int } // of each kind, in one chat
	success := []event.Event{
		{Kind: event.MessageBot}, {Kind: event.LLMCalled, Provider: "p", Model: "m"}, {Kind: event.ToolCalled, Tool: "t"},
	}
	failure := slices.Clone(success)
	failure[0].Fallback = true
	failure[1].Error = "timeout"
	failure[2].Error = "timeout"
	all := []string{"Fallback rate", "LLM error rate", "Tool error rate"}
	for name, c := range map[string]struct {
		chats   int   // on each day
		onDay   calls // of the other chats on the last day
		runaway int   // the failures of a further chat on that day
		days    int   // on how many earlier days such a chat occurs too
		before  int   // the failures of a further chat in the previous week
		want    []string
	}{
		"one runaway chat":               {chats: 24, onDay: calls{good: 5}, runaway: 300},
		"a runaway chat on each day":     {chats: 6, onDay: calls{good: 5}, runaway: 12, days: 6, want: all},
		"a runaway chat a week earlier":  {chats: 24, onDay: calls{good: 5}, before: 300},
		"a rise after a runaway chat":    {chats: 24, onDay: calls{good: 3, failed: 2}, before: 300, want: all},
		"all chats fail":                 {chats: 24, onDay: calls{failed: 5}, want: all},
		"all chats fail in a loop":       {chats: 24, onDay: calls{failed: 60}, want: all},
		"all chats succeed after a loop": {chats: 24, onDay: calls{good: 5, failed: 15}, want: all},
		"a runaway chat in an incident":  {chats: 24, onDay: calls{good: 3, failed: 2}, runaway: 300, want: all},
		"a small bot fails":              {chats: 6, onDay: calls{failed: 5}, want: all},
		"a tiny bot fails in a loop":     {chats: 3, onDay: calls{failed: 15}, want: all},
	} {
		t.Run(name, func(t *testing.T) {
			var l chatLog
			add := func(at time.Time, n calls) {
				l.exchange(at, "shop", fmt.Sprint(at.Unix()), slices.Concat(slices.Repeat(failure, n.failed), slices.Repeat(success, n.good))...)
			}
			start := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
			for i := range 15 * c.chats {
				at := start.Add(time.Duration(i) * 24 * time.Hour / time.Duration(c.chats))
				switch {
				case at.Day() == 15:
					add(at, c.onDay)
				case i%7 == 0:
					add(at, calls{good: 4, failed: 1})
				default:
					add(at, calls{good: 5})
				}
				if at.Day() >= 15-c.days && at.Day() <= 15 && at.Hour() == 12 && c.runaway > 0 {
					add(at.Add(10*time.Minute), calls{failed: c.runaway})
				}
				if at.Day() == 5 && at.Hour() == 12 && c.before > 0 {
					add(at.Add(10*time.Minute), calls{failed: c.before})
				}
			}
			var events *Events
			l.report(t, func(e *Events, _ *Options) { events = e })
			events.ChatLog = nil
			for _, source := range []Source{events, historyOf(t, events)} {
				r := mustMake(t, source, Options{Period: parsePeriod(t, "2026-03-09", "2026-03-15")}.Charted())
				var got []string
				for _, found := range r.findings.worse.changes {
					if slices.Contains(all, found.KPI) {
						got = append(got, found.KPI)
					}
				}
				assert.ElementsMatch(t, c.want, got, "%T", source)
				assert.Empty(t, r.findings.better.changes, "%T", source)
				assert.Empty(t, r.findings.recoveryNote, "%T", source)
				if c.want == nil {
					assert.Contains(t, render(t, r.HTML), runawayNote, "%T", source)
				}
			}
		})
	}
}
