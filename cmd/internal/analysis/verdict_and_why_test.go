package analysis

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/why"
)

// scriptedChat describes a chat with one question and one reply.
type scriptedChat struct {
	rng      *rand.Rand
	number   int
	released bool

	attributes          string // see chatScript
	user, fields, reply string // the last two are further fields of the question and the reply
	latency, wait       time.Duration
	needsAllDays        bool
	requests, skipped   bool
	more                [][2]string // the types and fields of further events
	late                [][2]string // like more, but sent six hours later
}

func (c *scriptedChat) chance(p float64) bool { return c.rng.Float64() < p }

const scriptedRelease = "--from=2025-12-05T08:00:00Z"

// releaseScript returns 600 chats from 08:00 to 16:00 on each of five days. The last day follows a release.
// With -short, the first two days are left out, unless the chats need them.
func releaseScript(describe func(*scriptedChat)) *chatScript {
	s, rng := &chatScript{isSorted: true}, rand.New(rand.NewPCG(9, 3))
	type scripted struct {
		at    time.Time
		write func()
	}
	var events []scripted
	for i := range 5 * 600 {
		at, id := scriptStart.AddDate(0, 0, i/600).Add(8*time.Hour+time.Duration(i%600)*48*time.Second), fmt.Sprint("c", i)
		c := scriptedChat{rng: rng, number: i, released: i >= 4*600, user: id, latency: time.Second}
		describe(&c)
		isLeftOut := testing.Short() && i < 2*600 && !c.needsAllDays
		if c.skipped || isLeftOut {
			continue
		}
		add := func(at time.Time, kind, fields string) {
			events = append(events, scripted{at, func() {
				s.attributes = c.attributes
				s.event(at, id, c.user, kind, fields)
			}})
		}
		add(at, "message.user", c.fields)
		at = at.Add(c.latency)
		add(at, "message.bot", c.reply)
		for _, e := range c.more {
			add(at, e[0], e[1])
		}
		for _, e := range c.late {
			add(at.Add(6*time.Hour), e[0], e[1])
		}
		if c.requests {
			add(at, "handover.requested", `,"via":"takeover"`)
		}
		if c.requests && c.wait > 0 {
			add(at.Add(c.wait), "handover.accepted", "")
		}
	}
	slices.SortStableFunc(events, func(a, b scripted) int { return a.at.Compare(b.at) })
	for _, e := range events {
		if e.at.Before(scriptStart.AddDate(0, 0, 4).Add(16 * time.Hour)) {
			e.write()
		}
	}
	return s
}

func TestWhyExaminesACanaryThatHasNoPast(t *testing.T) {
	const start = "--from=2025-12-01T08:00:00Z"
	for name, c := range map[string]struct {
		fails func(c *scriptedChat, topic string) bool // in version 2
		cause string
	}{
		"one topic":  {func(_ *scriptedChat, topic string) bool { return topic == "billing" }, `Likely cause: topic "billing", version "2"`},
		"all topics": {func(c *scriptedChat, _ string) bool { return c.chance(0.3) }, `Likely cause: version "2"`},
		"no fault":   {func(*scriptedChat, string) bool { return false }, "No likely cause was found."},
	} {
		t.Run(name, func(t *testing.T) {
			script := releaseScript(func(chat *scriptedChat) {
				version := 1 + chat.number%2
				topic := []string{"orders", "billing", "always hard"}[chat.rng.IntN(3)]
				chat.attributes = fmt.Sprintf(`"botversion":"%d",`, version)
				chat.fields = fmt.Sprintf(`,"topic":%q`, topic)
				if topic == "always hard" && chat.chance(0.5) || version == 2 && c.fails(chat, topic) {
					chat.reply = `,"fallback":true`
				}
			})
			require.Contains(t, script.why(t, "Containment rate", start), c.cause+"\n")
		})
	}
}

func TestWhyExaminesEveryFindingOfVerdict(t *testing.T) {
	billing := func(c *scriptedChat) bool {
		if !c.chance(0.3) {
			c.fields = `,"topic":"orders"`
			return false
		}
		c.fields = `,"topic":"billing"`
		return c.released
	}
	choose := func(broken bool, yes, no string) string { return map[bool]string{true: yes, false: no}[broken] }
	const topic = `Likely cause: topic "billing"`
	for name, c := range map[string]struct {
		describe       func(*scriptedChat)
		code           int
		finding, cause string
	}{
		"half of the late handovers are missed": {func(c *scriptedChat) {
			if c.requests = c.chance(0.3); !c.released || c.chance(0.5) {
				c.wait = time.Duration(11+c.rng.IntN(4)) * time.Minute
			}
		}, exitWorse, `Missed handover rate +0.0% +(4[5-9]|5[0-5])`, "were never accepted"},
		"a fifth of the handovers are missed": {func(c *scriptedChat) {
			if c.requests = c.chance(0.5); !c.released || c.number%5 > 0 {
				c.wait = time.Minute
			}
		}, exitUndecided, "Missed handover rate got much worse", "were never accepted"},
		"handovers wait a little longer": {func(c *scriptedChat) {
			c.needsAllDays = true
			c.requests, c.wait = c.chance(0.3), map[bool]time.Duration{false: 8 * time.Minute, true: 12 * time.Minute}[c.released]
		}, 0, `Missed handover rate \(25.0 pp\)(?s:.*)you can keep the release`, ""},
		"handovers wait much longer": {func(c *scriptedChat) {
			c.requests, c.wait = c.chance(0.3), map[bool]time.Duration{false: 8 * time.Minute, true: 3 * time.Hour / 2}[c.released]
		}, exitUndecided, `Missed handover rate \(25.0 pp\)(?s:.*)wait time got much worse`, "had a wait time of more than"},
		"the service desk is always slow in the afternoon": {func(c *scriptedChat) {
			c.needsAllDays = true
			c.requests, c.wait = c.chance(0.3), map[bool]time.Duration{false: time.Minute, true: 220 * time.Minute}[c.number%600 >= 375]
		}, 0, "you can keep the release", ""},
		"good ratings always come late": {func(c *scriptedChat) {
			if c.chance(0.5) {
				c.late = [][2]string{{"csat.submitted", `,"score":5`}}
			} else {
				c.more = [][2]string{{"csat.submitted", `,"score":3`}}
			}
		}, 0, "you can keep the release", ""},
		"logged-out users fail": {func(c *scriptedChat) {
			if billing(c) {
				c.reply = `,"fallback":true`
			}
			c.user = choose(strings.Contains(c.fields, "billing"), "anonymous", c.user)
		}, exitWorse, `Containment rate +100.0% +(6[6-9]|7[0-4])`, topic},
		"users with a shared ID fail": {func(c *scriptedChat) {
			if billing(c) {
				c.reply = `,"fallback":true`
			}
			c.user = choose(strings.Contains(c.fields, "billing"), "kiosk-7", c.user)
		}, exitUndecided, "One user ID has many of these chats", "less weight"},
		"one topic gets slower": {func(c *scriptedChat) {
			if billing(c) {
				c.latency = 8 * time.Second
			}
		}, exitWorse, "Average bot response time .* worse", topic},
		"the fast replies get slower": {func(c *scriptedChat) {
			if billing(c) {
				c.latency = 20 * time.Second
			} else if c.chance(0.1) {
				c.latency = 30 * time.Second
			}
		}, exitWorse, "Average bot response time .* worse", topic},
		"one topic costs more": {func(c *scriptedChat) {
			c.more = [][2]string{{"llm.called", `,"provider":"p","model":"m","currency":"EUR","cost":` + choose(billing(c), "0.2", "0.01")}}
		}, exitWorse, "Cost per chat in EUR .* worse", topic},
		"surveys stop": {func(c *scriptedChat) {
			if !c.released {
				c.more = [][2]string{{"csat.offered", ""}}
			}
		}, exitWorse, "Chats with csat.offered events .* worse", "had no csat.offered event"},
		"a score rises": {func(c *scriptedChat) {
			c.more = [][2]string{{"evaluation.given", `,"evaluator":"toxicity","score":` + choose(billing(c), "0.9", "0.1")}}
		}, exitUndecided, "Score by evaluator: toxicity changed greatly", topic},
		"orders fall": {func(c *scriptedChat) {
			if broken := billing(c); !broken && (strings.Contains(c.fields, "billing") || c.chance(0.15)) {
				c.more = [][2]string{{"custom", `,"event":"order"`}}
			}
		}, exitUndecided, "custom event: order changed greatly", topic},
		"one customer breaks": {func(c *scriptedChat) {
			c.needsAllDays = true
			customer := c.number % 30
			c.fields = fmt.Sprintf(`,"segment":"customer %d"`, customer)
			c.reply = choose(c.number/30%5 == 0 || c.released && customer == 7, `,"fallback":true`, "")
		}, exitUndecided, `segment "customer 7" went from`, `segment "customer 7"`},
		"a rare language breaks": {func(c *scriptedChat) {
			isRare := c.number%30 == 7
			c.fields = choose(isRare, `,"language":"de"`, `,"language":"en"`)
			c.reply = choose(c.number/30%5 == 0 || c.released && isRare, `,"fallback":true`, "")
		}, exitUndecided, `language "de" went from`, `language "de"`},
		"a rare language has no chats": {func(c *scriptedChat) {
			c.fields = choose(c.chance(0.1), `,"language":"de"`, `,"language":"en"`)
			c.skipped = c.released && strings.Contains(c.fields, "de")
		}, exitUndecided, `chats of the language "de" fell from at least \d+ on earlier days to 0`, `Likely cause: language "de"`},
		"one language no longer reports handovers": {func(c *scriptedChat) {
			isGerman := c.chance(0.4)
			c.fields = choose(isGerman, `,"language":"de"`, `,"language":"en"`)
			c.requests, c.wait = c.chance(0.12) && (!isGerman || !c.released), time.Minute
		}, exitUndecided, `handover.requested events of the language "de" went from`, ""},
		"a new language is harder": {func(c *scriptedChat) {
			isNew := c.released && c.chance(0.5)
			c.fields = choose(isNew, `,"language":"de"`, `,"language":"en"`)
			c.reply = choose(c.chance(0.1) || isNew && c.chance(0.6), `,"fallback":true`, "")
		}, exitUndecided, "Containment rate is worse, but the different traffic", ""},
		"a new language does not excuse the old one": {func(c *scriptedChat) {
			c.fields = choose(c.released && c.chance(0.5), `,"language":"de"`, `,"language":"en"`)
			c.reply = choose(c.chance(0.1) || c.released && c.chance(0.3), `,"fallback":true`, "")
		}, exitWorse, "Containment rate .* worse", "The problem is not limited"},
		"an evaluator has a new label": {func(c *scriptedChat) {
			c.more = [][2]string{{"evaluation.given", `,"evaluator":"judge","score":0.5,"label":` + choose(billing(c), `"made up"`, `"ok"`)}}
		}, exitUndecided, "judge, made up changed greatly", topic},
		"the name of an evaluator has a comma": {func(c *scriptedChat) {
			c.more = [][2]string{
				{"evaluation.given", `,"evaluator":"tone","label":"ok"`},
				{"evaluation.given", `,"evaluator":"facts, strict","label":` + choose(billing(c), `"bad, made up"`, `"ok"`)},
			}
		}, exitUndecided, "facts, strict, bad, made up changed greatly", topic},
		"a new evaluator is added": {func(c *scriptedChat) {
			c.more = [][2]string{{"evaluation.given", `,"evaluator":"judge","label":"ok"`}}
			if c.released {
				c.more = append(c.more, [2]string{"evaluation.given", `,"evaluator":"tone","label":"polite"`})
			}
		}, 0, "you can keep the release", ""},
		"fallbacks stop and ratings rise": {func(c *scriptedChat) {
			c.reply = choose(!c.released && c.chance(0.2), `,"fallback":true`, "")
			c.more = [][2]string{{"csat.submitted", `,"score":` + choose(c.released, "5", "3")}}
		}, 0, "you can keep the release", ""},
		"one language has no chats": {func(c *scriptedChat) {
			c.fields = choose(c.chance(0.5), `,"language":"de"`, `,"language":"en"`)
			c.skipped = c.released && strings.Contains(c.fields, "de")
		}, exitWorse, "Chats with a user message .* worse", `Likely cause: language "de"`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			script := releaseScript(c.describe)
			out, code, err := script.run(t, VerdictCommand, scriptedRelease)
			require.NoError(t, err)
			require.Equal(t, c.code, code, out)
			require.Regexp(t, c.finding, out)
			if c.cause == "" {
				return
			}
			_, suggested, _ := strings.Cut(out, " why '")
			question, _, _ := strings.Cut(suggested, "'")
			answer := script.why(t, question, scriptedRelease)
			require.Contains(t, answer, c.cause)
			require.NotContains(t, answer, " verdict ")
			if testing.Short() && !strings.Contains(name, "costs") { // The keys of the KPIs vary little between the cases.
				return
			}

			out, _, err = script.run(t, VerdictCommand, scriptedRelease, "--format=json")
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
