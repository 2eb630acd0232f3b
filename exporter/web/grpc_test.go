package web

import (
	"log/slog"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

// receivingHandler has the type of a receiver.
type receivingHandler struct {
	http.Handler
	RejectionHandler
}

func TestOnlyTheReceiverAcceptsGRPC(t *testing.T) {
	log := slog.New(slog.DiscardHandler)
	assert.Nil(t, NewServer(http.NotFoundHandler(), log).Protocols)
	s := NewServer(receivingHandler{}, log)
	assert.Equal(t, "{HTTP1,HTTP2,UnencryptedHTTP2}", s.Protocols.String())
	assert.Equal(t, &http.HTTP2Config{
		MaxConcurrentStreams: 24, MaxReceiveBufferPerStream: 128 << 10, MaxReceiveBufferPerConnection: 25 * 128 << 10,
		WriteByteTimeout: time.Minute,
	}, s.HTTP2)
}
