package streams

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// answerTimeout is the longest wait for one answer of the server.
const answerTimeout = 5 * time.Second

// mapped returns the subject that the server makes of one that is published, and the server's name. It asks for a trace,
// which delivers and stores nothing.
func mapped(ctx context.Context, nc *nats.Conn, subject string) (to, name string, err error) {
	inbox := nc.NewInbox()
	sub, err := nc.SubscribeSync(inbox)
	if err != nil {
		return "", "", err
	}
	defer sub.Unsubscribe() //nolint:errcheck // fails only when the connection is closed, which ends it too
	err = nc.PublishMsg(&nats.Msg{Subject: subject, Header: nats.Header{
		server.MsgTraceDest: {inbox}, server.MsgTraceOnly: {"true"},
		// A server before 2.11 knows no traces, and publishes the message. No stream takes it, and it would be no event.
		nats.ExpectedStreamHdr: {"none"}, event.TickHeader: {"trace"},
	}})
	if err != nil {
		return "", "", err
	}
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	for {
		answer, err := sub.NextMsgWithContext(ctx)
		if refusal := nc.LastError(); errors.Is(refusal, nats.ErrPermissionViolation) {
			err = refusal
		}
		if err != nil {
			return "", "", fmt.Errorf("ask where %s goes: %w; it needs a server of version 2.11, and permission to publish there and to %s",
				subject, err, inbox)
		}
		var trace server.MsgTraceEvent
		if err := json.Unmarshal(answer.Data, &trace); err != nil {
			return "", "", fmt.Errorf("read trace: %w", err)
		}
		if in := trace.Ingress(); in == nil || in.Kind != server.CLIENT { // from the next server on the way
			continue
		}
		if m := trace.SubjectMapping(); m != nil {
			subject = m.MappedTo
		}
		return subject, trace.Server.Name, nil
	}
}
