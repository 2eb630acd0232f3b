package jetstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Retention gives access to the limits on the age and the total size of an existing stream's messages.
type Retention struct {
	js     jetstream.JetStream
	stream jetstream.Stream
	info   *jetstream.StreamInfo

	isDropping bool // whether the stream still has the size limit of DropOldest, which info omits
}

// LookUpRetention reads the retention of a stream. It returns stream.ErrNoStream if the stream does
// not exist.
func LookUpRetention(ctx context.Context, nc *nats.Conn, api API, name string) (Retention, error) {
	js, err := api.Client(nc)
	if err != nil {
		return Retention{}, err
	}
	if err := waitConnected(ctx, nc, requestTimeout, nil); err != nil {
		return Retention{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	s, err := js.Stream(ctx, name)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		err = stream.ErrNoStream
	}
	if err != nil {
		return Retention{}, fmt.Errorf("failed to look up stream %s: %w", name, err)
	}
	info := s.CachedInfo()
	isDropping := restoreOwnMaxBytes(&info.Config)
	return Retention{js, s, info, isDropping}, nil
}

// MaxAge returns how long the stream keeps messages, or 0 if there is no limit.
func (r Retention) MaxAge() time.Duration { return r.info.Config.MaxAge }

// ChangeAdvice tells the user how to give the stream the retention of --nats.create-max-age.
func (r Retention) ChangeAdvice(maxAge time.Duration) string {
	current := "for " + model.Duration(r.MaxAge()).String()
	if r.MaxAge() == 0 {
		current = "forever"
	}
	return fmt.Sprintf("stream %s already exists and keeps events %s; to change that, run %s --max-age=%s",
		r.info.Config.Name, current, r.EditCommand(), model.Duration(maxAge))
}

// EditCommand returns the start of a command that edits the stream.
func (r Retention) EditCommand() string { return editCommand(&r.info.Config) }

// MaxBytes returns the stream's size limit, or 0 if there is no limit.
func (r Retention) MaxBytes() int64 { return max(r.info.Config.MaxBytes, 0) }

// Exceeds reports whether the stream is larger than a size limit, which would therefore delete messages. 0 means no limit.
func (r Retention) Exceeds(maxBytes int64) bool {
	return maxBytes > 0 && r.info.State.Bytes > uint64(maxBytes)
}

// ErrUnsavedMessages indicates that a lower limit could delete messages that the exporter still has
// to count.
var ErrUnsavedMessages = errors.New("the new limit could delete events that are not in a checkpoint yet")

// ErrLimitTooLarge indicates that the server has no room for a stream's size limit.
var ErrLimitTooLarge = errors.New("the stream's size limit is larger than the storage that the NATS server has for it")

// Set changes the stream's retention, which makes NATS delete older messages at once. The argument
// saved is the position of the newest checkpoint. Set returns ErrUnsavedMessages instead of putting
// the messages after that position at risk.
func (r Retention) Set(ctx context.Context, maxAge time.Duration, saved stream.Position) error {
	config := r.info.Config
	state := r.info.State
	if !saved.Created.Equal(r.info.Created) {
		saved = stream.Position{} // the checkpoint belongs to another stream
	}
	shorter := config.MaxAge == 0 || maxAge < config.MaxAge
	oldestUnsaved := time.Unix(0, max(saved.Time, state.FirstTime.UnixNano()))
	hasUnsaved := state.Msgs > 0 && state.LastSeq != saved.Seq
	// Half of the retention is left as time for the exporter to catch up.
	if shorter && hasUnsaved && time.Since(oldestUnsaved) > maxAge/2 {
		return ErrUnsavedMessages
	}
	config.MaxAge = maxAge
	config.Duplicates = min(config.Duplicates, maxAge) // NATS rejects a longer duplicate window
	return r.update(ctx, config)
}

// SetMaxBytes is like [Retention.Set], but changes the stream's size limit. A value of 0 removes the
// limit.
func (r Retention) SetMaxBytes(ctx context.Context, maxBytes int64, saved stream.Position) error {
	config := r.info.Config
	if r.Exceeds(maxBytes) {
		// Half of the limit is left as room for the messages that arrive until the exporter has caught up.
		if err := r.checkUnsavedFit(ctx, saved, maxBytes/2); err != nil {
			return err
		}
	}
	config.MaxBytes = cmp.Or(maxBytes, -1)
	return r.update(ctx, config)
}

// checkUnsavedFit returns ErrUnsavedMessages unless the messages after the position saved are known
// to take at most room bytes. NATS does not report the size of a range of messages, so each message
// counts with the largest possible size until it has been read.
func (r Retention) checkUnsavedFit(ctx context.Context, saved stream.Position, room int64) error {
	const (
		maxReads       = 10_000 // waiting for the next checkpoint is faster than reading more
		recordOverhead = 34     // what the file store adds to each message
		maxSubject     = 4 << 10
	)
	state := r.info.State
	if !saved.Created.Equal(r.info.Created) || saved.Seq > state.LastSeq {
		return ErrUnsavedMessages // the checkpoint does not describe this stream
	}
	largest := r.js.Conn().MaxPayload()
	if limit := int64(r.info.Config.MaxMsgSize); limit > 0 {
		largest = min(largest, limit)
	}
	largest += maxSubject + recordOverhead
	unread := int64(state.LastSeq - saved.Seq)
	if unread-maxReads > room/largest {
		return ErrUnsavedMessages
	}
	for ; unread > room/largest; unread-- {
		m, err := r.stream.GetMsg(ctx, saved.Seq+uint64(unread))
		if err != nil {
			return fmt.Errorf("%w: %w", ErrUnsavedMessages, err)
		}
		room -= int64((&nats.Msg{Subject: m.Subject, Header: m.Header, Data: m.Data}).Size()) + recordOverhead
		if room < 0 {
			return ErrUnsavedMessages
		}
	}
	return nil
}

func (r Retention) update(ctx context.Context, config jetstream.StreamConfig) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	_, err := r.js.UpdateStream(ctx, config)
	var apiErr *jetstream.APIError
	if errors.As(err, &apiErr) && apiErr.ErrorCode == codeNoStorage {
		err = ErrLimitTooLarge
	}
	if err != nil {
		return fmt.Errorf("failed to update stream %s: %w", config.Name, err)
	}
	return nil
}
