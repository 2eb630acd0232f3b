package spanlog

import (
	"cmp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// Config configures how chat events are derived from traces. A service opts in by setting the
// resource attribute bot.chats=true, or by being listed in Bots.
type Config struct {
	Conn          *nats.Conn // a dedicated connection, so that reading spans does not delay requests; nil disables chats
	API           jetstream.API
	EventStream   string   // name of the event stream; the span stream is named EventStream + "_SPANS"
	Bots          []string // bots that are opted in even without bot.chats=true
	HandoverTools []string // names of the tools whose calls count as handover requests
	Failed        *jetstream.LastError

	// MaxPast and MaxFuture are the exporter's limits on event times. Turns outside them are shifted
	// to the present. If MaxPast is 0, no turn is shifted.
	MaxPast, MaxFuture time.Duration
}

// spanStreamBytes is the span stream's size limit. It applies only if the NATS account requires a
// limit, because NATS reserves the space.
const spanStreamBytes = 256 << 20

// Store writes spans to the span stream with Append, and turns them into events with Run.
type Store struct {
	Config
	host     Host
	stream   jetstream.StreamSettings
	creating chan struct{} // semaphore held while a request looks up or creates the stream
	// creator creates the span stream. It is reused across attempts, because it tracks how long the
	// NATS cluster has had too few servers for the stream's replicas.
	creator       *jetstream.Source
	subjectPrefix atomic.Pointer[string] // nil until the span stream is known to exist
	appended      chan struct{}          // tells Run that the span stream exists, because Append has stored spans

	eventStreamDenied atomic.Bool // the NATS user may not read the event stream's configuration

	// These fields are the source of the Status.
	active              atomic.Bool
	progress            atomic.Pointer[progress] // nil until the first measurement
	dropped, unreadable atomic.Uint64
}

// New returns a Store. It does not contact NATS.
func New(c Config, host Host) *Store {
	c.EventStream = cmp.Or(c.EventStream, "BOT_EVENTS")
	// List the possible subjects of the span stream, best first. For events on bot.events.>, these
	// are bot.events_spans.> and, in case another stream already captures that subject,
	// bot_spans.>.
	var subjects []string
	for prefix := host.Publisher.Subject(); prefix != ""; prefix = prefix[:max(strings.LastIndexByte(prefix, '.'), 0)] {
		subjects = append(subjects, prefix+"_spans.>")
	}
	return &Store{
		Config: c, host: host, creating: make(chan struct{}, 1), appended: make(chan struct{}, 1),
		stream: jetstream.StreamSettings{
			API: c.API, Name: c.EventStream + "_SPANS", Subjects: subjects[:1], FallbackSubjects: subjects[1:],
			FallbackMaxBytes: spanStreamBytes, Description: "spans of chats, for receivers",
		},
	}
}

// OptedIn reports whether the service that sent the span has opted in to chat events. It returns
// false for a nil Store.
func (s *Store) OptedIn(decoded *span.Span, path span.Path) bool {
	if s == nil || s.Conn == nil {
		return false
	}
	if decoded.OptedIn() {
		return true
	}
	return len(s.Bots) > 0 && slices.Contains(s.Bots, decoded.ResolveBot(path))
}
