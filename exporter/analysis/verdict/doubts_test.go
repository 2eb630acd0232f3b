package verdict

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// doubtsAbout returns the doubts that contain a phrase, one per line.
func doubtsAbout(r *Result, phrase string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(r.Doubts), func(d string) bool { return !strings.Contains(d, phrase) }), "\n")
}

// In each case, the other chats improve as much as the group gets worse, so the totals show nothing.
func TestBrokenGroupIsADoubt(t *testing.T) {
	const lost = `Containment rate of the %s went from 100.0%% to 0.0%%.`
	for _, c := range []struct {
		chats                      int
		group, good, bad, question string
		want                       string
	}{
		{10, "segment=gold", "reply", "fallback", "Containment rate", fmt.Sprintf(lost, `segment "gold"`)},
		{9, "segment=gold", "reply", "fallback", "", ""},
		{10, "channel=sms", "reply", "fallback", "Containment rate", fmt.Sprintf(lost, `channel "sms"`)},
		{10, "language=de", "reply", "fallback", "Containment rate", fmt.Sprintf(lost, `language "de"`)},
		{10, "device=mobile", "reply", "fallback", "Containment rate", fmt.Sprintf(lost, `device "mobile"`)},
		{10, "browser=Chrome", "reply", "fallback", "Containment rate", fmt.Sprintf(lost, `browser "Chrome"`)},
		{10, "topic=orders", "reply", "fallback", "", ""},
		{40, "segment=gold", "2s reply", "3.9s reply", "", ""},
		{
			10, "segment=gold", "handover accept", "handover", "Missed handover rate",
			`Missed handover rate of the segment "gold" went from 0.0% to 100.0%.`,
		},
		{
			10, "segment=gold", "reply handover", "reply", "Chats with handover.requested events",
			`Chats with handover.requested events of the segment "gold" went from 100.0% to 0.0%.`,
		},
	} {
		r := judgeTraffic(t, fmt.Sprintf(`old %[1]d %[2]s ask %[3]s
			new %[1]d %[2]s ask %[4]s
			old %[1]d ask %[4]s
			new %[1]d ask %[3]s`, c.chats, c.group, c.good, c.bad))
		assert.Equal(t, []string{c.want, c.question}, []string{doubtsAbout(r, ""), r.Question}, c)
	}
}

const lostGroup = "Apart from outages, the chats of the %s fell from at least %d on earlier days to %d. Either the release fails for " +
	"these users before they can chat, or they stayed away for another reason."

func TestGroupThatLostFourFifthsOfItsChatsIsADoubt(t *testing.T) {
	for name, c := range map[string]struct {
		group      string
		earlier    []int // chats on each earlier day; the fourth day is a Sunday
		now, usual int   // usual is 0 if there is no doubt
	}{
		"a fifth is left":             {"segment=gold", []int{25, 20}, 4, 20},
		"a quarter is left":           {"segment=gold", []int{25, 20}, 5, 0},
		"too small":                   {"segment=gold", []int{25, 19}, 0, 0},
		"a customer of one day":       {"segment=gold", []int{25}, 0, 0},
		"a customer with an outage":   {"segment=gold", []int{25, 0, 30}, 0, 25},
		"a customer of one weekend":   {"segment=gold", []int{0, 0, 25, 25}, 0, 0},
		"a browser after one day":     {"browser=Safari", []int{25}, 0, 25},
		"a channel with an outage":    {"channel=sms", []int{0, 25}, 0, 25},
		"a channel of one campaign":   {"channel=sms", []int{0, 25, 0}, 0, 0},
		"a channel of weekends alone": {"channel=sms", []int{0, 0, 0, 25}, 0, 0},
	} {
		traffic := fmt.Sprintf("0 %d %s ask reply\n0 20 browser=Chrome segment=free ask reply", c.now, c.group)
		for i, n := range c.earlier {
			traffic += fmt.Sprintf("\n%d %d %s ask reply\n%[1]d 20 browser=Chrome segment=free ask reply", i+1, n, c.group)
		}
		want := ""
		if dimension, value, _ := strings.Cut(c.group, "="); c.usual > 0 {
			want = fmt.Sprintf(lostGroup, fmt.Sprintf("%s %q", dimension, value), c.usual, c.now)
		}
		assert.Equal(t, want, doubtsAbout(judgeTraffic(t, traffic), "fell from"), name)
	}
}

func TestAtMostFiveGroupsAreNamed(t *testing.T) {
	traffic := []string{"0 120 segment=new ask reply"}
	for i := range 6 {
		traffic = append(traffic, fmt.Sprintf("1,2 20 segment=s%d ask reply", i))
	}
	r := judgeTraffic(t, strings.Join(traffic, "\n"))
	assert.Equal(t, []string{fmt.Sprintf(lostGroup, `segment "s4"`, 20, 0)}, r.Doubts[5:])
	assert.Equal(t, "Chats with a user message", r.Question)
}

func TestUnansweredLatestUsersAreADoubtUnlessThatIsUsual(t *testing.T) {
	const silent = "The bot did not reply to any of the last 8 users."
	for _, c := range []struct {
		answered     int // besides 9 unanswered chats; (10/57)^8 is just below one in a million
		latest, want string
	}{
		{46, "8 ask", silent}, {45, "8 ask", ""}, {100, "7 ask", ""}, {46, "8 user=ada ask", ""}, {46, "8 ask fallback", ""},
		{46, "8 ask handover", ""},
	} {
		r := judgeTraffic(t, fmt.Sprintf(`old %d ask reply
			old 9 ask
			old 5 open
			new 1 ask
			new 46 to=8 ask reply
			new 5 from=8 open
			new 2 from=8 tool
			new %s from=8`, c.answered, c.latest))
		assert.Equal(t, c.want, doubtsAbout(r, "did not reply"), c)
		assert.Equal(t, c.want != "", r.Question == "BotSilent", c)
		assert.True(t, r.MoreChatsMayHelp || c.want == "", c)
	}
}

func TestGreatChangeIsFifteenPointsOrADoubling(t *testing.T) {
	for change, want := range map[[2]float64]bool{
		{0.5, 0.651}: true, {0.5, 0.649}: false, {0.05, 0.101}: true, {0.05, 0.099}: false,
		{0.95, 0.899}: true, {0.95, 0.901}: false, {0, 0.02}: true, {0, 0.019}: false,
	} {
		k := &kpi{scale: proportion{0, 1}}
		assert.Equal(t, want, isGreat(k, change[0], change[1]), change)
		assert.Equal(t, want, isGreat(k, change[1], change[0]), change)
	}
}

func TestUserIDIsSharedIfItHasATenthOfTheChatsOrIsInTheBaseline(t *testing.T) {
	for _, c := range []struct {
		others  int
		earlier string
		want    bool
	}{{54, "ada", true}, {55, "ada", false}, {55, "kiosk", true}} {
		p := periodsOf(t, fmt.Sprintf("old 1 user=%s ask\nnew %d ask\nnew 6 user=kiosk ask", c.earlier, c.others))
		assert.Equal(t, c.want, p.hasSharedID(), c)
	}
}
