package collectors

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the engagement module, which tracks new and returning users.
var (
	UsersCohort = metric.Gauge("bot_users_cohort",
		"Number of unique users in the rolling window, by cohort (active, new or returning).",
		metric.EnumLabel[session.Cohort]("cohort"), Window)
	UserReturns = metric.Counter("bot_user_returns_total",
		"Number of return visits. Every visit after a user's first visit is a return visit.")
	UserIDs = metric.Counter("bot_user_ids_total",
		"Number of chats and return visits that showed whether users can be recognized. The ID is 'missing' if a chat starts without "+
			"a user ID, or with its own ID as the user ID outside messengers.",
		metric.EnumLabel[userID]("id"))
)

// userID tells whether an event shows that a user would be recognized on another visit.
type userID uint8

const (
	idPresent userID = iota + 1
	idMissing
)

func (id userID) String() string { return [...]string{"", "present", "missing", ""}[min(id, 3)] }

// userIDOf returns 0 if the event shows neither. A chat's ID can identify a person too, which needs two of three signs: an event names
// that ID as the user, the channel is a messenger, and the user returns.
func userIDOf(f *session.Fact, messengers []string) userID {
	isChannel := func(name string) bool { return strings.EqualFold(name, f.Channel) }
	switch {
	case f.HasOwnUserID, f.IsReturnVisit && !f.Anonymous:
		return idPresent
	case (f.Identified || f.IsReturnVisit) && slices.ContainsFunc(messengers, isChannel):
		return idPresent
	case f.Initiator != session.NotStarted:
		return idMissing
	}
	return 0
}

var userIDSignal = required("user IDs", "events with a user other than the chat's ID", All(UserIDs).Is("id", idPresent)).inColumn("user").
	onlyAfter(required("chats without user IDs", "", All(UserIDs).Is("id", idMissing)))

// KPIs of engagement.
var (
	ReturningRate = Ratio("Returning rate",
		"Percentage of active users who came back for another visit.",
		cohort(session.CohortReturning), cohort(session.CohortActive)).lowIsBad().looksBack(EarlierVisits).requires(&userIDSignal)
	NewUserRate = Ratio("New user rate",
		"Percentage of active users who used the bot for the first time.",
		newCohort,
		cohort(session.CohortActive)).formerly("Share of new users").looksBack(EarlierVisits).requires(&userIDSignal)
	TotalUsers = Number("Total users",
		"Number of unique users who interacted with the bot, whether new or returning.",
		cohort(session.CohortActive))
	NewUsers = Number("New users",
		"Number of users who interacted with the bot for the first time.",
		newCohort).looksBack(EarlierVisits)
	ReturningUsers = Number("Returning users",
		"Number of users who came back for another visit. A new user who comes back is counted as both new and returning.",
		cohort(session.CohortReturning)).remark("including new users who came back").looksBack(EarlierVisits)
	SeenBefore = Number("Distinct users (seen before)",
		"Number of unique users who are not new, because they had already used the bot before.",
		cohort(session.CohortActive).Without(newCohort)).formerly("Distinct users: seen before").
		remark("unique users minus new users").looksBack(EarlierVisits)
	ReturnVisits = Number("Return visits",
		"Number of visits by users who had visited before. By default, a new visit starts after a break of at least 30 minutes.",
		All(UserReturns)).looksBack(EarlierVisits)
)

// cohort selects the new, returning or active users in the rolling window.
func cohort(c session.Cohort) Count { return All(UsersCohort).Is("cohort", c) }

var newCohort = cohort(session.CohortNew).ofNewUsers()

func newEngagement(d deps) *Module {
	cohorts := newCohorts(UsersCohort, d, session.CohortNew, session.CohortReturning, session.CohortActive)
	returns := metric.NewCounterVec(UserReturns, d.pairs)
	ids := metric.NewCounterVec1[userID](UserIDs, d.pairs)
	return &Module{
		Name: "engagement", Title: "Engagement",
		families: []metric.Family{cohorts, returns, ids},
		optional: []metric.Family{ids},
		// Any event of a chat can start it or name its user.
		kinds: slices.DeleteFunc(event.Kinds(), func(k event.Kind) bool { return k.Has(event.Standalone) }),
		needs: event.KindsWithRole(event.SeesUser),
		count: func(f *session.Fact) {
			ids.Inc(f.Pair, userIDOf(f, d.cfg.Session.UserSessions))
			if f.IsReturnVisit {
				returns.Inc(f.Pair)
			}
		},
		Signals:   []Signal{userIDs(UsersCohort, UserReturns)},
		KPIs:      []KPI{ReturningRate, NewUsers, ReturningUsers, SeenBefore, ReturnVisits},
		Headlines: []KPI{ReturningRate, NewUsers, ReturningUsers},
	}
}

// cohorts is a gauge of the number of users in each cohort (such as new or returning users) and
// rolling window. It reads the values from the session state. If it covers only one cohort, the
// metric has no cohort label.
type cohorts struct {
	def      *metric.Def
	pairs    *metric.Pairs
	sessions *session.State
	list     []session.Cohort
	windows  []string
	active   []float64 // active users per (bot, channel) pair and rolling window; recomputed by every Read
}

func newCohorts(def *metric.Def, d deps, list ...session.Cohort) *cohorts {
	return &cohorts{def: def, pairs: d.pairs, sessions: d.sessions, list: list, windows: windowNames(d.cfg.Session.Windows)}
}

func (c *cohorts) Def() *metric.Def { return c.def }
func (c *cohorts) stride() int      { return len(c.list) * len(c.windows) }
func (c *cohorts) Len() int         { return c.pairs.Len() * c.stride() }
func (*cohorts) Start(int) int64    { return 0 }

func (c *cohorts) userGauge() UserGauge { return UserGauge{c.def, c.list} }

func (c *cohorts) Labels(dst []string, i int) []string {
	bot, channel := c.pairs.Labels(metric.Pair(i / c.stride()))
	dst = append(dst, bot, channel)
	if len(c.list) > 1 {
		dst = append(dst, c.list[i%c.stride()/len(c.windows)].String())
	}
	return append(dst, c.windows[i%len(c.windows)])
}

func (c *cohorts) Read(dst []float64, now int64) []float64 {
	c.sumActive(now)
	for p := range c.pairs.Len() {
		for _, k := range c.list {
			for w := range c.windows {
				if k == session.CohortActive {
					dst = append(dst, c.active[p*len(c.windows)+w])
				} else {
					dst = append(dst, float64(c.sessions.CohortSize(metric.Pair(p), k, w, now)))
				}
			}
		}
	}
	return dst
}

// sumActive computes the number of active users of each (bot, channel) pair by adding up the counts
// for all devices and browsers. Each user belongs to exactly one device and browser, so nobody is
// counted twice.
func (c *cohorts) sumActive(now int64) {
	c.active = append(c.active[:0], make([]float64, c.pairs.Len()*len(c.windows))...)
	for g := range c.sessions.Groups() {
		p, _, _ := c.sessions.Group(g)
		for w := range c.windows {
			c.active[int(p)*len(c.windows)+w] += float64(c.sessions.GroupActive(g, w, now))
		}
	}
}
