package publish

import (
	"context"
	"slices"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
)

func TestReusedIDBecomesADeadLetterButARetryDoesNot(t *testing.T) {
	b := receivetest.Start(t)
	p := newPublisher(t, b.Conn)
	for _, payload := range []string{"first", "first", "other", "first"} {
		m := p.Message(&event.Event{Source: "/shop", ID: "1", Bot: "shop", Channel: "web"}, []byte(payload))
		p.TrackID(m, m.Data, event.MessageUser)
		require.NoError(t, publishAll(t.Context(), p, slices.Values([]*nats.Msg{m})))
	}
	stopped, stop := context.WithCancel(t.Context())
	stop()
	p.RunDeadLetters(stopped)
	require.EqualValues(t, 1, b.Rejections()["message.user invalid_value: id"])
}
