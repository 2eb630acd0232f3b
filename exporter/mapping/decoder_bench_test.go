package mapping

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// BenchmarkDecode is for profiling. BenchmarkMapping in deploy/test/deploytest measures the whole exporter.
func BenchmarkDecode(b *testing.B) {
	p, err := Parse(`{bot: $subject[1], channel: .meta.channel, chat: .conversation.id, user: .customer.id, time: .ts, botversion: .meta.release}
		+ if   $subject[2] == "opened" then {type: "chat.started"}
		  elif $subject[2] == "turn"   then {type: "message.user"}, {type: "message.bot", time: .answer.ts, fallback: (.intent == "unknown")}
		  else error end`)
	require.NoError(b, err)
	m := &stream.Message{Seq: 1, Time: 1798744883478250471, Subject: "support.shop.turn", Data: []byte(`{"ts":1798744883000,` +
		`"meta":{"channel":"web","release":"4.2.1"},"conversation":{"id":9007199254740993},"customer":{"id":77},"intent":"track_order",` +
		`"text":"Where is my order?","answer":{"ts":1798744884200,"text":"It left our warehouse on Monday, and should arrive tomorrow."}}`)}
	d := NewDecoder(p, event.Config{})
	require.Nil(b, d.Decode(m)[1].Reject)
	b.ReportAllocs()
	for b.Loop() {
		d.Reset()
		d.Decode(m)
	}
}

// BenchmarkLargeMessage decodes 2 kB of which the program reads little, with and without skipping the rest.
func BenchmarkLargeMessage(b *testing.B) {
	p, err := Parse(`{type: "message.user", bot, channel: .meta.channel, chat, user: .customer.id, topic: .nlu.intent}`)
	require.NoError(b, err)
	ranking := strings.Repeat(`{"name":"track_order","confidence":0.9312,"entities":[{"start":3,"end":9}]},`, 25)
	m := &stream.Message{Seq: 1, Time: 1798744883478250471, Data: []byte(`{"bot":"shop","meta":{"channel":"web"},"chat":"c1",` +
		`"customer":{"id":77},"nlu":{"intent":"track_order","ranking":[` + ranking + `{}]}}`)}
	for _, mode := range []string{"skipping", "whole"} {
		b.Run(mode, func(b *testing.B) {
			if mode == "whole" {
				p.fields = nil
			}
			d := NewDecoder(p, event.Config{})
			require.Nil(b, d.Decode(m)[0].Reject)
			b.ReportAllocs()
			for b.Loop() {
				d.Reset()
				d.Decode(m)
			}
		})
	}
}
