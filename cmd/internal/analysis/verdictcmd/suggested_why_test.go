package verdictcmd

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/whycmd"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestWhyExaminesEveryFindingOfVerdict(t *testing.T) {
	billing := func(c *analysistest.ScriptedChat) bool {
		if !c.Chance(0.3) {
			c.Fields = `,"topic":"orders"`
			return false
		}
		c.Fields = `,"topic":"billing"`
		return c.Released
	}
	choose := func(broken bool, yes, no string) string { return map[bool]string{true: yes, false: no}[broken] }
	const topic = `Likely cause: topic "billing"`
	for name, c := range testutil.SampleMap(3, map[string]struct {
		describe       func(*analysistest.ScriptedChat)
		code           int
		finding, cause string
	}{
		"half of the late handovers are missed": {func(c *analysistest.ScriptedChat) {
			if c.Requests = c.Chance(0.3); !c.Released || c.Chance(0.5) {
				c.Wait = time.Duration(11+c.Rand.IntN(4)) * time.Minute
			}
		}, exitWorse, `Missed handover rate +0.0% +(4[5-9]|5[0-5])`, "were never accepted"},
		"a fifth of the handovers are missed": {func(c *analysistest.ScriptedChat) {
			if c.Requests = c.Chance(0.5); !c.Released || c.Number%5 > 0 {
				c.Wait = time.Minute
			}
		}, exitUndecided, "Missed handover rate got much worse", "were never accepted"},
		"handovers wait a little longer": {func(c *analysistest.ScriptedChat) {
			c.NeedsAllDays = true
			c.Requests, c.Wait = c.Chance(0.3), map[bool]time.Duration{false: 8 * time.Minute, true: 12 * time.Minute}[c.Released]
		}, 0, `Missed handover rate \(25.0 pp\)(?s:.*)you can keep the release`, ""},
		"handovers wait much longer": {func(c *analysistest.ScriptedChat) {
			c.Requests, c.Wait = c.Chance(0.3), map[bool]time.Duration{false: 8 * time.Minute, true: 3 * time.Hour / 2}[c.Released]
		}, exitUndecided, `Missed handover rate \(25.0 pp\)(?s:.*)wait time got much worse`, "had a wait time of more than"},
		"the service desk is always slow in the afternoon": {func(c *analysistest.ScriptedChat) {
			c.NeedsAllDays = true
			c.Requests, c.Wait = c.Chance(0.3), map[bool]time.Duration{false: time.Minute, true: 220 * time.Minute}[c.Number%600 >= 375]
		}, 0, "you can keep the release", ""},
		"good ratings always come late": {func(c *analysistest.ScriptedChat) {
			if c.Chance(0.5) {
				c.Late = [][2]string{{"csat.submitted", `,"score":5`}}
			} else {
				c.More = [][2]string{{"csat.submitted", `,"score":3`}}
			}
		}, 0, "you can keep the release", ""},
		"logged-out users fail": {func(c *analysistest.ScriptedChat) {
			if billing(c) {
				c.Reply = `,"fallback":true`
			}
			c.User = choose(strings.Contains(c.Fields, "billing"), "anonymous", c.User)
		}, exitWorse, `Containment rate +100.0% +(6[6-9]|7[0-4])`, topic},
		"users with a shared ID fail": {func(c *analysistest.ScriptedChat) {
			if billing(c) {
				c.Reply = `,"fallback":true`
			}
			c.User = choose(strings.Contains(c.Fields, "billing"), "kiosk-7", c.User)
		}, exitUndecided, "One user ID has many of these chats", "Likely cause: one user"},
		"one topic gets slower": {func(c *analysistest.ScriptedChat) {
			if billing(c) {
				c.Latency = 8 * time.Second
			}
		}, exitWorse, "Average bot response time .* worse", topic},
		"the fast replies get slower": {func(c *analysistest.ScriptedChat) {
			if billing(c) {
				c.Latency = 20 * time.Second
			} else if c.Chance(0.1) {
				c.Latency = 30 * time.Second
			}
		}, exitWorse, "Average bot response time .* worse", topic},
		"one topic costs more": {func(c *analysistest.ScriptedChat) {
			c.More = [][2]string{{"llm.called", `,"provider":"p","model":"m","currency":"EUR","cost":` + choose(billing(c), "0.2", "0.01")}}
		}, exitWorse, "Cost per chat in EUR .* worse", topic},
		"surveys stop": {func(c *analysistest.ScriptedChat) {
			if !c.Released {
				c.More = [][2]string{{"csat.offered", ""}}
			}
		}, exitWorse, "Chats with csat.offered events .* worse", "had no csat.offered event"},
		"a score rises": {func(c *analysistest.ScriptedChat) {
			c.More = [][2]string{{"evaluation.given", `,"evaluator":"toxicity","score":` + choose(billing(c), "0.9", "0.1")}}
		}, exitUndecided, `evaluator "toxicity" changed greatly`, topic},
		"orders fall": {func(c *analysistest.ScriptedChat) {
			if broken := billing(c); !broken && (strings.Contains(c.Fields, "billing") || c.Chance(0.15)) {
				c.More = [][2]string{{"custom", `,"event":"order"`}}
			}
		}, exitUndecided, `custom event "order" changed greatly`, topic},
		"one customer breaks": {func(c *analysistest.ScriptedChat) {
			c.NeedsAllDays = true
			customer := c.Number % 30
			c.Fields = fmt.Sprintf(`,"segment":"customer %d"`, customer)
			c.Reply = choose(c.Number/30%5 == 0 || c.Released && customer == 7, `,"fallback":true`, "")
		}, exitUndecided, `segment "customer 7" went from`, `segment "customer 7"`},
		"a rare language breaks": {func(c *analysistest.ScriptedChat) {
			isRare := c.Number%30 == 7
			c.Fields = choose(isRare, `,"language":"de"`, `,"language":"en"`)
			c.Reply = choose(c.Number/30%5 == 0 || c.Released && isRare, `,"fallback":true`, "")
		}, exitUndecided, `language "de" went from`, `language "de"`},
		"a rare language has no chats": {func(c *analysistest.ScriptedChat) {
			c.Fields = choose(c.Chance(0.1), `,"language":"de"`, `,"language":"en"`)
			c.Skipped = c.Released && strings.Contains(c.Fields, "de")
		}, exitUndecided, `chats of the language "de" fell from at least \d+ on earlier days to 0`, `Likely cause: language "de"`},
		"one language no longer reports handovers": {func(c *analysistest.ScriptedChat) {
			isGerman := c.Chance(0.4)
			c.Fields = choose(isGerman, `,"language":"de"`, `,"language":"en"`)
			c.Requests, c.Wait = c.Chance(0.12) && (!isGerman || !c.Released), time.Minute
		}, exitUndecided, `handover.requested events of the language "de" went from`, ""},
		"a new language is harder": {func(c *analysistest.ScriptedChat) {
			isNew := c.Released && c.Chance(0.5)
			c.Fields = choose(isNew, `,"language":"de"`, `,"language":"en"`)
			c.Reply = choose(c.Chance(0.1) || isNew && c.Chance(0.6), `,"fallback":true`, "")
		}, exitUndecided, "Containment rate is worse, but the different traffic", ""},
		"a new language does not excuse the old one": {func(c *analysistest.ScriptedChat) {
			c.Fields = choose(c.Released && c.Chance(0.5), `,"language":"de"`, `,"language":"en"`)
			c.Reply = choose(c.Chance(0.1) || c.Released && c.Chance(0.3), `,"fallback":true`, "")
		}, exitWorse, "Containment rate .* worse", "No topic, tool or model stands out"},
		"an evaluator has a new label": {func(c *analysistest.ScriptedChat) {
			c.More = [][2]string{{"evaluation.given", `,"evaluator":"judge","score":0.5,"label":` + choose(billing(c), `"made up"`, `"ok"`)}}
		}, exitUndecided, `evaluator "judge" changed greatly`, topic},
		"the name of an evaluator has a comma": {func(c *analysistest.ScriptedChat) {
			c.More = [][2]string{
				{"evaluation.given", `,"evaluator":"tone","label":"ok"`},
				{"evaluation.given", `,"evaluator":"facts, strict","label":` + choose(billing(c), `"bad, made up"`, `"ok"`)},
			}
		}, exitUndecided, `evaluator "facts, strict" changed greatly`, topic},
		"a new evaluator is added": {func(c *analysistest.ScriptedChat) {
			c.More = [][2]string{{"evaluation.given", `,"evaluator":"judge","label":"ok"`}}
			if c.Released {
				c.More = append(c.More, [2]string{"evaluation.given", `,"evaluator":"tone","label":"polite"`})
			}
		}, 0, "you can keep the release", ""},
		"fallbacks stop and ratings rise": {func(c *analysistest.ScriptedChat) {
			c.Reply = choose(!c.Released && c.Chance(0.2), `,"fallback":true`, "")
			c.More = [][2]string{{"csat.submitted", `,"score":` + choose(c.Released, "5", "3")}}
		}, 0, "you can keep the release", ""},
		"one language has no chats": {func(c *analysistest.ScriptedChat) {
			c.Fields = choose(c.Chance(0.5), `,"language":"de"`, `,"language":"en"`)
			c.Skipped = c.Released && strings.Contains(c.Fields, "de")
		}, exitWorse, "Chats with a user message .* worse", `Likely cause: language "de"`},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			script := analysistest.ReleaseScript(c.describe)
			out, code, err := commandtest.RunScript(t, script, Command, analysistest.ScriptedRelease)
			require.NoError(t, err)
			require.Equal(t, c.code, code, out)
			require.Regexp(t, c.finding, out)
			if c.cause == "" {
				return
			}
			_, suggested, _ := strings.Cut(out, " why '")
			question, _, _ := strings.Cut(suggested, "'")
			answer := commandtest.ScriptOutput(t, script, whycmd.Command, question, analysistest.ScriptedRelease)
			require.Contains(t, answer, c.cause)
			require.NotContains(t, answer, " verdict ")
			if testing.Short() && !strings.Contains(name, "costs") && !strings.Contains(name, "a fifth") { // The keys of the KPIs vary little between the cases.
				return
			}

			out, _, err = commandtest.RunScript(t, script, Command, analysistest.ScriptedRelease, "--format=json")
			require.NoError(t, err)
			var result verdict.Result
			require.NoError(t, json.Unmarshal([]byte(out), &result))
			for _, k := range result.KPIs {
				_, err := why.Lookup(k.JSONKey)
				require.NoError(t, err)
			}
		})
	}
}
