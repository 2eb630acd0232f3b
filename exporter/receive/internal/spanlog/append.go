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
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// maxMessageBytes limits the payload of a message in the span stream. A single span may exceed it.
const maxMessageBytes = 32 << 10

// OversizedError is returned by [Store.Append] if it stored all spans except those that are too
// large for the span stream. Retrying cannot store them.
type OversizedError struct {
	Spans  int // number of spans that were not stored
	stream string
}

func (e OversizedError) Error() string {
	return fmt.Sprintf("span is too large for the stream %s; send fewer evaluations per span, or increase the stream's max_msg_size "+
		"or the NATS server's max_payload", e.stream)
}

// Append writes spans to the span stream, and creates the stream if necessary. After an error, some
// spans may have been stored. Retrying is safe, because duplicate spans are counted once.
func (s *Store) Append(ctx context.Context, spans []*span.Span, path span.Path) error {
	oversized, err := s.writeSpans(ctx, spans, path)
	if errors.Is(err, publish.ErrNoStream) { // the stream has been deleted, and the second attempt creates it again
		oversized, err = s.writeSpans(ctx, spans, path)
	}
	if errors.Is(err, publish.ErrNoStream) { // replace the publisher's message, which is about the event stream
		err = fmt.Errorf("the stream %s did not respond: either it was just deleted, or the NATS cluster is electing its leader, which "+
			"takes a few seconds", s.stream.Name)
	}
	if err != nil {
		return fmt.Errorf("write spans for chat metrics: %w", err)
	}
	select {
	case s.appended <- struct{}{}:
	default:
	}
	if oversized > 0 {
		return OversizedError{oversized, s.stream.Name}
	}
	return nil
}

// writeSpans publishes spans, and returns the number of spans that are too large to be stored. If
// the stream or the server rejects a message as too large, its spans are sent again in smaller
// messages.
func (s *Store) writeSpans(ctx context.Context, spans []*span.Span, path span.Path) (oversized int, err error) {
	subject, err := s.ensureStream(ctx)
	if err != nil {
		return 0, err
	}
	for messages := spanMessages(subject, spans, path, maxMessageBytes); len(messages) > 0; {
		rejected, err := s.host.Publisher.Publish(ctx, slices.Values(messages))
		if err != nil {
			s.subjectPrefix.Store(nil) // look the stream up again next time, because it may have been deleted
			return 0, err
		}
		messages = nil
		for _, m := range rejected {
			switch spans, err := span.Unpack(m.Data); {
			case err != nil:
				return 0, err
			case len(spans) == 1:
				oversized++
			default:
				messages = append(messages, spanMessages(subject, spans, path, len(m.Data)/2)...)
			}
		}
	}
	return oversized, nil
}

// spanMessages packs spans into messages with payloads of up to limit bytes. A larger span gets a
// message of its own.
func spanMessages(subjectPrefix string, spans []*span.Span, path span.Path, limit int) (messages []*nats.Msg) {
	for len(spans) > 0 {
		packed, n := span.PackUpTo(spans, limit)
		m := nats.NewMsg(subjectPrefix + ".spans")
		m.Data = packed
		digest := sha256.Sum256(packed)
		m.Header.Set(nats.MsgIdHdr, hex.EncodeToString(digest[:16]))
		for name, v := range map[string]string{"Bot": path.Bot, "Channel": path.Channel} {
			if v != "" {
				m.Header.Set(name, span.TruncateName(v))
			}
		}
		messages = append(messages, m)
		spans = spans[n:]
	}
	return messages
}

// ensureStream finds or creates the span stream and returns its subject prefix. It also checks the
// permission to publish spans, because a forbidden message is never acknowledged and would delay
// events until it times out.
func (s *Store) ensureStream(ctx context.Context) (subject string, err error) {
	if known := s.subjectPrefix.Load(); known != nil {
		return *known, nil
	}
	select {
	case s.creating <- struct{}{}:
		defer func() { <-s.creating }()
	case <-ctx.Done():
		return "", ctx.Err()
	}
	if known := s.subjectPrefix.Load(); known != nil {
		return *known, nil
	}
	subject, err = s.findStream(ctx)
	if errors.Is(err, stream.ErrNoStream) {
		err = s.createStream(ctx)
		if err == nil {
			subject, err = s.findStream(ctx)
		}
	}
	if err == nil {
		probe := nats.NewMsg(subject + ".spans")
		probe.Header.Set(api.ExpectedStreamHeader, ".") // no stream has this name, so the probe is not stored
		err = jetstream.CheckPermission(ctx, s.Conn, probe)
	}
	if errors.Is(err, nats.ErrPermissionViolation) {
		err = fmt.Errorf("%w; grant the receiver's NATS user the span stream permissions listed in deploy/nats/users.conf, or turn "+
			"off chat metrics by removing bot.chats=true and --receive.chats", err)
	}
	if err != nil {
		return "", err
	}
	s.subjectPrefix.Store(&subject)
	return subject, nil
}

// createStream creates the span stream.
func (s *Store) createStream(ctx context.Context) error {
	if err := s.API.CheckPermission(ctx, s.Conn, "STREAM.CREATE."+s.stream.Name); err != nil {
		return err
	}
	s.chooseRetention(ctx)
	if s.creator == nil {
		source, err := jetstream.NewSource(s.Conn, jetstream.Options{API: s.API, Stream: s.stream.Name, Create: &s.stream, Logger: s.host.Log,
			Failed: s.Failed})
		if err != nil {
			return err
		}
		s.creator = source
	}
	return s.creator.Ensure(ctx, stream.Position{})
}

// findStream returns the subject prefix of the existing span stream. The error is
// stream.ErrNoStream if the stream does not exist, and errForeignStream if it belongs to another
// installation.
func (s *Store) findStream(ctx context.Context) (string, error) {
	if !s.Conn.IsConnected() {
		return "", errors.New("not connected to NATS")
	}
	if err := s.API.CheckPermission(ctx, s.Conn, "STREAM.INFO."+s.stream.Name); err != nil {
		return "", err
	}
	js, err := s.API.Client(s.Conn)
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, publish.AckTimeout)
	defer cancel()
	handle, err := js.Stream(ctx, s.stream.Name)
	if errors.Is(err, api.ErrStreamNotFound) {
		return "", stream.ErrNoStream
	}
	if err != nil {
		return "", fmt.Errorf("look up stream %s: %w", s.stream.Name, err)
	}
	subjects := handle.CachedInfo().Config.Subjects
	for _, subject := range append(slices.Clone(s.stream.Subjects), s.stream.FallbackSubjects...) {
		if slices.Contains(subjects, subject) {
			return strings.TrimSuffix(subject, ".>"), nil
		}
	}
	return "", fmt.Errorf("%w: %s has the subject prefix %s; set --nats.stream to the stream that stores events under %s",
		errForeignStream, s.stream.Name, strings.ReplaceAll(strings.Join(subjects, " "), ".>", ""), s.host.Publisher.Subject())
}

var errForeignStream = errors.New("the span stream belongs to another installation")
