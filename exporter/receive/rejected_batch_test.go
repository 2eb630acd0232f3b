package receive

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

func TestRejectedBatchCountsAllItsEvents(t *testing.T) {
	var (
		noBot       = strings.Replace(customEvent, `"bot":`, `"robot":`, 1)
		unknownType = strings.Replace(customEvent, "bot.custom", "bot.costum", 1)
		oldVersion  = strings.Replace(customEvent, `"1.0"`, `"0.3"`, 1)
		repeatedKey = strings.Replace(customEvent, "{", `{"specversion":"1.0",`, 1)
		oversized   = strings.Replace(customEvent, "paid", strings.Repeat("x", event.DefaultMaxSize), 1)
	)
	deadLetter, err := (&event.Reject{Reason: event.Malformed, ReceiverRejected: 500}).DeadLetter("/b", "1")
	require.NoError(t, err)
	valid := func(n int) string { return strings.Join(slices.Repeat([]string{customEvent}, n), ",") }
	array := func(events ...string) string { return "[" + strings.Join(events, ",") + "]" }
	lines := func(events ...string) string { return strings.Join(events, "\n") }
	type counts = map[string]uint64
	for name, c := range testutil.SampleMap(6, map[string]struct {
		body, explanation string
		want              counts
	}{
		"one invalid event in 100": {array(valid(50), noBot, valid(49)), "event 51: missing_field",
			counts{"custom missing_field: data.bot": 1, "custom missing_field": 99}},
		"thousands of events": {array(valid(5000), noBot), "event 5001: missing_field",
			counts{"custom missing_field: data.bot": 1, "custom missing_field": 5000}},
		"the first invalid event decides": {lines(messageEvent, unknownType, noBot, customEvent), "event 2: unknown_type",
			counts{" unknown_type: type": 1, "custom missing_field: data.bot": 1, "custom unknown_type": 1, "message.user unknown_type": 1}},
		"an oversized event": {array(messageEvent, oversized, customEvent), "event 2: too_large", counts{" too_large": 3}},
		"another version": {array(oldVersion, valid(2)), "event 1: not_cloudevent",
			counts{" not_cloudevent: specversion": 1, " not_cloudevent": 2}},
		"a value that is no object":     {array(valid(2), "null"), "event 3: not_cloudevent", counts{" not_cloudevent": 3}},
		"a repeated key":                {array(valid(2), repeatedKey, valid(2)), "event 3: malformed", counts{" malformed": 5}},
		"a value that is no JSON":       {array(valid(2), `{"specversion":"1.0","x":NaN}`, valid(2)), "event 3: malformed", counts{" malformed": 5}},
		"a truncated line":              {lines(customEvent, customEvent[:40], customEvent), "event 2: malformed", counts{" malformed": 3}},
		"a truncated first line":        {lines(customEvent[:40], customEvent, customEvent), "event 1: malformed", counts{" malformed": 3}},
		"a truncated array":             {"[" + valid(3) + `,{"id`, "event 4: malformed", counts{" malformed": 4}},
		"a missing bracket":             {"[" + valid(3), "event 4: malformed", counts{" malformed": 3}},
		"a trailing comma":              {array(valid(3), ""), "event 4: malformed", counts{" malformed": 3}},
		"a missing comma and bracket":   {"[" + customEvent + customEvent, "event 2: malformed", counts{" malformed": 2}},
		"a missing comma":               {array(valid(2) + valid(2)), "event 3: malformed", counts{" malformed": 4}},
		"a large batch that is broken":  {array(`{"specversion"`, valid(2000)), "event 1: malformed", counts{" malformed": 2001}},
		"a batch wrapped in an object":  {`{"events":` + array(valid(4)) + "}", "wrapped", counts{" not_cloudevent: specversion": 4}},
		"a dead letter from the sender": {array(valid(2), string(deadLetter)), "event 3: malformed", counts{" malformed": 3}},
		"an invalid event before a syntax error": {lines(noBot, customEvent, customEvent[:40]), "event 1: missing_field",
			counts{"custom missing_field: data.bot": 1, "custom missing_field": 1, " malformed": 1}},
	}) {
		t.Run(name, func(t *testing.T) {
			r := newReceiver(t, Config{})
			resp := r.post("/", c.body)
			r.Handler.(*Receiver).server.publisher.FlushDeadLetters(t.Context())
			var total uint64
			for _, count := range c.want {
				total += count
			}
			require.Equal(t, http.StatusBadRequest, resp.Code)
			require.Contains(t, resp.Body.String(), c.explanation)
			require.Contains(t, resp.Body.String(), fmt.Sprintf("\nnone of the %d events was stored", total))
			require.Equal(t, c.want, r.Rejections())
			require.Len(t, r.Stored(), len(c.want), "the stream must get one dead letter per cause, and no event")
		})
	}
}

func TestCauseOfRejectedBatchIsTheNewestDeadLetter(t *testing.T) {
	r := newReceiver(t, Config{})
	require.Equal(t, http.StatusBadRequest, r.post("/", strings.Replace(customEvent, `"bot":`, `"robot":`, 1)+messageEvent+customEvent).Code)
	r.Handler.(*Receiver).server.publisher.FlushDeadLetters(t.Context())
	stored := r.Stored()
	require.Len(t, stored, 3)
	require.Contains(t, string(stored[2].Data), `"field":"data.bot"`)
}

// FuzzRejectEvents checks that a request with an invalid event always gets a reason and an
// explanation, and that it never counts more events than it has bytes.
func FuzzRejectEvents(f *testing.F) {
	for _, body := range []string{
		"", "]", "[" + customEvent, "[[1],[" + customEvent + ",]", customEvent + "]", customEvent + customEvent[:40],
	} {
		f.Add([]byte(body))
	}
	s, decoder := &server{}, event.NewDecoder(event.Config{})
	f.Fuzz(func(t *testing.T, body []byte) {
		defer watchdog.Watch(body)()
		err := s.validate(decoder, nil, splitJSON(body), body)
		rej, ok := errors.AsType[rejection](err)
		if !ok {
			return
		}
		var total uint64
		for _, events := range []map[event.Reject]uint64{rej.events, rej.validEvents} {
			for _, count := range events {
				total += count
			}
		}
		require.NotZero(t, event.ParseReason(rej.reason))
		require.NotEmpty(t, rej.text)
		require.Positive(t, total)
		require.LessOrEqual(t, total, uint64(max(1, len(body))))
	})
}
