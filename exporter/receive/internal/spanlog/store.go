package spanlog

import (
	"cmp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// Config says how to count chats from the traces of services that ask for it, by bot.chats=true in their resource or by Bots.
//
// Their spans come in several requests, maybe through several receivers. So they are stored in a stream of their own, and each
// receiver reads all of them: all find the same turns, and publish the same events, of which JetStream and the exporter keep one.
// Progress marks in that stream keep a receiver that starts or falls behind from repeating events after the deduplication windows.
type Config struct {
	Conn       *nats.Conn // beside that of the Handler, so that no request waits for what is read; nil to count no chats
	API        jetstream.API
	Events     string   // name of the stream of events; that of the spans is like it
	Bots       []string // whose traces are asked for here
	HumanTools []string // by which a person is asked for
	Failed     *jetstream.LastError
}

const (
	// spansAge is how long spans are kept: over a weekend without a receiver.
	spansAge = 72 * time.Hour
	// spansSize is how many bytes of spans are kept where the account demands a limit, and reserves them.
	spansSize = 256 << 20
)

// Store stores the spans of chats in the span stream, from which a spanReader makes events.
type Store struct {
	Config
	host     Host
	stream   jetstream.StreamSettings
	creating chan struct{}          // one in it while a request looks for the stream, or creates it
	creator  *jetstream.Source      // knows for how long a cluster has had too few servers; nil until a stream is to be created
	place    atomic.Pointer[string] // what subjects of spans begin with; nil until there is a stream for them
	wanted   chan struct{}          // gets something when spans are stored
}

// New returns a Store.
func New(c Config, host Host) *Store {
	// Beside the events; further up where their stream takes all that is there.
	var subjects []string
	for of := host.Publisher.Subject(); of != ""; of = of[:max(strings.LastIndexByte(of, '.'), 0)] {
		subjects = append(subjects, of+"_spans.>")
	}
	return &Store{
		Config: c, host: host, creating: make(chan struct{}, 1), wanted: make(chan struct{}, 1),
		stream: jetstream.StreamSettings{
			API: c.API, Name: cmp.Or(c.Events, "BOT_EVENTS") + "_SPANS", Subjects: subjects[:1], Spare: subjects[1:],
			MaxAge: spansAge, Size: spansSize, Description: "spans of chats, for receivers",
		},
	}
}

// OptedIn reports whether chats are counted from a span.
func (c *Store) OptedIn(s *traces.Span, path traces.Path) bool {
	return c != nil && c.Conn != nil && (s.AsksForChats() || len(c.Bots) > 0 && slices.Contains(c.Bots, s.Bot(path)))
}
