package chats

import (
	"strings"
	"testing"
	"unsafe"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func describeValues(r *Reader, ids ...uint32) string {
	var names []string
	for _, id := range ids {
		if id != 0 {
			names = append(names, r.Values[id].String())
		}
	}
	return strings.Join(names, ", ")
}

func TestRecordListsEachAttributeOnce(t *testing.T) {
	r, records := readStory(t, Options{}, `
		08:00:00 shop/api@2 web a message.user "user":"ada","language":"de","device":"mobile","browser":"Chrome","topic":"returns"
		08:00:01 shop web a agent.triggered "agent":{"id":"faq"},"topic":"orders"
		08:00:02 shop web a llm.called "provider":"p","model":"m","error":"timeout"
		08:00:03 shop web a tool.called "tool":"crm","error":"503"
		08:00:03 shop web a tool.called "tool":"crm","error":"503"
		08:00:04 shop web a guardrail.checked "guardrail":"harm","source":"input","result":"blocked"
		08:00:05 shop web a guardrail.checked "guardrail":"tone","source":"input","result":"flagged"
		08:00:06 shop web a custom "event":"order"
		08:00:07 bank sms b message.user "user":"bob","input":"voice"`)
	assert.Equal(t, "bot shop, channel web, language de, version 2, device mobile, browser Chrome, topic returns, input text, "+
		"topic orders, agent faq, provider p, model m, model m: timeout, tool crm, tool crm: 503, guardrail harm: blocked, custom event order",
		describeValues(r, records[0].Values...))
	assert.Equal(t, "bot bank, channel sms, input voice", describeValues(r, records[1].Values...))
	assert.Len(t, records[1].Values, 3)
	assert.Nil(t, records[0].Turn, "turns are kept only on request")
	assert.Equal(t, []string{"bank", "shop"}, r.Names(Bot))
	assert.Equal(t, "returns", r.First(records[0], Topic))
	assert.Empty(t, r.First(records[1], Topic))
}

func TestQuotedValueLeavesTheErrorOutsideTheQuotes(t *testing.T) {
	assert.Equal(t, `tool "crm": 503`, DimensionValue{Tool, "crm", "503"}.Quoted())
	assert.Equal(t, `source "/v1"`, DimensionValue{Source, "/v1", ""}.Quoted())
}

func TestRecordMarksTheAttributesBeforeTheFirstHandover(t *testing.T) {
	for kind, want := range map[string]int{"handover.requested": 3, "message.operator": 3, "message.bot": 4} {
		_, records := readStory(t, Options{}, `08:00:00 shop web a message.user "user":"ada"
			08:00:01 shop web a `+kind+`
			08:00:02 shop web a tool.called "tool":"desk"
			08:00:03 shop web a message.operator`)
		assert.Equal(t, want, records[0].BeforeHandover, kind)
	}
}

func TestTurnEndsWhenTheUserWritesAfterAReply(t *testing.T) {
	for step, want := range map[string]string{
		`message.bot`:                           "topic orders, agent faq: input voice",
		`message.operator`:                      "topic orders, agent faq: input voice",
		`message.bot "topic":"refund"`:          "topic refund, agent faq: input voice",
		`agent.triggered "agent":{"id":"desk"}`: "topic orders, agent desk: input text, tool crm, input voice",
	} {
		r, records := readStory(t, Options{Turns: true}, `08:00:00 shop web a message.user "user":"ada","topic":"orders"
			08:00:01 shop web a agent.triggered "agent":{"id":"faq"}
			08:00:02 shop web a `+step+`
			08:00:03 shop web a tool.called "tool":"crm"
			08:00:04 shop web a message.user "user":"ada","input":"voice"`)
		turn := records[0].Turn
		assert.Equal(t, want, describeValues(r, turn.Topic, turn.Agent)+": "+describeValues(r, turn.Values...), step)
	}
}

// segmentStory has a chat with a segment, a chat whose segment comes too late, and calls without a chat.
const segmentStory = `08:00:00 shop web a tool.called "tool":"crm","segment":"trial"
	08:00:01 shop web a message.user "user":"ada","segment":"gold"
	08:00:02 shop web a chat.ended "segment":"free"
	08:00:03 shop web b message.user "user":"bob"
	08:00:04 shop web b chat.ended
	08:00:05 shop web b csat.submitted "score":4,"segment":"gold"
	08:00:06 shop web b csat.submitted "score":5,"segment":"free"
	08:00:07 shop web c tool.called "tool":"crm","segment":"gold"
	08:00:08 shop web d tool.called "tool":"crm"`

func TestOnlyAnOpenChatGetsTheSegmentOfTheMetrics(t *testing.T) {
	r, records := readStory(t, Options{}, segmentStory)
	got := map[string][2]string{}
	for _, c := range records {
		got[c.ID] = [2]string{describeValues(r, c.Segment), describeValues(r, c.SegmentOfEvents)}
	}
	const gold = "segment gold"
	assert.Equal(t, map[string][2]string{"a": {gold, gold}, "b": {"", gold}, "c": {"", gold}, "d": {}}, got)
}

// The strings of an event point into a buffer that is reused for the next event.
func TestReaderCopiesTheStringsThatItKeeps(t *testing.T) {
	r, _ := New(collectors.Defaults(), Options{})
	buffer := []byte("old")
	borrowed := unsafe.String(&buffer[0], len(buffer))
	id := r.Intern(DimensionValue{Tool, borrowed, borrowed})
	name := r.Name(borrowed)
	counter := r.Counter(customEvents, borrowed)
	copy(buffer, "new")
	assert.Equal(t, []string{"tool old: old", "old", "old"}, []string{r.Values[id].String(), name, r.ItemOf(counter.ID)})
	assert.Equal(t, []string{"old"}, r.Items(customEvents))
	assert.Same(t, unsafe.StringData(name), unsafe.StringData(r.Name("old")))
}
