package main

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
)

// privateText is the text of every foreign message. It must not appear in any output.
const privateText = "my-card-is-4111"

// foreignChat describes a chat independently of its format.
type foreignChat struct {
	id, user  uint64 // so close together that floating-point numbers could not tell them apart
	start     time.Time
	fallbacks []bool // one for each turn
	escalated bool
	stars     int
}

// answerDelay is the response time in every turn. It shows whether the times were read correctly.
const answerDelay = 2 * time.Second

func (c foreignChat) asked(turn int) time.Time {
	return c.start.Add(time.Duration(1+10*turn) * time.Second)
}
func (c foreignChat) end() time.Time { return c.asked(len(c.fallbacks)) }

func newForeignChat(n int) foreignChat {
	random := rand.New(rand.NewPCG(1, uint64(n)))
	c := foreignChat{id: 1<<63 + uint64(n), user: 1<<62 + uint64(n), escalated: random.IntN(5) == 0, stars: 1 + random.IntN(5)}
	c.start = time.Now().Add(-time.Minute).Truncate(time.Second).UTC()
	for range 1 + random.IntN(3) {
		c.fallbacks = append(c.fallbacks, random.IntN(4) == 0)
	}
	return c
}

// addTo adds the values that the chat must contribute, keyed by a metric and a part of its labels.
func (c foreignChat) addTo(want map[[2]string]float64) {
	want[[2]string{"bot_chats_started_total", ""}]++
	want[[2]string{"bot_events_total", `"chat.ended"`}]++
	want[[2]string{"bot_csat_score_sum", ""}] += float64(c.stars)
	for _, fallback := range c.fallbacks {
		want[[2]string{"bot_messages_total", `sender="user"`}]++
		want[[2]string{"bot_messages_total", `sender="bot"`}]++
		want[[2]string{"bot_response_seconds_sum", ""}] += answerDelay.Seconds()
		if fallback {
			want[[2]string{"bot_fallbacks_total", ""}]++
		}
	}
	if c.escalated {
		want[[2]string{"bot_handover_requests_total", ""}]++
	}
}

// foreignFormats has the messages of a chat for each program in testdata/mapping.
var foreignFormats = map[string]func(foreignChat) []*nats.Msg{"turns": turnMessages, "headers": headerMessages, "batches": batchMessages}

func turnMessages(c foreignChat) (messages []*nats.Msg) {
	add := func(name string, at time.Time, fields string) {
		messages = append(messages, &nats.Msg{Subject: "support.shop." + name, Data: fmt.Appendf(nil,
			`{"meta":{"channel":"web","release":"4.2"},"conversation":{"id":%d},"customer":{"id":%d},"ts":%d,"text":%q%s}`,
			c.id, c.user, at.UnixMilli(), privateText, fields)})
	}
	add("opened", c.start, "")
	for i, fallback := range c.fallbacks {
		intent := map[bool]string{true: "unknown", false: "track_order"}[fallback]
		add("typing", c.asked(i), "")
		add("turn", c.asked(i), fmt.Sprintf(`,"intent":%q,"answer":{"ts":%d}`, intent, c.asked(i).Add(answerDelay).UnixNano()))
	}
	if c.escalated {
		add("escalated", c.end(), "")
	}
	add("survey", c.end(), `,"stars":`+strconv.Itoa(c.stars))
	add("closed", c.end(), "")
	return messages
}

func headerMessages(c foreignChat) (messages []*nats.Msg) {
	add := func(name, at, fields string) {
		m := &nats.Msg{Subject: "support.events", Header: nats.Header{"X-Bot": {"shop"}, "X-EVENT": {name}}, Data: fmt.Appendf(nil,
			`{"session":"s-%d","visitor":%d,"n":%d,"created":%q,"body":%q%s}`, c.id, c.user, len(messages), at, privateText, fields)}
		messages = append(messages, m)
		if name == "question" {
			messages = append(messages, m)
		}
	}
	india := time.FixedZone("", 5*3600+1800)
	add("start", c.start.Format(time.RFC1123), "")
	for i, fallback := range c.fallbacks {
		add("question", c.asked(i).In(india).Format(time.RFC3339), "")
		add("answer", c.asked(i).Add(answerDelay).Format("2006-01-02 15:04:05.000000"), fmt.Sprintf(`,"misunderstood":"%t"`, fallback))
	}
	if c.escalated {
		add("transfer", c.end().Format(time.UnixDate), "")
	}
	add("rating", c.end().String(), fmt.Sprintf(`,"value":"%d"`, c.stars))
	add("end", c.end().Format(time.RFC3339), "")
	return messages
}

func batchMessages(c foreignChat) []*nats.Msg {
	var entries []string
	add := func(kind int, at time.Time, fields string) {
		entries = append(entries, fmt.Sprintf(`{"k":%d,"c":%d,"u":%d,"t":%d.25,"x":%q%s}`, kind, c.id, c.user, at.Unix(), privateText, fields))
	}
	add(1, c.start, "")
	for i, fallback := range c.fallbacks {
		add(2, c.asked(i), "")
		add(3, c.asked(i).Add(answerDelay), fmt.Sprintf(`,"f":%t`, fallback))
	}
	array := "[" + strings.Join(entries, ",") + "]"
	entries = nil
	if c.escalated {
		add(4, c.end(), "")
	}
	add(5, c.end(), `,"s":`+strconv.Itoa(c.stars))
	add(6, c.end(), "")
	return []*nats.Msg{{Subject: "support.log", Data: []byte(array)}, {Subject: "support.log", Data: []byte(strings.Join(entries, "\r\n"))}}
}
