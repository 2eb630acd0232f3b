package publish

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// A server that syncs always brings each message to disk before it takes the next. So what waits, of all requests, goes to it as an
// atomic batch of JetStream (allow_atomic of the stream). The server stores that in files of its own, then in the stream, and
// acknowledges it once both are on disk, which takes as long as about 16 single messages. Where the server does not wait for the disk,
// batches are slower. It does not tell, so both ways are compared now and then. JetStream's fast batches (allow_batched) would save
// nothing, as the server syncs each of their messages.
const (
	// minTogether is how many messages are faster together, where the server syncs always.
	minTogether = 16
	// maxTogether is how many messages of all requests go together. Others wait for them. A server takes 1000.
	maxTogether = 500
	// maxCompared is how many messages go one by one for a comparison, unless a request has more. A slow disk takes its time.
	maxCompared = 100
	// maxTogetherSize is how many bytes they have, unless one has more. The server holds them in memory.
	maxTogetherSize = 1 << 20
	// comparedFor is how long a comparison holds.
	comparedFor = 30 * time.Second
)

// gathering is what waits to be stored together.
type gathering struct {
	parts   []*part
	passing bool          // somebody passes them on
	better  bool          // than one by one, by the last comparison
	compare time.Time     // when the next one is due
	alone   time.Duration // that a message took one by one, once the comparison has come so far
}

// part is what one request stores at a time.
type part struct {
	ctx      context.Context // of the request
	messages []*nats.Msg
	size     int // bytes
	done     chan struct{}

	// The result, once it is done.
	never []*nats.Msg
	err   error
}

// Publish returns once JetStream has stored all messages but those that it will never take, which it returns. After an error it may
// have stored some: they have the same ids when they come again.
func (s *Publisher) Publish(ctx context.Context, messages iter.Seq[*nats.Msg]) (never []*nats.Msg, err error) {
	s.mu.Lock()
	gather := s.better || !time.Now().Before(s.compare)
	s.mu.Unlock()
	if !gather {
		return s.each(ctx, messages)
	}
	p, stored := &part{ctx: ctx}, 0
	next := func() error {
		s.join(p)
		never, err = append(never, p.never...), failedAfter(stored, p.err)
		p, stored = &part{ctx: ctx}, stored+len(p.messages)
		return err
	}
	for m := range messages {
		if len(p.messages) == maxTogether || len(p.messages) > 0 && p.size+len(m.Data) > maxTogetherSize {
			if err := next(); err != nil {
				return never, err
			}
		}
		p.messages, p.size = append(p.messages, m), p.size+len(m.Data)
	}
	err = next()
	return never, err
}

// join has a part stored, with those of others.
func (s *Publisher) join(p *part) {
	s.mu.Lock()
	if !s.better && !s.passing && len(p.messages) < minTogether && s.underWay < minTogether { // too few to compare
		s.mu.Unlock()
		p.never, p.err = s.each(p.ctx, slices.Values(p.messages))
		return
	}
	shared := *p // a request that is given up leaves its own behind
	shared.done = make(chan struct{})
	s.parts = append(s.parts, &shared)
	if !s.passing {
		s.passing = true
		go s.pass()
	}
	s.mu.Unlock()
	select {
	case <-shared.done:
		p.never, p.err = shared.never, shared.err
	case <-p.ctx.Done():
		p.err = p.ctx.Err()
		s.mu.Lock()
		s.parts = slices.DeleteFunc(s.parts, func(waiting *part) bool { return waiting == &shared })
		s.mu.Unlock()
	}
}

// pass stores all that waits. Meanwhile more comes, which goes together next.
func (s *Publisher) pass() {
	for {
		s.mu.Lock()
		due := !time.Now().Before(s.compare)
		most := maxTogether
		if due && s.alone == 0 {
			most = maxCompared
		}
		parts, n := s.take(most)
		if len(parts) == 0 {
			s.passing = false
			s.mu.Unlock()
			return
		}
		enough := n >= minTogether
		compare := enough && due && s.underWay == 0
		together := enough && s.better
		if compare {
			together = s.alone > 0
		}
		s.mu.Unlock()

		begin := time.Now()
		var err error
		if together {
			err = s.together(parts)
		} else {
			err = s.alongside(parts)
		}
		took := time.Since(begin)
		if compare || together && err != nil {
			s.compared(together, took/time.Duration(n), err)
		}
		if together {
			time.Sleep(took / 8) // who was answered sends more at once, and another batch would cost as much as this one
		}
	}
}

// take returns the next parts and how many messages they have. The lock is held.
func (s *Publisher) take(most int) (parts []*part, n int) {
	size := 0
	for _, p := range s.parts {
		if n > 0 && (n+len(p.messages) > most || size+p.size > maxTogetherSize) {
			break
		}
		parts, n, size = append(parts, p), n+len(p.messages), size+p.size
	}
	s.parts = slices.Delete(s.parts, 0, len(parts))
	return parts, n
}

// compared notes how long a message took.
func (s *Publisher) compared(together bool, took time.Duration, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case err != nil && (!together || errors.Is(err, errDuplicate) || errors.Is(err, errUnknown) || errors.Is(err, nats.ErrDisconnected)):
		return // this says nothing
	case !together:
		s.alone = took
		return
	}
	s.better = err == nil && took < s.alone*2/3 // where both take about as long, a batch delays single events
	s.alone, s.compare = 0, time.Now().Add(comparedFor)
}

// alongside stores each message of the parts by itself.
func (s *Publisher) alongside(parts []*part) error {
	var all sync.WaitGroup
	for _, p := range parts {
		all.Go(func() {
			p.never, p.err = s.each(p.ctx, slices.Values(p.messages))
			close(p.done)
		})
	}
	all.Wait()
	for _, p := range parts {
		if p.err != nil {
			return p.err
		}
	}
	return nil
}

// together stores the parts as a batch. The server takes none in which a message is too large or came before, and an old one knows no
// batches: then each message goes alone, with the same id. The error says why.
func (s *Publisher) together(parts []*part) error {
	n := 0
	for _, p := range parts {
		n += len(p.messages)
	}
	if n < minTogether {
		return s.alongside(parts)
	}
	err := s.batch(parts)
	switch half := len(parts) / 2; {
	case errors.Is(err, errDuplicate) && half > 0: // one request that is sent again costs the others little
		_, _ = s.together(parts[:half]), s.together(parts[half:])
	case err != nil && !errors.Is(err, errUnknown):
		_ = s.alongside(parts)
	default:
		for _, p := range parts {
			if err != nil {
				p.err = s.explained(err)
			}
			close(p.done)
		}
	}
	return err
}

var (
	errDuplicate = &jetstream.APIError{ErrorCode: 10201} // other errors of this code are the same
	errNoBatch   = errors.New("the server knows no batches")
	errUnknown   = errors.New("the server has not answered")
)

// batch stores messages as an atomic batch. After errUnknown some may be stored, and after errNoBatch. After other errors none is.
func (s *Publisher) batch(parts []*part) error {
	nc := s.js.Conn()
	lost := nc.StatusChanged(nats.RECONNECTING, nats.CLOSED)
	defer nc.RemoveStatusListener(lost)
	if !nc.IsConnected() {
		return nats.ErrDisconnected
	}
	ctx, cancel := context.WithTimeout(context.Background(), AckTimeout)
	defer cancel()
	go func() {
		if _, ok := <-lost; ok {
			cancel()
		}
	}()
	var kinds messageKinds
	for _, p := range parts {
		if len(p.messages) > 0 { // the messages of a part are of one kind
			kinds |= s.kindOf(p.messages[0])
		}
	}
	if err := s.targets.allowBatch(ctx, kinds); err != nil {
		return err
	}
	id := strconv.FormatUint(uint64(rand.Uint32()), 36)
	name := []string{id}
	var last *nats.Msg
	i := 0
	for _, p := range parts {
		for _, m := range p.messages {
			if last != nil {
				if err := nc.PublishMsg(last); err != nil {
					return err
				}
			}
			i++
			last = &nats.Msg{Subject: m.Subject, Header: maps.Clone(m.Header), Data: m.Data} // m may go again
			last.Header["Nats-Batch-Id"] = name
			last.Header["Nats-Batch-Sequence"] = []string{strconv.Itoa(i)}
		}
	}
	last.Header["Nats-Batch-Commit"] = []string{"1"}
	answer, err := nc.RequestMsgWithContext(ctx, last)
	switch {
	case errors.Is(err, context.Canceled):
		return fmt.Errorf("%w: %w", errUnknown, nats.ErrDisconnected)
	case errors.Is(err, context.DeadlineExceeded):
		return fmt.Errorf("%w: %w", errUnknown, err)
	case err != nil:
		return err
	}
	var ack struct {
		Stream string              `json:"stream"`
		Batch  string              `json:"batch"`
		Error  *jetstream.APIError `json:"error"`
	}
	switch err := json.Unmarshal(answer.Data, &ack); {
	case err != nil:
		return err
	case ack.Error != nil:
		return ack.Error
	case ack.Batch != id:
		return errNoBatch
	}
	s.targets.add(ack.Stream, kinds)
	return nil
}
