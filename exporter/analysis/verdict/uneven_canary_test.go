package verdict

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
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

// dayBefore returns the old version's chats of the day before. If the canary's mix is due to routing, they are the chats of both
// versions together. Otherwise, they have the mix of the old version.
func (groups userGroups) dayBefore(routed bool) string {
	earlier := userGroups{}
	for attributes, sides := range groups {
		if routed {
			sides[0].chats += sides[1].chats
		}
		earlier[attributes+" from=-24 to=-15"] = [2]served{sides[0]}
	}
	return earlier.traffic()
}

func TestMixOfUsersNeitherFailsNorExcusesACanary(t *testing.T) {
	testutil.Slow(t)
	for easy, hard := range map[string]string{
		"segment=us": "segment=eu", "channel=web": "channel=app", "language=en": "language=de", "device=desktop": "device=mobile",
		"browser=Chrome": "browser=Firefox", "": "segment=guest",
	} {
		t.Run(hard, func(t *testing.T) {
			t.Parallel()
			harder := userGroups{easy: {{900, 2}, {300, 2}}, hard: {{300, 20}, {900, 20}}}
			for name, c := range map[string]struct{ traffic, want string }{
				"equal KPIs":              {userGroups{easy: {{450, 4}, {150, 4}}, hard: {{150, 4}, {450, 4}}}.traffic(), MayStay},
				"harder users":            {harder.traffic(), TooFewChats},
				"harder users by routing": {harder.traffic() + harder.dayBefore(true), MayStay},
				"harder users on its own": {harder.traffic() + harder.dayBefore(false), TooFewChats},
				"worse with equal totals": {userGroups{easy: {{100, 10}, {300, 25}}, hard: {{300, 40}, {100, 55}}}.traffic(), Worse},
			} {
				r := judgeTraffic(t, c.traffic)
				assert.Equal(t, c.want, r.Verdict, "%s: %s", name, findings(r))
			}
		})
	}
}

func TestCanaryWithABrokenLoginGetsBothReadings(t *testing.T) {
	r := judgeTraffic(t, userGroups{"segment=member": {{1700, 8}, {800, 8}}, "segment=guest": {{300, 45}, {1200, 45}}}.traffic())
	assert.Equal(t, TooFewChats, r.Verdict)
	assert.Equal(t, "Containment rate went from 86.5% to 69.8%, but the baseline would have had 69.8% with the same mix of segments. "+
		"Either the release changed that mix and is worse, or it was routed other users and the release is not at fault.",
		doubtsAbout(r, "Containment rate"))
}

func TestKPIThatOnlyTheAdjustmentImprovesIsNotCalledBetter(t *testing.T) {
	r := judgeTraffic(t, userGroups{"language=en": {{950, 4}, {300, 0}}, "language=und": {{200, 70}, {700, 50}}}.traffic())
	assert.Equal(t, Changed, r.KPIs[0].Assessment)
}

func TestCanaryThatMayHaveLostAGroupIsADoubt(t *testing.T) {
	const desktop, mobile, web, app = "device=desktop", "device=mobile", "channel=web", "channel=app"
	rest := [2]served{{400, 4}, {400, 4}}
	noApp := userGroups{web: rest, app: {{300, 4}, {}}}
	noMobile := userGroups{desktop: rest, mobile: {{600, 4}, {10, 0}}}
	for name, c := range testutil.SampleMap(2, map[string]struct{ traffic, want string }{
		"a device":              {noMobile.traffic(), `device "mobile" has 60% of the chats of the old release, but 2%`},
		"a device, by routing":  {noMobile.traffic() + noMobile.dayBefore(true), ""},
		"a channel":             {noApp.traffic(), ""},
		"a channel, on its own": {noApp.traffic() + noApp.dayBefore(false), `channel "app" has 43% of the chats of the old release, but 0%`},
		"a browser": {
			userGroups{"browser=Chrome": rest, "browser=Safari": {{215, 4}, {}}}.traffic(),
			`browser "Safari" has 35% of the chats of the old release, but 0%`,
		},
		"the main device": {
			userGroups{desktop: {{100, 0}, {100, 0}}, mobile: {{1900, 0}, {40, 0}}}.traffic(),
			`device "mobile" has 95% of the chats of the old release, but 29%`,
		},
		"most of a difficult device": {
			userGroups{desktop: rest, mobile: {{600, 40}, {200, 40}}}.traffic(),
			`device "mobile" has 60% of the chats of the old release, but 33%`,
		},
		"a difficult channel": {
			userGroups{web: rest, app: {{300, 40}, {}}}.traffic(), `channel "app" has 43% of the chats of the old release, but 0%`,
		},
		"most of a difficult channel, on its own": {
			userGroups{web: {{640, 4}, {290, 4}}, app: {{1360, 30}, {140, 30}}}.traffic() +
				userGroups{web: {{700, 4}}, app: {{1350, 30}}}.dayBefore(false),
			`channel "app" has 68% of the chats of the old release, but 33%`,
		},
		"a small canary":              {userGroups{desktop: {{900, 4}, {50, 4}}, mobile: {{900, 4}, {50, 4}}}.traffic(), ""},
		"most of a difficult channel": {userGroups{web: rest, app: {{600, 40}, {200, 40}}}.traffic(), ""},
	}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			want := ""
			if c.want != "" {
				want = "The " + c.want + " of the chats of the new release. Either the new release fails for these users before they " +
					"can chat, or they were routed to the old release."
			}
			assert.Equal(t, want, doubtsAbout(judgeTraffic(t, c.traffic), ""))
		})
	}
}

// In these cases, the day before shows that the mix is due to routing, unless the canary has a group of its own.
func TestVerdictsOnUnevenCanaries(t *testing.T) {
	const (
		us, eu, asia = "segment=us", "segment=eu", "segment=asia"
		euBefore     = "segment=eu from=-12 to=-2"
		confounded   = "Containment rate is worse, but the different traffic may be the reason."
	)
	for name, c := range testutil.SampleMap(2, map[string]struct {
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
	}) {
		t.Run(name, func(t *testing.T) {
			traffic := c.groups.traffic()
			if !slices.ContainsFunc(slices.Collect(maps.Values(c.groups)), func(sides [2]served) bool { return sides[0].chats == 0 }) {
				traffic += c.groups.dayBefore(true)
			}
			r := judgeTraffic(t, traffic)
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
