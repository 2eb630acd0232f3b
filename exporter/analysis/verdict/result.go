// Package verdict decides whether a release made a bot worse. It compares the chats since the release with the same hours of earlier
// days, or with the chats of the version that runs next to it. It must never approve a release that is clearly worse. It also must not
// blame a release for a change in the mix of chats, a single very active user, or normal variation between days.
package verdict

import (
	"errors"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
)

// The verdicts. Scripts match these values in the JSON output, so they must not change.
const (
	Worse       = "worse"
	TooFewChats = "too few chats"
	MayStay     = "may stay"
)

// The assessments of a change, apart from Worse. Scripts match these values too.
const (
	Better          = "better"
	NotSignificant  = "no change seen"
	WithinTolerance = "within tolerance" // a significant change for the worse that is too small to matter
	Changed         = "changed"          // a significant change that can be good or bad, such as in an evaluator's score
)

// ErrNoChats indicates that a release has no chats at all.
var ErrNoChats = errors.New("no chats found")

// Tolerances are the relative increases that a release may cause without being judged worse. For
// example, 0.25 allows 25% more.
type Tolerances struct{ Cost, Latency float64 }

// Result is the outcome of a comparison. Its Comparison covers the chats of all bots together, and
// has the overall verdict.
type Result struct {
	Comparison
	Shifts []Shift     `json:"moved"`
	Bots   []BotResult `json:"bots"`
	// Rejections lists the kinds of events that are rejected more often since the release.
	Rejections []Rejection `json:"rejected_events"`
	// HasRejections is set if any event was rejected, so that the tolerance for rejections applies.
	HasRejections bool `json:"-"`
	// SharedChats is the number of chats that both versions served.
	SharedChats int `json:"shared_chats"`
	// Unfinished is the number of chats since the release that are left out, because they had not become quiet.
	Unfinished int `json:"-"`
	// BaselineDays lists how many days before the release each period of the baseline lies. It is
	// empty when comparing versions.
	BaselineDays []int     `json:"baseline_days_earlier"`
	Since        time.Time `json:"since"` // time of the release

	hasFollowUps bool // see Collector.hasFollowUps
}

// Comparison is the outcome for a group of chats.
type Comparison struct {
	Verdict     string   `json:"verdict"`
	Old         int      `json:"old_chats"`
	New         int      `json:"new_chats"`
	ChatsNeeded int      `json:"more_chats_needed"`
	KPIs        []Change `json:"kpis"`
	NotMeasured []string `json:"not_measured"` // names of the KPIs that lack data on either side
	// Doubts describes signs of harm that do not prove the release worse. A comparison with doubts
	// never has the verdict MayStay, and must not be approved for a lack of chats either.
	Doubts []string `json:"doubts"`
	// MoreChatsMayHelp is set if there are too few chats, or if more chats may resolve one of the doubts.
	MoreChatsMayHelp bool `json:"-"`
	// NoCommonUsers is set if two versions served different groups of users, so that only their totals could be compared.
	NoCommonUsers bool `json:"-"`
	// Passed lists the further checks that found nothing, and are therefore not in KPIs.
	Passed []Change `json:"-"`
	// Question is the argument with which the why command investigates the first doubt, or "".
	Question string `json:"-"`
	// Notes gives the plain values of the KPIs whose compared values differ noticeably from them.
	Notes []string `json:"-"`
}

// BotResult is the outcome for one bot.
type BotResult struct {
	Bot string `json:"bot"`
	Comparison
}

// Change is the change in one KPI. Old is the value that the baseline would have had with the
// release's mix of chats, unless that would hide harm. The change is significant if Difference
// exceeds Margin, and it is worse if it also exceeds Tolerance.
type Change struct {
	collectors.KPI `json:"-"`
	JSONKey        string  `json:"kpi"` // see [collectors.KPI.Key]
	Old            float64 `json:"old"`
	New            float64 `json:"new"`
	Difference     float64 `json:"difference"`
	Margin         float64 `json:"margin"`
	Tolerance      float64 `json:"tolerance"`
	Assessment     string  `json:"says"`
}

// Shift is a change in the mix of chats: a bot, channel, language, topic, segment, device or browser whose
// share of the chats rose or fell.
type Shift struct {
	Name string  `json:"what"`
	Old  float64 `json:"old_share"`
	New  float64 `json:"new_share"`
}

// Rejection is a rise in the number of events that are rejected for one reason.
type Rejection struct {
	Kind     string  `json:"kind"` // empty if the kind of the events is unknown
	Reason   string  `json:"reason"`
	Expected float64 `json:"expected"` // the baseline's number, scaled to the release's traffic
	New      float64 `json:"new"`
}
