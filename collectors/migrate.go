package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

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

// loadLegacy loads a metric family from a checkpoint that does not store label names.
func loadLegacy(f legacyLoader, r *codec.Reader) {
	d := f.Def()
	for version := r.Version; version < namedLabelsVersion; version++ {
		if labels, ok := legacyLabels[version][d.Name]; ok {
			f.LoadAs(labels, r)
			return
		}
	}
	if d.PerPair() {
		f.LoadAs(d.Labels[2:], r)
	} else {
		f.LoadAs(d.Labels, r)
	}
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
