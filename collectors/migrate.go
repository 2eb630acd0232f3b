package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// This file reads the checkpoints of earlier releases. Package session has its own migrations.

// wasReleased reports whether a section can have the given version. Version 2 was never released.
func wasReleased(version uint64) bool { return version != 0 && version != 2 }

// namedLabelsVersion is the first checkpoint version that stores label names along with the counts.
const namedLabelsVersion = 4

// legacyLoader is a metric family that can load checkpoints older than version 4, which do not
// store label names.
type legacyLoader interface {
	metric.Stateful
	LoadAs(labels []metric.Label, r *codec.Reader)
}

var (
	legacyKinds = []string{
		"chat.started", "chat.ended", "message.user", "message.bot", "message.operator", "handover.requested", "handover.accepted",
		"feedback.given",
		"csat.offered", "csat.submitted", "element.clicked", "agent.triggered", "custom",
		"agent.finished", "llm.called", "tool.called", "guardrail.checked", "evaluation.given",
	}
	legacyRatings = []string{event.Positive.String(), event.Negative.String(), event.Neutral.String()}
)

// legacyLabels lists the labels that a metric had in an old checkpoint version, because those
// versions saved values without label names. It is keyed by version and metric name, and omits the
// bot and channel labels. Metrics that are not listed are assumed to have had their current labels.
var legacyLabels = map[uint64]map[string][]metric.Label{
	1: {
		"bot_chats_started_total": {}, "bot_handover_chats_total": {},
		"bot_chats_outcome_total": {metric.OneOf("outcome", "escalated", "resolved", "unengaged", "abandoned", "contained")},
		"bot_events_total":        {metric.OneOf("kind", legacyKinds[:13]...)},
	},
	3: {
		"bot_chats_outcome_total":    {metric.OneOf("outcome", "escalated", "unengaged", "resolved", "abandoned", "contained")},
		"bot_events_total":           {metric.OneOf("kind", legacyKinds...)},
		"bot_events_ignored_total":   {metric.OneOf("reason", "test")},
		"bot_events_rejected_total":  {EventsRejected.Label("reason")},
		"bot_feedback_changes_total": {metric.OneOf("from", legacyRatings...), metric.OneOf("to", legacyRatings...)},
	},
}

// loadOldVersion reads a state if its encoding differs from the current encoding, and reports whether it has done so.
func loadOldVersion(state metric.Saver, r *codec.Reader) bool {
	family, ok := state.(legacyLoader)
	if !ok || r.Version >= namedLabelsVersion {
		return false
	}
	family.LoadAs(labelsInVersion(family.Def(), r.Version), r)
	return true
}

// labelsInVersion returns the labels other than bot and channel that a metric had in a version that does not store label names.
func labelsInVersion(d *metric.Def, version uint64) []metric.Label {
	for ; version < namedLabelsVersion; version++ {
		if labels, ok := legacyLabels[version][d.Name]; ok {
			return labels
		}
	}
	if d.PerPair() {
		return d.Labels[2:]
	}
	return d.Labels
}

// isFirstFormOfDetectors reports whether the DetectorsSection ends after the detectors, as its first form did.
func isFirstFormOfDetectors(r *codec.Reader) bool { return !r.More() }

// rebuildMissingState derives the state that older checkpoints lack from the sections that were restored.
func (s *Set) rebuildMissingState(saved savedSections) {
	if !saved.has(lastEventSection) {
		s.sessions.LastSeen(s.stream.last.Observe)
	}
	if !saved.has(slotsSection) {
		s.assumeLabelValuesUsed()
	}
	s.showCountedSignals() // older checkpoints have no signals
}

// assumeLabelValuesUsed supplies the times of last use that older checkpoints lack. It assumes the
// end of the current day in UTC. No value is then retired too early, and replicas that are upgraded
// on the same day retire the same values.
func (s *Set) assumeLabelValuesUsed() {
	endOfDay := s.Clock() - s.Clock()%int64(day) + int64(day)
	for _, m := range s.modules {
		for _, l := range limitsOf(m.required()) {
			l.AssumeUsed(max(endOfDay, s.Clock())) // the sum overflows on the last day that an int64 can represent
		}
	}
}
