// Package mistakes finds the mistakes of senders that distort the KPIs: wrong clocks, chats that arrive both as traces and as
// events, and wrong IDs or field names. It has no effect on counting, and its state is not saved in checkpoints.
//
// All times are in Unix nanoseconds. An argument named stored is the time at which the broker stored an event.
package mistakes

import (
	"log/slog"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Detector examines events and keeps the warnings about them. It is not safe for concurrent use.
type Detector struct {
	log          *slog.Logger
	doubleCounts doubleCountDetector
	clockSkew    clockSkewDetector
	fields       mistakeDetector
}

// NewDetector returns a Detector without warnings.
func NewDetector(log *slog.Logger) *Detector { return &Detector{log: log} }

// Observe examines an event that was counted with the given settings. It does not retain its arguments.
func (d *Detector) Observe(e *event.Event, misnamed []event.Misnamed, stored int64, cfg *session.Config) {
	d.clockSkew.observe(e, stored, cfg.MaxPast, cfg.MaxFuture)
	d.fields.observe(e, misnamed, stored)
	if e.Kind == event.MessageUser {
		d.doubleCounts.observe(e, stored, d.log)
	}
}

// ObserveRejected looks for the cause of a rejection.
func (d *Detector) ObserveRejected(r *event.Reject, misnamed []event.Misnamed, stored int64) {
	d.fields.observeRejected(r, misnamed, stored)
}

// DoubleCounted returns the bots whose messages have recently been counted twice.
func (d *Detector) DoubleCounted(now int64) []string { return d.doubleCounts.recentBots(now) }

// ClockWarnings returns the current warnings about timestamps.
func (d *Detector) ClockWarnings(now int64) []string { return d.clockSkew.warnings(now) }

// FieldWarnings returns the current warnings about IDs and field names.
func (d *Detector) FieldWarnings(now int64) []string { return d.fields.warnings(now) }

// ByBot returns, by bot name, short descriptions of the current warnings.
func (d *Detector) ByBot(now int64) map[string][]string {
	problems := map[string][]string{}
	add := func(bot, problem string) {
		if !slices.Contains(problems[bot], problem) {
			problems[bot] = append(problems[bot], problem)
		}
	}
	for _, bot := range d.doubleCounts.recentBots(now) {
		add(bot, "Counted twice")
	}
	for _, bot := range d.clockSkew.skewedBots(now) {
		add(bot, "Timestamps")
	}
	for key, m := range d.fields.found.All() {
		if key.bot != "" && !m.expired(now) {
			add(key.bot, "Event fields")
		}
	}
	return problems
}
