package analysis

import (
	"encoding/json"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// inNovember returns a time in November 2026. For example, 25.5 is noon on Wednesday, 25 November.
func inNovember(day float64) time.Time {
	return time.Date(2026, 11, 0, 0, 0, int(day*24*3600), 0, time.UTC)
}

// callFault makes a share of the calls of one kind fail, between two times in November.
type callFault struct {
	kind     event.Kind
	bot      string // empty for all bots
	share    float64
	from, to float64
}

func (f *callFault) applies(at time.Time, e *event.Event) bool {
	isOfBot := f.bot == "" || e.Bot == f.bot
	return isOfBot && e.Kind == f.kind && !at.Before(inNovember(f.from)) && at.Before(inNovember(f.to))
}

// outage makes all LLM calls and tool calls fail.
func outage(bot string, from, to float64) []callFault {
	return []callFault{{event.LLMCalled, bot, 1, from, to}, {event.ToolCalled, bot, 1, from, to}}
}

// simulateNovember returns a file with the events of two small bots from 9 to 29 November.
func simulateNovember(t *testing.T, faults []callFault) string {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 0))
	sim := simulate.New(simulate.Config{Seed: 1, Start: inNovember(9), ChatsPerHour: 24})
	var text []byte
	for at, simulated := range sim.Until(inNovember(30.1)) {
		e := *simulated
		for i := range faults {
			if faults[i].applies(at, &e) && random.Float64() < faults[i].share {
				e.Error = "timeout"
			}
		}
		text = append(simulate.AppendLine(text, at, &e, ""), '\n')
	}
	return testutil.TempFile(t, "events.ndjson", string(text))
}

// What a command can say about a KPI.
const (
	saysWorse   = "worse"
	saysBetter  = "better"
	saysNothing = "nothing"
	hasDoubts   = "in doubt"
)

func reportSays(t *testing.T, file, kpi string, period []string) string {
	t.Helper()
	code, out, errors := runCommand(t, slices.Concat([]string{"report", file}, period)...)
	require.Zero(t, code, errors)
	for _, section := range regexp.MustCompile(`(?s)SIGNIFICANTLY (WORSE|BETTER).*?\n\n`).FindAllStringSubmatch(out, -1) {
		if strings.Contains(section[0], "shop: "+kpi) {
			return strings.ToLower(section[1])
		}
	}
	return saysNothing
}

func whySays(t *testing.T, file, kpi string, period []string) string {
	t.Helper()
	code, out, errors := runCommand(t, slices.Concat([]string{"why", kpi, file, "--bot=shop", "--format=json"}, period)...)
	require.Zero(t, code, errors)
	var answer struct {
		Current, Before struct{ Rate float64 }
		Causes          []any
	}
	require.NoError(t, json.Unmarshal([]byte(out), &answer))
	switch {
	case answer.Current.Rate < answer.Before.Rate/2:
		return saysBetter
	case len(answer.Causes) > 0:
		return saysWorse
	default:
		return saysNothing
	}
}

func verdictSays(t *testing.T, file, kpi string, period []string) string {
	t.Helper()
	code, out, errors := runCommand(t, slices.Concat([]string{"verdict", file, "--bot=shop", "--format=json"}, period)...)
	require.Contains(t, []int{0, 3, 4}, code, errors)
	var answer struct {
		KPIs []struct{ KPI, Says string }
	}
	require.NoError(t, json.Unmarshal([]byte(out), &answer))
	for _, row := range answer.KPIs {
		if strings.HasPrefix(row.KPI, strings.Fields(kpi)[0]) && (row.Says == saysWorse || row.Says == saysBetter) {
			return row.Says
		}
	}
	if code == 0 {
		return saysNothing
	}
	return hasDoubts
}

// The three commands have their own statistics, so they may differ in how sure they are, but never in the direction. The period is the
// week from 23 November, or its Wednesday.
func TestReportWhyAndVerdictAgreeAfterOutages(t *testing.T) {
	testutil.Slow(t)
	const llm, tool = "LLM error rate", "Tool error rate"
	var (
		week      = []string{"--from=2026-11-23", "--to=2026-11-29"}
		wednesday = []string{"--from=2026-11-25", "--to=2026-11-25"}

		sixHours = []callFault{{event.LLMCalled, "shop", 1, 25.375, 25.625}}
		fivefold = []callFault{{event.LLMCalled, "shop", 0.072, 23, 31}}
		badTools = []callFault{{event.ToolCalled, "shop", 0.25, 25, 26}}

		earlier   = outage("shop", 18, 19)
		long      = outage("shop", 17, 21)
		recurring = slices.Concat(outage("shop", 11.375, 11.625), outage("shop", 18.375, 18.625))
		shared    = outage("", 18, 19)
	)
	inEveryRun := []string{"no fault after an outage", "six hours after an outage", "the day of tool errors after a shared outage"}
	for _, c := range []struct {
		name, kpi     string
		before, fault []callFault
		period        []string
	}{
		{"no fault after an outage", llm, earlier, nil, week},
		{"no fault on the weekday of an outage", tool, earlier, nil, wednesday},
		{"no fault after recurring outages", llm, recurring, nil, week},
		{"a fivefold error rate after an outage", llm, earlier, fivefold, week},
		{"a fivefold error rate after a long outage", llm, long, fivefold, week},
		{"a fivefold error rate after recurring outages", llm, recurring, fivefold, week},
		{"a fivefold error rate after a shared outage", llm, shared, fivefold, week},
		{"six hours after an outage", llm, earlier, sixHours, week},
		{"six hours on the weekday of an outage", llm, earlier, sixHours, wednesday},
		{"the day of the third recurring outage", llm, recurring, sixHours, wednesday},
		{"a second shared outage", llm, shared, outage("", 25, 26), week},
		{"a day of tool errors after an outage", tool, earlier, badTools, week},
		{"the day of tool errors after a shared outage", tool, shared, badTools, wednesday},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			if !slices.Contains(inEveryRun, c.name) {
				testutil.Nightly(t)
			}
			file := simulateNovember(t, slices.Concat(c.before, c.fault))
			want := saysWorse
			acceptedOfVerdict := []string{saysWorse, hasDoubts}
			if c.fault == nil {
				want = saysNothing
				acceptedOfVerdict = []string{saysNothing, hasDoubts}
			}
			assert.Equal(t, want, reportSays(t, file, c.kpi, c.period), "report")
			assert.Equal(t, want, whySays(t, file, c.kpi, c.period), "why")
			assert.Contains(t, acceptedOfVerdict, verdictSays(t, file, c.kpi, c.period), "verdict")
		})
	}
}
