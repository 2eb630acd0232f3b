package spanlog

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// maxPacked is how many bytes of spans go into a message, but for one that has more itself.
const maxPacked = 32 << 10

// Append stores spans. After an error some may be stored; they count once when they come again.
func (c *Store) Append(ctx context.Context, spans []*traces.Span, path traces.Path) error {
	subject, err := c.prepare(ctx)
	if err != nil {
		return fmt.Errorf("chats from traces: %w", err)
	}
	var messages []*nats.Msg
	for len(spans) > 0 {
		n, size := 1, spans[0].Size()
		for n < len(spans) && size+spans[n].Size() <= maxPacked {
			size += spans[n].Size()
			n++
		}
		m := nats.NewMsg(subject + ".spans")
		m.Data = traces.Pack(spans[:n])
		same := sha256.Sum256(m.Data)
		m.Header.Set(nats.MsgIdHdr, hex.EncodeToString(same[:16]))
		for name, v := range map[string]string{"Bot": path.Bot, "Channel": path.Channel} {
			if v != "" {
				m.Header.Set(name, traces.FitName(v))
			}
		}
		messages, spans = append(messages, m), spans[n:]
	}
	if _, err := c.host.Publisher.Publish(ctx, slices.Values(messages)); err != nil {
		c.place.Store(nil) // the stream may be gone
		return fmt.Errorf("chats from traces: %w", err)
	}
	select {
	case c.wanted <- struct{}{}:
	default:
	}
	return nil
}

// prepare returns what subjects of spans begin with, once there is a stream for them and they may be published: what is refused there
// would hold up events.
func (c *Store) prepare(ctx context.Context) (subject string, err error) {
	if known := c.place.Load(); known != nil {
		return *known, nil
	}
	select {
	case c.creating <- struct{}{}:
		defer func() { <-c.creating }()
	case <-ctx.Done():
		return "", ctx.Err()
	}
	if known := c.place.Load(); known != nil {
		return *known, nil
	}
	if subject, err = c.find(ctx); errors.Is(err, stream.ErrNoStream) {
		if err = c.create(ctx); err == nil {
			subject, err = c.find(ctx)
		}
	}
	if err == nil {
		probe := nats.NewMsg(subject + ".spans")
		probe.Header.Set(api.ExpectedStreamHeader, ".") // there is none, so it is not stored
		err = jetstream.Refusal(ctx, c.Conn, probe)
	}
	if errors.Is(err, nats.ErrPermissionViolation) {
		err = fmt.Errorf("the receiver's NATS user lacks permissions for them, which deploy/nats/users.conf lists; without them, ask for no "+
			"chats (bot.chats, --chats): %w", err)
	}
	if err != nil {
		return "", err
	}
	c.place.Store(&subject)
	return subject, nil
}

// create creates the stream.
func (c *Store) create(ctx context.Context) error {
	if err := c.API.Refusal(ctx, c.Conn, "STREAM.CREATE."+c.stream.Name); err != nil {
		return err
	}
	if c.creator == nil {
		source, err := jetstream.NewSource(c.Conn, jetstream.Options{API: c.API, Stream: c.stream.Name, Create: &c.stream, Logger: c.host.Log,
			Failed: c.Failed})
		if err != nil {
			return err
		}
		c.creator = source
	}
	return c.creator.Ensure(ctx, stream.Position{})
}

// find returns what subjects of spans begin with in the stream that is there. The error is stream.ErrNoStream if there is none, and
// errOthers if it is that of another installation.
func (c *Store) find(ctx context.Context) (string, error) {
	if !c.Conn.IsConnected() {
		return "", errors.New("NATS is away")
	}
	if err := c.API.Refusal(ctx, c.Conn, "STREAM.INFO."+c.stream.Name); err != nil {
		return "", err
	}
	js, err := c.API.Client(c.Conn)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, publish.AckTimeout)
	defer cancel()
	handle, err := js.Stream(ctx, c.stream.Name)
	if errors.Is(err, api.ErrStreamNotFound) {
		return "", stream.ErrNoStream
	}
	if err != nil {
		return "", fmt.Errorf("look for stream %s: %w", c.stream.Name, err)
	}
	has := handle.CachedInfo().Config.Subjects
	for _, s := range append(slices.Clone(c.stream.Subjects), c.stream.Spare...) {
		if slices.Contains(has, s) {
			return strings.TrimSuffix(s, ".>"), nil
		}
	}
	return "", fmt.Errorf("%w: %s holds %s; set --nats.stream to the stream that takes %s",
		errOthers, c.stream.Name, strings.ReplaceAll(strings.Join(has, " "), ".>", ""), c.host.Publisher.Subject())
}

var errOthers = errors.New("the stream for spans is that of other events")
