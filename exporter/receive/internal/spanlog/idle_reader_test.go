package spanlog

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestIdleReaderTicksWhenATurnIsDueAndNoticesAStall(t *testing.T) {
	r := receiverWithTurn(t)
	reader := r.openReader()
	require.NoError(t, reader.process(t.Context(), r.Messages(spanStream)))
	at, ok := reader.tickTime()
	require.True(t, ok)
	require.Equal(t, turns.GracePeriod, at.Sub(reader.lastReadAt))

	idleWithDueTurn := func() error {
		reader.lastReadAt = time.Now().Add(-time.Minute)
		reader.lastTickAt = time.Time{}
		return reader.idle(t.Context())
	}
	require.NoError(t, idleWithDueTurn())
	require.False(t, reader.unmarked)
	at, _ = reader.tickTime()
	require.Equal(t, retryDelay, at.Sub(reader.lastTickAt))

	require.NoError(t, idleWithDueTurn(), "the mark may still be on its way")
	require.NotZero(t, reader.behindSince)
	reader.behindSince = reader.behindSince.Add(-idleCheck)
	require.ErrorIs(t, idleWithDueTurn(), errStalled)
	messages := r.Messages(spanStream)
	require.Len(t, messages, 2)
	require.JSONEq(t, `{"done": 1, "from": 1}`, string(messages[1].Data))

	require.NoError(t, reader.process(t.Context(), messages[1:]))
	require.Zero(t, reader.behindSince)
	require.Zero(t, reader.lastTickAt)
}

func TestWaitsGrowBetweenMessagesAndAreReportedOncePerSecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var longest []time.Duration
		store := &Store{host: Host{Waiting: func(w map[string]turns.Wait) { longest = append(longest, w["shop"].Longest) }}}
		reader := newSpanReader(store)
		reader.turns = newTurnAssembler(store)
		reader.reportWaits()
		reader.turns.add(&stream.Message{Seq: 1, Time: 7e9, Subject: "bot.spans", Data: span.Pack(turnSpans(t)[1:])}, &output{}, 0)
		reader.lastReadAt = time.Now()
		for _, pause := range []time.Duration{9 * time.Second, time.Second - 1, 1} {
			time.Sleep(pause)
			reader.reportWaits()
		}
		require.Equal(t, []time.Duration{9 * time.Second, 10 * time.Second}, longest)
	})
}

func TestShutdownGraceStartsWhenTheParentEnds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		start := time.Now()
		parent, stop := context.WithTimeout(t.Context(), time.Minute)
		defer stop()
		ctx, cancel := withGrace(parent, 5*time.Second)
		defer cancel()
		<-ctx.Done()
		require.Equal(t, 65*time.Second, time.Since(start))
	})
}
