package jetstream

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// TickSubject returns the subject to publish ticks on (see [Source.Tick]). It replaces the
// wildcards in the first filter subject with "tick", so bot.events.> becomes bot.events.tick.
func TickSubject(subjects []string) string {
	if len(subjects) == 0 {
		subjects = []string{">"}
	}
	tokens := strings.Split(subjects[0], ".")
	for i, t := range tokens {
		if t == "*" || t == ">" {
			tokens[i] = "tick"
		}
	}
	return strings.Join(tokens, ".")
}

// Tick publishes a tick at every multiple of the interval until ctx is done. A tick is an empty
// message whose timestamp advances the exporter's clock (stream time), so that idle chats close
// even if no events arrive. If several exporters publish the same tick, the server deduplicates it
// within its duplicate window. No tick is published while a mapping is in effect. Tick may run
// concurrently with all other methods.
func (s *Source) Tick(ctx context.Context, every time.Duration) {
	for {
		next := time.Now().Truncate(every).Add(every)
		select {
		case <-ctx.Done():
			return
		case <-time.After(time.Until(next)):
		}
		s.tickOrWarn(ctx, next)
	}
}

// TickWhenQuiet is like [Source.Tick], but publishes a tick only after the stream has stored no
// message for a whole interval. The function lastStored returns when the newest message was stored,
// or false to hold ticks back.
func (s *Source) TickWhenQuiet(ctx context.Context, interval time.Duration, lastStored func() (time.Time, bool)) {
	whenQuiet(ctx, interval, lastStored, func() { s.tickOrWarn(ctx, time.Now()) })
}

// whenQuiet calls f whenever an interval has passed since lastStored. It always waits for one
// interval first, so that bots can resend their events after an outage before their chats time out.
func whenQuiet(ctx context.Context, interval time.Duration, lastStored func() (time.Time, bool), f func()) {
	wait := interval
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
		}
		wait = interval
		last, ok := lastStored()
		if !ok {
			continue
		}
		quiet := time.Since(last) // negative if the clock has been set back
		if quiet >= 0 && quiet < interval {
			wait = interval - quiet
			continue
		}
		f()
	}
}

func (s *Source) tickOrWarn(ctx context.Context, at time.Time) {
	if s.opts.MappingIsInEffect() { // the bots' subscribers would receive the tick
		return
	}
	if !s.nc.IsConnected() { // the disconnect has already been logged
		return
	}
	err := s.tick(ctx, at)
	if ctx.Err() == nil && s.tickFailure.Changed(err) {
		s.opts.Logger.Warn("failed to publish tick message; idle chats may close late if no events arrive", "err", err)
	}
}

func (s *Source) tick(ctx context.Context, at time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, s.timing.request)
	defer cancel()
	text := at.UTC().Format(time.RFC3339)
	subjects := s.opts.Subjects
	if current := s.latest.Load(); current != nil && s.hasOnlyKeptSubjects(&current.Config) {
		subjects = s.opts.Kept.Subjects
	}
	m := &nats.Msg{Subject: TickSubject(subjects), Header: nats.Header{event.TickHeader: {text}}}
	_, err := s.js.PublishMsg(ctx, m, jetstream.WithMsgID("tick "+s.opts.Stream+" "+text), jetstream.WithExpectStream(s.opts.Stream))
	if err != nil {
		return fmt.Errorf("publish to %s: %w", m.Subject, err)
	}
	return nil
}
