package whycmd

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
)

// Each type of cause has its own wording, and the advice depends on which causes were found.
func TestPrintWhyFormatsCausesAndAdvice(t *testing.T) {
	question, err := why.Lookup("BotChatsAbandoned")
	require.NoError(t, err)
	half, tenth := why.Share{Bad: 20, All: 40}, why.Share{Bad: 1, All: 10}
	const noCause = "\nNo likely cause was found.\nFor other things to check, see the runbook for the BotChatsAbandoned alert.\n"
	for name, c := range map[string]struct {
		why.Answer
		steps      []string
		link, want string
	}{
		"several causes": {why.Answer{Causes: []why.Cause{
			{Values: why.Attributes{{Dimension: chats.Tool, Name: "a"}, {Dimension: chats.Topic, Name: "b\u202ec"}}, Share: half, Before: tenth, Chats: []string{"d/e", "f"}},
			{Values: why.Attributes{{Dimension: chats.Device, Name: "tv"}}, Share: half, ExpectedCases: 1},
			{Values: why.Attributes{{Dimension: chats.Device, Name: "mobile"}}, Share: half, Before: tenth, ExpectedCases: 1},
		}}, []string{"shop was released"}, "https://crm/{chat}?id={chat}", "\nLikely cause: tool \"a\", topic \"b\uFFFDc\"" + `
  50% of 40 matching chats were abandoned, compared with 10% before.
  Example chats: https://crm/d%2Fe?id=d%2Fe and https://crm/f?id=f

Likely cause: device "tv"
  50% of 40 matching chats were abandoned. There were no matching chats before.

Likely cause: device "mobile"
  50% of 40 matching chats were abandoned, compared with 10% before.
  The rate is not much higher, but the number of matching chats rose from the usual 1 to 40.

shop was released
`},
		"all chats are affected": {why.Answer{Causes: []why.Cause{{Share: half, Before: tenth, Chats: []string{"d/e"}, RuledOut: everyKind}}}, nil, "", `
The problem is not limited to a particular topic, tool or model.
  50% of 40 chats were abandoned, compared with 10% before.
  Example chats: d/e

Check the bot itself, its latest release, and the services that every chat depends on.
`},
		"no cause":                 {why.Answer{Chats: []string{"d/e"}}, nil, "", noCause + "Examples of affected chats: d/e\n"},
		"no cause and no examples": {want: noCause},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			require.NoError(t, printAnswer(&out, question, c.Answer, advice{steps: c.steps}, c.link))
			require.Equal(t, c.want, out.String())
		})
	}
}

// Every name that the why command accepts must be an existing alert or KPI. An alert's text must
// mention the why command if and only if the command supports that alert.
func TestWhyQuestionsMatchAlertsAndKPIs(t *testing.T) {
	known := map[string]bool{}
	for _, m := range collectors.Catalog() {
		for _, k := range append(m.KPIs, m.Headlines...) {
			known[k.Name] = true
		}
	}
	for _, m := range []chats.Measure{
		chats.CostPerChat, chats.TokensPerChat, chats.BotMessagesPerChat, chats.UnengagedRate, chats.SingleMessageRate, chats.ChatsWithCost,
		chats.ChatsWithFallback, chats.RepeatedRate, chats.UnpricedRate,
	} {
		known[m.Name] = true
	}
	known["Slow reply rate"], known["Chats with a user message"] = true, true // only verdict has these
	for _, name := range why.AllNames() {
		if !strings.HasPrefix(name, "Bot") {
			require.Contains(t, known, name)
		}
	}
	files, err := rules.Generate(rules.Defaults())
	require.NoError(t, err)
	text, named := string(files["kubernetes/prometheusrule.yaml"]), map[string]bool{}
	for _, match := range regexp.MustCompile(`bot-exporter why (\w+)`).FindAllStringSubmatch(text, -1) {
		named[match[1]] = true
		_, err := why.Lookup(match[1])
		require.NoError(t, err)
	}
	for _, match := range regexp.MustCompile(`alert: (\w+)`).FindAllStringSubmatch(text, -1) {
		_, err := why.Lookup(match[1])
		require.Equal(t, err == nil, named[match[1]], match[1])
	}
	require.Greater(t, len(named), 10)
}

func TestWhySaysWhichChatsHaveNoOutcomeYet(t *testing.T) {
	question, err := why.Lookup("BotChatsAbandoned")
	require.NoError(t, err)
	r := result{question: question, zone: time.FixedZone("JST", 9*3600)}
	r.ExcludedAfter = time.Date(2026, 3, 10, 0, 20, 0, 0, time.UTC)
	r.ExcludedChats = 7
	var text, document strings.Builder
	require.NoError(t, r.writeText(&text))
	require.Regexp(t, "^This answer leaves out 7 chats with activity after 2026-03-10 09:20 JST", text.String())
	require.NoError(t, r.writeJSON(&document))
	require.Contains(t, document.String(), `"excluded_after": "2026-03-10T09:20:00+09:00"`)
}

func TestEncodedNamesMatchUnlessTheLiteralNameExists(t *testing.T) {
	script := &analysistest.Script{}
	for i := range 200 {
		at := analysistest.ScriptStart.Add(time.Duration(i) * time.Minute)
		id := fmt.Sprint("a", i)
		if i == 150 {
			script.Event(at, id, id, "custom", `,"event":"release"`)
		}
		script.Event(at, id, id, "message.user", `,"segment":"Müller"`)
		script.Event(at, id, id, "message.bot", fmt.Sprintf(`,"fallback":%t`, i >= 150))
	}
	run := func(args ...string) string {
		file := filepath.Join(t.TempDir(), "events.jsonl")
		events := strings.NewReplacer(`"shop"`, `"Support Bot"`, `"web"`, `"web/eu"`).Replace(script.String())
		require.NoError(t, os.WriteFile(file, []byte(events), 0o600))
		out, err := runWhy(t, append(args, "Fallback rate", "--events="+file, "--bot=Support+Bot", "--channel=web%2Feu")...)
		require.NoError(t, err)
		return out
	}
	assert.Regexp(t, `--bot='Support Bot' --segment='?Müller'? --channel=web/eu `, run("--segment=M%C3%BCller"))
	script.Add(analysistest.ScriptStart, "Support+Bot", "message.user", "fallback")
	assert.Contains(t, run(), "Overall, 100% of 1 bot message")
}
