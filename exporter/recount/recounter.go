// Package recount corrects the report history and the usual values of a running exporter. It counts the messages that the stream
// still has in a second Set, with the current rules and mapping. No counter changes, and no user or chat is copied from that Set.
//
// A recount runs on request, after an upgrade that changes the counting rules, and again when the chats that were open have
// closed. It changes nothing before its last step, and can be repeated after a failure or a crash at any point.
package recount

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/util/throttle"
)

const (
	pollInterval = 250 * time.Millisecond
	minRetry     = 10 * time.Second
	maxRetry     = time.Hour
)

// Recounter runs the recounts of an engine.
type Recounter struct {
	Engine *engine.Engine
	Store  *storage.Store
	Input  func() *input.Events // returns the engine's stream with its current settings
	Log    *slog.Logger
	Ended  func() // called when the report history may have changed

	mu     sync.Mutex
	status Status
}

// Status describes the latest recount of this process.
type Status struct {
	IsRunning bool
	Done, All uint64 // the progress in messages
	Err       error  // why the last attempt failed
	Result    Result
}

// Result describes a finished recount. It is zero if there has been none.
type Result struct {
	At           time.Time
	ReplacedDays int
	Kept         []history.KeptRun
	// KeptBaselines says that the stream reaches back too little to check the usual values.
	KeptBaselines bool
}

// Status returns the current status.
func (r *Recounter) Status() Status {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.status
}

func (r *Recounter) update(change func(*Status)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	change(&r.status)
}

// Run recounts whenever that is due or requested, until ctx is canceled. It waits until the engine has caught up, so that it does
// not delay /metrics.
func (r *Recounter) Run(ctx context.Context) {
	r.skipUndoneRecount()
	var delay time.Duration
	var retryAt, lastRequest time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(pollInterval):
		}
		request := r.Store.RecountRequested()
		status := r.Engine.Status()
		isNeeded := !request.IsZero() || status.RecountIsDue()
		mustWait := time.Now().Before(retryAt) && request.Equal(lastRequest)
		if !isNeeded || mustWait || !status.ServesKPIs() {
			continue
		}
		lastRequest = request
		err := r.attempt(ctx, !request.IsZero())
		if err == nil || ctx.Err() != nil {
			delay = 0
			retryAt = time.Time{}
			continue
		}
		delay = min(max(2*delay, minRetry), maxRetry)
		if errors.Is(err, throttle.ErrMemory) {
			delay = maxRetry
		}
		retryAt = time.Now().Add(delay)
		r.Log.Warn("failed to recount the stream; will retry", "after", delay, "err", err)
	}
}

// skipUndoneRecount cancels a recount that this directory has already had. It is due again because the user has restored a backup.
func (r *Recounter) skipUndoneRecount() {
	due := r.Engine.Status().Recount.Due
	if due != 0 && due <= r.Store.LastRecount() {
		r.Engine.CancelRecount()
		r.Log.Info("skipping the recount that a restored backup has undone; to repeat it, run bot-exporter recount")
	}
}

func (r *Recounter) attempt(ctx context.Context, isRequested bool) error {
	r.update(func(s *Status) { *s = Status{IsRunning: true, Err: s.Err} })
	result, err := (&job{Recounter: r, isRequested: isRequested}).run(ctx)
	if errors.Is(err, throttle.ErrMemory) { // The users need the most memory, and their numbers are the least likely to be wrong.
		result, err = (&job{Recounter: r, isRequested: isRequested, keepsUsers: true}).run(ctx)
	}
	if errors.Is(err, throttle.ErrMemory) {
		err = fmt.Errorf("%w; raise that limit and GOMEMLIMIT", err)
	}
	r.update(func(s *Status) { *s = Status{Err: err, Result: result} })
	return err
}
