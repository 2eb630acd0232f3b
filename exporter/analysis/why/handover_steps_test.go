package why

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTheWayToAHumanIsNoCause(t *testing.T) {
	// One in four users who are offered a human agent declines.
	const usual = `
0-10 400 topic=a ask reply csat:5
0-8 240 topic=b ask reply csat:5
0-10 15 topic=a ask tool:transfer reply handover csat:2
0-10 15 topic=b ask tool:transfer reply handover csat:5
0-10 10 topic=a ask tool:transfer reply csat:5
`
	const everywhere = `8-10 60 topic=b ask reply csat:5
8-10 30 topic=a ask tool:transfer reply handover csat:2
8-10 20 topic=b ask tool:transfer reply handover csat:2
8-10 10 topic=a ask tool:transfer reply csat:2`
	for name, c := range map[string]struct{ kpi, traffic, want string }{
		"more handovers everywhere": {"Chat handover rate", everywhere, ""},
		"worse ratings everywhere":  {"CSAT score", everywhere, ""},
		"a broken topic": {"Chat handover rate", `8-10 45 topic=b ask tool:transfer reply handover
8-10 15 topic=b ask tool:transfer reply`, `topic "b"`},
		"the step fails": {"Fallback rate", `8-10 60 topic=b ask reply
0-8 80 topic=a ask tool:ticket reply handover
8-10 20 topic=a ask tool:ticket fallback`, `tool "ticket"`},
		"a surge of complaints": {"CSAT score", `8-10 60 topic=b ask reply csat:5
0-8 30 topic=complaint ask reply csat:1
0-8 10 topic=complaint ask reply handover csat:5
8-10 60 topic=complaint ask reply csat:1
8-10 20 topic=complaint ask reply handover csat:5`, `topic "complaint"`},
		"a hard topic breaks": {"Chat handover rate", `8-10 60 topic=b ask reply
0-8 240 topic=cancel ask reply handover
0-8 160 topic=cancel ask reply
8-10 100 topic=cancel ask reply handover`, `topic "cancel"`},
		"a surge of a topic that needs a human": {"Chat handover rate", `8-10 60 topic=b ask reply
0-8 16 topic=fraud ask reply handover
0-8 4 topic=fraud ask reply
8-10 48 topic=fraud ask reply handover
8-10 12 topic=fraud ask reply`, `topic "fraud"`},
		"more users ask for a human later in their chats": {"Chat handover rate", `8-10 60 topic=b ask reply
0-10 20 topic=human ask reply handover
0-10 5 topic=human ask reply
8-10 30 topic=a ask reply ask:human reply handover
8-10 18 topic=b ask reply ask:human reply handover`, ""},
		"the request for a human replaces the topic": {"Chat handover rate", `8-10 60 topic=b ask reply
0-8 80 topic=human ask reply handover
0-8 10 topic=human ask reply
8-10 90 topic=human ask reply handover`, ""},
	} {
		t.Run(name, func(t *testing.T) {
			cases, _ := explainExample(t, c.kpi+" --from=8"+usual+c.traffic)
			assert.Equal(t, c.want, cases.Summarize("web", hour("8"), hour("10")).Name)
		})
	}
}

func TestSurgeOfAHardSubjectIsACause(t *testing.T) {
	const usual = `
0-10 600 ask USUAL reply
0-10 60 ask USUAL reply handover
0-8 16 ask HARD reply handover
0-8 4 ask HARD reply
8-10 48 ask HARD reply handover
8-10 12 ask HARD reply
`
	for name, c := range map[string]struct{ usual, hard, more, want string }{
		"a topic after a greeting":             {"ask:hello reply ask:orders", "ask:hello reply ask:fraud", "", `topic "fraud"`},
		"a topic beside a request for a human": {"ask:orders", "ask:fraud", "0-10 100 ask:human reply handover", `topic "fraud"`},
		"a bot's only topic":                   {"", "ask:fraud", "", `topic "fraud"`},
		"an agent":                             {"agent:orders", "agent:fraud", "", `agent "fraud"`},
		"an agent after triage":                {"agent:triage agent:orders", "agent:triage agent:fraud", "", `agent "fraud"`},
		"an agent before a step": {"agent:orders", "agent:fraud agent:desk",
			"0-10 100 ask agent:orders agent:desk reply handover", `agent "fraud"`},
		"a tool":                   {"tool:orders", "tool:block_card", "", `tool "block_card"`},
		"a step after a greeting":  {"ask:hello reply ask:orders", "ask:hello reply ask:orders reply ask:human", "", ""},
		"a step after an agent":    {"agent:orders", "agent:orders agent:desk", "", ""},
		"a step after a tool":      {"tool:orders", "tool:orders tool:transfer", "", ""},
		"a bot's only tool":        {"", "tool:transfer", "", ""},
		"a transfer for each team": {"tool:orders", "tool:to_billing", "0-10 100 ask tool:to_sales reply handover", ""},
	} {
		t.Run(name, func(t *testing.T) {
			traffic := strings.NewReplacer("USUAL", c.usual, "HARD", c.hard).Replace(usual)
			cases, _ := explainExample(t, "Chat handover rate --from=8"+traffic+c.more)
			assert.Equal(t, c.want, cases.Summarize("web", hour("8"), hour("10")).Name)
		})
	}
}
