package collectors

import (
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// The open chats can hold at most 65,534 distinct topics. A chat with any further topic must be
// counted under "__other__". Ending chats must make room for new topics again.
func TestChatsBeyondTopicLimitCountAsOther(t *testing.T) {
	testutil.Slow(t)
	cfg := Defaults()
	cfg.MaxTopics = 1e6
	f := newReplayer(cfg)
	id := 0
	apply := func(kind event.Kind, chat int, topic string) {
		id++
		f.set.Apply(1, &event.Event{Kind: kind, ID: fmt.Sprint(id), Source: "s", Bot: "b", Channel: "web", Chat: fmt.Sprint(chat), User: "u", Topic: topic}, nil)
	}
	const bound = 1<<16 - 2
	for chat := range bound {
		apply(event.ChatStarted, chat, fmt.Sprint("topic", chat))
	}
	apply(event.ChatStarted, bound, "one more")
	apply(event.ChatStarted, 0, "renamed") // fits in the full topic table only because it replaces the chat's old topic
	for chat := range bound + 1 {
		if chat == 1000 {
			f = f.restarted(t)
		}
		apply(event.ChatEnded, chat, "")
	}
	apply(event.ChatStarted, bound+1, "one more")
	apply(event.ChatEnded, bound+1, "")
	n := sampleReader{f.set}
	require.EqualValues(t, bound+2, n.Sum(TopicChats))
	for topic, want := range map[string]float64{"renamed": 1, "one more": 1, "topic0": 0, "topic1": 1, metric.Other: 1} {
		t.Run(topic, func(t *testing.T) { require.Equal(t, want, n.Sum(TopicChats, Topic.Name, topic)) })
	}
}

// One replica counts handovers by topic from the start. The other is upgraded later, so it admits another topic.
func TestReplicasAgreeOnRequiredStateAfterUpgradesAtDifferentTimes(t *testing.T) {
	cfg := Defaults()
	cfg.MaxTopics = 1
	apply := func(s *Set, kind event.Kind, chat, topic string) {
		s.Apply(1, &event.Event{Kind: kind, ID: fmt.Sprint(kind, chat), Source: "s", Bot: "b", Channel: "web", Chat: chat, Topic: topic}, nil)
	}
	early := New(cfg)
	apply(early, event.HandoverRequested, "counted", "parcel")
	apply(early, event.HandoverRequested, "without topic", "")

	late := New(cfg)
	old := slices.DeleteFunc(encodeSections(early.Sections()), func(s RawSection) bool { return s.Name == "topics"+optionalSuffix })
	require.NoError(t, late.Restore(old))
	for _, s := range []*Set{early, late} {
		apply(s, event.ChatEnded, "counted", "invoice")
		apply(s, event.ChatEnded, "without topic", "invoice")
	}

	require.EqualValues(t, 1, sampleReader{early}.Sum(TopicHandovers, Topic.Name, metric.Other))
	require.EqualValues(t, 1, sampleReader{late}.Sum(TopicHandovers, Topic.Name, "invoice"))
	require.EqualValues(t, 1, sampleReader{late}.Sum(TopicHandovers), "a handover from before the upgrade must not count")
	required := func(s *Set) []RawSection {
		return slices.DeleteFunc(encodeSections(s.Sections()), func(s RawSection) bool { return IsOptionalSection(s.Name) })
	}
	require.Equal(t, required(early), required(late))
}
