package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the users module, which counts users by device and browser.
var (
	UsersActive = metric.Gauge("bot_users_active",
		"Number of unique users who were active in the rolling window.",
		Device, Browser, Window)
	UsersNew = metric.Counter("bot_users_new_total",
		"Number of users who were seen for the first time.",
		Device, Browser)
)

// KPIs of users.
var (
	UniqueUsers = Number("Unique users",
		"Number of different users who interacted with the bot. The same person with another bot, or on another channel, device or "+
			"browser, is counted as another user.",
		All(UsersActive)).primary()
	UsersByDevice  = UniqueUsers.groupBy("Unique users by device", Device)
	UsersByBrowser = UniqueUsers.groupBy("Unique users by browser", Browser)
	FirstTimeUsers = Number("First-time users",
		"Number of users who interacted with the bot for the first time during the selected period.",
		All(UsersNew).ofNewUsers()).formerly("Users seen for the first time").looksBack(EarlierVisits)
)

var userTable = breakdown("Devices and browsers", "The same person on another device or browser is counted as another user.",
	Dimension{"Device", Device}, Dimension{"Browser", Browser}).
	column("Users", UniqueUsers).
	column("First-time users", FirstTimeUsers).withShare()

func newUsers(d deps) *Module {
	active := &activeUsers{d.pairs, d.sessions, windowNames(d.cfg.Session.Windows)}
	// This counter needs no label limit of its own, because package session already limits the
	// device and browser values.
	firstSeen := metric.NewFreeFormCounterVec(UsersNew, d.pairs, d.overflow)
	return &Module{
		Name: "users", Title: "Users",
		families: []metric.Family{active, firstSeen},
		kinds:    event.KindsWithRole(event.SeesUser),
		count: func(f *session.Fact) {
			if f.NewUser {
				firstSeen.Inc(f.Pair, f.Clock, f.Device, f.Browser)
			}
			for i := range f.Closed {
				if user := f.Closed[i].NewUser; user != nil {
					firstSeen.Inc(f.Closed[i].Pair, f.Clock, user.Device, user.Browser)
				}
			}
		},
		Signals: []Signal{
			userIDs(UsersActive, UsersNew),
			labelSignal("devices", UsersNew, Device.Name, "unknown"),
			labelSignal("browsers", UsersNew, Browser.Name, "unknown"),
		},
		KPIs:       []KPI{UniqueUsers, FirstTimeUsers, UsersByDevice, UsersByBrowser},
		Breakdowns: []Breakdown{userTable},
		Headlines:  []KPI{UniqueUsers, FirstTimeUsers},
	}
}

// activeUsers is a metric family that reads the active users from the session state. It has one
// series per combination of bot, channel, device, browser and rolling window.
type activeUsers struct {
	pairs    *metric.Pairs
	sessions *session.State
	windows  []string
}

func (*activeUsers) Def() *metric.Def { return UsersActive }
func (a *activeUsers) Len() int       { return a.sessions.Groups() * len(a.windows) }
func (*activeUsers) Start(int) int64  { return 0 }

func (*activeUsers) userGauge() UserGauge {
	return UserGauge{UsersActive, []session.Cohort{session.CohortActive}}
}

func (a *activeUsers) Labels(dst []string, i int) []string {
	p, device, browser := a.sessions.Group(i / len(a.windows))
	bot, channel := a.pairs.Labels(p)
	return append(dst, bot, channel, device, browser, a.windows[i%len(a.windows)])
}

func (a *activeUsers) Read(dst []float64, now int64) []float64 {
	for g := range a.sessions.Groups() {
		for w := range a.windows {
			dst = append(dst, float64(a.sessions.GroupActive(g, w, now)))
		}
	}
	return dst
}
