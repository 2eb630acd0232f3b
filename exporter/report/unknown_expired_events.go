package report

import (
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// expiry describes a stream that has lost its oldest events. A nil expiry stands for a complete history.
type expiry struct {
	oldest          time.Time     // when the oldest remaining message was stored
	userRetention   time.Duration // how long inactive users are remembered
	recontactWindow time.Duration
	hidesSenders    bool // a bot may have sent a signal only in the expired events
	// filled is the part of a history that was counted from such a stream. It is nil if all the data was.
	filled *timetext.TimeRange
}

func newExpiry(oldest time.Time, cfg *session.Config) *expiry {
	return &expiry{oldest: oldest, userRetention: cfg.Retention, recontactWindow: cfg.RecontactWindow}
}

// isWrong reports whether the KPI cannot be calculated for s, because it depends on expired events.
// A plain total is never wrong in this sense. It covers the remaining events, as expiryNote says.
func (e *expiry) isWrong(k *collectors.KPI, s timetext.TimeRange, window time.Duration) bool {
	return e != nil && e.lacks(k, s, window, min(history.MinVisitHistory, e.userRetention))
}

// isPartial is like isWrong, but it is also true if only some of the earlier visits have expired.
// Two such values cannot be compared, because the later value knows more visits.
func (e *expiry) isPartial(k *collectors.KPI, s timetext.TimeRange, window time.Duration) bool {
	return e != nil && e.lacks(k, s, window, e.userRetention)
}

// lacks reports whether the KPI needs expired events for s, if it looks for earlier visits over the given duration.
func (e *expiry) lacks(k *collectors.KPI, s timetext.TimeRange, window, visits time.Duration) bool {
	if isRolling(k) {
		s.From = s.To.Add(-time.Nanosecond) // the value is read at the end
	}
	if e.filled != nil {
		overlaps := s.From.Before(e.filled.To) && s.To.After(e.filled.From)
		if !overlaps {
			return false
		}
	}
	if isRolling(k) {
		s.From = s.To.Add(-window)
	}
	switch k.Lookback {
	case collectors.EarlierVisits:
		s.From = s.From.Add(-visits)
	case collectors.EarlierChats:
		s.From = s.From.Add(-e.recontactWindow)
	default:
		if !isRolling(k) {
			return false
		}
	}
	return s.From.Before(e.oldest)
}

// oldestEvent returns the time before which events have expired, as text.
func (r *Report) oldestEvent() string { return r.moment(r.result.expired.oldest) }

// expiredEvents returns the expired events as a signal that a KPI lacks.
func (r *Report) expiredEvents() *collectors.Signal {
	return &collectors.Signal{Name: "events before " + r.oldestEvent()}
}

// explainShortHistory adds to the description of a KPI that it knows only some of the earlier visits.
func (b *builder) explainShortHistory(k *collectors.KPI, rows []Row) {
	if len(rows) == 0 || k.Lookback != collectors.EarlierVisits {
		return
	}
	e := b.result.expired
	if e.isPartial(k, b.spans[0], b.window) && !e.isWrong(k, b.spans[len(b.spans)-1], b.window) {
		rows[0].description = strings.TrimSpace(rows[0].description + " Visits before " + b.oldestEvent() + " are not known.")
	}
}

// expiryNote says how expired events affect the report, and how to get more history. It returns "" if they have no effect.
func (r *Report) expiryNote() string {
	e := r.result.expired
	if e == nil {
		return ""
	}
	var consequences []string
	if e.filled == nil && e.oldest.After(r.Period.From) {
		consequences = append(consequences, partialPeriod)
	}
	switch {
	case r.omitsExpired():
		consequences = append(consequences, "The report omits the KPIs that depend on those events, such as new and returning users.")
	case e.isPartial(&collectors.FirstTimeUsers, r.Period.Previous(r.Period.TimeRange), 0):
		consequences = append(consequences,
			"Users whose last visit was earlier count as new, so new and returning users are not compared with the previous period.")
	case e.isPartial(&collectors.FirstTimeUsers, r.Period.TimeRange, 0):
		consequences = append(consequences, "Users whose last visit was earlier count as new.")
	case consequences == nil:
		return ""
	}
	if c := r.result.list; c != nil && c.Limit.Stream != "" { // The stream may only be young.
		return "Events before " + r.oldestEvent() + " are not counted. " + strings.Join(consequences, " ")
	}
	if e.filled != nil {
		return "Events before " + r.oldestEvent() + " had expired from the stream when the exporter counted the days up to " +
			r.moment(e.filled.To) + ". " + strings.Join(consequences, " ")
	}
	return "Events before " + r.oldestEvent() + " have expired from the stream. " + strings.Join(consequences, " ") + " To get more " +
		"history, read whole days from the exporter's history (--storage.path), raise the stream's max_age (--nats.create-max-age " +
		"for a new stream), or read it from Prometheus with --prometheus.url."
}

// omitsExpired reports whether any row has no value because events have expired.
func (r *Report) omitsExpired() bool {
	for i := range r.Rows {
		if r.hasExpired(&r.Rows[i]) {
			return true
		}
	}
	return false
}

// hasExpired reports whether a row is unknown because events have expired, and not because its bots never send them.
func (r *Report) hasExpired(row *Row) bool {
	return row.unknown() && r.result.file == nil && row.missing.Events == "" && row.missing.Reason == ""
}
