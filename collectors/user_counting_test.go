package collectors

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

const (
	hour   = 3600.0
	oneDay = 24 * hour
)

// advanceTo returns an event that only serves to advance stream time. Its event time equals its
// stored time, so that a long jump is not ignored as a clock error.
func advanceTo(seconds float64) string { return withTime(seconds, ev(seconds, "csat.offered", "")) }

func TestUsersLeaveRollingWindows(t *testing.T) {
	active := func(end float64) []string {
		return nonZero(applyAndCompare(t, nil, userSays(0, "u"), userSays(oneDay, "u"), ev(oneDay, "handover.requested", ""), advanceTo(end)),
			"bot_users_active", "bot_users_cohort", "bot_user_returns_total", "bot_users_new_total")
	}
	everything := []string{
		`bot_user_returns_total 1`,
		`bot_users_active{browser="unknown",device="unknown",window="1d"} 1`,
		`bot_users_active{browser="unknown",device="unknown",window="30d"} 1`,
		`bot_users_active{browser="unknown",device="unknown",window="7d"} 1`,
		`bot_users_cohort{cohort="active",window="1d"} 1`,
		`bot_users_cohort{cohort="active",window="30d"} 1`,
		`bot_users_cohort{cohort="active",window="7d"} 1`,
		`bot_users_cohort{cohort="new",window="30d"} 1`,
		`bot_users_cohort{cohort="new",window="7d"} 1`,
		`bot_users_cohort{cohort="returning",window="1d"} 1`,
		`bot_users_cohort{cohort="returning",window="30d"} 1`,
		`bot_users_cohort{cohort="returning",window="7d"} 1`,
		`bot_users_new_total{browser="unknown",device="unknown"} 1`,
	}
	without := func(window string) []string {
		kept := []string{}
		for _, line := range everything {
			if !strings.Contains(line, `window="`+window+`"`) {
				kept = append(kept, line)
			}
		}
		return kept
	}
	assert.Equal(t, everything, active(2*oneDay-1), "the hour in which the user was seen is still in the window")
	assert.Equal(t, without("1d"), active(2*oneDay))
	assert.Contains(t, applyAndCompare(t, nil, userSays(0, "u"), advanceTo(oneDay)), `bot_users_active{bot="b",browser="unknown",channel="web",device="unknown",window="1d"}`)
}

func TestUsersAreNewAgainAfterRetention(t *testing.T) {
	newUsers := func(again float64) []string {
		return nonZero(applyAndCompare(t, nil, userSays(0, "u"), withTime(again, userSays(again, "u"))), "bot_users_new_total", "bot_user_returns_total")
	}
	one := `bot_users_new_total{browser="unknown",device="unknown"} `
	assert.Equal(t, []string{"bot_user_returns_total 1", one + "1"}, newUsers(400*oneDay-1))
	assert.Equal(t, []string{one + "2"}, newUsers(400*oneDay))
}

func TestUserDeviceAndBrowserAreResolved(t *testing.T) {
	ua := `"user_agent":"Mozilla/5.0 (X11; Linux x86_64; rv:127.0) Gecko/20100101 Firefox/127.0"`
	tests := map[string]struct {
		lines []string
		want  []string // browser, device
	}{
		"bot message does not see the user":          {[]string{ev(0, "message.bot", `"user":"u"`)}, nil},
		"click without user":                         {[]string{ev(0, "element.clicked", `"element":"link"`)}, nil},
		"user of the chat":                           {[]string{ev(0, "message.bot", `"user":"u"`), ev(1, "element.clicked", `"element":"link"`)}, []string{"unknown", "unknown"}},
		"custom event does not identify the user":    {[]string{ev(0, "message.bot", ""), ev(0, "custom", `"event":"e","user":"u","device":"d"`), ev(1, "csat.submitted", `"score":1`)}, nil},
		"csat.offered identifies the user":           {[]string{ev(0, "message.bot", ""), ev(0, "csat.offered", `"user":"u","device":"d"`), ev(1, "csat.submitted", `"score":1`)}, []string{"unknown", "d"}},
		"chat is not open":                           {[]string{ev(0, "csat.submitted", `"score":1,"user":"u"`)}, []string{"unknown", "unknown"}},
		"explicit device with derived browser":       {[]string{ev(0, "chat.started", `"user":"u","device":"d",`+ua)}, []string{"Firefox", "d"}},
		"derived from the user agent":                {[]string{ev(0, "message.bot", ua), userSays(1, "u")}, []string{"Firefox", "desktop"}},
		"later user agent overrides explicit values": {[]string{ev(0, "message.bot", `"device":"d","browser":"x"`), ev(1, "message.bot", ua), userSays(1, "u")}, []string{"Firefox", "desktop"}},
		"unrecognized user agent":                    {[]string{ev(0, "message.bot", ua), ev(1, "message.user", `"user":"u","user_agent":"curl"`)}, []string{"other", "other"}},
		"crawler":                                    {[]string{ev(1, "message.user", `"user":"u","user_agent":"Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)"`)}, []string{"Googlebot", "bot"}},
		"empty user agent":                           {[]string{ev(0, "message.bot", ua), ev(1, "message.user", `"user":"u","user_agent":""`)}, []string{"Firefox", "desktop"}},
		"closed in between":                          {[]string{ev(0, "message.bot", ua), ev(1, "chat.ended", ""), userSays(1, "u")}, []string{"unknown", "unknown"}},
		"remembered for the person":                  {[]string{ev(0, "message.bot", `"user":"u",`+ua), ev(1, "chat.ended", ""), userSays(1, "u")}, []string{"Firefox", "desktop"}},
		"empty names":                                {[]string{ev(0, "message.bot", `"user":"u",`+ua), ev(1, "message.user", `"user":"u","device":"","browser":null`)}, []string{"Firefox", "desktop"}},
		"second start":                               {[]string{ev(0, "message.bot", ""), ev(1, "chat.started", `"user":"u"`), ev(2, "element.clicked", `"element":"link"`)}, []string{"unknown", "unknown"}},
		"control characters":                         {[]string{ev(0, "chat.started", `"user":"u","device":"\u0007 d\u0007\u0085\u00a0 e\n","browser":"`+strings.Repeat("é", 63)+`é"`)}, []string{strings.Repeat("é", 64), "d e"}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			want := []string{}
			if test.want != nil {
				want = append(want, `bot_users_new_total{browser="`+test.want[0]+`",device="`+test.want[1]+`"} 1`)
			}
			assert.Equal(t, want, nonZero(applyAndCompare(t, nil, test.lines...), "bot_users_new_total"))
		})
	}
}

// Activity counts as a return visit if the user was last seen at least 30 minutes earlier. Both
// event times are rounded down to whole minutes first.
func TestReturnVisitsNeedAGap(t *testing.T) {
	tests := map[string]struct {
		lines []string
		want  float64
	}{
		"29 minutes":                      {[]string{userSays(59, "u"), userSays(1799, "u")}, 0},
		"30 minutes after rounding":       {[]string{userSays(59, "u"), userSays(1800, "u")}, 1},
		"30 minutes":                      {[]string{userSays(0, "u"), userSays(1800, "u")}, 1},
		"two tabs":                        {[]string{userSays(0, "u"), strings.Replace(userSays(9, "u"), `"chat":"c"`, `"chat":"d"`, 1)}, 0},
		"same chat, hours later":          {[]string{evOn("whatsapp", 0, "message.user", `"user":"u"`), evOn("whatsapp", 9*hour, "message.user", `"user":"u"`)}, 1},
		"late event":                      {[]string{userSays(hour, "u"), withTime(0, userSays(hour, "u"))}, 0},
		"late, in order":                  {[]string{withTime(-hour, userSays(0, "u")), userSays(0, "u")}, 1},
		"event time ahead of stream time": {[]string{withTime(299, userSays(0, "u")), userSays(1800, "u")}, 1},
		"another user":                    {[]string{userSays(0, "u"), userSays(hour, "v")}, 0},
		"another device":                  {[]string{ev(0, "message.user", `"user":"u","device":"d"`), ev(hour, "message.user", `"user":"u","device":"e"`)}, 0},
		"CSAT rating is activity":         {[]string{userSays(0, "u"), ev(hour, "csat.submitted", `"score":1,"user":"u"`)}, 1},
		"bot message is not activity":     {[]string{userSays(0, "u"), ev(hour, "message.bot", `"user":"u"`), userSays(1799, "u")}, 0},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, test.want, total(applyAndCompare(t, nil, test.lines...), "bot_user_returns_total"))
		})
	}
}

// A user who was first seen without a device or browser moves to the first value that is reported,
// and is not counted twice.
func TestUserMovesToFirstReportedClient(t *testing.T) {
	says := func(seconds float64, more string) string { return ev(seconds, "message.user", `"user":"u"`+more) }
	active := func(device, browser string) string {
		return `bot_users_active{browser="` + browser + `",device="` + device + `",window="1d"} 1`
	}
	window := func(c *Config) { c.Session.Windows = []time.Duration{24 * time.Hour} }
	tests := map[string]struct {
		lines []string
		want  []string
	}{
		"device":                        {[]string{says(0, ``), says(1, `,"device":"d"`)}, []string{active("d", "unknown")}},
		"both at once":                  {[]string{says(0, ``), says(1, `,"device":"d","browser":"b"`)}, []string{active("d", "b")}},
		"one after the other":           {[]string{says(0, ``), says(1, `,"browser":"b"`), says(2, `,"device":"d"`)}, []string{active("d", "b")}},
		"second device is another user": {[]string{says(0, ``), says(1, `,"device":"d"`), says(2, `,"device":"e"`)}, []string{active("d", "unknown"), active("e", "unknown")}},
		"reported by a bot message":     {[]string{says(0, ``), ev(1, "message.bot", `"device":"d"`)}, []string{active("d", "unknown")}},
		"reported after the chat ended": {[]string{says(0, ``), ev(1, "chat.ended", ""), ev(2, "csat.submitted", `"score":3,"user":"u","device":"d"`)}, []string{active("d", "unknown")}},
		"known already": {
			[]string{says(0, ``), says(1, `,"device":"d"`), ev(2, "csat.submitted", `"score":1,"user":"u","device":"d"`)}, []string{active("d", "unknown")},
		},
		"inherited from the chat": { // the device is reported before the user is known
			[]string{says(0, ``), ev(1, "chat.ended", ""), ev(2, "message.bot", `"device":"d"`), says(3, ``)}, []string{active("d", "unknown")},
		},
		"reported for another person": {[]string{says(0, ``), ev(1, "message.user", `"user":"v","device":"d"`)}, []string{active("d", "unknown"), active("unknown", "unknown")}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got := applyAndCompare(t, window, test.lines...)
			assert.Equal(t, test.want, nonZero(got, "bot_users_active"))
			assert.Equal(t, float64(len(test.want)), total(got, "bot_users_new_total"))
		})
	}
	got := applyAndCompare(t, nil, append(tests["both at once"].lines, advanceTo(oneDay))...)
	assert.Equal(t, []string{`bot_user_messages_count 1`, `bot_user_messages_sum 2`}, nonZero(got, "bot_user_messages"))
	assert.Equal(t, []string{`bot_users_new_total{browser="unknown",device="unknown"} 1`}, nonZero(got, "bot_users_new_total"))
}

func TestBotsBeyondTheLimitShareSeriesButNotChats(t *testing.T) {
	by := func(bot, line string) string { return strings.Replace(line, `"bot":"b"`, `"bot":"`+bot+`"`, 1) }
	got := applyAndCompare(t, func(c *Config) { c.MaxBots = 1 }, userSays(0, "u"), by("b2", userSays(0, "u")), by("b3", userSays(0, "u")))
	assert.Equal(t, []string{
		`bot_chats_open{bot="__other__"} 2`,
		`bot_chats_open 1`,
		`bot_users_new_total{bot="__other__",browser="unknown",device="unknown"} 2`,
		`bot_users_new_total{browser="unknown",device="unknown"} 1`,
	}, nonZero(got, "bot_chats_open", "bot_users_new_total"))
}
