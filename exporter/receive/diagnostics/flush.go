package diagnostics

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
)

const (
	flushInterval = time.Second
	// flushTimeout limits the time that one flush spends on publishing.
	flushTimeout = 2 * time.Second
	// maxPerFlush limits the rate of summaries for all services together.
	maxPerFlush = 20

	// promptInterval is the minimum time between two summaries of a service. It applies during a trial and if a finding has changed.
	promptInterval = 2 * time.Second
	// slowInterval applies if only the counts of a busy service have changed, or if publishing keeps failing.
	slowInterval = time.Minute
	// trialSummaries is the number of summaries after which a service counts as busy.
	trialSummaries = 100
	// promptRetries is the number of failed attempts after which slowInterval applies.
	promptRetries = 3
)

// PublishFunc stores a summary in the event stream.
type PublishFunc func(context.Context, *tracesummary.Summary) error

// delivery records what has been logged and published about a service. Only Flush uses it.
type delivery struct {
	logged map[string]bool // the problems that have been logged

	unpublished       *tracesummary.Summary // nil if the newest summary is published
	findings          string                // the findings of the newest summary
	publishedFindings string
	attemptedAt       time.Time
	published         int
	failures          int // consecutive failed attempts
}

// Run calls Flush every second until the context ends.
func (t *Tracker) Run(ctx context.Context, log *slog.Logger, publish PublishFunc) {
	ticker := time.NewTicker(flushInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ticker.C:
			t.Flush(ctx, log, publish)
		case <-ctx.Done():
			return
		}
	}
}

// Flush logs the warnings that it has not logged before, and publishes the summaries that have changed and are due. A service that sends
// nothing causes no further summaries. Flush must not be called concurrently.
func (t *Tracker) Flush(ctx context.Context, log *slog.Logger, publish PublishFunc) {
	now := t.now()
	services, changed := t.takeChanges(now)
	reports := changed.Reports(now)
	for i := range reports {
		services[reports[i].Service].update(&reports[i], log)
	}
	var due []*service
	for _, s := range services {
		if s.isDue(now) {
			due = append(due, s)
		}
	}
	slices.SortFunc(due, func(a, b *service) int { return a.attemptedAt.Compare(b.attemptedAt) })
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	for _, s := range due[:min(len(due), maxPerFlush)] {
		if ctx.Err() != nil {
			return
		}
		s.attemptedAt = now
		if err := publish(ctx, s.unpublished); err != nil {
			s.failures++
			log.Debug("failed to publish the summary of a service's traces; retrying", "service", s.Service, "err", err)
			continue
		}
		s.unpublished = nil
		s.publishedFindings = s.findings
		s.published++
		s.failures = 0
	}
}

// takeChanges forgets the services that have been silent for too long. It returns the services that have an unpublished summary, and a
// Board with the summaries that have changed since the last call.
func (t *Tracker) takeChanges(now time.Time) (map[string]*service, *tracesummary.Board) {
	t.mu.Lock()
	defer t.mu.Unlock()
	services := map[string]*service{}
	changed := t.chatEvents.Clone()
	for name, s := range t.services {
		if now.Sub(time.UnixMilli(s.LastSeen)) >= tracesummary.Retention {
			delete(t.services, name)
			continue
		}
		t.settle(s, now)
		if s.changed {
			s.unpublished = new(s.snapshot())
			changed.Add(*s.unpublished, now)
		}
		s.changed = false
		s.inspected = 0
		if s.unpublished != nil {
			services[name] = s
		}
	}
	return services, changed
}

// update logs the new warnings of a report, and records its findings.
func (d *delivery) update(r *tracesummary.Report, log *slog.Logger) {
	// A first pass is a finding too, because it clears a warning that rests on the spans of another receiver.
	findings := []string{string(r.ChatMode)}
	for name, e := range r.Evidence {
		findings = append(findings, fmt.Sprint(name, e.LastPass != 0))
	}
	for _, w := range r.Warnings {
		findings = append(findings, w.Problem)
		if d.logged[w.Problem] {
			continue
		}
		if d.logged == nil {
			d.logged = map[string]bool{}
		}
		d.logged[w.Problem] = true
		attributes := []any{"service", r.Service}
		if w.Value != "" {
			attributes = append(attributes, w.Label, w.Value)
		}
		log.Warn(w.Problem+"; "+w.Remedy, attributes...)
	}
	slices.Sort(findings)
	d.findings = fmt.Sprint(findings)
}

func (d *delivery) isDue(now time.Time) bool {
	interval := slowInterval
	isUrgent := d.published < trialSummaries || d.findings != d.publishedFindings
	if isUrgent && d.failures < promptRetries {
		interval = promptInterval
	}
	return now.Sub(d.attemptedAt) >= interval
}
