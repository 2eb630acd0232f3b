package spanlog

import (
	"context"
	"errors"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// openReader returns a span reader that the test drives by calling process.
func (r *receiver) openReader() *spanReader {
	r.T.Helper()
	reader := newSpanReader(r.store)
	require.NoError(r.T, reader.connect())
	r.T.Cleanup(func() { assert.NoError(r.T, reader.source.Close()) })
	require.NoError(r.T, reader.open(r.T.Context()))
	return reader
}

// spansThenTicks returns the messages of the span stream, followed by one new empty message for
// each delay. The empty messages simulate the passing of time: each is given the first message's
// timestamp plus its delay.
func (r *receiver) spansThenTicks(delays ...time.Duration) []stream.Message {
	r.T.Helper()
	for range delays {
		_, err := r.JetStream().Publish(r.T.Context(), "bot.events_spans.tick", nil)
		require.NoError(r.T, err)
	}
	messages := r.Messages(spanStream)
	for i, delay := range delays {
		messages[len(messages)-len(delays)+i].Time = messages[0].Time + int64(delay)
	}
	return messages
}

// watchPublishes returns a function that counts the events published from now on, including those that JetStream deduplicates.
func (r *receiver) watchPublishes() func() int {
	r.T.Helper()
	sub, err := r.Conn.SubscribeSync("bot.events.shop.>")
	require.NoError(r.T, err)
	return func() int {
		require.NoError(r.T, r.Conn.Flush())
		n, _, err := sub.Pending()
		require.NoError(r.T, err)
		return n
	}
}

func TestReaderThatFellBehindPublishesNothingAgain(t *testing.T) {
	r := receiverWithTurn(t)
	published := r.watchPublishes()
	ahead, behind := r.openReader(), r.another().openReader()
	messages := r.spansThenTicks(time.Minute)

	require.NoError(t, ahead.process(t.Context(), messages))
	require.NoError(t, behind.process(t.Context(), messages))

	require.Equal(t, receivetest.EventsPerTurn, published())
}

func TestReaderThatFellBehindPublishesOnlyUnmarkedTurns(t *testing.T) {
	r := receiverWithTurn(t)
	published := r.watchPublishes()
	ahead, behind := r.openReader(), r.another().openReader()
	first := r.spansThenTicks(time.Minute)
	require.NoError(t, ahead.process(t.Context(), first))
	r.sendTurn("other-shop")
	all := r.spansThenTicks(2 * time.Minute)
	copy(all, first)

	require.NoError(t, behind.process(t.Context(), all))

	require.Equal(t, receivetest.EventsPerTurn, published(), "events of the first turn")
	require.Len(t, r.Stored(), 2*receivetest.EventsPerTurn)
}

// The first reader is abandoned without any cleanup, as in a crash.
func TestRestartedReaderPublishesNothingAgain(t *testing.T) {
	r := receiverWithTurn(t)
	published := r.watchPublishes()
	messages := r.spansThenTicks(time.Minute)
	require.NoError(t, r.openReader().process(t.Context(), messages))

	require.NoError(t, r.another().openReader().process(t.Context(), messages))

	require.Equal(t, receivetest.EventsPerTurn, published())
}

func TestStoppingReaderStoresEventsAndMarkOfItsBatch(t *testing.T) {
	r := receiverWithTurn(t)
	reader := r.openReader()
	stopped, stop := context.WithCancel(t.Context())
	stop()

	require.NoError(t, reader.process(stopped, r.spansThenTicks(time.Minute)))

	require.Len(t, r.Stored(), receivetest.EventsPerTurn)
	last, err := reader.marks.last(t.Context())
	require.NoError(t, err)
	require.EqualValues(t, 2, last.Done)
}

func TestRetryPublishesOnlyUnacknowledgedEvents(t *testing.T) {
	testutil.Slow(t)
	r := receiverWithTurn(t)
	r.EditStream(func(c *api.StreamConfig) { c.MaxMsgs, c.Discard = 2, api.DiscardNew })
	var mu sync.Mutex
	attempts := map[string]int{}
	_, err := r.Conn.Subscribe("bot.events.shop.>", func(m *nats.Msg) {
		mu.Lock()
		defer mu.Unlock()
		attempts[m.Header.Get(nats.MsgIdHdr)]++
	})
	require.NoError(t, err)
	reader, messages := r.openReader(), r.spansThenTicks(time.Minute)
	var processing sync.WaitGroup
	processing.Go(func() { assert.NoError(t, reader.process(t.Context(), messages)) })
	proctest.Until(t, "a rejected event is retried", func() bool {
		mu.Lock()
		defer mu.Unlock()
		for _, n := range attempts {
			if n > 1 {
				return true
			}
		}
		return false
	}, nil)
	r.EditStream(func(c *api.StreamConfig) { c.MaxMsgs = -1 })
	processing.Wait()

	stored := r.Stored()
	require.Len(t, stored, receivetest.EventsPerTurn)
	mu.Lock()
	defer mu.Unlock()
	for _, m := range stored[:2] {
		require.Equal(t, 1, attempts[m.Header[nats.MsgIdHdr][0]])
	}
}

func TestOnlyOneReceiverCountsRejectedEvents(t *testing.T) {
	r := receiverWithTurn(t)
	r.EditStream(func(c *api.StreamConfig) { c.MaxMsgSize = 10 })
	other := r.another()
	first, second := r.openReader(), other.openReader()
	messages := r.spansThenTicks(time.Minute)

	require.NoError(t, first.process(t.Context(), messages))
	require.NoError(t, second.process(t.Context(), messages))

	require.Equal(t, map[event.Reject]int{{Reason: event.TooLarge}: receivetest.EventsPerTurn}, r.rejected)
	require.Empty(t, other.rejected)
}

func TestMarkPointsAnHourBack(t *testing.T) {
	r := receiverWithTurn(t)
	reader := r.openReader()
	require.NoError(t, reader.process(t.Context(), r.spansThenTicks(10*time.Minute, 20*time.Minute, 50*time.Minute, 90*time.Minute)))

	last, err := reader.marks.last(t.Context())
	require.NoError(t, err)
	require.Equal(t, mark{Done: 5, From: 3, seq: 6}, last, "message 3 is the last one before minute 30")
	require.EqualValues(t, 2, r.another().openReader().position.Seq, "a restarted reader continues after message 2")
}

func TestDelayedMarkDoesNotReplaceNewerOne(t *testing.T) {
	r := receiverWithTurn(t)
	r.spansThenTicks(time.Minute)
	marks := r.openReader().marks
	require.NoError(t, marks.append(t.Context(), mark{Done: 2}, mark{}))

	require.ErrorIs(t, marks.append(t.Context(), mark{Done: 1}, mark{}), errMarkOutdated)

	newest, err := marks.last(t.Context())
	require.NoError(t, err)
	require.NoError(t, marks.append(t.Context(), mark{Done: 3, From: 1}, newest))
	replacement, err := marks.last(t.Context())
	require.NoError(t, err)
	require.Equal(t, mark{Done: 3, From: 1, seq: newest.seq + 1}, replacement)
}

func TestInvalidMarkCoversExactlyTheMessagesBeforeIt(t *testing.T) {
	for name, data := range map[string]string{"not JSON": "x", "written after the stream lost its tail": `{"done":5000,"from":4000}`} {
		t.Run(name, func(t *testing.T) {
			r := receiverWithTurn(t)
			first := r.spansThenTicks(time.Minute)
			require.NoError(t, r.openReader().process(t.Context(), first))
			published := r.watchPublishes()
			r.sendTurn("other-shop")
			_, err := r.JetStream().Publish(t.Context(), "bot.events_spans.marks", []byte(data))
			require.NoError(t, err)
			all := r.spansThenTicks(2 * time.Minute)
			copy(all, first)

			restarted := r.openReader()
			require.Zero(t, restarted.position.Seq)
			require.NoError(t, restarted.process(t.Context(), all))

			require.Zero(t, published(), "events of the first turn")
			require.Len(t, r.Stored(), 2*receivetest.EventsPerTurn)
		})
	}
}

func TestRejectedMarkIsWrittenLater(t *testing.T) {
	r := receiverWithTurn(t)
	reader, messages := r.openReader(), r.spansThenTicks(time.Minute)
	limit := func(messages int64) {
		r.editSpanStream(func(c *api.StreamConfig) { c.MaxMsgs, c.Discard = messages, api.DiscardNew })
	}
	limit(2)
	require.NoError(t, reader.process(t.Context(), messages), "a full span stream does not stop the reader")
	require.Len(t, r.Stored(), receivetest.EventsPerTurn)

	limit(-1)
	reader.stop(t.Context())

	last, err := reader.marks.last(t.Context())
	require.NoError(t, err)
	require.EqualValues(t, 2, last.Done)
}

// A receiver that has just started does not know old turns, so its progress mark does not prove
// that it published the feedback on them. Other receivers must therefore publish recent feedback
// even if a mark records it as done.
func TestMarkCoversOnlyOldFeedback(t *testing.T) {
	vote := strings.NewReplacer(`"0000000000000002"`, `"0000000000000009"`, `"gen_ai.tool.name", "value": {"stringValue": "transfer_to_human"}`,
		`"gen_ai.evaluation.name", "value": {"stringValue": "user_feedback"}`, `"gen_ai.operation.name", "value": {"stringValue": "execute_tool"}`,
		`"gen_ai.evaluation.score.value", "value": {"intValue": 1}`).Replace(receivetest.TurnTrace("shop"))
	for name, c := range map[string]struct {
		age  time.Duration
		want int
	}{"fresh": {-republishWindow + time.Millisecond, 1}, "old": {time.Hour, 0}} {
		t.Run(name, func(t *testing.T) {
			r := receiverWithTurn(t)
			r.sendSpans(vote)
			reader, messages := r.openReader(), r.spansThenTicks(0)
			require.NoError(t, reader.marks.append(t.Context(), mark{Done: 3}, mark{}))
			now := time.Now().Add(-c.age)
			for i := range messages {
				messages[i].Time = now.Add(time.Duration(i-2) * time.Minute).UnixNano()
			}

			require.NoError(t, reader.process(t.Context(), messages))

			require.Len(t, r.Stored(), c.want)
			require.Equal(t, c.want, strings.Count(r.Payloads(), `"bot.feedback.given"`))
		})
	}
}

func TestCompleteTurnsAreStoredAfterSpanStreamIsDeleted(t *testing.T) {
	r := receiverWithTurn(t)
	reader, messages := r.openReader(), r.spansThenTicks(time.Minute)
	require.NoError(t, r.JetStream().DeleteStream(t.Context(), spanStream))

	require.NoError(t, reader.process(t.Context(), messages))

	require.Len(t, r.Stored(), receivetest.EventsPerTurn)
}

func TestReaderLogsAnErrorAgainOnlyIfItChangesOrReturns(t *testing.T) {
	full := errors.New("full")
	denied := errors.New("denied")
	for name, report := range map[string]func(*spanReader, error){
		"progress marks": (*spanReader).marked,
		"reading": func(reader *spanReader, err error) {
			if err == nil {
				reader.failingSince.Store(nil)
				return
			}
			reader.failed(publishFailed, err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := receiverWithTurn(t)
			log := r.captureLog()
			reader := r.openReader()
			var warnings []int
			for _, err := range []error{full, full, denied, nil, denied} {
				report(reader, err)
				warnings = append(warnings, strings.Count(log.String(), "failed to"))
			}
			require.Equal(t, []int{1, 1, 2, 2, 3}, warnings)
		})
	}
}
