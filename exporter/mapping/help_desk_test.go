package mapping

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const (
	shopQuestion = " message.user bot=shop channel=web user=ann"
	unknownChat  = `bot_events_ignored_total{reason="unknown_chat"}`
)

// tell applies lines as counter.say does, with a restart after each line. A line can end with ": " and the expected result.
func (c *counter) tell(lines ...string) {
	for _, line := range lines {
		input, want, isChecked := strings.Cut(line, ": ")
		if got := c.say(input); isChecked {
			assert.Equal(c.t, want, got, line)
		}
		c.restart()
	}
}

func TestEventsThatNameOnlyTheAliasBelongToItsChat(t *testing.T) {
	for name, ticket := range map[string]string{"as alias": "chat= alias=900", "as chat": "chat=900"} {
		t.Run(name, func(t *testing.T) {
			c := newCounter(t, collectors.Defaults())
			c.tell("0s"+shopQuestion+" segment=gold", "1s handover.requested alias=900", "0s message.user chat=8 bot=bank channel=sms",
				"60s message.operator "+ticket+": shop web", "1m chat.ended "+ticket, "160h csat.submitted "+ticket+": shop web")
			assert.Equal(t, 1, c.total("bot_chats_started_total", "shop"))
			assert.Equal(t, 60, c.total("bot_handover_wait_seconds_sum"))
			assert.Equal(t, 4, c.total("bot_segment_csat_points_total", "gold"))
			assert.Zero(t, c.total(unknownChat))
		})
	}
}

func TestAliasesAndChatIDsDoNotCollide(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	c.tell("0s"+shopQuestion+" alias=8", "0s handover.requested chat=8 bot=bank channel=sms: bank sms",
		"0s csat.submitted chat= alias=8: shop web", "0s csat.submitted chat=8: bank sms", "0s csat.submitted chat= alias=7: ignored")
}

func TestEventsWaitForTheirAlias(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	c.tell("0s"+shopQuestion, "1s handover.requested", "30s handover.accepted chat= alias=900")
	assert.Equal(t, 1, c.total("bot_events_waiting"))
	c.tell("5m custom alias=900")
	assert.Equal(t, 30, c.total("bot_handover_wait_seconds_sum"))
	assert.Zero(t, c.total("bot_events_waiting"))
	assert.Zero(t, c.total(unknownChat))
}

func TestAliasesAreBounded(t *testing.T) {
	cfg := collectors.Defaults()
	cfg.Session.MaxMessages = 2
	c := newCounter(t, cfg)
	c.tell("0s"+shopQuestion+" alias=a", "0s message.bot alias=b", "0s message.bot alias=c",
		"0s csat.submitted chat= alias=a: ignored", "0s csat.submitted chat= alias=b: shop web")
	for range 12 {
		c.tell("24h" + shopQuestion)
	}
	c.tell("0s csat.submitted chat= alias=c: ignored")
}

func TestAliasesHideTheChatIDAndAreErasedWithTheUser(t *testing.T) {
	const phone = "4915112345678"
	for user, field := range map[string]string{"ann": " user=ann", phone: ""} {
		c := newCounter(t, collectors.Defaults())
		c.tell("0s message.user bot=shop channel=sms alias=900 chat="+phone+field, "0s csat.offered chat= alias=900: shop sms")
		assert.NotContains(t, string(c.origins()), phone)
		assert.True(t, c.set.Eraser()("shop", []string{"sms"}, user).Any())
		c.tell("0s csat.submitted chat= alias=900: ignored")
	}
}

func TestEachWaitingEventIsEitherCountedOrIgnored(t *testing.T) {
	c := newCounter(t, collectors.Defaults())
	c.tell("0s"+shopQuestion, "0s handover.requested chat=8", "0s message.operator chat=9", "0s message.operator chat=9",
		"0s chat.ended chat=9", "0s csat.submitted chat=10 env=test")
	assert.Equal(t, 2, c.total("bot_events_waiting"))
	assert.Equal(t, 3, c.total(unknownChat))

	c.tell("1s" + shopQuestion + " chat=8")
	assert.Equal(t, 1, c.total("bot_events_waiting"))
	assert.Equal(t, 1, c.total("bot_events_total", "handover.requested"))
	assert.Equal(t, 3, c.total(unknownChat))

	c.tell("168h" + shopQuestion + " chat=9")
	assert.Zero(t, c.total("bot_events_waiting"))
	assert.Equal(t, 4, c.total(unknownChat))
}

func TestAgentWithoutAChannelJoinsTheChatThatWaits(t *testing.T) {
	const onSMS = " message.user bot=shop channel=sms user=ann"
	c := newCounter(t, collectors.Defaults())
	c.tell("0s"+shopQuestion, "0s handover.requested", "1m"+onSMS, "1m handover.accepted: shop web", "1m"+onSMS,
		"1m message.operator: shop web", "1h"+onSMS, "1m message.operator: shop sms")
	assert.Equal(t, 120, c.total("bot_handover_wait_seconds_sum"))
}

func TestWholeNumbersAreOneIDHoweverTheyAreWritten(t *testing.T) {
	for written, want := range map[string]string{
		"801": "801", "801.0": "801", "801.000": "801", "8.01e2": "801", "8.01E+2": "801", "801.5": "801.5", "1e400": "1e400",
		"12345678901234567890.0": "12345678901234567890", "1700000000.000100": "1700000000.000100", `"801.0"`: "801.0",
	} {
		data := fmt.Appendf(nil, `{"type":"message.user","bot":%[1]s,"channel":"web","chat":%[1]s,"user":%[1]s,"alias":%[1]s}`, written)
		e := newCounter(t, collectors.Defaults()).decoder.Decode(&stream.Message{Data: data})[0].Event
		assert.Equal(t, []string{want, want, want, event.AliasPrefix + want}, []string{e.Bot, e.Chat, e.User, e.Alias}, written)
	}
}

func TestTranscriptKeepsItsTimesAndIsNotLate(t *testing.T) {
	for name, c := range map[string]struct {
		kinds                 string
		age                   time.Duration
		wait, clamped, delays int
	}{
		"ended after a day":    {"message.user handover.requested message.operator chat.ended", 25 * time.Hour, 600, 0, 0},
		"without an end":       {"message.user handover.requested message.operator message.user", 3 * day, 600, 0, 0},
		"one question":         {"message.user handover.requested message.operator", 3 * day, 600, 0, 0},
		"ended an hour ago":    {"message.user handover.requested message.operator chat.ended", time.Hour, 600, 0, 0},
		"a clock of last year": {"message.user handover.requested message.operator chat.ended", 365 * day, 0, 4, 0},
		"a late turn":          {"message.user message.bot", time.Hour, 0, 0, 2},
		"a turn of yesterday":  {"message.user message.bot", 25 * time.Hour, 0, 2, 0},
	} {
		t.Run(name, func(t *testing.T) {
			counter := newCounter(t, collectors.Defaults())
			var data []byte
			for i, kind := range strings.Fields(c.kinds) {
				at := counter.now.Add(time.Duration(i)*10*time.Minute - c.age)
				line, err := json.Marshal(fields{"type": kind, "bot": "shop", "channel": "whatsapp", "chat": 7, "time": at})
				require.NoError(t, err)
				data = append(data, line...)
			}
			for _, r := range counter.decoder.Decode(&stream.Message{Data: data}) {
				counter.set.Apply(counter.now.UnixNano(), &r.Event, r.Reject)
			}
			assert.Equal(t, c.wait, counter.total("bot_handover_wait_seconds_sum"))
			assert.Equal(t, c.clamped, counter.total("bot_events_clamped_total"))
			assert.Equal(t, c.delays, counter.total("bot_event_delay_seconds_count"))
		})
	}
}
