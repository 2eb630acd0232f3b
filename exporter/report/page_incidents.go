package report

import (
	"fmt"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

// ongoingFirst returns the episodes of the changes. If a served page reaches until now, the episodes of its last steps come first.
func (b *pageBuilder) ongoingFirst(changes []change) []episode {
	const lastSteps = 2 // The last step can have too few cases to be part of an episode.
	age := func(e episode) int { return min(b.timeline.steps-e.steps.end, lastSteps) }
	list := b.timeline.episodes(changes)
	if b.controls != nil && b.controls.Request.Now.Sub(b.Period.To) < time.Hour {
		slices.SortStableFunc(list, func(x, y episode) int { return age(x) - age(y) })
	}
	return list
}

func (b *pageBuilder) incidentView(e episode, verdict string) htmlpage.Incident {
	first := e.changes[0]
	v := htmlpage.Incident{Bot: first.botName(), When: b.describe(e.steps), Release: b.releasesAtStart(first.bot(), e.steps)}
	if b.controls != nil {
		v.URL = b.requestOf(first.bot(), e.steps).URL("")
		if v.URL == b.controls.Request.URL("") {
			v.URL = ""
		}
	}
	for _, found := range e.changes {
		c := b.timeline.during(found, e.steps)
		entry := b.changeEntry(c, verdict)
		entry.When = b.describe(c.steps)
		entry.HasOwnTime = c.steps != e.steps
		v.Entries = append(v.Entries, entry)
	}
	return v
}

func (b *pageBuilder) describe(steps stepRange) string {
	if steps.length() == b.timeline.steps {
		return "in the whole period"
	}
	return b.timeline.describe(steps)
}

// releasesAtStart names the bot's releases in the first of the steps or shortly before, or returns "" if there were none. It
// does not say that the incident followed a release, because the order within a step is unknown.
func (b *pageBuilder) releasesAtStart(bot string, steps stepRange) string {
	start := b.timeline.spans[steps.first]
	var times []time.Time
	for _, release := range b.Releases {
		if release.Bot == bot && start.From.Sub(release.At) <= ReleaseLead && release.At.Before(start.To) {
			times = append(times, release.At)
		}
	}
	return DescribeReleases(times, b.Period.From.Location())
}

// DescribeReleases returns a phrase such as "Release on 2 January, 15:04" for sorted times, or "" if there are none.
func DescribeReleases(times []time.Time, zone *time.Location) string {
	name := func(i int) string { return times[i].In(zone).Format("2 January, 15:04") }
	switch len(times) {
	case 0:
		return ""
	case 1:
		return "Release on " + name(0)
	default:
		return fmt.Sprintf("%d releases from %s to %s", len(times), name(0), name(len(times)-1))
	}
}
