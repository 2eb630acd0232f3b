package spanlog

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"github.com/nats-io/nats.go"
	api "github.com/nats-io/nats.go/jetstream"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/publish"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Spans contain the same IDs as events, so the span stream keeps them no longer than the event stream does.

const (
	// spanRetention is the span stream's retention, unless the event stream's retention is shorter.
	// It covers a weekend with all receivers down.
	spanRetention = 72 * time.Hour
	// limitedKey is a key in the span stream's metadata. Its value is the retention that a receiver has
	// adopted from the event stream. If the stream has another retention, an administrator has chosen it.
	limitedKey = "max_age_from_event_stream"
	// recentMessage is the age up to which a processed message shows that the reader has caught up.
	recentMessage = time.Minute
	// externalRetentionCheck is how often the reader compares the retentions on a separate server. On
	// the embedded server it does so every idleCheck, because the exporter changes the event stream's
	// retention while the receiver starts.
	externalRetentionCheck = 10 * time.Minute
)

// retentionLimit returns the longest time for which the span stream may keep spans, or 0 if the
// event stream has no limit or its limit is unknown. The limit is at least lookBack, because a
// restarted reader needs these spans for the unfinished turns.
func (s *Store) retentionLimit(ctx context.Context) (time.Duration, error) {
	if s.eventStreamDenied.Load() {
		return 0, nil
	}
	events, err := s.streamConfig(ctx, s.EventStream)
	if errors.Is(err, api.ErrStreamNotFound) {
		// All partitions have the same settings.
		events, err = s.streamConfig(ctx, partition.Partition{}.Stream(s.EventStream))
	}
	if errors.Is(err, nats.ErrPermissionViolation) {
		// The permission is optional. Ask only once, because the server logs every violation.
		s.eventStreamDenied.Store(true)
		s.host.Log.Info("cannot read the event stream's retention, so it does not limit the span stream's retention",
			"stream", s.stream.Name, "reason", err)
		return 0, nil
	}
	if err != nil || events.MaxAge == 0 {
		return 0, err
	}
	return max(events.MaxAge, lookBack), nil
}

func (s *Store) streamConfig(ctx context.Context, name string) (api.StreamConfig, error) {
	if err := s.API.CheckPermission(ctx, s.Conn, "STREAM.INFO."+name); err != nil {
		return api.StreamConfig{}, err
	}
	js, err := s.API.Client(s.Conn)
	if err != nil {
		return api.StreamConfig{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, publish.AckTimeout)
	defer cancel()
	handle, err := js.Stream(ctx, name)
	if err != nil {
		return api.StreamConfig{}, fmt.Errorf("look up stream %s: %w", name, err)
	}
	return handle.CachedInfo().Config, nil
}

// withinLimit returns the retention and the metadata that a span stream should have, given its
// current settings and the result of retentionLimit. It keeps a retention that an administrator has
// chosen, unless that exceeds the limit.
func withinLimit(maxAge time.Duration, metadata map[string]string, limit time.Duration) (time.Duration, map[string]string) {
	if metadata[limitedKey] == maxAge.String() {
		maxAge = max(maxAge, spanRetention) // the event stream's retention may have grown again
	}
	updated := map[string]string{}
	maps.Copy(updated, metadata)
	delete(updated, limitedKey)
	tooLong := maxAge == 0 || maxAge > limit
	if limit > 0 && tooLong {
		maxAge = limit
		updated[limitedKey] = limit.String()
	}
	return maxAge, updated
}

// chooseRetention sets the retention with which the span stream is created. If the limit cannot be
// read, the spans are still stored, and the reader compares the retentions later.
func (s *Store) chooseRetention(ctx context.Context) {
	limit, err := s.retentionLimit(ctx)
	if err != nil {
		s.host.Log.Debug("failed to read the event stream's retention", "stream", s.EventStream, "err", err)
	}
	s.stream.MaxAge, s.stream.Metadata = withinLimit(spanRetention, nil, limit)
}

// caughtUp reports whether all spans that are older than lookBack have been turned into events, so
// that a shorter retention cannot lose them. A progress mark does not show that, because it also
// covers the spans of unfinished turns.
func (r *spanReader) caughtUp() bool {
	if time.Since(time.Unix(0, r.position.Time)) < recentMessage {
		return true
	}
	_, waiting := r.turns.untilDue()
	return r.drained && !waiting
}

// checkRetention compares the retentions of the two streams if that is due and the reader has caught up.
func (r *spanReader) checkRetention(ctx context.Context) {
	embedded := r.Conn.ConnectedServerName() == stream.SyncingServerName
	interval := externalRetentionCheck
	if embedded {
		interval = idleCheck
	}
	if time.Since(r.retentionCheckedAt) < interval || !r.caughtUp() {
		return
	}
	r.retentionCheckedAt = time.Now()
	if err := r.limitRetention(ctx, embedded); err != nil && ctx.Err() == nil {
		r.host.Log.Debug("failed to compare the retentions of the span stream and the event stream", "stream", r.stream.Name, "err", err)
	}
}

// limitRetention applies the event stream's retention to a span stream on the embedded server. A
// stream on a separate server belongs to its administrator, so limitRetention only logs how to change it.
func (r *spanReader) limitRetention(ctx context.Context, embedded bool) error {
	limit, err := r.retentionLimit(ctx)
	if err != nil || r.eventStreamDenied.Load() {
		return err
	}
	config, err := r.streamConfig(ctx, r.stream.Name)
	if err != nil {
		return err
	}
	current := config.MaxAge
	config.MaxAge, config.Metadata = withinLimit(current, config.Metadata, limit)
	if config.MaxAge == current {
		return nil
	}
	from := model.Duration(current).String()
	to := model.Duration(config.MaxAge).String()
	shorter := current == 0 || config.MaxAge < current
	if embedded {
		config.Duplicates = min(config.Duplicates, config.MaxAge) // NATS rejects a longer duplicate window
		_, err = r.marks.js.UpdateStream(ctx, config)
		if err == nil {
			r.host.Log.Info("changed the span stream's retention", "stream", r.stream.Name, "from", from, "to", to)
			return nil
		}
	}
	if shorter && r.advisedRetention != config.MaxAge {
		r.advisedRetention = config.MaxAge
		r.host.Log.Warn("the span stream keeps user IDs for longer than the event stream", "stream", r.stream.Name,
			"advice", fmt.Sprintf("run nats stream edit %s --max-age=%s", r.stream.Name, to))
	}
	return err
}
