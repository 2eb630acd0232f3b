package chats

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func TestMeasuresCountWhatTheirNamesSay(t *testing.T) {
	const story = `08:00:00 shop web long message.user "user":"ada"
		08:02:00 shop web long message.user "user":"ada"
		08:02:01 shop web long message.bot "fallback":true
		08:02:02 shop web long message.bot
		08:02:03 shop web long llm.called "provider":"p","model":"m","input_tokens":100,"output_tokens":20,"cost":0.25
		08:02:04 shop web long llm.called "provider":"p","model":"m","cost":0.5,"currency":"EUR"
		08:02:05 shop web long llm.called "provider":"p","model":"m","input_tokens":3
		08:02:06 shop web long evaluation.given "evaluator":"tone","score":0.75,"label":"kind"
		08:02:07 shop web long evaluation.given "evaluator":"tone","label":"short, rude"
		08:02:07 shop web long evaluation.given "evaluator":"tone","score":0.5
		08:02:08 shop web long evaluation.given "evaluator":"tone, v2","score":0,"label":"rude"
		08:02:09 shop web long custom "event":"order"
		08:02:10 shop web - custom "event":"release"
		08:03:00 shop web short message.user "user":"bob"
		08:03:01 shop web short message.bot
		08:04:00 shop web left1 message.user "user":"cy"
		08:04:00 shop web left2 message.user "user":"dan"
		08:05:00 shop web desk message.user "user":"eve"
		08:05:01 shop web desk handover.requested
		08:06:00 shop web mute1 chat.started "user":"fay"
		08:06:00 shop web mute2 chat.started "user":"gil"
		08:06:00 shop web mute3 chat.started "user":"hal"`
	type traits struct {
		unit                        collectors.Unit
		once, lowIsBad, noDirection bool
	}
	rate := traits{unit: collectors.UnitRatio}
	presence := traits{unit: collectors.UnitRatio, once: true, lowIsBad: true}
	for _, c := range []struct {
		m Measure
		traits
		want []string
	}{
		{EscalationRate, rate, []string{"Escalation rate 1/5"}},
		{UnengagedRate, rate, []string{"Chats without a user message 3/8"}},
		{SingleMessageRate, rate, []string{"Chats that end after one message 3/5"}},
		{RepeatedRate, rate, []string{"User messages sent without a reply 1/6"}},
		{UnpricedRate, rate, []string{"Unpriced LLM call rate 1/3"}},
		{KPIOf("deleted", "Deleted rate"), rate, []string{"Deleted rate 0/0"}},
		{BotMessagesPerChat, traits{unit: collectors.UnitMean}, []string{"Bot messages per chat 3/8"}},
		{TokensPerChat, traits{unit: collectors.UnitCount}, []string{"Tokens per chat 123/8"}},
		{CostPerChat, traits{unit: collectors.UnitMoney}, []string{"Cost per chat in USD 0.25/8", "Cost per chat in EUR 0.5/8"}},
		{ChatsWithCost, presence, []string{"Chats with a cost 2/8"}},
		{ChatsWithFallback, presence, []string{"Chats with a fallback 1/8"}},
		{ChatsWithKind.For("evaluation.given"), presence, []string{"Chats with evaluation.given events 4/8"}},
		{ChatsWithCustom, traits{unit: collectors.UnitRatio, once: true, noDirection: true}, []string{"Chats by custom event: order 1/8"}},
		{ScoreByEvaluator, traits{unit: collectors.UnitScore, noDirection: true}, []string{
			"Score by evaluator: tone 1.25/2", "Score by evaluator: tone, v2 0/1",
		}},
		{LabelShare, traits{unit: collectors.UnitRatio, noDirection: true}, []string{
			"Evaluations by label: tone, kind 1/2", "Evaluations by label: tone, short, rude 1/2", "Evaluations by label: tone, v2, rude 1/1",
		}},
	} {
		t.Run(c.m.Name, func(t *testing.T) {
			r, records := readStory(t, Options{Tallies: []*collectors.Tally{c.m.PerChat.Numerator, c.m.PerChat.Denominator}}, story)
			measures := []Measure{c.m}
			if c.m.HasItems() {
				measures = nil
				r.Counters(c.m) // must not add an item
				for _, item := range r.ItemsOf(c.m) {
					measures = append(measures, c.m.For(item))
				}
			}
			var got []string
			for _, m := range measures {
				numerator, denominator := r.Counters(m)
				var part, whole float64
				for _, record := range records {
					part += numerator.In(record)
					whole += denominator.In(record)
				}
				got = append(got, fmt.Sprintf("%s %v/%v", m.Key(), part, whole))
			}
			assert.Equal(t, c.want, got)
			assert.Equal(t, c.traits, traits{c.m.Unit, c.m.Once, c.m.LowIsBad, c.m.NoDirection})
		})
	}
}

func TestItemIsReadFromTheNameOfAMeasure(t *testing.T) {
	item, ok := ChatsWithKind.ItemIn("chats WITH X Events")
	assert.True(t, ok)
	assert.Equal(t, "X", item)
	for _, name := range []string{"", "Chats with  events", "Chats with a user message", "Calls with custom events"} {
		_, ok = ChatsWithKind.ItemIn(name)
		assert.False(t, ok, name)
	}
	_, ok = TokensPerChat.ItemIn("Tokens per chat")
	assert.False(t, ok)
}

func TestLookupFindsTheFirstKPIAndToleratesADeletedTally(t *testing.T) {
	assert.Same(t, collectors.FallbackRate.PerChat.Numerator, KPIOf("chats", collectors.FallbackRate.Name).PerChat.Numerator)
	assert.Equal(t, &collectors.Tally{Name: "deleted"}, TallyNamed("deleted"))
}

func TestUnknownKPIFailsUnlessItsModuleIsDeleted(t *testing.T) {
	assert.PanicsWithValue(t, `BUG: the module chats has no KPI named "Fallback ratio" that is declared with perChat`,
		func() { KPIOf("chats", "Fallback ratio") })
	assert.Equal(t, "Deleted rate", KPIOf("deleted", "Deleted rate").Name)
}
