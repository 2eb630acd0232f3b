package chats

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

func TestItemsBeyondTheLimitShareOneCounter(t *testing.T) {
	var story strings.Builder
	for i := range 1004 {
		fmt.Fprintf(&story, "08:00:00 shop web a custom \"event\":\"e%d\"\n", i%1003)
	}
	r, records := readStory(t, Options{Tallies: []*collectors.Tally{customEvents}}, story.String())
	assert.Equal(t, []string{"e999"}, r.ItemsOf(ChatsWithCustom)[999:])
	assert.Equal(t, []string{"e999", metric.Other}, r.Items(customEvents)[999:])
	count := func(item string) int { return int(r.Counter(customEvents, item).In(records[0])) }
	assert.Equal(t, []int{2, 1, 3}, []int{count("e0"), count("e999"), count(metric.Other)})
}

func TestCasesListEachReplyCallAndRatingWithItsCorrections(t *testing.T) {
	const story = `08:00:00 shop/v1 web a message.user "user":"ada","topic":"orders"
		08:00:02/08:00:01 shop/v1 web a llm.called "provider":"p","model":"m"
		08:00:03 shop/v1 web a message.bot "message":"m1"
		08:00:04 shop/v1 web a feedback.given "message":"m1","rating":"positive"
		08:00:05 shop/v2 web a message.user "user":"ada","topic":"refund"
		08:00:06 shop/v2 web a tool.called "tool":"crm","error":"503"
		08:00:07 shop/v2 web a message.bot "message":"m2"
		08:00:08 shop/v2 web a message.bot "message":"m2","fallback":true
		08:00:09 shop/v2 web a feedback.given "message":"m2","rating":"negative"
		08:00:10 shop/v2 web a feedback.given "message":"m1","rating":"none"
		08:00:11 shop/v2 web a csat.submitted "score":5
		08:00:12 shop/v2 web a csat.submitted "score":2
		08:00:13 shop/v2 web a evaluation.given "evaluator":"tone","score":0.5
		08:00:14 shop/v2 web a evaluation.given "evaluator":"facts","score":0`
	for name, want := range map[string][]string{
		"llm/LLM error rate":              {"08:00:02 0/1 in part 0: topic orders, provider p, model m"},
		"tools/Tool error rate":           {"08:00:06 1/1 in part 1: topic refund, tool crm"},
		"chats/Fallback rate":             {"08:00:03 0/1 in part 0: topic orders", "08:00:07 1/1 in part 1: topic refund"},
		"feedback/Positive feedback rate": {"08:00:04 0/0 in part 0: topic orders", "08:00:09 0/1 in part 1: topic refund"},
		"satisfaction/CSAT score":         {"08:00:11 2/1 in part 1: topic refund"},
		"quality/Score by evaluator":      {"08:00:13 500000000/1tone in part 1: topic refund", "08:00:14 0/1facts in part 1: topic refund"},
	} {
		module, kpi, _ := strings.Cut(name, "/")
		r, records := readStory(t, Options{Old: "/shop/v1", New: "/shop/v2", Turns: true, Itemize: KPIOf(module, kpi).PerChat}, story)
		var got []string
		for _, c := range records[0].Cases {
			got = append(got, fmt.Sprintf("%s %d/%d%s in part %d: %s", timeOfDay(c.At), c.Numerator, c.Denominator, r.ItemOf(c.Counter),
				c.Part, describeValues(r, c.Turn.Topic, c.Called[0], c.Called[1])))
		}
		assert.Equal(t, want, got, name)
	}
}

func TestATallyWithoutItemsHasOneCounter(t *testing.T) {
	r, _ := New(collectors.Defaults(), Options{})
	assert.Equal(t, r.Counter(tokens, "").ID, r.Counter(tokens, "USD").ID)
}
