package jetstream

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Recommended stream settings.
const (
	// DefaultMaxAge is the retention of a new stream. The default report covers the last calendar
	// week and the week before, which reaches back 21 days on a Sunday night. The extra day covers
	// changes of daylight saving time and chats that began before the period.
	DefaultMaxAge          = 22 * 24 * time.Hour
	DefaultDuplicateWindow = 2 * time.Minute
	minSafeMaxAge          = 7 * 24 * time.Hour // outlasts an outage of the exporter
)

// StreamSettings describes a stream to create. Name and Subjects are required. The zero values of
// the other fields select the recommended settings.
type StreamSettings struct {
	API             API // the JetStream API to create the stream in
	Name            string
	Description     string // defaults to "events of bots"
	Subjects        []string
	Replicas        int           // defaults to 3 in a cluster and to 1 otherwise
	MaxAge          time.Duration // defaults to 22 days
	MaxBytes        int64         // 0 means unlimited
	MaxEventSize    int           // maximum event size in bytes; raised to 64 KiB if smaller
	DuplicateWindow time.Duration // how long the server deduplicates by Nats-Msg-Id; defaults to 2 minutes
	Metadata        map[string]string
	IsForMapping    bool // whether the stream copies the bots' own messages for a mapping

	// Fallbacks in case the server rejects the settings above.
	FallbackMaxBytes int64    // used as MaxBytes if the account requires a size limit; 0 means no fallback
	FallbackSubjects []string // subjects to try one by one if Subjects overlaps with another stream
}

// applyFallback replaces the setting that the server rejected with its fallback, and reports
// whether a fallback was available.
func (s *StreamSettings) applyFallback(code jetstream.ErrorCode, defaultReplicas bool) bool {
	switch {
	case code == codeNotClustered && defaultReplicas && s.Replicas > 1:
		s.Replicas = 1
	case code == codeMaxBytesRequired && s.MaxBytes == 0 && s.FallbackMaxBytes > 0:
		s.MaxBytes = s.FallbackMaxBytes
	case code == codeOverlap && len(s.FallbackSubjects) > 0:
		s.Subjects = s.FallbackSubjects[:1]
		s.FallbackSubjects = s.FallbackSubjects[1:]
	default:
		return false
	}
	return true
}

// EnsureStream creates the stream if no stream has that name, and reports whether it did. It never
// changes an existing stream; use [Advise] to check an existing stream's settings. It returns
// ErrFewServers if Replicas is 0 and the cluster currently cannot place the default of three
// replicas.
func EnsureStream(ctx context.Context, nc *nats.Conn, s StreamSettings) (created bool, err error) {
	js, err := s.API.Client(nc)
	if err != nil {
		return false, err
	}
	if err := waitConnected(ctx, nc, requestTimeout, nil); err != nil {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*requestTimeout)
	defer cancel()
	_, err = js.Stream(ctx, s.Name)
	switch {
	case err == nil:
		return false, nil
	case !errors.Is(err, jetstream.ErrStreamNotFound):
		return false, fmt.Errorf("failed to look up stream %s: %w", s.Name, err)
	}
	js = compatClient{js}
	defaultReplicas := s.Replicas == 0
	if defaultReplicas {
		s.Replicas = clusterReplicas
	}
	_, err = js.CreateStream(ctx, s.Config())
	var apiErr *jetstream.APIError
	for errors.As(err, &apiErr) {
		code := apiErr.ErrorCode
		if defaultReplicas && s.Replicas > 1 && exceedsAccount(code) && isStandalone(ctx, js, s) {
			code = codeNotClustered // a standalone server checks the account's limits before it rejects the replicas
		}
		if !s.applyFallback(code, defaultReplicas) {
			break
		}
		_, err = js.CreateStream(ctx, s.Config())
	}
	switch {
	case defaultReplicas && errors.As(err, &apiErr) && apiErr.ErrorCode == codeNoPeers:
		return false, fmt.Errorf("failed to create stream %s: %w: %w", s.Name, ErrFewServers, err)
	case errors.Is(err, jetstream.ErrStreamNameAlreadyInUse):
		return false, nil // another client created it first
	case errors.As(err, &apiErr) && apiErr.ErrorCode == codeOverlap:
		return false, fmt.Errorf("failed to create stream %s: its subjects %s overlap with %s; choose subjects that nothing else uses: %w",
			s.Name, strings.Join(s.Subjects, " "), cmp.Or(strings.Join(StreamsOn(ctx, js, s.Subjects), " "), "another stream"), err)
	case errors.As(err, &apiErr) && apiErr.ErrorCode == codeMaxBytesRequired:
		return false, fmt.Errorf("failed to create stream %s: the NATS account requires a size limit; set --nats.create-max-bytes: %w",
			s.Name, err)
	case errors.As(err, &apiErr) && exceedsAccount(apiErr.ErrorCode):
		return false, fmt.Errorf("failed to create stream %s: NATS has no room for num_replicas=%d and max_bytes=%d; raise the storage "+
			"limit of the account or server, or create the stream with a lower size limit or fewer replicas: %w",
			s.Name, s.Replicas, s.Config().MaxBytes, err)
	case err != nil:
		return false, fmt.Errorf("failed to create stream %s: %w", s.Name, err)
	}
	return true, nil
}

// exceedsAccount reports whether the error code is about a limit that depends on the number of replicas.
func exceedsAccount(code jetstream.ErrorCode) bool {
	return code == codeNoStorage || code == codeNoTier
}

// isStandalone reports whether the JetStream API is certainly served by a server without a cluster.
//
// The connected server's cluster name does not tell, because that server may be a leaf node. So
// isStandalone requests a tiny replicated stream that no cluster can place, and looks at the reason
// for the refusal. This needs no permission other than the permission to create the stream.
func isStandalone(ctx context.Context, js jetstream.JetStream, s StreamSettings) bool {
	unused := rand.Text()
	_, err := js.CreateStream(ctx, jetstream.StreamConfig{
		Name: s.Name, Subjects: []string{unused}, Replicas: clusterReplicas, MaxBytes: 1, Placement: &jetstream.Placement{Tags: []string{unused}},
	})
	if errors.Is(err, &jetstream.APIError{ErrorCode: codeNoTier}) {
		// The account allows no replicated stream at all, so only the connected server can tell.
		hasJetStream, _ := js.Conn().ConnectedServerJetStream()
		return s.API == API{} && hasJetStream && js.Conn().ConnectedClusterName() == ""
	}
	return errors.Is(err, &jetstream.APIError{ErrorCode: codeNotClustered})
}

// clusterReplicas is the default number of replicas in a cluster.
const clusterReplicas = 3

// JetStream error codes that the client library does not define.
const (
	codeNoPeers          jetstream.ErrorCode = 10005 // fewer servers than replicas
	codeNotClustered     jetstream.ErrorCode = 10074 // several replicas requested from a standalone server
	codeOtherStream      jetstream.ErrorCode = 10060 // the subject belongs to a different stream than the publisher expects
	codeOverlap          jetstream.ErrorCode = 10065 // the subjects overlap with another stream
	codeMaxBytesRequired jetstream.ErrorCode = 10113 // the account sets max_bytes_required
	codeNoStorage        jetstream.ErrorCode = 10047 // the replicas exceed the storage limit of the account or server
	codeNoTier           jetstream.ErrorCode = 10120 // the account has tiered limits, but none for this number of replicas
	codeInvalid          jetstream.ErrorCode = 10025 // the server does not know a setting
)

// StreamsOn returns the sorted names of the streams that store any of the subjects, ignoring errors
// from the server. It helps to explain conflicts, because NATS does not allow two streams to store
// the same subject.
func StreamsOn(ctx context.Context, js jetstream.JetStream, subjects []string) (names []string) {
	for _, subject := range subjects {
		for name := range js.StreamNames(ctx, jetstream.WithStreamListSubject(subject)).Name() {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// ErrFewServers indicates that the cluster has fewer running servers than the stream needs
// replicas.
var ErrFewServers = errors.New("too few servers are available in the NATS cluster")

// Config converts the settings to a JetStream configuration, with defaults filled in.
func (s StreamSettings) Config() jetstream.StreamConfig {
	c := jetstream.StreamConfig{
		Name:        s.Name,
		Description: cmp.Or(s.Description, "events of bots"),
		Subjects:    s.Subjects,
		Retention:   jetstream.LimitsPolicy,
		Storage:     jetstream.FileStorage,
		Discard:     jetstream.DiscardOld,
		MaxMsgs:     -1,
		MaxBytes:    cmp.Or(s.MaxBytes, -1),
		MaxAge:      cmp.Or(s.MaxAge, DefaultMaxAge),
		MaxMsgSize:  stream.MaxMsgSize(s.MaxEventSize),
		Replicas:    cmp.Or(s.Replicas, 1),
		Duplicates:  cmp.Or(s.DuplicateWindow, DefaultDuplicateWindow),
		Metadata:    s.Metadata,
		DenyDelete:  true,
		DenyPurge:   true,
		AllowDirect: true,

		AllowAtomicPublish: true, // the receiver publishes events in batches
	}
	if s.IsForMapping {
		c.Description = cmp.Or(s.Description, foreignDescription)
		c.Metadata = withSubjects(s.Metadata, canonical(s.Subjects))
		c.NoAck = true // A requester would take the acknowledgment for the bot's response.
		c.AllowAtomicPublish = false
		c.MaxMsgSize = -1 // The messages contain text, which their owner must also be able to delete.
		c.DenyDelete = false
		c.DenyPurge = false
	}
	return c
}

// compatClient is a JetStream client that can also create streams on NATS servers older than 2.12.
// In strict mode, those servers reject the unknown allow_atomic setting, so compatClient retries
// without it.
type compatClient struct{ jetstream.JetStream }

func (client compatClient) CreateStream(ctx context.Context, c jetstream.StreamConfig) (jetstream.Stream, error) {
	created, err := client.JetStream.CreateStream(ctx, c)
	var apiErr *jetstream.APIError
	if errors.As(err, &apiErr) && apiErr.ErrorCode == codeInvalid {
		c.AllowAtomicPublish = false
		return client.JetStream.CreateStream(ctx, c)
	}
	return created, err
}

// ErrRetention indicates that the stream deletes messages once they are acknowledged. The exporter
// needs limits-based retention, because it does not acknowledge messages and must read them again
// after a crash.
var ErrRetention = errors.New("unsupported retention policy")

// DeclaresSync reports whether the stream's metadata says that its server syncs every write to disk.
// NATS does not tell its clients, so the operator has to.
func DeclaresSync(c *jetstream.StreamConfig) bool { return c.Metadata["sync_interval"] == "always" }

// Advise returns warnings about risky settings in a stream configuration, given the maximum event
// size in bytes. The only possible error is ErrRetention.
func Advise(c *jetstream.StreamConfig, maxEvent int) ([]stream.Advice, error) {
	if c.Retention != jetstream.LimitsPolicy {
		return nil, fmt.Errorf("%w: stream %s uses %s retention, expected Limits; create a stream for bot.events.> with limits retention",
			ErrRetention, c.Name, c.Retention)
	}
	var out []stream.Advice
	advise := func(when bool, setting, reason string, args ...any) {
		if when {
			out = append(out, stream.Advice{Setting: setting, Reason: fmt.Sprintf(reason, args...)})
		}
	}
	advise(c.Storage != jetstream.FileStorage, "storage", "messages are stored in memory, so they are lost when the NATS server stops; "+
		"use file storage")
	singleSyncingServer := c.Replicas <= 1 && DeclaresSync(c)
	advise(c.Replicas < clusterReplicas && !singleSyncingServer, "num_replicas",
		"the stream has fewer than 3 replicas, so a server failure can interrupt it or lose events; use 3 replicas, or set "+
			"sync_interval: always on a single server and declare it with nats stream edit %s --metadata=sync_interval=always", c.Name)
	advise(c.PersistMode == jetstream.AsyncPersistMode, "persist_mode",
		"the NATS server acknowledges messages before they are on disk, regardless of sync_interval; use the default persist mode")
	advise(c.Discard != jetstream.DiscardOld, "discard", "when the stream is full, it refuses new messages instead of deleting the "+
		"oldest; set discard to old")
	advise(c.MaxAge > 0 && c.MaxAge < minSafeMaxAge, "max_age",
		"the stream deletes messages after %s, so events are lost if the exporter is down for longer than that", c.MaxAge)
	advise(c.MaxMsgs > 0, "max_msgs", "the stream's message limit is %d, so even recent messages can be deleted before the exporter "+
		"reads them", c.MaxMsgs)
	advise(c.MaxMsgsPerSubject > 0, "max_msgs_per_subject", "the stream's message limit per subject is %d, so even recent messages can "+
		"be deleted before the exporter reads them",
		c.MaxMsgsPerSubject)
	advise(c.MaxMsgSize > 0 && int(c.MaxMsgSize) < maxEvent, "max_msg_size",
		"the stream rejects events larger than %d bytes, but events.max_bytes allows %d; set max_msg_size to %d",
		c.MaxMsgSize, maxEvent, stream.MaxMsgSize(maxEvent))
	advise(!c.DenyDelete, "deny_delete", "individual messages can be deleted before the exporter reads them; set deny_delete to true")
	advise(!c.DenyPurge, "deny_purge", "the stream can be purged before the exporter reads it; set deny_purge to true")
	advise(c.AllowRollup, "allow_rollup_hdrs", "a publisher can delete earlier messages before the exporter reads them; "+
		"set allow_rollup_hdrs to false")
	advise(c.AllowMsgTTL, "allow_msg_ttl", "messages with a TTL can expire before the exporter reads them")
	advise(c.AllowMsgSchedules, "allow_msg_schedules",
		"NATS deletes a scheduled message when it is due; if the exporter is not running at that time, it wrongly counts the message as a "+
			"lost event")
	advise(c.RePublish != nil && c.AllowAtomicPublish, "republish",
		"messages published in an atomic batch are dropped by any stream that stores the republished copies; "+
			"disable allow_atomic with nats stream edit %s --no-allow-batch", c.Name)
	advise(c.Duplicates < DefaultDuplicateWindow, "duplicate_window",
		"a message that is retried after more than %s is stored twice; set duplicate_window to %s or more", c.Duplicates, DefaultDuplicateWindow)
	return out, nil
}

// Permissions returns the subjects that a NATS user must be allowed to publish and subscribe to in
// order to read the stream. inboxPrefix is Config.InboxPrefix.
//
// Note that the permission to create consumers allows reading the whole stream.
func Permissions(api API, streamName, inboxPrefix string) (publish, subscribe []string) {
	return []string{
		api.subject("STREAM.INFO." + streamName),
		api.subject("CONSUMER.CREATE." + streamName + ".>"),
		api.subject("CONSUMER.MSG.NEXT." + streamName + ".>"),
		api.subject("CONSUMER.DELETE." + streamName + ".>"),
		api.subject("STREAM.MSG.GET." + streamName),
	}, []string{cmp.Or(inboxPrefix, "_INBOX") + ".>"}
}
