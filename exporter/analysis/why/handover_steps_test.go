package why

import (
	"fmt"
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

func TestSurgeOfATopicIsACauseIfMoreChatsBeginWithIt(t *testing.T) {
	const orders = "0-10 600 ask:orders reply\n0-10 60 ask:orders reply handover\n"
	// fraud returns chats that begin with the topic and chats in which it comes second. Four in five have a handover.
	fraud := func(hours string, first, second int) string {
		return fmt.Sprintf(`%[1]s %[2]d ask:fraud reply handover
%[1]s %[3]d ask:fraud reply
%[1]s %[4]d ask:orders reply ask:fraud reply handover
%[1]s %[5]d ask:orders reply ask:fraud reply
`, hours, first*4/5, first/5, second*4/5, second/5)
	}
	greeted := func(traffic string) string {
		return strings.NewReplacer("0 ask:", "0 ask:hello reply ask:", "5 ask:", "5 ask:hello reply ask:").Replace(traffic)
	}
	const othersRise = "8-10 25 ask:orders reply handover"
	for name, c := range map[string]struct{ traffic, want string }{
		"second in 40% of its chats":     {orders + fraud("0-8", 15, 10) + fraud("8-10", 45, 30), `topic "fraud"`},
		"second in 80% of its chats":     {orders + fraud("0-8", 5, 20) + fraud("8-10", 15, 60), `topic "fraud"`},
		"after a greeting and a topic":   {greeted(orders + fraud("0-8", 25, 25) + fraud("8-10", 50, 50)), `topic "fraud"`},
		"most handovers":                 {orders + fraud("0-8", 125, 0) + fraud("8-10", 125, 0), `topic "fraud"`},
		"most handovers, often second":   {orders + fraud("0-8", 75, 50) + fraud("8-10", 75, 50), `topic "fraud"`},
		"only the later mentions surge":  {orders + fraud("0-8", 20, 10) + fraud("8-10", 5, 60), ""},
		"the other handovers rise too":   {orders + fraud("0-8", 125, 0) + fraud("8-10", 100, 0) + othersRise, ""},
		"nearly all handovers":           {orders + fraud("0-8", 250, 0) + fraud("8-10", 250, 0), ""},
		"always second after a greeting": {greeted(orders + fraud("0-8", 0, 25) + fraud("8-10", 0, 75)), ""},
	} {
		t.Run(name, func(t *testing.T) {
			cases, _ := explainExample(t, "Chat handover rate --from=8\n"+c.traffic)
			assert.Equal(t, c.want, cases.Summarize("web", hour("8"), hour("10")).Name)
		})
	}
}

func TestOfferThatMostUsersDeclineIsNoCause(t *testing.T) {
	const traffic = `Chat handover rate --from=8
0-8 400 version=1 ask:a agent:shop tool:orders reply
0-8 60 version=1 ask:a agent:shop tool:orders reply STEP reply
0-8 40 version=1 ask:a agent:shop tool:orders reply STEP reply handover
8-10 40 version=2 ask:a agent:shop tool:orders reply
8-10 60 version=2 ask:a agent:shop tool:orders reply STEP reply
8-10 40 version=2 ask:a agent:shop tool:orders reply STEP reply handover`
	const bypassed = `
0-8 16 version=1 ask:a agent:shop tool:orders reply handover
8-10 7 version=2 ask:a agent:shop tool:orders reply handover`
	for name, c := range map[string]struct{ step, more string }{
		"an agent":                 {"agent:handover", ""},
		"a tool":                   {"tool:transfer", ""},
		"a topic":                  {"ask:human", ""},
		"some handovers bypass it": {"agent:handover", bypassed},
	} {
		t.Run(name, func(t *testing.T) {
			cases, _ := explainExample(t, strings.ReplaceAll(traffic, "STEP", c.step)+c.more)
			assert.Regexp(t, `^version "2"`, cases.Summarize("web", hour("8"), hour("10")).Name)
		})
	}
}

func TestAttributeWithMostHandoversNeedNotBeAnOffer(t *testing.T) {
	const traffic = `Chat handover rate --from=8
0-10 400 ask USUAL reply
0-8 60 ask HARD reply
0-8 40 ask HARD reply handover
8-10 120 ask HARD reply
8-10 80 ask HARD reply handover
`
	for name, c := range map[string]struct{ usual, hard, more, want string }{
		"a subject":              {"agent:orders", "agent:claims", "", `agent "claims"`},
		"other ways to a human":  {"", "tool:claims", "0-10 25 ask handover", `tool "claims"`},
		"most users never write": {"", "tool:claims", "0-10 1000 start\n0-8 40 ask handover\n8-10 25 ask handover", `tool "claims"`},
		"a topic that is often second": {"ask:a", "ask:claims", `0-10 800 ask:a reply
0-8 40 ask:a reply ask:claims
8-10 80 ask:a reply ask:claims`, `topic "claims"`},
	} {
		t.Run(name, func(t *testing.T) {
			cases, _ := explainExample(t, strings.NewReplacer("USUAL", c.usual, "HARD", c.hard).Replace(traffic)+c.more)
			assert.Equal(t, c.want, cases.Summarize("web", hour("8"), hour("10")).Name)
		})
	}
}

func TestStepIsNoCauseOfLowCSATBecauseUnhappyUsersTakeIt(t *testing.T) {
	const traffic = `CSAT score --from=8
0-8 400 version=1 ask:a agent:shop reply csat:5
0-8 40 version=1 ask:a agent:shop reply csat:2
0-8 40 version=1 ask:a agent:shop reply STEP reply handover csat:5
0-8 20 version=1 STEP reply handover csat:5
8-10 70 version=2 ask:a agent:shop reply csat:5
8-10 10 version=2 ask:a agent:shop reply csat:2
8-10 40 version=2 ask:a agent:shop reply STEP reply handover csat:2
8-10 5 version=2 STEP reply handover csat:5`
	for _, step := range []string{"agent:handover", "tool:transfer", "ask:human"} {
		t.Run(step, func(t *testing.T) {
			cases, _ := explainExample(t, strings.ReplaceAll(traffic, "STEP", step))
			assert.Regexp(t, `^version "2"`, cases.Summarize("web", hour("8"), hour("10")).Name)
		})
	}
}

func TestSubjectThatNeedsAHumanCanBeTheCauseOfLowCSAT(t *testing.T) {
	const traffic = `CSAT score --from=8
0-10 500 ask:a agent:shop reply csat:5
0-8 40 FIRST reply handover csat:5
0-8 40 SECOND reply handover csat:5
8-10 20 FIRST reply handover csat:1
8-10 20 SECOND reply handover csat:1`
	for name, c := range map[string]struct{ first, second, want string }{
		"an agent":                     {"ask:a agent:fraud", "ask:a agent:fraud", `agent "fraud"`},
		"a topic that is often second": {"ask:fraud agent:shop", "ask:a agent:shop reply ask:fraud", `topic "fraud"`},
	} {
		t.Run(name, func(t *testing.T) {
			cases, _ := explainExample(t, strings.NewReplacer("FIRST", c.first, "SECOND", c.second).Replace(traffic))
			assert.Equal(t, c.want, cases.Summarize("web", hour("8"), hour("10")).Name)
		})
	}
}
