package jetstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Recommended settings of a stream.
const (
	DefaultMaxAge          = 7 * 24 * time.Hour
	DefaultDuplicateWindow = 2 * time.Minute
)

// StreamSettings say how to create a stream. The zero values of all but name and subjects are the recommended ones.
type StreamSettings struct {
	API             API // that gets the stream
	Name            string
	Description     string // "events of bots" when empty
	Subjects        []string
	Replicas        int           // when 0, 3 in a cluster and else 1
	MaxAge          time.Duration // 7 days when 0
	MaxBytes        int64         // unlimited when 0
	MaxEvent        int           // bytes of the largest event; 64 KiB when less
	DuplicateWindow time.Duration // in which the server drops messages with a known Nats-Msg-Id; 2 minutes when 0

	// What may take the place of the above if the server refuses it.
	Size  int64    // MaxBytes where the account demands a limit; 0 for none
	Spare []string // each in turn where another stream has the Subjects
}

// yield takes something else for what the server refused, and reports whether there was any.
func (s *StreamSettings) yield(refused jetstream.ErrorCode, replicas bool) bool {
	switch {
	case refused == codeNotClustered && replicas && s.Replicas > 1:
		s.Replicas = 1
	case refused == codeNoSize && s.MaxBytes == 0 && s.Size > 0:
		s.MaxBytes = s.Size
	case refused == codeOverlap && len(s.Spare) > 0:
		s.Subjects, s.Spare = s.Spare[:1], s.Spare[1:]
	default:
		return false
	}
	return true
}

// EnsureStream creates the stream if there is none of that name, and reports whether it did. It leaves an existing stream
// as it is: see Advise. The error is ErrFewServers when three replicas are the default and the cluster has no room for
// them at the moment.
func EnsureStream(ctx context.Context, nc *nats.Conn, s StreamSettings) (created bool, err error) {
	js, err := s.API.Client(nc)
	if err != nil {
		return false, err
	}
	if err := connected(ctx, nc, requestTimeout, nil); err != nil {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*requestTimeout)
	defer cancel()
	switch _, err = js.Stream(ctx, s.Name); {
	case err == nil:
		return false, nil
	case !errors.Is(err, jetstream.ErrStreamNotFound):
		return false, fmt.Errorf("look for stream %s: %w", s.Name, err)
	}
	js = lenient{js}
	byDefault := s.Replicas == 0
	if byDefault {
		s.Replicas = clusterReplicas
	}
	_, err = js.CreateStream(ctx, s.Config())
	var refused *jetstream.APIError
	for errors.As(err, &refused) && s.yield(refused.ErrorCode, byDefault) {
		_, err = js.CreateStream(ctx, s.Config())
	}
	switch {
	case byDefault && errors.As(err, &refused) && refused.ErrorCode == codeNoPeers:
		return false, fmt.Errorf("create stream %s: %w: %w", s.Name, ErrFewServers, err)
	case errors.Is(err, jetstream.ErrStreamNameAlreadyInUse):
		return false, nil // somebody was faster
	case errors.As(err, &refused) && refused.ErrorCode == codeOverlap:
		return false, fmt.Errorf("create stream %s for %s: these subjects are taken by %s; change those of one of them: %w",
			s.Name, strings.Join(s.Subjects, " "), cmp.Or(strings.Join(StreamsOn(ctx, js, s.Subjects), " "), "another stream"), err)
	case errors.As(err, &refused) && refused.ErrorCode == codeNoSize:
		return false, fmt.Errorf("create stream %s: its size must be limited, set --nats.create-max-bytes: %w", s.Name, err)
	case err != nil:
		return false, fmt.Errorf("create stream %s: %w", s.Name, err)
	}
	return true, nil
}

// clusterReplicas is how many servers hold a stream where there is a cluster.
const clusterReplicas = 3

// Codes of errors for which the client has no names.
const (
	codeNoPeers      jetstream.ErrorCode = 10005 // fewer servers than replicas
	codeNotClustered jetstream.ErrorCode = 10074 // replicas on a single server
	codeOtherStream  jetstream.ErrorCode = 10060 // not the one that the publisher expects
	codeOverlap      jetstream.ErrorCode = 10065 // another stream has some of the subjects
	codeNoSize       jetstream.ErrorCode = 10113 // the account has max_bytes_required
	codeInvalid      jetstream.ErrorCode = 10025 // a setting that the server does not know
)

// StreamsOn returns the streams that store any of the subjects, as far as the server tells. No two streams may store the same.
func StreamsOn(ctx context.Context, js jetstream.JetStream, subjects []string) (names []string) {
	for _, subject := range subjects {
		for name := range js.StreamNames(ctx, jetstream.WithStreamListSubject(subject)).Name() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// ErrFewServers says that the cluster has fewer servers than the stream needs replicas, or that some are down.
var ErrFewServers = errors.New("the cluster has too few servers at present")

// Config returns the configuration that the server gets.
func (s StreamSettings) Config() jetstream.StreamConfig {
	return jetstream.StreamConfig{
		Name:        s.Name,
		Description: cmp.Or(s.Description, "events of bots"),
		Subjects:    s.Subjects,
		Retention:   jetstream.LimitsPolicy,
		Storage:     jetstream.FileStorage,
		Discard:     jetstream.DiscardOld,
		MaxMsgs:     -1,
		MaxBytes:    cmp.Or(s.MaxBytes, -1),
		MaxAge:      cmp.Or(s.MaxAge, DefaultMaxAge),
		MaxMsgSize:  stream.MaxMsgSize(s.MaxEvent),
		Replicas:    cmp.Or(s.Replicas, 1),
		Duplicates:  cmp.Or(s.DuplicateWindow, DefaultDuplicateWindow),
		DenyDelete:  true,
		DenyPurge:   true,
		AllowDirect: true,

		AllowAtomicPublish: true, // the receiver stores many events at a time
	}
}

// lenient creates streams on servers before 2.12, too: one that is strict refuses settings that it does not know.
type lenient struct{ jetstream.JetStream }

func (l lenient) CreateStream(ctx context.Context, c jetstream.StreamConfig) (jetstream.Stream, error) {
	stream, err := l.JetStream.CreateStream(ctx, c)
	var refused *jetstream.APIError
	if errors.As(err, &refused) && refused.ErrorCode == codeInvalid {
		c.AllowAtomicPublish = false
		return l.JetStream.CreateStream(ctx, c)
	}
	return stream, err
}

// ErrRetention says that the server deletes messages of the stream once they are acknowledged. The exporter does not
// acknowledge, and after a crash it needs them again.
var ErrRetention = errors.New("stream does not keep its messages by limits")

// Advise returns advice on a configuration, by the bytes of the largest event; the error is ErrRetention or nil.
func Advise(c *jetstream.StreamConfig, largest int) ([]stream.Advice, error) {
	if c.Retention != jetstream.LimitsPolicy {
		return nil, fmt.Errorf("%w: retention of %s is %s", ErrRetention, c.Name, c.Retention)
	}
	var out []stream.Advice
	advise := func(when bool, setting, reason string, args ...any) {
		if when {
			out = append(out, stream.Advice{Setting: setting, Reason: fmt.Sprintf(reason, args...)})
		}
	}
	advise(c.Storage != jetstream.FileStorage, "storage", "messages in memory are lost with the server")
	advise(c.Replicas < 3, "num_replicas", "if a server that holds the messages fails, none can be stored or read; use 3 replicas, or one "+
		"server with sync_interval: always")
	advise(c.PersistMode == jetstream.AsyncPersistMode, "persist_mode",
		"the server acknowledges messages before they are on disk, whatever its sync_interval")
	advise(c.Discard != jetstream.DiscardOld, "discard", "a full stream refuses new messages instead of dropping the oldest")
	advise(c.MaxAge > 0 && c.MaxAge < DefaultMaxAge, "max_age",
		"messages are dropped after %s; the exporter loses what it did not read by then", c.MaxAge)
	advise(c.MaxMsgs > 0, "max_msgs", "messages are dropped beyond %d, however new they are", c.MaxMsgs)
	advise(c.MaxMsgsPerSubject > 0, "max_msgs_per_subject", "messages are dropped beyond %d of a subject, however new they are",
		c.MaxMsgsPerSubject)
	advise(c.MaxMsgSize > 0 && int(c.MaxMsgSize) < largest, "max_msg_size",
		"the server refuses events of more than %d bytes, and events.max_bytes allows %d; use %d", c.MaxMsgSize, largest, stream.MaxMsgSize(largest))
	advise(!c.DenyDelete, "deny_delete", "single messages can be deleted before they are read")
	advise(!c.DenyPurge, "deny_purge", "the stream can be emptied before it is read")
	advise(c.AllowRollup, "allow_rollup_hdrs", "a publisher can delete earlier messages before they are read")
	advise(c.AllowMsgTTL, "allow_msg_ttl", "messages can expire before they are read")
	advise(c.AllowMsgSchedules, "allow_msg_schedules",
		"a scheduled message is deleted when it is due: if the exporter is stopped at that time, it counts one lost event too many")
	advise(c.RePublish != nil && c.AllowAtomicPublish, "republish",
		"a stream that stores the republished messages drops those that a client published in an atomic batch; turn allow_atomic off with "+
			"nats stream edit %s --no-allow-batch", c.Name)
	advise(c.Duplicates < DefaultDuplicateWindow, "duplicate_window",
		"a message that is published again after %s is stored again; use %s or more", c.Duplicates, DefaultDuplicateWindow)
	advise(!c.AllowDirect && !c.MirrorDirect, "allow_direct", "only the leader can be asked for the last message counted")
	return out, nil
}

// Permissions returns all subjects that a user of the server needs to publish and to subscribe to in order to read the
// stream. The inbox prefix is that of Config.
//
// Without STREAM.MSG.GET the exporter cannot recognize its stream after the message that it counted last was deleted,
// cannot find where a broker lost its tail, and cannot see that it has caught up when the last messages are deleted or
// outside the filter. The right to create consumers is the right to read the whole stream.
func Permissions(api API, stream, inboxPrefix string) (publish, subscribe []string) {
	return []string{
		api.subject("STREAM.INFO." + stream),
		api.subject("CONSUMER.CREATE." + stream + ".>"),
		api.subject("CONSUMER.MSG.NEXT." + stream + ".>"),
		api.subject("CONSUMER.DELETE." + stream + ".>"),
		api.subject("STREAM.MSG.GET." + stream),
		api.subject("DIRECT.GET." + stream),
	}, []string{cmp.Or(inboxPrefix, "_INBOX") + ".>"}
}
