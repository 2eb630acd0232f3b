package publish

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// maxInFlight limits the number of unacknowledged single messages across all requests. This bounds
// latency if the server syncs each message separately. A new event waits for at most 256
// messages: those in flight, and one from each request that is queued ahead of it.
const maxInFlight = 256 - MaxCallers

// pipeline tracks the single messages that await their acknowledgement. It replaces the NATS
// client's PublishMsgAsync, which allocates a future and two channels for each message and decodes
// each acknowledgement as JSON.
type pipeline struct {
	inbox     string            // prefix of the reply subjects, which end in the key of inFlight
	slots     chan struct{}     // semaphore for the messages in flight; waiters are served in order
	plainAcks map[string]string // stream names by the text before the sequence number; only handleAck uses it

	// Publisher.mu guards the following fields.
	inFlight map[uint64]flight
	lastKey  uint64
	ackTimer *time.Timer // fails all messages in flight after AckTimeout without progress
}

// flight is a message that awaits its acknowledgement.
type flight struct {
	*call
	index   int // of the message in the call
	retries int
}

// call is the state of one call of publishEach. Publisher.mu guards it.
type call struct {
	messages []*nats.Msg
	outcomes []error // for each message sent so far: nil, errPending or the reason why it failed
	pending  int
	failed   bool          // whether a message has failed for a reason other than its size
	drained  chan struct{} // if set, it is closed when no message is pending
}

var errPending = errors.New("not acknowledged yet")

func (p *Publisher) startPipeline() error {
	p.pipeline = pipeline{
		inbox: p.nc.NewInbox() + ".", slots: make(chan struct{}, maxInFlight), plainAcks: map[string]string{}, inFlight: map[uint64]flight{},
		ackTimer: time.AfterFunc(AckTimeout, func() { p.failAll(context.DeadlineExceeded) }),
	}
	p.ackTimer.Stop()
	lost := p.nc.StatusChanged(nats.RECONNECTING, nats.CLOSED)
	if _, err := p.nc.Subscribe(p.inbox+"*", p.handleAck); err != nil {
		return err
	}
	go func() {
		for !p.nc.IsClosed() {
			<-lost
			p.failAll(nats.ErrDisconnected)
		}
	}()
	return nil
}

// Idle reports whether the Publisher has no single messages in flight. It does not consider atomic
// batches.
func (p *Publisher) Idle() bool { return len(p.slots) == 0 }

// publishEach publishes a chunk as single messages, and waits for their acknowledgements.
func (p *Publisher) publishEach(from *chunk) (r result) {
	c := &call{messages: from.messages, outcomes: make([]error, 0, len(from.messages))}
	drained := make(chan struct{})
	for range c.messages {
		if !p.acquire(from.ctx) || !p.sendNext(c) {
			break
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if c.pending > 0 {
		c.drained = drained
		p.mu.Unlock()
		select {
		case <-drained:
		case <-from.ctx.Done():
		}
		p.mu.Lock()
	}
	for i, m := range c.messages {
		switch {
		case i == len(c.outcomes) || errors.Is(c.outcomes[i], errPending):
			r.err = from.ctx.Err()
			return r
		case c.outcomes[i] == nil:
		case isTooLarge(c.outcomes[i]):
			r.oversized = append(r.oversized, m)
		default:
			r.err = p.explain(c.outcomes[i])
			return r
		}
		r.settled++
	}
	return r
}

// acquire waits for a slot for one message, and reports whether it got the slot before ctx ended.
func (p *Publisher) acquire(ctx context.Context) bool {
	select {
	case p.slots <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// sendNext uses an acquired slot to send the next message of a call. If the call has already
// failed, it frees the slot and returns false.
func (p *Publisher) sendNext(c *call) bool {
	p.mu.Lock()
	if c.failed {
		p.mu.Unlock()
		<-p.slots
		return false
	}
	p.lastKey++
	key := p.lastKey
	index := len(c.outcomes)
	c.outcomes = append(c.outcomes, errPending)
	c.pending++
	p.inFlight[key] = flight{call: c, index: index}
	if len(p.inFlight) == 1 {
		p.ackTimer.Reset(AckTimeout)
	}
	p.mu.Unlock()
	p.send(key, c.messages[index])
	return true
}

func (p *Publisher) send(key uint64, m *nats.Msg) {
	var buffer [16]byte
	reply := p.inbox + string(strconv.AppendUint(buffer[:0], key, 16))
	if err := p.nc.PublishMsg(&nats.Msg{Subject: m.Subject, Reply: reply, Header: m.Header, Data: m.Data}); err != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.settle(key, err)
	}
}

// handleAck processes the server's reply to a single message.
func (p *Publisher) handleAck(reply *nats.Msg) {
	key, _ := strconv.ParseUint(reply.Subject[len(p.inbox):], 16, 64) // no message has the key 0
	// Nearly every reply is {"stream":"NAME","seq":NUMBER}, so the text before the number is decoded only once.
	prefix := bytes.TrimRight(reply.Data, "0123456789}")
	ack := pubAck{Stream: p.plainAcks[string(prefix)]}
	var err error
	if ack.Stream == "" {
		ack, err = decodeAck(reply)
		if err == nil && !ack.Duplicate && bytes.HasSuffix(prefix, []byte(`"seq":`)) {
			p.plainAcks[string(prefix)] = ack.Stream
		}
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	f, ok := p.inFlight[key]
	if !ok {
		return
	}
	switch m := f.messages[f.index]; {
	case err == nil:
		p.queueOf(m).rule.addStream(ack.Stream)
		if !ack.Duplicate {
			break
		}
		if kind, lost := p.ids.isCollision(m); lost {
			p.deadLetters.add(event.Reject{Reason: event.InvalidValue, Kind: kind, Field: "id"}, 1)
		}
	case errors.Is(err, nats.ErrNoResponders) && f.retries < api.DefaultPubRetryAttempts: // the stream may be electing a leader
		f.retries++
		p.inFlight[key] = f
		time.AfterFunc(api.DefaultPubRetryWait, func() { p.resend(key) })
		return
	}
	p.settle(key, err)
}

// resend sends a message again, unless it has failed in the meantime.
func (p *Publisher) resend(key uint64) {
	p.mu.Lock()
	f, ok := p.inFlight[key]
	p.mu.Unlock()
	if ok {
		p.send(key, f.messages[f.index])
	}
}

// pubAck is JetStream's reply to a single message or a batch.
type pubAck struct {
	Stream    string        `json:"stream"`
	Duplicate bool          `json:"duplicate"`
	Batch     string        `json:"batch"`
	Error     *api.APIError `json:"error"`
}

// decodeAck returns the acknowledgement or the error in a reply from JetStream.
func decodeAck(reply *nats.Msg) (ack pubAck, err error) {
	switch err := json.Unmarshal(reply.Data, &ack); {
	case len(reply.Data) == 0 && reply.Header.Get("Status") == "503":
		return ack, nats.ErrNoResponders
	case ack.Error != nil:
		return ack, ack.Error
	case err != nil || ack.Stream == "":
		return ack, api.ErrInvalidJSAck
	}
	return ack, nil
}

func (p *Publisher) failAll(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for key := range p.inFlight {
		p.settle(key, err)
	}
}

// settle records the outcome of a message and frees its slot, if the message is still in flight. The
// caller must hold p.mu.
func (p *Publisher) settle(key uint64, err error) {
	f, ok := p.inFlight[key]
	if !ok {
		return
	}
	delete(p.inFlight, key)
	if len(p.inFlight) == 0 {
		p.ackTimer.Stop()
	} else {
		p.ackTimer.Reset(AckTimeout)
	}
	<-p.slots
	p.recordForReady(f.messages[f.index], err)
	f.outcomes[f.index] = err
	if err != nil && !isTooLarge(err) {
		f.failed = true
	}
	f.pending--
	if f.pending == 0 && f.drained != nil {
		close(f.drained)
	}
}
