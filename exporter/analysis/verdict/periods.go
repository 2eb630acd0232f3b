package verdict

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sort"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/lookback"
	"github.com/bot-exporter/bot-exporter/exporter/report/calendar"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// maxUserChats is the number of chats that a user with more chats, such as an automated client, counts as.
const maxUserChats = 3

// sample is one release's part of a chat.
type sample struct {
	*chats.Record
	*chats.Part
	*attributes
	owns    bool    // the chat is started, and its outcome is attributed to this part
	share   float64 // the part's share of the chat's turns; 0 for events without a chat
	weight  float64 // less than 1 for the chats of very active users
	cluster int     // index of the user in the period
	stratum int     // index of the group of similar chats
}

// attributes holds a chat's first value of each dimension up to the topic. The first topic is the reason why the user made contact.
type attributes [chats.Topic + 1]string

func (s *sample) value(d chats.Dimension) string { return s.attributes[d] }

func (s *sample) bot() string { return s.value(chats.Bot) }

// amount returns how much the sample adds to a counter.
func (s *sample) amount(c chats.Counter) (sum float64) {
	if c.OfEvent != nil {
		sum = max(0, c.InPart(s.Part)) // the other part may have the rating that was taken back
	}
	if s.owns {
		sum += c.AtEnd(s.Record)
	}
	return sum
}

// segmentOf returns a record's segment as an index into chats.Reader.Values, or 0 if it has none.
func segmentOf(record *chats.Record) uint32 {
	if record.End.Started {
		return record.Segment
	}
	return record.SegmentOfEvents
}

func (c *Collector) attributesOf(record *chats.Record) (a attributes) {
	for _, d := range [...]chats.Dimension{chats.Bot, chats.Channel, chats.Language, chats.Device, chats.Browser, chats.Topic} {
		a[d] = c.First(record, d)
	}
	a[chats.Segment] = c.Values[segmentOf(record)].Name
	return a
}

// period holds the chats of one release during one span of time.
type period struct {
	timetext.TimeRange
	days     int // how many days before the new period it lies
	daysOff  calendar.Weekend
	weekend  float64 // share of the period that falls on daysOff
	blank    bool    // no bot had any chats
	samples  []sample
	clusters int

	terms    []terms // see termsOf
	termsKPI *kpi
}

// periods holds both sides of a comparison. The baseline is ordered from the newest to the oldest.
type periods struct {
	new      *period
	baseline []*period
	canary   bool      // the baseline is another version at the same time
	earlier  []*period // for a canary, the old version on the day before
}

var errShortHistory = errors.New("not enough history to compare with")

// noChatsError is an error that wraps ErrNoChats without repeating its text.
type noChatsError struct{ error }

func (noChatsError) Unwrap() error { return ErrNoChats }

// firstChats returns when the first chat of each side started. The entry for chats.NoSide covers all chats.
func (c *Collector) firstChats() (first [chats.NewSide + 1]time.Time) {
	for _, record := range c.records {
		for _, s := range [...]chats.Side{chats.NoSide, record.Parts[0].Side, record.Parts[len(record.Parts)-1].Side} {
			if record.IsChat() && first[s].IsZero() {
				first[s] = time.Unix(0, record.Start)
			}
		}
	}
	return first
}

// selectPeriods returns the periods to compare. If since is zero, it finds the time of the release.
func (c *Collector) selectPeriods(since, end time.Time) (*periods, error) {
	first := c.firstChats()
	if n := len(c.Releases); since.IsZero() && c.New != "" {
		since = first[chats.NewSide]
	} else if since.IsZero() && n > 0 {
		since = c.Releases[n-1].At
	}
	span := timetext.TimeRange{From: since.In(c.location), To: end.In(c.location)}
	lacksOneRelease := first[chats.OldSide].IsZero() || first[chats.NewSide].IsZero()
	switch {
	case first[chats.NoSide].IsZero():
		return nil, noChatsError{errors.New("there are no chats to compare")}
	case c.New != "" && lacksOneRelease:
		return nil, noChatsError{c.unknownRelease()}
	case c.New != "":
		dayBefore := timetext.TimeRange{From: span.From.AddDate(0, 0, -1), To: span.From}
		return &periods{
			new:      c.period(chats.NewSide, span, 0),
			baseline: []*period{c.period(chats.OldSide, span, 0)},
			earlier:  []*period{c.period(chats.OldSide, dayBefore, 0)},
			canary:   true,
		}, nil
	case since.IsZero():
		return nil, errors.New(`cannot determine the time of the release, because there is no custom event named "release"; set --from`)
	}
	p := &periods{new: c.period(chats.NoSide, span, 0)}
	for _, days := range lookback.BaselineDays(span) {
		// A period may start up to an hour before the first chat, because a quiet night may have no chats.
		if from := lookback.DaysEarlier(span, days).From; !from.Before(first[chats.NoSide].Add(-time.Hour)) {
			p.baseline = append(p.baseline, c.period(chats.NoSide, span, days))
		} else if len(p.baseline) == 0 {
			return nil, fmt.Errorf("%w: the events must go back to %s", errShortHistory, from.UTC().Format(time.RFC3339))
		}
	}
	return p, nil
}

func (c *Collector) unknownRelease() error {
	available := strings.Join(slices.Sorted(maps.Keys(c.sources)), ", ")
	if versions := c.Names(chats.Version); len(versions) > 0 {
		available += ", and the available versions are " + strings.Join(versions, ", ")
	}
	return fmt.Errorf("no chats found for --old=%s or for --new=%s; the available sources are %s",
		c.Old, c.New, strings.Map(metric.Printable, available))
}

// period returns the chats of one side that started and became quiet within the same hours as span, the given number of days
// earlier. All periods therefore judge and omit unfinished chats in the same way, and have had the same time to get late ratings.
func (c *Collector) period(side chats.Side, span timetext.TimeRange, days int) *period {
	p := &period{TimeRange: lookback.DaysEarlier(span, days), days: days}
	shared := map[attributes]*attributes{}
	now := p.To.UnixNano() + max(c.Clock()-span.To.UnixNano(), int64(QuietTime))
	for _, record := range c.startedBetween(p.From, p.To) {
		record = c.AsOf(record, p.To.UnixNano(), now)
		if record == nil {
			continue
		}
		a := c.attributesOf(record)
		if shared[a] == nil {
			shared[a] = new(a)
		}
		for i := range record.Parts {
			if part := &record.Parts[i]; part.Side == side {
				owns := record.End.Started && i == int(record.Owner)
				p.samples = append(p.samples, sample{Record: record, Part: part, attributes: shared[a], owns: owns, share: c.shareOf(record, i)})
			}
		}
	}
	p.blank = p.chats() == 0
	p.groupByUser()
	return p
}

// startedBetween returns the records that started at or after from, and before to.
func (c *Collector) startedBetween(from, to time.Time) []*chats.Record {
	first := sort.Search(len(c.records), func(i int) bool { return c.records[i].Start >= from.UnixNano() })
	end := sort.Search(len(c.records), func(i int) bool { return c.records[i].Start >= to.UnixNano() })
	return c.records[first:max(first, end)]
}

// shareOf returns a part's share of the chat's turns.
func (c *Collector) shareOf(record *chats.Record, i int) float64 {
	switch {
	case !record.End.Started:
		return 0
	case len(record.Parts) == 1:
		return 1
	}
	ofBot := c.Counter(chats.BotMessagesPerChat.PerChat.Numerator, "")
	ofUser := c.Counter(chats.RepeatedRate.PerChat.Denominator, "")
	turns := func(i int) float64 { return max(ofBot.InPart(&record.Parts[i]), ofUser.InPart(&record.Parts[i]), 1) }
	return turns(i) / (turns(0) + turns(1))
}

// groupByUser sets the cluster and weight of each sample. The chats of one user are not independent
// of each other, so variances are computed between users.
func (p *period) groupByUser() {
	index := map[uint64]int{}
	var sizes []float64
	for i := range p.samples {
		s := &p.samples[i]
		n, known := index[s.User]
		if !known || s.User == 0 {
			n = len(sizes)
			sizes = append(sizes, 0)
			index[s.User] = n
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

// bySide yields each sample with its side, which is 0 for the baseline and 1 for the new period.
func (p *periods) bySide(yield func(int, *sample) bool) {
	for _, period := range p.all() {
		side := int(oneIf(period == p.new))
		for i := range period.samples {
			if !yield(side, &period.samples[i]) {
				return
			}
		}
	}
}

// chats returns the number of chats in the baseline and in the new period.
func (p *periods) chats() (old, now int) {
	for _, b := range p.baseline {
		old += b.chats()
	}
	return old, p.new.chats()
}

func (p *periods) hasEnoughChats() bool {
	old, now := p.chats()
	return min(old, now) >= minUsers
}

// keep removes all samples but the wanted ones.
func (p *periods) keep(wanted func(*sample) bool) {
	for _, period := range append(p.all(), p.earlier...) {
		period.samples = slices.DeleteFunc(period.samples, func(s sample) bool { return !wanted(&s) })
		period.groupByUser()
	}
}

// only returns a copy that has only the wanted chats, or nil if there are none.
func (p *periods) only(wanted func(*sample) bool) *periods {
	return p.split(func(s *sample) string { return strconv.FormatBool(wanted(s)) })["true"]
}

// split divides the chats into groups with the given keys.
func (p *periods) split(key func(*sample) string) map[string]*periods {
	groups := map[string]*periods{}
	members := map[string][]*period{}
	all := append(p.all(), p.earlier...)
	for i, whole := range all {
		for j := range whole.samples {
			k := key(&whole.samples[j])
			if members[k] == nil {
				for _, w := range all {
					members[k] = append(members[k], &period{TimeRange: w.TimeRange, days: w.days, daysOff: w.daysOff, weekend: w.weekend, blank: w.blank})
				}
			}
			members[k][i].samples = append(members[k][i].samples, whole.samples[j])
		}
	}
	for k, list := range members {
		for _, m := range list {
			m.groupByUser()
		}
		end := 1 + len(p.baseline)
		groups[k] = &periods{new: list[0], baseline: list[1:end], earlier: list[end:], canary: p.canary}
	}
	return groups
}
