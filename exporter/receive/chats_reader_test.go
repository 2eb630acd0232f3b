package receive

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const (
	spanStream = "BOT_EVENTS_SPANS"
	// eventsPerTurn is how many events the trace of turn yields.
	eventsPerTurn = 6
)

// receiverWithTurn returns a receiver whose span stream holds one turn that nobody has read.
func receiverWithTurn(t *testing.T) *receiver {
	t.Helper()
	r := newReceiver(t, Config{Chats: Chats{HumanTools: traces.HumanTools}})
	r.sendTurn("shop")
	return r
}

// sendTurn stores a turn. Services with names of different lengths have different traces.
func (r *receiver) sendTurn(service string) {
	r.t.Helper()
	require.Equal(r.t, http.StatusOK, r.send("/v1/traces", turn(service), "Content-Type", asJSON).Code)
}

// openReader returns a span reader that the test drives by calling process.
func (r *receiver) openReader() *spanReader {
	r.t.Helper()
	reader := newSpanReader(r.Handler.(*Receiver).server.conversations)
	require.NoError(r.t, reader.connect())
	r.t.Cleanup(func() { assert.NoError(r.t, reader.source.Close()) })
	require.NoError(r.t, reader.open(r.t.Context()))
	return reader
}

// spansThenTicks stores one more message for each delay, and returns the span stream as if they had been stored that much later.
func (r *receiver) spansThenTicks(delays ...time.Duration) []stream.Message {
	r.t.Helper()
	for range delays {
		_, err := r.jetStream().Publish(r.t.Context(), "bot.events_spans.tick", nil)
		require.NoError(r.t, err)
	}
	messages := r.in(spanStream)
	for i, delay := range delays {
		messages[len(messages)-len(delays)+i].Time = messages[0].Time + int64(delay)
	}
	return messages
}

func (r *receiver) jetStream() api.JetStream {
	r.t.Helper()
	js, err := api.New(r.nc)
	require.NoError(r.t, err)
	return js
}

func (r *receiver) metric(name string, labels ...string) float64 {
	return proctest.Value(r.ask(http.MethodGet, "/metrics", "").Body.String(), name, labels...)
}

// watchPublishes returns a function that counts the events published from now on, including those that JetStream deduplicates.
func (r *receiver) watchPublishes() func() int {
	r.t.Helper()
	sub, err := r.nc.SubscribeSync("bot.events.shop.>")
	require.NoError(r.t, err)
	return func() int {
		require.NoError(r.t, r.nc.Flush())
		n, _, err := sub.Pending()
		require.NoError(r.t, err)
		return n
	}
}

func (r *receiver) awaitEvents(n int) {
	r.t.Helper()
	proctest.Until(r.t, "the events of all turns are stored", func() bool { return len(r.stored()) == n }, r.payloads)
}

func TestReaderThatFellBehindPublishesNothingAgain(t *testing.T) {
	r := receiverWithTurn(t)
	published := r.watchPublishes()
	ahead, behind := r.openReader(), r.again().openReader()
	messages := r.spansThenTicks(time.Minute)

	require.NoError(t, ahead.process(t.Context(), messages))
	require.NoError(t, behind.process(t.Context(), messages))

	require.Equal(t, eventsPerTurn, published())
}

func TestReaderThatFellBehindPublishesOnlyUnmarkedTurns(t *testing.T) {
	r := receiverWithTurn(t)
	published := r.watchPublishes()
	ahead, behind := r.openReader(), r.again().openReader()
	first := r.spansThenTicks(time.Minute)
	require.NoError(t, ahead.process(t.Context(), first))
	r.sendTurn("other-shop")
	all := r.spansThenTicks(2 * time.Minute)
	copy(all, first)

	require.NoError(t, behind.process(t.Context(), all))

	require.Equal(t, eventsPerTurn, published(), "events of the first turn")
	require.Len(t, r.stored(), 2*eventsPerTurn)
}

// The reader is left without any cleanup, as a crash leaves it.
func TestRestartedReaderPublishesNothingAgain(t *testing.T) {
	r := receiverWithTurn(t)
	published := r.watchPublishes()
	messages := r.spansThenTicks(time.Minute)
	require.NoError(t, r.openReader().process(t.Context(), messages))

	require.NoError(t, r.again().openReader().process(t.Context(), messages))

	require.Equal(t, eventsPerTurn, published())
}

func TestStoppingReaderStoresEventsAndMarkOfItsBatch(t *testing.T) {
	r := receiverWithTurn(t)
	reader := r.openReader()
	stopped, stop := context.WithCancel(t.Context())
	stop()

	require.NoError(t, reader.process(stopped, r.spansThenTicks(time.Minute)))

	require.Len(t, r.stored(), eventsPerTurn)
	last, err := reader.marks.last(t.Context())
	require.NoError(t, err)
	require.EqualValues(t, 2, last.Done)
}

func TestRetryPublishesOnlyUnacknowledgedEvents(t *testing.T) {
	r := receiverWithTurn(t)
	r.edit(func(c *api.StreamConfig) { c.MaxMsgs, c.Discard = 2, api.DiscardNew })
	var mu sync.Mutex
	attempts := map[string]int{}
	_, err := r.nc.Subscribe("bot.events.shop.>", func(m *nats.Msg) {
		mu.Lock()
		defer mu.Unlock()
		attempts[m.Header.Get(nats.MsgIdHdr)]++
	})
	require.NoError(t, err)
	reader, messages := r.openReader(), r.spansThenTicks(time.Minute)
	var processing sync.WaitGroup
	processing.Go(func() { assert.NoError(t, reader.process(t.Context(), messages)) })
	proctest.Until(t, "a refused event is retried", func() bool {
		mu.Lock()
		defer mu.Unlock()
		for _, n := range attempts {
			if n > 1 {
				return true
			}
		}
		return false
	}, nil)
	r.edit(func(c *api.StreamConfig) { c.MaxMsgs = -1 })
	processing.Wait()

	stored := r.stored()
	require.Len(t, stored, eventsPerTurn)
	mu.Lock()
	defer mu.Unlock()
	for _, m := range stored[:2] {
		require.Equal(t, 1, attempts[m.Header[nats.MsgIdHdr][0]])
	}
}

func TestOnlyOneReceiverCountsRejectedEvents(t *testing.T) {
	r := receiverWithTurn(t)
	r.edit(func(c *api.StreamConfig) { c.MaxMsgSize = 10 })
	other := r.again()
	first, second := r.openReader(), other.openReader()
	messages := r.spansThenTicks(time.Minute)

	require.NoError(t, first.process(t.Context(), messages))
	require.NoError(t, second.process(t.Context(), messages))

	require.EqualValues(t, eventsPerTurn, r.metric("bot_exporter_receive_refused_total", `reason="too_large"`))
	require.Zero(t, other.metric("bot_exporter_receive_refused_total"))
}

func TestMarkPointsAnHourBack(t *testing.T) {
	r := receiverWithTurn(t)
	reader := r.openReader()
	require.NoError(t, reader.process(t.Context(), r.spansThenTicks(10*time.Minute, 20*time.Minute, 50*time.Minute, 90*time.Minute)))

	last, err := reader.marks.last(t.Context())
	require.NoError(t, err)
	require.Equal(t, mark{Done: 5, From: 3, seq: 6}, last, "message 3 is the last one before minute 30")
	require.EqualValues(t, 2, r.again().openReader().at.Seq, "a restarted reader continues after message 2")
}

func TestDelayedMarkDoesNotReplaceNewerOne(t *testing.T) {
	r := receiverWithTurn(t)
	r.spansThenTicks(time.Minute)
	marks := r.openReader().marks
	require.NoError(t, marks.append(t.Context(), mark{Done: 2}, mark{}))

	require.ErrorIs(t, marks.append(t.Context(), mark{Done: 1}, mark{}), errMarkOutdated)
}

func TestInvalidMarkCoversExactlyTheMessagesBeforeIt(t *testing.T) {
	for name, data := range map[string]string{"not JSON": "x", "written after the stream lost its tail": `{"done":5000,"from":4000}`} {
		t.Run(name, func(t *testing.T) {
			r := receiverWithTurn(t)
			first := r.spansThenTicks(time.Minute)
			require.NoError(t, r.openReader().process(t.Context(), first))
			published := r.watchPublishes()
			r.sendTurn("other-shop")
			_, err := r.jetStream().Publish(t.Context(), "bot.events_spans.marks", []byte(data))
			require.NoError(t, err)
			all := r.spansThenTicks(2 * time.Minute)
			copy(all, first)

			restarted := r.openReader()
			require.Zero(t, restarted.at.Seq)
			require.NoError(t, restarted.process(t.Context(), all))

			require.Zero(t, published(), "events of the first turn")
			require.Len(t, r.stored(), 2*eventsPerTurn)
		})
	}
}

func TestRefusedMarkIsWrittenLater(t *testing.T) {
	r := receiverWithTurn(t)
	reader, messages := r.openReader(), r.spansThenTicks(time.Minute)
	limit := func(messages int64) {
		stream, err := r.jetStream().Stream(t.Context(), spanStream)
		require.NoError(t, err)
		config := stream.CachedInfo().Config
		config.MaxMsgs, config.Discard = messages, api.DiscardNew
		_, err = r.jetStream().UpdateStream(t.Context(), config)
		require.NoError(t, err)
	}
	limit(2)
	require.NoError(t, reader.process(t.Context(), messages), "a full span stream does not stop the reader")
	require.Len(t, r.stored(), eventsPerTurn)

	limit(-1)
	reader.stop(t.Context())

	last, err := reader.marks.last(t.Context())
	require.NoError(t, err)
	require.EqualValues(t, 2, last.Done)
}

// A receiver that has just started does not know an old turn, so its mark says nothing about a vote on that turn.
func TestMarkCoversOnlyOldVotes(t *testing.T) {
	vote := strings.NewReplacer(`"0000000000000002"`, `"0000000000000009"`, `"gen_ai.tool.name", "value": {"stringValue": "transfer_to_human"}`,
		`"gen_ai.evaluation.name", "value": {"stringValue": "user_feedback"}`, `"gen_ai.operation.name", "value": {"stringValue": "execute_tool"}`,
		`"gen_ai.evaluation.score.value", "value": {"intValue": 1}`).Replace(turn("shop"))
	for name, c := range map[string]struct {
		age  time.Duration
		want int
	}{"fresh": {-freshVote + time.Millisecond, 1}, "old": {time.Hour, 0}} {
		t.Run(name, func(t *testing.T) {
			r := receiverWithTurn(t)
			require.Equal(t, http.StatusOK, r.send("/v1/traces", vote, "Content-Type", asJSON).Code)
			reader, messages := r.openReader(), r.spansThenTicks(0)
			require.NoError(t, reader.marks.append(t.Context(), mark{Done: 3}, mark{}))
			now := time.Now().Add(-c.age)
			for i := range messages {
				messages[i].Time = now.Add(time.Duration(i-2) * time.Minute).UnixNano()
			}

			require.NoError(t, reader.process(t.Context(), messages))

			require.Len(t, r.stored(), c.want)
			require.Equal(t, c.want, strings.Count(r.payloads(), `"bot.feedback.given"`))
		})
	}
}

func TestCompleteTurnsAreStoredAfterSpanStreamIsDeleted(t *testing.T) {
	r := receiverWithTurn(t)
	reader, messages := r.openReader(), r.spansThenTicks(time.Minute)
	require.NoError(t, r.jetStream().DeleteStream(t.Context(), spanStream))

	require.NoError(t, reader.process(t.Context(), messages))

	require.Len(t, r.stored(), eventsPerTurn)
}

func TestReaderFindsSpanStreamThatAnotherReceiverCreates(t *testing.T) {
	t.Parallel()
	idle := newReceiver(t, Config{Chats: Chats{HumanTools: traces.HumanTools}})
	lookups, err := idle.nc.SubscribeSync("$JS.EVENT.ADVISORY.API")
	require.NoError(t, err)
	idle.run()
	for found := 0; found < 2; { // the permission check, then the lookup itself
		m, err := lookups.NextMsg(proctest.Patience)
		require.NoError(t, err)
		if strings.Contains(string(m.Data), "STREAM.INFO."+spanStream) {
			found++
		}
	}

	idle.again().sendTurn("shop")

	idle.awaitEvents(eventsPerTurn)
}

func TestReaderReplacesBrokenConsumer(t *testing.T) {
	t.Parallel()
	for name, breakConsumer := range map[string]func(context.Context, api.Stream, string) error{
		"deleted": func(ctx context.Context, s api.Stream, name string) error { return s.DeleteConsumer(ctx, name) },
		"delivers only heartbeats": func(ctx context.Context, s api.Stream, name string) error {
			_, err := s.PauseConsumer(ctx, name, time.Now().Add(time.Hour))
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := receiverWithTurn(t)
			r.run()
			r.awaitEvents(eventsPerTurn)
			stream, err := r.jetStream().Stream(t.Context(), spanStream)
			require.NoError(t, err)
			consumers := 0
			for name := range stream.ConsumerNames(t.Context()).Name() {
				require.NoError(t, breakConsumer(t.Context(), stream, name))
				consumers++
			}
			require.Positive(t, consumers)

			r.sendTurn("other-shop")

			r.awaitEvents(2 * eventsPerTurn)
		})
	}
}

func TestEvictedTracesAreCounted(t *testing.T) {
	r := newReceiver(t, Config{})

	newTurnAssembler(r.Handler.(*Receiver).server, nil).countEvictions(traces.Evictions{Finished: 3, Recent: 2})

	require.EqualValues(t, 3, r.metric("bot_exporter_receive_evicted_traces_total", `state="finished"`))
	require.EqualValues(t, 2, r.metric("bot_exporter_receive_evicted_traces_total", `state="recent"`))
}
