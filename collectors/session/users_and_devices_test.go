package session

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// modelUser is the test's simplified record of a user. A time of 0 means never.
type modelUser struct {
	group                  groupKey
	last                   uint32 // minute of the latest activity
	first, returned, asked uint32 // hours of the first visit, the latest return and the latest handover request
}

// The test compares new users, returns and window sizes with a model based on a plain map. It
// includes late events, renames and erasures.
func TestUsersMatchModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		u := newUsers(Config{
			Windows: []time.Duration{day, 2 * day}, VisitGap: 30 * time.Minute,
			Retention: rapid.SampledFrom([]time.Duration{2 * day, 5 * day}).Draw(t, "retention"),
		})
		u.grow(2)
		people := map[int]*modelUser{}
		clock := int64(1000 * day)
		known := func(n int) bool { p := people[n]; return p != nil && p.last/60+u.retention > hourOf(clock) }
		for range rapid.IntRange(1, 80).Draw(t, "times") {
			clock += rapid.SampledFrom([]int64{0, 0, 0, 1, 29, 30, 31, 60, 300, 23 * 60, 24 * 60, 47 * 60, 48 * 60, 119 * 60, 120 * 60}).Draw(t, "minutes") * nanosPerMinute
			u.advance(clock)
			switch n := rapid.IntRange(1, 6).Draw(t, "one"); rapid.IntRange(0, 9).Draw(t, "operation") {
			case 0:
				// An expired user may already have been deleted, so either result is valid for such
				// a user.
				if have := u.erase(id(n)); have != (people[n] != nil) && (have || known(n)) {
					require.Equal(t, people[n] != nil, have)
				}
				delete(people, n)
				requireWindows(t, &u, people, hourOf(clock))
			case 1:
				to := rapid.IntRange(1, 6).Draw(t, "new identity")
				if !known(n) {
					break
				}
				g := groupKey{people[n].group.pair, 7, 7}
				free := !known(to)
				require.Equal(t, free, u.rename(id(n), id(to), g))
				if free {
					people[to] = people[n]
					people[to].group = g
					delete(people, n)
				}
				requireWindows(t, &u, people, hourOf(clock))
			}
			n := rapid.IntRange(1, 6).Draw(t, "user")
			asks := rapid.Bool().Draw(t, "asks for a human")
			at := clock - rapid.SampledFrom([]int64{0, 0, 0, 1, 45, 120, 24 * 60, 72 * 60}).Draw(t, "minutes late")*nanosPerMinute
			minute, hour := minuteOf(at), hourOf(at)

			p, fresh := people[n], !known(n)
			if fresh {
				p = &modelUser{group: groupKey{metric.Pair(n % 2), label(n % 3), 1}, first: hour, last: minute}
				people[n] = p
			}
			returns := minute >= p.last+30
			p.last = max(p.last, minute)
			if returns {
				p.returned = hour
			}
			if asks {
				p.asked = max(p.asked, hour)
			}

			have := u.see(id(n), p.group, at, asks)
			require.Equal(t, fresh, have.fresh, "new")
			require.Equal(t, returns, have.returns, "returns")
			requireWindows(t, &u, people, hourOf(clock)+rapid.SampledFrom([]uint32{0, 0, 30}).Draw(t, "ahead"))
		}
	})
}

func requireWindows(t *rapid.T, u *users, people map[int]*modelUser, now uint32) {
	for w, width := range u.windows {
		in := func(hour uint32) bool { return hour > 0 && hour+width > now }
		active, fresh, returned, asked := map[groupKey]uint32{}, [2]uint32{}, [2]uint32{}, [2]uint32{}
		for _, p := range people {
			for _, c := range []struct {
				hour uint32
				sum  *uint32
			}{{p.first, &fresh[p.group.pair]}, {p.returned, &returned[p.group.pair]}, {p.asked, &asked[p.group.pair]}} {
				if in(c.hour) {
					*c.sum++
				}
			}
			if in(p.last / 60) {
				active[p.group]++
			}
		}
		for i := range u.groups {
			require.Equal(t, active[u.groups[i].groupKey], u.groups[i].active.sum(w, width, now), "active")
		}
		for p := range u.cohorts {
			c := &u.cohorts[p]
			require.Equal(t, fresh[p], c.fresh.sum(w, width, now), "new")
			require.Equal(t, returned[p], c.returned.sum(w, width, now), "returning")
			require.Equal(t, asked[p], c.asked.sum(w, width, now), "asked")
		}
	}
}

// Expired users must be removed from memory within a day. The work must be spread out, so that no
// single message deletes a large share of them.
func TestExpiredUsersAreSweptIncrementally(t *testing.T) {
	u := newUsers(Config{Windows: []time.Duration{day}, Retention: 2 * day})
	u.grow(1)
	clock := int64(1000 * day)
	u.advance(clock)
	const n = 100_000
	for i := range n {
		u.see(userID(i), groupKey{}, clock, false)
		p, _ := u.persons.Put(userID(i))
		*p = person{seen: hourOf(clock), device: 1, browser: 1}
	}
	clock += int64(2*day) - 1
	for range 1000 {
		u.advance(clock)
	}
	require.Equal(t, n, u.known.Len(), "one hour less than the retention")
	for range 25 {
		clock += nanosPerHour
		for range 100 {
			before := u.known.Len()
			u.advance(clock)
			require.LessOrEqual(t, before-u.known.Len(), n/200, "one call removed too many users")
		}
	}
	require.Zero(t, u.known.Len())
	require.Zero(t, u.persons.Len())
}

// userID returns keys that are spread over all shards, as real hashes are.
func userID(n int) table.Key { return table.Key{Hi: uint64(n+1) * 0x9e3779b97f4a7c15, Lo: uint64(n)} }

func TestDifferentInputsHaveDifferentHashes(t *testing.T) {
	h, other := hasher{key: [16]byte{1}}, hasher{key: [16]byte{2}}
	user := h.hash('u', "bot", "web", "ada")
	seen := map[table.Key]string{}
	for what, key := range map[string]table.Key{
		"user":                                user,
		"another domain":                      h.hash('c', "bot", "web", "ada"),
		"split differently":                   h.hash('u', "bot", "weba", "da"),
		"fewer parts":                         h.hash('u', "bot", "webada"),
		"one part empty":                      h.hash('u', "", "botweb", "ada"),
		"with another key":                    other.hash('u', "bot", "web", "ada"),
		"on a device":                         h.identity(user, 1, 0),
		"in a browser":                        h.identity(user, 0, 1),
		"on device 256":                       h.identity(user, 256, 0),
		"on a device and browser":             h.identity(user, 1, 1),
		"device and browser with another key": other.identity(user, 1, 1),
	} {
		require.NotContains(t, seen, key, "%s and %s", what, seen[key])
		require.NotZero(t, key.Hi)
		require.NotZero(t, key.Lo)
		seen[key] = what
	}
	require.Equal(t, user, h.hash('u', "bot", "web", "ada"), "the hash is deterministic")
}

func TestUserAgentsAreParsedAndCached(t *testing.T) {
	var c userAgents
	for header, want := range map[string]clientInfo{
		"Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Safari/537.36":                                                             {"desktop", "Chrome"},
		"Mozilla/5.0 (X11; Linux x86_64; rv:127.0) Gecko/20100101 Firefox/127.0":                                                                                                      {"desktop", "Firefox"},
		"Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/17.5 Mobile/15E148 Safari/604.1":                                     {"mobile", "Safari"},
		"Mozilla/5.0 (Linux; Android 14; Pixel 8) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Mobile Safari/537.36":                                                       {"mobile", "Chrome"},
		"Mozilla/5.0 (iPad; CPU OS 16_6 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/16.6 Mobile/15E148 Safari/604.1":                                              {"tablet", "Safari"},
		"Mozilla/5.0 (compatible; Googlebot/2.1; +http://www.google.com/bot.html)":                                                                                                    {"bot", "Googlebot"},
		"Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/124.0.0.0 YaBrowser/24.6.0.0 Safari/537.36":                                          {"desktop", "YaBrowser"},
		"Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/122.0.0.0 Whale/3.25.232.19 Safari/537.36":                                           {"desktop", "Whale"},
		"Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Mobile/15E148 MicroMessenger/8.0.49(0x18003130) NetType/WIFI Language/zh_CN": {"mobile", "MicroMessenger"},
		"Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Safari/537.36 MyShopApp/2.1":                                                         {"desktop", "other"},
		"Mozilla/5.0 (Linux; Android 14; SM-S918B) AppleWebKit/537.36 (KHTML, like Gecko) SamsungBrowser/25.0 Chrome/121.0.0.0 Mobile Safari/537.36":                                  {"mobile", "Samsung Browser"},
		"Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Safari/537.36 Edg/126.0.0.0":                                               {"desktop", "Edge"},
		"MyShopApp/1.0 (iPhone; iOS 17.5)": {"mobile", "other"},
		"Cnmehhkmb/1.0 (x0)":               {"other", "other"},
		"curl/8.6.0":                       {"other", "other"},
		"chrome":                           {"other", "other"},
		"?":                                {"other", "other"},
	} {
		t.Run(header, func(t *testing.T) {
			require.Equal(t, want, c.parse(header), "first call")
			require.Equal(t, want, c.parse(header), "cached result")
		})
	}
	for i := range 2 * maxUserAgents {
		c.parse(fmt.Sprint("client/", i))
	}
	require.LessOrEqual(t, len(c), maxUserAgents)
	long, n := "Mozilla/5.0 (X11; Linux x86_64; rv:127.0) Gecko/20100101 Firefox/127.0 "+strings.Repeat("x", maxUserAgentLen), len(c)
	require.Equal(t, clientInfo{"desktop", "Firefox"}, c.parse(long))
	require.Len(t, c, n, "an overlong header must not be cached")
}

// Device and browser names beyond maxNames must all be labeled "__other__". The value "unknown"
// must count against the label's cardinality limit like any other value.
func TestNamesBeyondLimitOverflow(t *testing.T) {
	cfg := Defaults()
	cfg.MaxDevices = 2
	state := New(cfg, metric.NewPairs(1, 1))
	for i := range maxNames {
		require.EqualValues(t, i+1, state.name(fmt.Sprint("device", i)))
	}
	require.EqualValues(t, maxNames+1, state.name("one more"))
	require.EqualValues(t, maxNames+1, state.name("and another"))
	require.EqualValues(t, 7, state.name("device6"))
	require.Equal(t, metric.Other, labelText(state.devices, state.label(state.devices, maxNames+1)))
	require.Equal(t, unknown, labelText(state.devices, state.label(state.devices, 0)))
	require.Equal(t, "device6", labelText(state.devices, state.label(state.devices, 7)))
	require.Equal(t, metric.Other, labelText(state.devices, state.label(state.devices, 8)))
	_, _ = state.reportedClient(&event.Event{Device: "phone", Browser: "x", UserAgent: "Firefox/1"})
	require.Empty(t, state.userAgents, "the user agent is not parsed if the device and browser are given")
}

func TestFakeUserAgentsCannotExhaustLabelLimit(t *testing.T) {
	cfg := Defaults()
	state := New(cfg, metric.NewPairs(1, 1))
	devices := map[string]bool{}
	see := func(header string) string {
		device, browser := state.reportedClient(&event.Event{UserAgent: header})
		devices[labelText(state.devices, state.label(state.devices, device))] = true
		return labelText(state.browsers, state.label(state.browsers, browser))
	}
	for i := range 3 * cfg.MaxBrowsers {
		require.Equal(t, unrecognized, see(fmt.Sprintf("App%d/1.0 (x%d)", i, i)))
		see(fmt.Sprintf("robot%d/1.0 (%d; +http://example.com)", i, i))
	}
	for _, name := range browsers {
		see(name + "/1.0")
		require.NotEqual(t, metric.Other, labelText(state.browsers, state.label(state.browsers, state.name(name))), name)
	}
	require.Equal(t, "Firefox", see("Mozilla/5.0 (X11; Linux x86_64; rv:127.0) Gecko/20100101 Firefox/127.0"))
	require.LessOrEqual(t, len(browsers)+2, cfg.MaxBrowsers, `the limit must also fit "other" and "unknown"`)
	require.Subset(t, []string{"desktop", "mobile", "tablet", "bot", unrecognized}, slices.Collect(maps.Keys(devices)))
}
