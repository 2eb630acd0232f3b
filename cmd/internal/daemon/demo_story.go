package daemon

import (
	"iter"
	"math"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/suggest"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

const (
	// demoChatsPerHour is the highest rate of chats in the demo's history. It keeps the history small
	// enough to count in a few seconds, and large enough for significant results.
	demoChatsPerHour = 20
	// demoWeeklyGrowth is the factor by which the traffic grows each week until it reaches that rate.
	// Three months at the full rate would take too long to count.
	demoWeeklyGrowth = 1.25
	// demoUsers is the number of users at the start. With the simulator's smaller default, the users
	// that it adds would make each week look much bigger than the week before.
	demoUsers = 30_000
	// demoRetention is the demo stream's maximum age. It exceeds the longest history, which is 99 days.
	demoRetention = 110 * 24 * time.Hour
	// demoIncidentAge is the age of the open incident when the demo starts.
	demoIncidentAge = 4 * time.Hour
	// demoProblemSegment is the shop bot's segment whose users often need a human agent, and
	// demoProblemHandoverShare is the share of their chats in which they do.
	demoProblemSegment       = "business"
	demoProblemHandoverShare = 0.6
)

// demoStory is the schedule of the demo's history. The history covers last month and the month
// before, with which the report compares it. Two things went wrong last week: the LLM provider of the
// bank bot failed for an afternoon, and a release of the shop bot broke a tool for several days.
// A few hours ago, a release of the bank bot broke another tool, which is still failing.
type demoStory struct {
	start, now             time.Time // the range of the history
	growthEnd              time.Time // the traffic is steady from the week before last, so that the default report shows no growth
	release                simulate.BadRelease
	outageStart, outageEnd time.Time
	incident               simulate.BadRelease // has not been rolled back
}

// newDemoStory returns the story that ends at now. Weeks and hours follow the time zone of that argument.
func newDemoStory(now time.Time) demoStory {
	// lastWeek returns an hour of a day that is counted from Monday of last week.
	lastWeek := func(day, hour int) time.Time {
		sinceMonday := (int(now.Weekday()) + 6) % 7
		return time.Date(now.Year(), now.Month(), now.Day()-sinceMonday-7+day, hour, 0, 0, 0, now.Location())
	}
	// The release is in the shop's busiest hour, so that why has enough chats to date the problem
	// precisely and to connect it with the release. Its incidents have three days to end.
	const monday, thursday, friday = 0, 3, 4
	// The month before last begins at most 12 weeks before last week, and an extra day puts the stream's
	// first event before it. Because the distance is fixed, a seed gives the same story every week.
	const firstDay = -12*7 - 1
	return demoStory{
		start: lastWeek(firstDay, 0), now: now, growthEnd: lastWeek(-7, 0),
		release:     simulate.BadRelease{Bot: "shop", Tool: "orders", At: lastWeek(monday, 20), Rollback: lastWeek(thursday, 23)},
		outageStart: lastWeek(friday, 12), outageEnd: lastWeek(friday, 17),
		incident: simulate.BadRelease{
			Bot: "bank", Tool: "accounts", At: now.Add(-demoIncidentAge).Truncate(time.Minute), Rollback: now.Add(demoRetention),
		},
	}
}

// releaseFlags returns the flags that point why and verdict at the bad release. They exclude the
// days after the rollback, but leave it to the commands to find out when the problem began.
func (s demoStory) releaseFlags() []string {
	return []string{"--bot=" + s.release.Bot, "--to=" + s.release.Rollback.Format(time.DateOnly)}
}

// simulator returns a simulator whose clock is at the start of the history.
func (s demoStory) simulator(seed uint64, chatsPerHour float64) *simulate.Simulator {
	return simulate.New(simulate.Config{
		Seed: seed, Start: s.start, Location: s.now.Location(), ChatsPerHour: min(chatsPerHour, demoChatsPerHour),
		Users: demoUsers, Punctual: true, BadReleases: []simulate.BadRelease{s.release, s.incident}, Adjust: s.adjust, PeakLoad: 1,
		SegmentHandoverShares: map[string]float64{demoProblemSegment: demoProblemHandoverShare},
	})
}

// history returns the events up to s.now. The traffic is high during the open incident, so that the rise in handovers and fallbacks
// is detected at night too.
func (s demoStory) history(sim *simulate.Simulator, chatsPerHour float64) iter.Seq2[time.Time, *event.Event] {
	const rush = 10 // compared with the average
	return func(yield func(time.Time, *event.Event) bool) {
		for _, end := range []time.Time{s.rushStart(), s.now} {
			for at, e := range sim.Until(end) {
				if !yield(at, e) {
					return
				}
			}
			sim.SetSteadyRate(rush * min(chatsPerHour, demoChatsPerHour))
		}
	}
}

// rushStart returns the time at which the traffic rises. It precedes the incident, which could not be dated within a quiet night.
func (s demoStory) rushStart() time.Time { return s.incident.At.Add(-time.Hour) }

// incidentFlags returns the flags that point why at the open incident.
func (s demoStory) incidentFlags() []string {
	return []string{"--bot=" + s.incident.Bot, suggest.TimeFlag("from", s.incident.At)}
}

// adjust lowers the traffic of the early weeks, and replaces the simulator's frequent short provider
// outages with the story's long outage.
func (s demoStory) adjust(at time.Time, bot, _ string, b *simulate.Behavior) {
	if at.Before(s.growthEnd) {
		weeksLeft := s.growthEnd.Sub(at).Hours() / (7 * 24)
		b.Load = math.Pow(demoWeeklyGrowth, -weeksLeft)
	}
	if bot != s.incident.Bot && at.After(s.rushStart()) && at.Before(s.now) {
		b.Load = 0.1 // A rush of good chats would dilute the verdict on last week's release.
	}
	b.ModelErrorShare = 0.005
	if bot == "bank" && !at.Before(s.outageStart) && at.Before(s.outageEnd) {
		b.ModelErrorShare = 0.95
		b.Latency = 4
	}
}
