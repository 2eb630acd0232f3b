package publish

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/util/bounded"
)

const (
	// announceInterval is how often a receiver repeats the announcement for a bot.
	announceInterval = 30 * time.Second
	// peerTimeout is how long an announcement is valid. It allows for the batching and retries of senders.
	peerTimeout = 3 * announceInterval
	// maxPeerEntries limits each table in [Peers].
	maxPeerEntries = 10_000
	// noStream is not a valid stream name, so JetStream stores no message that expects it.
	noStream = "*"
)

// Peers finds out whether other receivers get LLM calls of the same bots. It is safe for concurrent use.
//
// A receiver's NATS user may be allowed only to publish events and to subscribe to its inbox, so receivers
// cannot write to each other. An announcement is therefore a tick that JetStream answers without storing it.
// All receivers subscribe to its reply subject, which identifies the bot and the sender.
type Peers struct {
	nc      *nats.Conn
	subject string // prefix of the event subjects
	inbox   string // prefix of the reply subjects, which end in BOT-SENDER
	id      string
	now     func() time.Time

	mu          sync.Mutex
	announcedAt bounded.Map[string, time.Time] // by the hash of the bot
	heardAt     bounded.Map[string, time.Time] // by the hash of the bot
	known       bounded.Map[string, bool]      // by reply subject
}

// newPeers listens to the receivers that use the same subject prefix and inbox prefix, until nc is closed.
func newPeers(nc *nats.Conn, subject string, now func() time.Time) (*Peers, error) {
	inbox := nats.InboxPrefix
	if nc.Opts.InboxPrefix != "" {
		inbox = nc.Opts.InboxPrefix + "."
	}
	p := &Peers{nc: nc, subject: subject, inbox: inbox + "receivers-" + hashToken(subject) + ".", id: rand.Text(), now: now}
	if _, err := nc.Subscribe(p.inbox+"*", p.handleAnnouncement); err != nil {
		return nil, err
	}
	return p, nil
}

// hashToken returns a hash of the name that is valid in a subject.
func hashToken(name string) string {
	sum := sha256.Sum256([]byte(name))
	return hex.EncodeToString(sum[:8])
}

// AnnounceCalls tells the other receivers that this receiver gets LLM calls of the bot. It waits for no reply.
func (p *Peers) AnnounceCalls(bot string) {
	key := hashToken(bot)
	if !p.startAnnouncement(key) {
		return
	}
	// A lost announcement is repeated later, and the request's events report a broken connection.
	_ = p.nc.PublishMsg(&nats.Msg{
		Subject: tracesummary.Subject(p.subject, bot),
		Reply:   p.inbox + key + "-" + p.id,
		Header:  nats.Header{event.TickHeader: {"receiver"}, nats.ExpectedStreamHdr: {noStream}},
	})
}

// startAnnouncement reports whether an announcement is due, and if so, records it.
func (p *Peers) startAnnouncement(key string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.now()
	if now.Sub(p.announcedAt.Peek(key)) < announceInterval {
		return false
	}
	p.announcedAt.Put(key, now, maxPeerEntries)
	return true
}

func (p *Peers) handleAnnouncement(m *nats.Msg) {
	key, sender, _ := strings.Cut(strings.TrimPrefix(m.Subject, p.inbox), "-")
	if sender == p.id {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.known.Peek(m.Subject) { // a new receiver has missed the last announcement
		p.announcedAt.Delete(key)
	}
	p.known.Put(m.Subject, true, maxPeerEntries)
	p.heardAt.Put(key, p.now(), maxPeerEntries)
}

// HadCalls reports whether another receiver may have received LLM calls of the bot within the given time.
func (p *Peers) HadCalls(bot string, within time.Duration) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	heardAt, ok := p.heardAt.Get(hashToken(bot))
	return ok && p.now().Sub(heardAt)-peerTimeout < within
}
