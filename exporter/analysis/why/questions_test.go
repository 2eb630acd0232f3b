package why

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

func TestQuestionsMatchGoldenFile(t *testing.T) {
	var text strings.Builder
	for _, name := range append(AllNames(), " chats with csat.offered events ", "Chats by custom event: order", "Evaluations by label: tone, rude") {
		q, err := Lookup(name)
		require.NoError(t, err, name)
		for ; q != nil; q = q.second {
			c, _ := New(q, collectors.Defaults())
			fmt.Fprintf(&text, "%q is %s: %q\n   ", name, q.Name(), q.Describe(20.4, q.Cases))
			signal := ""
			if s := q.Signal(); s != nil {
				signal = s.Name
			}
			for _, setting := range [][2]any{
				{"measure", q.measure.Name}, {"alert", q.Alert()}, {"kpi", q.KPI}, {"idle", q.IdleTimeout()}, {"keep", c.Keep},
				{"turns", c.Turns}, {"chats", q.judgesChats()}, {"calls", q.calls}, {"outcomes", q.AboutOutcomes()}, {"desk", q.ServiceDesk},
				{"segment", q.AboutSegment}, {"last", q.lastDimension}, {"missing", c.Missing}, {"signal", signal},
			} {
				if !reflect.ValueOf(setting[1]).IsZero() {
					fmt.Fprintf(&text, " %s=%v", setting[0], setting[1])
				}
			}
			text.WriteString("\n")
		}
	}
	golden.File(t, "testdata/questions.txt", text.String())
}

func TestThresholdsFollowTheBaseline(t *testing.T) {
	for _, c := range []struct {
		name    string
		highest float32 // of 200 evenly spaced amounts from 0, exclusive
		probes  []float32
		want    []string // each criterion, and the probes that fail it
	}{
		{"Tokens per chat", 200, []float32{110, 111}, []string{
			"used more than 210 tokens []", "used more than 110 tokens [111]", "used more than 220 tokens []", "used more than 22 tokens [110 111]",
		}},
		{"Tokens per chat", 0, nil, []string{"used more than 0 tokens []"}},
		{"BotAnswersSlow", 6, nil, []string{
			"took more than 6.3s []", "took more than 3.3s []", "took more than 6.6s []", "took more than 0.85s []",
		}},
		{"BotAnswersSlow", 55, nil, []string{"took more than 57s []", "took more than 30s []", "took more than 1m0s []", "took more than 6s []"}},
		{"Score by evaluator: x", 1, []float32{0.44, 0.45}, []string{
			`had a score of less than 0.45 from "x" [0.44]`, `had a score of more than 0.55 from "x" []`,
			`had a score of less than 0.85 from "x" [0.44 0.45]`, `had a score of more than 0.15 from "x" [0.44 0.45]`,
		}},
		{"Chats by custom event: x", 0, []float32{0, 1}, []string{`did not have the custom event "x" [0]`, `had the custom event "x" [1]`}},
		{"CSAT score", 0, []float32{1, 2, 3, 4, 5}, []string{
			"were 3 or lower on the 5-point scale [1 2 3]", "were 4 or lower on the 5-point scale [1 2 3 4]", "were 1 on the 5-point scale [1]",
		}},
	} {
		q, err := Lookup(c.name)
		require.NoError(t, err)
		var baseline []float32
		for i := float32(199); i >= 0; i-- {
			baseline = append(baseline, c.highest*i/200)
		}
		var got []string
		for _, criterion := range q.criteria(baseline) {
			failed := slices.DeleteFunc(slices.Clone(c.probes), func(amount float32) bool { return !criterion.fails(amount) })
			got = append(got, fmt.Sprint(criterion.predicate, " ", failed))
		}
		assert.Equal(t, c.want, got, c.name)
	}
}

func TestOnlyMissedHandoversWaitForASlowServiceDesk(t *testing.T) {
	for name, want := range map[string]time.Duration{
		"Missed handover rate": 90 * time.Minute, "Chat handover rate": 0, "BotHandoverFell": 10 * time.Minute, "Average handover wait time": 0,
	} {
		c, _ := explainExample(t, name+"\n0-1 1 ask handover 45m accept")
		assert.Equal(t, want, hour("11").Sub(c.JudgedUntil()), name)
	}
}

func TestDataIsMissingUntilAnEventHasIt(t *testing.T) {
	for step, want := range map[string]string{"reply": Fallbacks, "fallback": ""} {
		c, _ := explainExample(t, "Fallback rate\n0-1 1 ask "+step)
		assert.Equal(t, want, c.Missing)
	}
}

func TestEveryKPIThatAReportTestsHasAQuestion(t *testing.T) {
	for _, m := range collectors.Catalog() {
		for _, k := range m.KPIs {
			if _, err := Lookup(k.Name); k.Testable() && (len(k.GroupBy) == 0 || k.NoDirection) {
				require.NoError(t, err, "add the KPI to why/questions.go")
			}
		}
	}
}
