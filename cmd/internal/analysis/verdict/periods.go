package verdict

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

const (
	day          = 24 * time.Hour
	maxPeriods   = 14 // periods in a baseline
	maxLookback  = 28 * day
	maxUserChats = 3 // a user with more chats, such as an automated client, counts as this many chats
)

// Lags returns how far the periods of the baseline lie before a period of the given length, in
// ascending order. The lags are whole days, and the periods do not overlap.
func Lags(length time.Duration) []time.Duration {
	step := (max(0, length)/day + 1) * day
	lags := []time.Duration{step}
	for lag := 2 * step; lag <= maxLookback && len(lags) < maxPeriods; lag += step {
		lags = append(lags, lag)
	}
	return lags
}

// sample is one release's part of a chat.
type sample struct {
	*chat
	*part
	owns    bool    // the chat is started, and its outcome is attributed to this part
	share   float64 // the part's share of the chat's turns; 0 for events without a chat
	weight  float64 // less than 1 for the chats of very active users
	cluster int     // index of the user in the period
	stratum int     // index of the group of similar chats
}

// period holds the chats of one release during one span of time.
type period struct {
	from, to time.Time
	lag      time.Duration // how long before the new period it lies
	weekend  float64       // share of the period that falls on a weekend
	blank    bool          // no bot had any chats
	samples  []sample
	clusters int
}

// periods holds both sides of a comparison. The baseline is ordered from the newest to the oldest.
type periods struct {
	new      *period
	baseline []*period
	canary   bool // the baseline is another version at the same time
}

// noChatsError is an error that wraps ErrNoChats without repeating its text.
type noChatsError struct{ error }

func (noChatsError) Unwrap() error { return ErrNoChats }

// firstChats returns when the first chat of each side started. The entry for noSide covers all chats.
func (c *Collector) firstChats() (first [newSide + 1]time.Time) {
	note := func(ch *chat) {
		at := time.Unix(0, ch.start)
		for _, s := range [...]side{noSide, ch.parts[0].side, ch.parts[len(ch.parts)-1].side} {
			if first[s].IsZero() || at.Before(first[s]) {
				first[s] = at
			}
		}
	}
	for _, ch := range c.ended {
		note(ch)
	}
	for tracked, ch := range c.open {
		if tracked.Session() != 0 {
			note(ch)
		}
	}
	return first
}

// selectPeriods returns the periods to compare. If since is zero, it finds the time of the release.
func (c *Collector) selectPeriods(since, end time.Time) (*periods, error) {
	first := c.firstChats()
	if n := len(c.Releases); since.IsZero() && c.new != "" {
		since = first[newSide]
	} else if since.IsZero() && n > 0 {
		since = c.Releases[n-1].At
	}
	switch {
	case first[noSide].IsZero():
		return nil, noChatsError{errors.New("there are no chats to compare")}
	case c.new != "" && (first[oldSide].IsZero() || first[newSide].IsZero()):
		return nil, noChatsError{c.unknownRelease()}
	case c.new != "":
		return &periods{new: c.period(newSide, since, end, 0), baseline: []*period{c.period(oldSide, since, end, 0)}, canary: true}, nil
	case since.IsZero():
		return nil, errors.New(`cannot determine the time of the release, because there is no custom event named "release"; set --from`)
	}
	p := &periods{new: c.period(noSide, since, end, 0)}
	for _, lag := range Lags(end.Sub(since)) {
		// A period may start up to an hour before the first chat, because a quiet night may have no chats.
		if from := since.Add(-lag); !from.Before(first[noSide].Add(-time.Hour)) {
			p.baseline = append(p.baseline, c.period(noSide, since, end, lag))
		} else if len(p.baseline) == 0 {
			return nil, fmt.Errorf("not enough history to compare with: the events must go back to %s", from.UTC().Format(time.RFC3339))
		}
	}
	return p, nil
}

func (c *Collector) unknownRelease() error {
	available := strings.Join(slices.Sorted(maps.Keys(c.sources)), ", ")
	if len(c.versions) > 0 {
		available += ", and the available versions are " + strings.Join(slices.Sorted(maps.Keys(c.versions)), ", ")
	}
	return fmt.Errorf("no chats found for --old=%s or for --new=%s; the available sources are %s",
		c.old, c.new, strings.Map(metric.Printable, available))
}

// period returns the chats of one side that lie entirely between two times, which are both moved
// back by lag. All periods therefore omit unfinished chats in the same way.
func (c *Collector) period(s side, from, to time.Time, lag time.Duration) *period {
	p := &period{from: from.Add(-lag), to: to.Add(-lag), lag: lag}
	p.weekend = weekendShare(p.from.In(cmp.Or(c.location, time.UTC)), p.to)
	start, end := p.from.UnixNano(), p.to.UnixNano()
	for _, ch := range c.all {
		if ch.start < start || ch.last > end {
			continue
		}
		for i := range ch.parts {
			if ch.parts[i].side == s {
				p.samples = append(p.samples, sample{chat: ch, part: &ch.parts[i], owns: ch.started && i == int(ch.owner), share: ch.shareOf(i)})
			}
		}
	}
	p.blank = p.chats() == 0
	p.groupByUser()
	return p
}

// shareOf returns a part's share of the chat's turns.
func (ch *chat) shareOf(i int) float64 {
	turns := func(p *part) float64 { return float64(max(p.counts[botMessages], p.counts[userMessages], 1)) }
	switch {
	case !ch.started:
		return 0
	case len(ch.parts) == 1:
		return 1
	}
	return turns(&ch.parts[i]) / (turns(&ch.parts[0]) + turns(&ch.parts[1]))
}

func weekendShare(from, to time.Time) float64 {
	const probes = 48
	n := 0
	for i := range time.Duration(probes) {
		if d := from.Add(to.Sub(from) / probes * i).Weekday(); d == time.Saturday || d == time.Sunday {
			n++
		}
	}
	return float64(n) / probes
}

// groupByUser sets the cluster and weight of each sample. The chats of one user are not independent
// of each other, so variances are computed between users.
func (p *period) groupByUser() {
	index := map[uint64]int{}
	var sizes []float64
	for i := range p.samples {
		s := &p.samples[i]
		n, known := index[s.user]
		if !known || s.user == 0 {
			n, sizes = len(sizes), append(sizes, 0)
			index[s.user] = n
		}
		s.cluster = n
		sizes[n]++
	}
	for i := range p.samples {
		p.samples[i].weight = min(1, maxUserChats/sizes[p.samples[i].cluster])
	}
	p.clusters = len(sizes)
}

// chats returns the number of chats whose outcome is attributed to the period.
func (p *period) chats() (n int) {
	for i := range p.samples {
		if p.samples[i].owns {
			n++
		}
	}
	return n
}

// all returns the new period, followed by the baseline.
func (p *periods) all() []*period { return append([]*period{p.new}, p.baseline...) }

// chats returns the number of chats in the baseline and in the new period.
func (p *periods) chats() (old, now int) {
	for _, b := range p.baseline {
		old += b.chats()
	}
	return old, p.new.chats()
}

// keep removes all samples but the wanted ones.
func (p *periods) keep(wanted func(*sample) bool) {
	for _, period := range p.all() {
		period.samples = slices.DeleteFunc(period.samples, func(s sample) bool { return !wanted(&s) })
		period.groupByUser()
	}
}

// split divides the chats into groups with the given keys.
func (p *periods) split(key func(*sample) string) map[string]*periods {
	groups, members := map[string]*periods{}, map[string][]*period{}
	all := p.all()
	for i, whole := range all {
		for j := range whole.samples {
			k := key(&whole.samples[j])
			if members[k] == nil {
				for _, w := range all {
					members[k] = append(members[k], &period{from: w.from, to: w.to, lag: w.lag, weekend: w.weekend, blank: w.blank})
				}
			}
			members[k][i].samples = append(members[k][i].samples, whole.samples[j])
		}
	}
	for k, list := range members {
		for _, m := range list {
			m.groupByUser()
		}
		groups[k] = &periods{new: list[0], baseline: list[1:], canary: p.canary}
	}
	return groups
}
