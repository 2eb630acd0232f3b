package receive

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// Dead letters contain no values from the request, and requests to unknown paths produce no dead
// letters.
func TestRejectedEventsBecomeAggregatedDeadLetters(t *testing.T) {
	testutil.Slow(t)
	r := newReceiver(t, Config{})
	stop := r.run()
	invalid := `{"specversion":"1.0","id":"1","source":"/b","type":"bot.message.user","data":{"bot":"secret","channel":"web","chat":7,"user":"secret"}}`
	const times = 200
	for range times {
		require.Equal(t, http.StatusBadRequest, r.post("/", invalid).Code)
	}
	for _, body := range []string{"secret", "[" + customEvent + "," + invalid + `,{"specversion":"1.0","id":"1","source":"/b","type":"bot.mesage.user"}]`} {
		require.Equal(t, http.StatusBadRequest, r.post("/", body).Code)
	}
	require.Equal(t, http.StatusNotFound, r.post("/wp-login.php", customEvent).Code)
	require.Equal(t, http.StatusNotFound, r.do(http.MethodGet, "/", "").Code)
	want := map[string]uint64{"message.user invalid_value: data.chat": times + 1, " unknown_type: type": 1, " malformed": 1,
		"custom invalid_value": 1}
	proctest.Until(t, "all dead letters are stored", func() bool { return len(r.Rejections()) == len(want) }, nil)
	stop()
	require.Equal(t, want, r.Rejections())
	require.Less(t, len(r.Stored()), times)
	require.NotContains(t, r.Payloads(), "secret")
	require.Contains(t, r.Payloads(), fmt.Sprintf(`"bot_hashes":[%d]`, event.BotHash("secret")))
}

// An event that reuses the ID of a different event is reported, but a retry of the same event is
// not.
func TestIDCollisionsBecomeDeadLetters(t *testing.T) {
	r := newReceiver(t, Config{})
	undated := strings.NewReplacer(`"time":"2026-12-24T09:00:00Z",`, "", `"1"`, `"4"`).Replace(customEvent)
	for _, body := range []string{undated, undated, customEvent, customEvent, strings.Replace(customEvent, "paid", "shipped", 1), "[" + customEvent + "," + strings.Replace(customEvent, "paid", "returned", 1) + "]"} {
		require.Equal(t, http.StatusAccepted, r.post("/", body).Code)
	}
	r.Handler.(*Receiver).server.publisher.FlushDeadLetters(t.Context())
	require.Len(t, r.Stored(), 3)
	require.Equal(t, map[string]uint64{"custom invalid_value: id": 2}, r.Rejections())
}

func TestRetryableRejectionLeavesNoDeadLetter(t *testing.T) {
	r := newReceiver(t, Config{})
	s := r.Handler.(*Receiver).server
	s.deadLetter(rejection{status: http.StatusBadRequest, reason: event.Malformed.String()})
	s.deadLetter(rejection{status: http.StatusServiceUnavailable, reason: event.Malformed.String()})
	s.publisher.FlushDeadLetters(t.Context())
	require.Equal(t, map[string]uint64{" malformed": 1}, r.Rejections())
}

func TestDeadLetterHasTheHashOfEachRejectedBot(t *testing.T) {
	r := newReceiver(t, Config{})
	const invalid = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.message.user","data":{"bot":%q,"channel":"web","chat":7}}`
	for _, bot := range []string{"shop", "bank", "shop"} {
		require.Equal(t, http.StatusBadRequest, r.post("/", fmt.Sprintf(invalid, bot)).Code)
	}
	r.Handler.(*Receiver).server.publisher.FlushDeadLetters(t.Context())
	require.Contains(t, r.Payloads(), fmt.Sprintf(`"bot_hashes":[%d,%d]`, event.BotHash("shop"), event.BotHash("bank")))
}
