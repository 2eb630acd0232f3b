package publish

import (
	"context"
	"crypto/rand"
	"fmt"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// letters tell the stream which events were refused, so that exporters count them as rejected, and checks find them. However many
// requests come, there is one message a second for each reason, field and kind.
//
// Requests that nobody may send, or to where nothing is, leave no message: these may be anybody's.
type letters struct {
	mu      sync.Mutex
	refused map[event.Reject]uint64 // that are not stored yet

	// Only who stores them uses these.
	source  string
	sent    map[event.Reject]int
	unacked map[event.Reject]uint64 // counts of the dead letters that were sent but not acknowledged
}

const (
	lettersEvery = time.Second
	// letterTimeout is for the last ones, which a stop waits for.
	letterTimeout = 2 * time.Second
)

// Reject queues a dead letter for count events that were rejected for the same reason.
func (s *Publisher) Reject(why event.Reject, count uint64) { s.letters.add(why, count) }

func (l *letters) add(why event.Reject, times uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.refused == nil {
		l.refused = map[event.Reject]uint64{}
	}
	l.refused[why] += times
}

// RunDeadLetters stores letters until the context ends.
func (s *Publisher) RunDeadLetters(ctx context.Context) {
	for last := false; !last; {
		select {
		case <-time.After(lettersEvery):
		case <-ctx.Done():
		}
		last = ctx.Err() != nil
		patience, done := context.WithTimeout(context.WithoutCancel(ctx), letterTimeout)
		s.FlushDeadLetters(patience)
		done()
	}
}

// FlushDeadLetters stores a letter for each reason, field and kind. What cannot be stored is left for later.
func (s *Publisher) FlushDeadLetters(ctx context.Context) {
	l := &s.letters
	if l.source == "" {
		l.source, l.sent, l.unacked = "/receive/"+rand.Text(), map[event.Reject]int{}, map[event.Reject]uint64{}
	}
	// A dead letter may be stored although its acknowledgement never arrives. It is therefore retried with the same ID and the same count,
	// and later rejections wait for the next one. Otherwise deduplication would discard them.
	send := func(why event.Reject, times uint64) {
		l.unacked[why] = times
		if s.tell(ctx, why, times, fmt.Sprintf("%v %s %d", &why, why.Kind, l.sent[why])) == nil {
			delete(l.unacked, why)
			l.sent[why]++
		}
	}
	for why, times := range l.unacked {
		send(why, times)
	}
	l.mu.Lock()
	refused := l.refused
	l.refused = nil
	l.mu.Unlock()
	for why, times := range refused {
		if _, waiting := l.unacked[why]; waiting {
			l.add(why, times)
		} else {
			send(why, times)
		}
	}
}

func (s *Publisher) tell(ctx context.Context, why event.Reject, times uint64, id string) error {
	why.Refused = times
	payload, err := why.DeadLetter(s.letters.source, id)
	if err != nil {
		return err
	}
	m := nats.NewMsg(s.subject + ".dead.receive." + event.Token(id))
	m.Data = payload
	m.Header.Set(nats.MsgIdHdr, s.letters.source+" "+id)
	_, err = s.js.PublishMsg(ctx, m)
	return err
}
