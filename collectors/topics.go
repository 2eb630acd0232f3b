package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the topics module, which counts closed chats and handovers by topic.
var (
	Topic      = metric.FreeFormLabel("topic", MaxNames, metric.PerBotAndChannel)
	TopicChats = metric.Counter("bot_topic_chats_total",
		"Number of closed chats that had a topic, by the chat's last topic and its outcome.",
		Topic, metric.EnumLabel[session.Outcome]("outcome"))
	TopicHandovers = metric.Counter("bot_topic_handovers_total",
		"Number of chats with a handover request, by the chat's topic at the first request, or else by the first topic after it.",
		Topic)
)

// KPIs of topics.
var (
	ChatsWithTopic = Number("Chats with a topic",
		"Number of closed chats for which the bot reported a topic. Each chat is counted once, under its last topic.",
		All(TopicChats))
	ChatsByTopic = ChatsWithTopic.groupBy("Chats by topic", Topic)
)

var topicTable = breakdown("Topic outcomes",
	"Each closed chat is counted under its last topic.",
	Dimension{"Topic", Topic}).
	listedColumn("Chats", ChatsByTopic).
	column("Contained", countOf(containedWithTopic)).
	column("Escalated", countOf(escalatedWithTopic)).
	column("Abandoned", countOf(abandonedWithTopic)).
	column("Containment rate", topicRate(containedWithTopic)).
	downloads("topic=").
	splitsOutcomes(topicRate(containedWithTopic), topicRate(escalatedWithTopic), topicRate(abandonedWithTopic)).
	remark("The containment rate includes resolved chats. Unengaged and transferred chats count only in the column \"Chats\".")

var (
	containedWithTopic = All(TopicChats).Is("outcome", session.Contained, session.Resolved)
	escalatedWithTopic = All(TopicChats).Is("outcome", session.Escalated)
	abandonedWithTopic = All(TopicChats).Is("outcome", session.Abandoned)
)

// topicRate returns the share of the given chats in the [FinalChats] with a topic.
func topicRate(chats Count) KPI {
	return Ratio("", "", chats, FinalChats(TopicChats)).missingIsZero()
}

func newTopics(d deps) *Module {
	limit := metric.NewLabelLimit("admitted", d.cfg.MaxTopics, Topic)
	chats := metric.NewFreeFormCounterVec(TopicChats, d.pairs, d.overflow, limit)
	// Handovers have their own limit and are left out of LabelOverflow. Otherwise they would change the counts of closed
	// chats, on which replicas must agree even if they began to count handovers at different times.
	handoverLimit := metric.NewLabelLimit("handovers", d.cfg.MaxTopics, Topic)
	unreported := metric.NewSparseCounterVec(LabelOverflow, d.pairs)
	handovers := metric.NewFreeFormCounterVec(TopicHandovers, d.pairs, unreported, handoverLimit)
	return &Module{
		Name: "topics", Title: "Topics",
		families: []metric.Family{chats, handovers},
		optional: []metric.Family{handovers},
		kinds:    event.Kinds(), // any event of a chat can name its topic
		field:    "data.topic",
		count: func(f *session.Fact) {
			for i := range f.Closed {
				if chat := &f.Closed[i]; chat.Started && chat.Topic != "" {
					chats.Inc(chat.Pair, f.Clock, chat.Topic, chat.Outcome.String())
				}
			}
			if f.HandoverTopic != "" {
				handovers.Inc(f.Pair, f.Clock, f.HandoverTopic)
			}
		},
		Signals: []Signal{
			signal("topics", All(TopicChats)).inColumn("topic"),
			signal("escalated chats with a topic", escalatedWithTopic).inferred(),
			chatOutcomes(containedWithTopic.And(abandonedWithTopic)),
			containedOutcomes(containedWithTopic),
		},
		KPIs:       []KPI{ChatsByTopic},
		Breakdowns: []Breakdown{topicTable},
		Headlines:  []KPI{ChatsWithTopic, ChatsByTopic},
	}
}
