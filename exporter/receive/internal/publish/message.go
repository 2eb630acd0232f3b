package publish

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"strings"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Message returns the NATS message for an event with the given payload.
func (p *Publisher) Message(e *event.Event, payload []byte) *nats.Msg {
	var buffer [16]byte
	key := appendPartitionKey(buffer[:0], e)
	m := &nats.Msg{
		Subject: p.subject + "." + event.SubjectToken(e.Bot) + "." + event.SubjectToken(e.Channel) + "." + string(key),
		Header:  nats.Header{},
		Data:    payload,
	}
	m.Header.Set(nats.MsgIdHdr, e.MessageID())
	return m
}

// appendPartitionKey appends the last token of the event's subject. All events of a user or chat get
// the same key, and so the same partition. The bridges in deploy/bridges compute the same key.
//
// NATS keeps every subject of a stream in memory, so events that belong to no user and no chat share
// 256 keys. Their key is still a hash, so that a retry reaches the partition that can deduplicate it,
// and so that the start and the end of an agent run stay together.
func appendPartitionKey(dst []byte, e *event.Event) []byte {
	var buffer [event.MaxName]byte // avoids an allocation
	hash := sha256.Sum256(append(buffer[:0], cmp.Or(e.User, e.Chat, e.ID)...))
	if e.User == "" && !belongsToChat(e) {
		return hex.AppendEncode(dst, hash[:1])
	}
	return hex.AppendEncode(dst, hash[:8])
}

func belongsToChat(e *event.Event) bool { return e.Chat != "" && !chatIsTraceID(e) }

// chatIsTraceID reports whether an event was translated from a span and has the span's trace ID as
// its chat, as agent runs outside a conversation do. The ID of such an event is TRACE/SPAN[/SUFFIX].
func chatIsTraceID(e *event.Event) bool {
	traceID, _, _ := strings.Cut(e.ID, "/")
	return e.Chat == traceID && strings.HasPrefix(e.Source, "/opentelemetry/")
}
