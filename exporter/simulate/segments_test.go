package simulate

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestShopSendsTheSegmentOfTheUserOncePerChat(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday, Flat: true})
	byUser, perChat, sizes := map[string]string{}, map[string]int{}, map[string]int{}
	for range 50_000 {
		_, e := s.Next()
		switch {
		case e.Bot == "bank":
			require.Empty(t, e.Segment, "the bank must send no segments")
		case e.Chat == "":
			require.NotEmpty(t, e.Segment, "an event without a chat must have its own segment")
		case e.Segment != "":
			byUser[e.User] = cmp.Or(byUser[e.User], e.Segment)
			require.Equal(t, byUser[e.User], e.Segment, "a user must keep the same segment")
			perChat[e.Chat]++
			require.Equal(t, 1, perChat[e.Chat], "a chat must name its segment only once")
			sizes[e.Segment]++
		}
	}
	assert.Len(t, sizes, len(plans))
	assert.Greater(t, sizes["free"], 5*sizes["enterprise"], "the segments must differ in size")
}

func TestSegmentHandoverShareAffectsOnlyItsSegment(t *testing.T) {
	s := New(Config{Seed: 1, Start: monday, Flat: true, SegmentHandoverShares: map[string]float64{"plus": 0}})
	segments, requests := map[string]string{}, map[string]int{}
	for range 50_000 {
		_, e := s.Next()
		segments[e.Chat] = cmp.Or(segments[e.Chat], e.Segment)
		if e.Kind == event.HandoverRequested {
			requests[segments[e.Chat]]++
		}
	}
	// A quick return can put a user into a chat that was planned for another segment.
	assert.Greater(t, requests["family"], 10*(1+requests["plus"]), "the segment plus must have almost no handovers")
}
