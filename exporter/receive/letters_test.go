package receive

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// rejects returns how often the stream says which events are rejected.
func (r *receiver) rejects() map[string]uint64 {
	r.t.Helper()
	found := map[string]uint64{}
	decoder := event.NewDecoder(event.Config{})
	for _, m := range r.stored() {
		var e event.Event
		var reject *event.Reject
		if err := decoder.Decode(m.Header, m.Data, &e); err != nil {
			require.ErrorAs(r.t, err, &reject)
			found[reject.Kind.String()+" "+reject.Error()] += reject.Refused
		}
	}
	return found
}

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
	proctest.Until(t, "all of it is told", func() bool { return len(r.rejects()) == len(want) }, nil)
	stop()
	require.Equal(t, want, r.rejects())
	require.Less(t, len(r.stored()), times)
	require.NotContains(t, r.payloads(), "secret")
}

// What is refused while nothing can be stored is told later, and once.
func TestRefusedIsToldLater(t *testing.T) {
	r := newReceiver(t, Config{Subject: "other.events"})
	s := r.Handler.(*Receiver).server.store
	s.letters.add(event.Reject{Reason: event.Malformed}, 3)
	s.tellAll(t.Context())
	require.Equal(t, map[event.Reject]uint64{{Reason: event.Malformed}: 3}, s.letters.unacked)
	s.subject = "bot.events"
	for range 2 {
		s.tellAll(t.Context())
	}
	require.Empty(t, s.letters.unacked)
	require.Equal(t, map[string]uint64{" malformed": 3}, r.rejects())
	s.letters.refuse(refusal{status: http.StatusBadRequest, reason: event.Malformed.String()})
	s.letters.refuse(refusal{status: http.StatusServiceUnavailable, reason: event.Malformed.String()}) // which comes again
	s.tellAll(t.Context())
	require.Equal(t, map[string]uint64{" malformed": 4}, r.rejects())
}

// Events that JetStream drops, as they have the id of another one, are told. One that is sent again is not.
func TestSameID(t *testing.T) {
	r := newReceiver(t, Config{})
	undated := strings.NewReplacer(`"time":"2026-12-24T09:00:00Z",`, "", `"1"`, `"4"`).Replace(one)
	for _, body := range []string{undated, undated, one, one, strings.Replace(one, "paid", "shipped", 1), "[" + one + "," + strings.Replace(one, "paid", "returned", 1) + "]"} {
		require.Equal(t, http.StatusAccepted, r.send("/", body).Code)
	}
	r.Handler.(*Receiver).server.store.tellAll(t.Context())
	require.Len(t, r.stored(), 3)
	require.Equal(t, map[string]uint64{"custom invalid_value: id": 2}, r.rejects())
}

func TestRejectionsAfterLostAcknowledgementAreCounted(t *testing.T) {
	r := newReceiver(t, Config{})
	acks := &line{}
	s := r.over(acks)
	malformed := event.Reject{Reason: event.Malformed}

	acks.Lock()
	s.letters.add(malformed, 3)
	ctx, cancel := context.WithCancel(t.Context())
	var sending sync.WaitGroup
	sending.Go(func() { s.tellAll(ctx) })
	proctest.Until(t, "the dead letter is stored", func() bool { return len(r.stored()) == 1 }, nil)
	cancel()
	sending.Wait()
	acks.Unlock()

	s.letters.add(malformed, 2)
	s.tellAll(t.Context())
	require.Equal(t, map[string]uint64{" malformed": 5}, r.rejects())
}
