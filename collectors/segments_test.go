package collectors

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

func TestSegmentsDoNotChangeOtherMetrics(t *testing.T) {
	with, without := New(Defaults()), New(Defaults())
	decoder := event.NewDecoder(event.Config{})
	for _, m := range reference.Messages(reference.Stories(1, 3000)) {
		var e event.Event
		if decoder.Decode(m.Header, m.Payload, &e) == nil {
			with.Apply(m.Stored.UnixNano(), &e, nil)
			e.Segment = ""
			without.Apply(m.Stored.UnixNano(), &e, nil)
		}
	}
	require.Positive(t, sampleReader{with}.Sum(SegmentChats))
	for _, m := range with.modules {
		if m.Name != "segments" {
			require.Equal(t, exposition(without, m.Name), exposition(with, m.Name))
		}
	}
	require.NotContains(t, exposition(without, "segments"), "\nbot_segment_", "a bot without segments has no series for them")
}

func TestLateRatingKeepsTheSegmentForTheFeedbackWindow(t *testing.T) {
	window := Defaults().Session.FeedbackWindow
	for after, want := range map[time.Duration]float64{window - 1: 1, window: 0} {
		s := newSlotTest(t, Defaults())
		s.apply(0, event.Event{Kind: event.ChatStarted, Chat: "c", Segment: "pro"}, event.Event{Kind: event.ChatEnded, Chat: "c"})
		// A survey that the bot sends opens a chat, but no user starts it, so the rating is for the earlier chat.
		s.apply(after, event.Event{Kind: event.MessageBot, Chat: "c", Proactive: true},
			event.Event{Kind: event.CSATSubmitted, Chat: "c", Score: 3, Scale: 5})
		require.Equal(t, want, sampleReader{s.set}.Sum(SegmentCSATVotes, Segment.Name, "pro"))
		require.Equal(t, 3*want, sampleReader{s.set}.Sum(SegmentCSATPoints, Segment.Name, "pro"))
	}
}

func TestOpenChatKeepsItsSegmentWhenTheKeyIsRotated(t *testing.T) {
	s := newSlotTest(t, Defaults())
	s.apply(0, event.Event{Kind: event.ChatStarted, Chat: "c", Segment: "pro"})
	s.set.Rekey([16]byte{1})
	s.restarted.Rekey([16]byte{1})
	s.apply(time.Hour, event.Event{Kind: event.Custom, Key: "advances time"})
	require.Equal(t, 1.0, sampleReader{s.set}.Sum(SegmentChats, Segment.Name, "pro"))
}

func TestLongSegmentsAreTruncated(t *testing.T) {
	s, long := newSlotTest(t, Defaults()), strings.Repeat("x", metric.MaxValue)
	for i := range 2 {
		chat := fmt.Sprint(i)
		s.apply(0, event.Event{Kind: event.ChatStarted, Chat: chat, Segment: long + chat}, event.Event{Kind: event.ChatEnded, Chat: chat})
	}
	require.Equal(t, 2.0, sampleReader{s.set}.Sum(SegmentChats, Segment.Name, long))
}

func TestChangedRatingsChangeTheScoreOfTheirSegment(t *testing.T) {
	s := newSlotTest(t, Defaults())
	s.apply(0, event.Event{Kind: event.ChatStarted, Chat: "c", Segment: "pro"}, event.Event{Kind: event.ChatEnded, Chat: "c"})
	for _, score := range []uint8{4, 1, 1, 5, 2} {
		s.apply(time.Minute, event.Event{Kind: event.CSATSubmitted, Chat: "c", Score: score, Scale: 5})
		require.Equal(t, float64(score), quotient(s.set, SegmentScore))
	}
}

func TestConversationThatPassesBetweenBotsIsContainedOnce(t *testing.T) {
	set := New(Defaults())
	for i, last := range []event.Kind{event.MessageBot, event.HandoverRequested} {
		chat := func(bot string, kinds ...event.Kind) {
			for _, kind := range kinds {
				e := event.Event{Kind: kind, Bot: bot, Channel: "web", Chat: fmt.Sprint(i), Segment: "pro", Transferred: bot == "router"}
				set.Apply(slotStart.UnixNano(), &e, nil)
			}
		}
		chat("router", event.MessageUser, event.MessageBot, event.ChatEnded)
		chat("billing", event.MessageUser, last, event.ChatEnded)
	}
	require.Equal(t, 2.0, sampleReader{set}.Sum(ChatsOutcome, "outcome", "transferred"))
	require.Equal(t, 0.5, quotient(set, Containment))
	require.Equal(t, 0.5, quotient(set, segmentContainment))
	require.Equal(t, 0.25, quotient(set, SegmentBaseline.Measures[0].KPI), "alerts must count the transfers of a router as healthy chats")
}

// quotient returns the total value of a ratio or an average.
func quotient(s *Set, k KPI) float64 {
	return sampleReader{s}.count(k.Numerator, nil)[""] / sampleReader{s}.count(k.Denominator, nil)[""]
}
