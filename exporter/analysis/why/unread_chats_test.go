package why

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// Only refunds get worse. Two thirds of the ratings arrive without their chats.
const ratingsOfRefunds = `CSAT score --from=8
0-8 200 ask:order reply csat:5
0-8 40 ask:order reply csat:1
0-8 60 ask:refund reply csat:5
0-8 12 ask:refund reply csat:1
0-8 520 csat:5
0-8 104 csat:1
8-10 50 ask:order reply csat:5
8-10 10 ask:order reply csat:1
8-10 18 ask:refund reply csat:1
8-10 100 csat:5
8-10 56 csat:1
`

func TestRatingsWithoutTheirChatsAreNotAmongTheOthers(t *testing.T) {
	_, a := explainExample(t, ratingsOfRefunds)
	require.Len(t, a.Causes, 1)
	assert.Equal(t, `topic "refund"`, a.Causes[0].Values.String())
	assert.Equal(t, Share{84, 234}, a.Now, "the overall rate has all ratings")
	assert.Equal(t, &Group{Status: Unaffected, Now: Share{10, 60}, Before: Share{40, 240}}, a.Rest)
}

func TestRatingsWithoutTheirChatsRuleOutNoTopic(t *testing.T) {
	_, a := explainExample(t, "CSAT score --from=8\n0-10 20 ask:order reply csat:5\n0-8 400 csat:5\n8-10 100 csat:1")
	require.Len(t, a.Causes, 1)
	assert.Empty(t, a.Causes[0].Values)
	assert.Empty(t, a.Causes[0].RuledOut)
}

func TestRatingsWithoutTheirChatsCountByTheirOwnAttributes(t *testing.T) {
	_, a := explainExample(t, "CSAT score --from=8\n0-10 400 segment=a csat:5\n0-8 200 segment=b csat:5\n8-10 50 segment=b csat:1")
	require.Len(t, a.Causes, 1)
	assert.Equal(t, `segment "b"`, a.Causes[0].Values.String())
	assert.Equal(t, &Group{Status: Unaffected, Now: Share{0, 80}, Before: Share{0, 320}}, a.Rest)
}
