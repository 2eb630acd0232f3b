package verdict

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// served is a number of chats, and the percentage of them that have a handover.
type served struct{ chats, percent int }

// userGroups holds the chats of the old and of the new version, by the attributes of their users.
type userGroups map[string][2]served

func (groups userGroups) traffic() string {
	var text strings.Builder
	for _, attributes := range slices.Sorted(maps.Keys(groups)) {
		sides := groups[attributes]
		for i, version := range []string{"old", "new"} {
			handovers := sides[i].chats * sides[i].percent / 100
			fmt.Fprintf(&text, "%s %d %s ask reply handover accept\n", version, handovers, attributes)
			fmt.Fprintf(&text, "%s %d %s ask reply ask reply\n", version, sides[i].chats-handovers, attributes)
		}
	}
	return text.String()
}

func TestMixOfUsersNeitherFailsNorExcusesACanary(t *testing.T) {
	for easy, hard := range map[string]string{
		"segment=us": "segment=eu", "channel=web": "channel=app", "language=en": "language=de", "device=desktop": "device=mobile",
		"browser=Chrome": "browser=Firefox",
	} {
		t.Run(hard, func(t *testing.T) {
			healthy := judgeTraffic(t, userGroups{easy: {{900, 2}, {300, 2}}, hard: {{300, 20}, {900, 20}}}.traffic())
			assert.Equal(t, MayStay, healthy.Verdict, findings(healthy))
			sameTotals := judgeTraffic(t, userGroups{easy: {{100, 10}, {300, 25}}, hard: {{300, 40}, {100, 55}}}.traffic())
			assert.Equal(t, Worse, sameTotals.Verdict, findings(sameTotals))
		})
	}
}

func TestVerdictsOnUnevenCanaries(t *testing.T) {
	const (
		us, eu, asia = "segment=us", "segment=eu", "segment=asia"
		euBefore     = "segment=eu from=-12 to=-2"
		confounded   = "Containment rate is worse, but the different traffic may be the reason."
	)
	for name, c := range map[string]struct {
		groups         userGroups
		verdict, doubt string
	}{
		"equal groups":                   {userGroups{us: {{720, 10}, {80, 10}}, eu: {{80, 10}, {720, 10}}}, MayStay, ""},
		"a healthy group of its own":     {userGroups{us: {{600, 10}, {300, 10}}, eu: {{}, {300, 10}}}, MayStay, ""},
		"a channel that rarely contains": {userGroups{"": {{900, 2}, {300, 2}}, "channel=voice": {{300, 90}, {900, 90}}}, MayStay, ""},
		"the mix within a channel": {userGroups{
			us: {{900, 2}, {300, 2}}, eu: {{300, 50}, {900, 50}}, us + " channel=app": {{300, 2}, {300, 2}},
		}, MayStay, ""},
		"two bots with opposite routing": {userGroups{
			us: {{900, 2}, {300, 2}}, eu: {{300, 20}, {900, 20}},
			eu + " bot=bank": {{900, 2}, {300, 2}}, us + " bot=bank": {{300, 20}, {900, 20}},
		}, MayStay, ""},
		"starts to name a difficult group": {userGroups{"": {{600, 10}, {500, 2}}, eu: {{}, {100, 50}}}, MayStay, ""},
		"as good as the day before":        {userGroups{us: {{600, 10}}, eu: {{}, {600, 10}}, euBefore: {{200, 10}}}, MayStay, ""},

		"worse without a group in common":   {userGroups{us: {{400, 10}}, eu: {{}, {400, 17}}}, Worse, ""},
		"worse with few chats in common":    {userGroups{us: {{400, 10}}, eu: {{20, 10}, {400, 18}}}, Worse, ""},
		"worse in the common group":         {userGroups{us: {{300, 50}}, eu: {{200, 10}, {200, 22}}, asia: {{}, {300, 5}}}, Worse, ""},
		"worse but spared a hopeless group": {userGroups{us: {{300, 90}, {50, 90}}, eu: {{200, 5}, {450, 17}}}, Worse, ""},
		"labels its failures":               {userGroups{us: {{360, 0}, {280, 0}}, "segment=support": {{40, 100}, {120, 100}}}, Worse, ""},

		"healthy with few chats in common":  {userGroups{us: {{600, 10}}, eu: {{20, 40}, {600, 40}}}, TooFewChats, ""},
		"the mix may explain the harm":      {userGroups{us: {{400, 10}}, eu: {{10, 20}, {400, 20}}}, TooFewChats, confounded},
		"the mix explains part of the harm": {userGroups{us: {{600, 10}}, eu: {{40, 30}, {600, 33}}}, TooFewChats, confounded},
		"the mix may hide harm":             {userGroups{us: {{600, 40}}, eu: {{30, 10}, {600, 20}}}, TooFewChats, confounded},
		"as difficult as the day before":    {userGroups{us: {{200, 10}}, eu: {{}, {200, 40}}, euBefore: {{200, 40}}}, TooFewChats, confounded},
		"worse than the day before": {
			userGroups{us: {{200, 30}}, eu: {{}, {200, 30}}, euBefore: {{200, 10}}}, TooFewChats,
			"Containment rate is worse than on the day before for the users that only the new release serves.",
		},
		"worse only in a small group of its own": {
			userGroups{us: {{600, 10}, {570, 10}}, eu: {{}, {30, 50}}}, TooFewChats,
			`Containment rate is 50.0% for the segment "eu", compared with 90.0% for all chats of the old release.`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := judgeTraffic(t, c.groups.traffic())
			firstDoubt, _, _ := strings.Cut(doubtsAbout(r, ""), "\n")
			assert.Equal(t, c.verdict, r.Verdict, findings(r))
			assert.Equal(t, c.doubt, firstDoubt)
		})
	}
}

func TestEqualTotalsWithoutAGroupInCommonAreUndecidedButNoDoubt(t *testing.T) {
	r := judgeTraffic(t, userGroups{"segment=us": {{600, 10}}, "segment=eu": {{}, {600, 10}}}.traffic())
	assert.Equal(t, TooFewChats, r.Verdict)
	assert.True(t, r.NoCommonUsers)
	assert.Empty(t, r.Doubts)
}
