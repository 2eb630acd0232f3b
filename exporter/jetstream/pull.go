package jetstream

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

const (
	pullBatch    = 8192      // messages per pull request, unless the server allows fewer
	pullBytes    = 8 << 20   // bytes per pull request, unless a single message needs more
	maxPullBytes = 256 << 20 // upper bound for a request that was enlarged to fit a message

	// listPullBytes replaces pullBytes for each stream of a list. The streams share one connection, on which their requests and
	// heartbeats wait behind the other streams' messages.
	listPullBytes = 256 << 10

	maxInFlight = 2 // number of concurrent pull requests; with two, the server can serve one while the other is in transit
	// channelSize is the capacity of the channel that receives messages from NATS, which must never
	// overflow. It has room for the messages of all requests in flight and of one more request,
	// which may have ended without a status message. The rest is for heartbeats and status
	// messages.
	channelSize = (maxInFlight+1)*pullBatch + 256
)

// After any of these errors, the source must be opened again.
var (
	ErrConnectionLost = errors.New("connection to NATS lost")
	ErrConsumerGone   = errors.New("NATS consumer is no longer available")
	ErrSilence        = errors.New("received no messages or heartbeats from the NATS consumer")
	ErrOrder          = errors.New("messages are missing or out of order")
)

// puller fetches messages from one consumer. It is not safe for concurrent use.
//
// It replaces the consumers of the NATS client library, for two reasons.
//
// First, the library treats any message with an empty payload and status headers as a status
// message from the server. A stored message with the headers "Status: 409" and "Description:
// Consumer Deleted" would end the consumer and each of its successors, so any publisher could stop
// all counting. The puller recognizes real status messages by their missing reply subject.
//
// Second, the library's ordered consumer silently recreates itself after a gap, a lost connection
// or a lost consumer, even if the stream was replaced in the meantime. Here, each of these makes
// Next fail, and Open verifies the stream before reading continues. The package also chooses the
// consumer names, so that a new process can delete the consumer of a killed one.
//
// This design costs up to 10% more CPU time per message.
type puller struct {
	nc           *nats.Conn
	timing       timing
	sub          *nats.Subscription
	ch           chan *nats.Msg
	disconnected chan nats.Status // signals that the connection broke
	idle         *time.Timer
	inbox        string
	api          API
	stream       string
	consumer     string
	filter       []string // subject filter to apply on the client; empty if there is none or the server applies it
	batchSize    int      // messages per pull request
	isListed     bool     // whether the stream is one of a list

	prefix      string // common prefix of the messages' reply subjects
	consumerSeq uint64
	lastSeq     uint64 // stream sequence number of the last message
	pending     uint64

	inFlight   [maxInFlight]pullRequest
	batchBytes int    // size of the messages collected so far in the current call to next
	credit     credit // how much the server may still send for the requests in flight
	lastID     uint64
	minBytes   int   // lower bound for a request's byte limit; raised when a message did not fit
	err        error // sticky error that all later calls return
}

type credit struct{ messages, bytes int }

// pullRequest is a request for messages that the server has not finished yet. Its ID is the last
// token of its reply subject, so that a status message can be matched to the request. The ID 0
// marks an unused entry in puller.inFlight.
type pullRequest struct {
	id      uint64
	bytes   int
	expires time.Time
}

func (p *puller) next(ctx context.Context) (stream.Batch, error) {
	if err := ctx.Err(); err != nil {
		return stream.Batch{}, err
	}
	return p.collect(ctx)
}

// poll is like next, but returns an empty batch instead of waiting.
func (p *puller) poll() (stream.Batch, error) {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	b, err := p.collect(ctx)
	if errors.Is(err, context.Canceled) {
		return b, nil
	}
	return b, err
}

func (p *puller) collect(ctx context.Context) (stream.Batch, error) {
	var b stream.Batch
	p.batchBytes = 0
	p.sendRequests()
	for p.err == nil && len(b.Messages) < maxBatch && p.batchBytes < maxBatchBytes {
		select {
		case m := <-p.ch:
			p.handleMessage(m, &b)
			continue
		default:
		}
		if len(b.Messages) > 0 {
			break
		}
		p.idle.Reset(p.timing.silence())
		select {
		case m := <-p.ch:
			p.handleMessage(m, &b)
		case <-ctx.Done():
			return stream.Batch{}, ctx.Err()
		case <-p.disconnected:
			p.err = ErrConnectionLost
		case <-p.idle.C:
			p.err = ErrSilence
		}
	}
	if len(b.Messages) == 0 {
		return stream.Batch{}, p.err
	}
	b.Pending = p.pending
	return b, nil
}

// handleMessage adds a message to the batch, or handles it as a status message.
func (p *puller) handleMessage(m *nats.Msg, b *stream.Batch) {
	if m.Reply == "" {
		p.handleStatus(m)
		return
	}
	numbers, ok := strings.CutPrefix(m.Reply, p.prefix)
	if p.prefix == "" || !ok {
		p.prefix = deliveryPrefix(m.Reply)
		if p.prefix == "" {
			p.err = fmt.Errorf("%w: unknown reply subject format %q", ErrOrder, m.Reply)
			return
		}
		numbers = m.Reply[len(p.prefix):]
	}
	d, ok := parseDelivery(numbers)
	switch {
	case !ok:
		p.err = fmt.Errorf("%w: unknown reply subject format %q", ErrOrder, m.Reply)
		return
	case d.consumerSeq != p.consumerSeq+1:
		p.err = fmt.Errorf("%w: received consumer sequence %d after %d", ErrOrder, d.consumerSeq, p.consumerSeq)
		return
	case d.streamSeq <= p.lastSeq:
		p.err = fmt.Errorf("%w: received stream sequence %d after %d", ErrOrder, d.streamSeq, p.lastSeq)
		return
	}
	p.consumerSeq = d.consumerSeq
	p.lastSeq = d.streamSeq
	p.pending = d.pending
	p.batchBytes += m.Size()
	p.spend(1, m.Size())
	if b.Messages == nil {
		b.Messages = make([]stream.Message, 0, min(maxBatch, len(p.ch)+1))
	}
	_, skip := m.Header["Nats-Schedule"] // the server stores a scheduled message again when it is due
	if len(m.Data) == 0 && !skip {
		_, skip = m.Header["Nats-Marker-Reason"] // a delete marker, which the server writes without a payload
	}
	b.Messages = append(b.Messages, stream.Message{
		Seq: d.streamSeq, Subject: m.Subject, Time: d.time, Header: m.Header, Data: m.Data,
		Skip: skip || !matches(p.filter, m.Subject),
	})
}

// handleStatus handles a status message about a pull request.
func (p *puller) handleStatus(m *nats.Msg) {
	code := m.Header.Get("Status")
	text := m.Header.Get("Description")
	switch code {
	case "": // a message without a status code is not from JetStream, so ignore it
	case "100":
		p.handleHeartbeat(m)
	case "404", "408": // no messages, or the request expired
		p.endRequest(m)
	case "409":
		if !strings.HasPrefix(text, "Batch Completed") && !strings.HasPrefix(text, "Message Size Exceeds MaxBytes") {
			// The consumer was deleted, the leader changed, or the server is shutting down.
			p.err = fmt.Errorf("%w: %s", ErrConsumerGone, text)
		}
		p.endRequest(m)
	case "503":
		p.err = fmt.Errorf("%w: no NATS server responded to the pull request", ErrConsumerGone)
	default:
		p.err = fmt.Errorf("%w: the server responded with %s %s", ErrConsumerGone, code, text)
	}
	p.sendRequests()
}

// handleHeartbeat detects lost messages by comparing the heartbeat's consumer sequence number with
// the last message received. Without this check, a loss just before an idle period would go
// unnoticed until the next message. It also discards overdue pull requests.
func (p *puller) handleHeartbeat(m *nats.Msg) {
	if v := m.Header.Get("Nats-Last-Consumer"); v != "" && v != strconv.FormatUint(p.consumerSeq, 10) {
		p.err = fmt.Errorf("%w: the server has sent consumer sequence %s, but the last sequence received is %d", ErrOrder, v, p.consumerSeq)
		return
	}
	now := time.Now()
	for i := range p.inFlight {
		// Forget a pull request that should have expired by now, so that it is replaced. Either the
		// request or the server's final status message got lost.
		if r := &p.inFlight[i]; r.id != 0 && now.After(r.expires.Add(p.timing.heartbeat)) {
			*r = pullRequest{}
		}
	}
}

// endRequest handles a status message that ends a pull request. It removes the request from
// p.inFlight, so that a new request can be sent.
func (p *puller) endRequest(m *nats.Msg) {
	id, err := strconv.ParseUint(m.Subject[strings.LastIndexByte(m.Subject, '.')+1:], 10, 64)
	if err != nil {
		return
	}
	messagesLeft, _ := strconv.Atoi(m.Header.Get("Nats-Pending-Messages")) // 0 if the header is missing
	bytesLeft, _ := strconv.Atoi(m.Header.Get("Nats-Pending-Bytes"))
	for i := range p.inFlight {
		r := &p.inFlight[i]
		if r.id != id {
			continue
		}
		// If the next message alone exceeded the request's byte limit, double the limit for later
		// requests. Otherwise they would fail forever.
		if bytesLeft >= r.bytes && strings.HasPrefix(m.Header.Get("Description"), "Message Size") {
			p.minBytes = min(2*r.bytes, maxPullBytes)
		}
		*r = pullRequest{}
		p.spend(messagesLeft, bytesLeft)
	}
}

// spend subtracts from p.credit. When the messages or the bytes are used up, spend treats all pull
// requests as ended and sends new requests. This is necessary because the server sends no status
// message if a request's byte limit is reached exactly, which is likely with messages of equal
// size. NATS 2.9 also sends no status message when a request has received all its messages.
func (p *puller) spend(messages, bytes int) {
	p.credit.messages -= messages
	p.credit.bytes -= bytes
	if p.credit.messages > 0 && p.credit.bytes > 0 {
		return
	}
	p.inFlight = [maxInFlight]pullRequest{}
	p.sendRequests()
}

// sendRequests sends new pull requests until maxInFlight requests are outstanding.
func (p *puller) sendRequests() {
	if p.inFlight == [maxInFlight]pullRequest{} {
		p.credit = credit{}
	}
	for i := range p.inFlight {
		if p.err != nil || p.inFlight[i].id != 0 {
			continue
		}
		batch := p.batchSize
		if p.lastID == 0 {
			batch = (batch + 1) / 2 // stagger the two requests so that they do not end together
		}
		p.lastID++
		expiry := p.nextExpiry()
		r := pullRequest{id: p.lastID, bytes: p.nextBytes(), expires: time.Now().Add(expiry)}
		body := fmt.Appendf(nil, `{"batch":%d,"max_bytes":%d,"expires":%d,"idle_heartbeat":%d}`,
			batch, r.bytes, expiry, p.timing.heartbeat)
		subject := p.api.subject("CONSUMER.MSG.NEXT." + p.stream + "." + p.consumer)
		if err := p.nc.PublishRequest(subject, p.inbox+"."+strconv.FormatUint(r.id, 10), body); err != nil {
			p.err = fmt.Errorf("%w: %w", ErrConnectionLost, err)
			return
		}
		p.inFlight[i] = r
		p.credit.messages += batch
		p.credit.bytes += r.bytes
	}
}

// nextBytes returns the byte limit of the next pull request.
func (p *puller) nextBytes() int {
	if p.isListed {
		return max(listPullBytes, p.minBytes)
	}
	// The server's maximum payload can change on every reconnect, so it is read each time.
	return max(pullBytes, 2*int(p.nc.MaxPayload()), p.minBytes)
}

// nextExpiry returns the lifetime of the next pull request. A list renews its requests only once per round, so they must expire at
// different times. Otherwise, the server could delete a message while no request is open.
func (p *puller) nextExpiry() time.Duration {
	expiry := p.timing.expiry
	for _, r := range p.inFlight {
		if p.isListed && r.id != 0 {
			expiry = max(expiry, time.Until(r.expires)+p.timing.expiry/2)
		}
	}
	return expiry
}

// stop unsubscribes and drops any buffered messages.
func (p *puller) stop() {
	p.idle.Stop()
	p.sub.Unsubscribe() //nolint:errcheck // fails only if the connection is closed, which also ends the subscription
	if p.disconnected != nil {
		p.nc.RemoveStatusListener(p.disconnected)
	}
}

// abandon stops the puller and deletes the consumer without waiting. If the deletion fails, the
// consumer expires through inactivity.
func (p *puller) abandon() {
	p.stop()
	p.api.deleteConsumerAsync(p.nc, p.stream, p.consumer)
}
