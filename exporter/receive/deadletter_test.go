package receive

import (
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// What the receiver refuses stands in the stream, in few messages and without a value. Requests that may be anybody's do not.
func TestRefusedIsTold(t *testing.T) {
	r := newReceiver(t, Config{})
	stop := r.run()
	wrong := `{"specversion":"1.0","id":"1","source":"/b","type":"bot.message.user","data":{"bot":"secret","channel":"web","chat":7,"user":"secret"}}`
	const times = 200
	for range times {
		require.Equal(t, http.StatusBadRequest, r.send("/", wrong).Code)
	}
	for _, body := range []string{"secret", "[" + one + "," + wrong + `,{"specversion":"1.0","id":"1","source":"/b","type":"bot.mesage.user"}]`} {
		require.Equal(t, http.StatusBadRequest, r.send("/", body).Code)
	}
	require.Equal(t, http.StatusNotFound, r.send("/wp-login.php", one).Code)
	require.Equal(t, http.StatusNotFound, r.ask(http.MethodGet, "/", "").Code)
	want := map[string]uint64{"message.user invalid_value: data.chat": times + 1, " unknown_type: type": 1, " malformed": 1}
	proctest.Until(t, "all of it is told", func() bool { return len(r.Rejections()) == len(want) }, nil)
	stop()
	require.Equal(t, want, r.Rejections())
	require.Less(t, len(r.Stored()), times)
	require.NotContains(t, r.Payloads(), "secret")
}

// Events that JetStream drops, as they have the id of another one, are told. One that is sent again is not.
func TestSameID(t *testing.T) {
	r := newReceiver(t, Config{})
	undated := strings.NewReplacer(`"time":"2026-12-24T09:00:00Z",`, "", `"1"`, `"4"`).Replace(one)
	for _, body := range []string{undated, undated, one, one, strings.Replace(one, "paid", "shipped", 1), "[" + one + "," + strings.Replace(one, "paid", "returned", 1) + "]"} {
		require.Equal(t, http.StatusAccepted, r.send("/", body).Code)
	}
	r.Handler.(*Receiver).server.store.FlushDeadLetters(t.Context())
	require.Len(t, r.Stored(), 3)
	require.Equal(t, map[string]uint64{"custom invalid_value: id": 2}, r.Rejections())
}

func TestRetryableRejectionLeavesNoDeadLetter(t *testing.T) {
	r := newReceiver(t, Config{})
	s := r.Handler.(*Receiver).server
	s.deadLetter(refusal{status: http.StatusBadRequest, reason: event.Malformed.String()})
	s.deadLetter(refusal{status: http.StatusServiceUnavailable, reason: event.Malformed.String()})
	s.store.FlushDeadLetters(t.Context())
	require.Equal(t, map[string]uint64{" malformed": 1}, r.Rejections())
}
