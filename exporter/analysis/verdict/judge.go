package verdict

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

const (
	pooledBudget = 0.15 // share of the accepted false alarms for the comparison of all bots together
	// majorBotShare is the share of the chats from which a bot needs its own verdict before a release is
	// approved. Smaller bots are covered by the comparison of all bots together.
	majorBotShare = 0.25
)

// Judge compares the chats between since and end with their baseline. If since is zero, it is the
// time of the latest release event, or of the new version's first chat. The error wraps ErrNoChats
// if either version has no chats at all.
func (c *Collector) Judge(since, end time.Time, t Tolerances) (*Result, error) {
	p, err := c.selectPeriods(since, end)
	if err != nil {
		return nil, err
	}
	// Most rejected events do not name their segment, so they are related to the chats of all segments.
	risen, doubts := c.compareRejections(p)
	if c.Segment != "" {
		p.keep(func(s *sample) bool { return c.Selects(segmentOf(s.Record)) })
	}
	r := &Result{
		Since: p.new.From.UTC(), Shifts: findShifts(p), Bots: []BotResult{}, BaselineDays: baselineDays(p),
		Rejections: describeRises(risen), HasRejections: len(c.rejected) > 0,
	}
	for i := range p.new.samples {
		if s := &p.new.samples[i]; s.End.Started && len(s.Parts) > 1 {
			r.SharedChats++
		}
	}
	r.Unfinished = c.countUnfinished(p.new)
	c.judgeBots(r, p, t)
	r.Doubts = append(r.Doubts, doubts...)
	switch {
	case r.Verdict == Worse || len(r.Rejections) > 0:
		r.Verdict = Worse
		r.ChatsNeeded = 0
	case r.ChatsNeeded > 0:
		r.Verdict = TooFewChats
	case len(r.Doubts) > 0:
		r.Verdict = TooFewChats
		r.ChatsNeeded = r.New
	}
	return r, nil
}

func (c *Collector) countUnfinished(p *period) (n int) {
	for _, record := range c.startedBetween(p.From, p.To) {
		isNew := c.New == "" || record.Parts[record.Owner].Side == chats.NewSide
		if isNew && record.End.Started && c.Selects(record.Segment) && c.AsOf(record, p.To.UnixNano(), c.Clock()) == nil {
			n++
		}
	}
	return n
}

// baselineDays returns how many days earlier the periods with chats lie, or the first period if none has chats.
func baselineDays(p *periods) []int {
	days := []int{}
	for _, b := range p.baseline {
		if !p.canary && !b.blank {
			days = append(days, b.days)
		}
	}
	if !p.canary && len(days) == 0 {
		days = append(days, p.baseline[0].days)
	}
	return days
}

// judgeBots judges each bot and all bots together, and combines the outcomes in r.
func (c *Collector) judgeBots(r *Result, p *periods, t Tolerances) {
	bots := p.split((*sample).bot)
	maps.DeleteFunc(bots, func(_ string, b *periods) bool {
		old, now := b.chats()
		return old+now == 0
	})
	names := slices.Sorted(maps.Keys(bots))
	if len(names) <= 1 {
		r.Comparison = c.comparer(p, names...).compare(t, 1)
		for _, name := range names {
			r.Bots = append(r.Bots, BotResult{name, r.Comparison})
		}
		return
	}
	r.Comparison = c.comparePooled(p, bots, t)
	r.Old, r.New = p.chats()
	for _, name := range names {
		// Half of the budget follows the traffic, so that many tiny bots do not blunt the test of a large bot.
		old, now := bots[name].chats()
		share := float64(old+now) / float64(r.Old+r.New)
		b := c.comparer(bots[name], name).compare(t, (1-pooledBudget)*(share+1/float64(len(names)))/2)
		expected := float64(old) * float64(r.New) / float64(max(1, r.Old))
		if p.canary && now == 0 && expected >= minUsers/2 {
			b.Doubts = append(b.Doubts, "Only the old release has chats. If the new release is not meant for this bot, set --bot.")
		}
		r.Bots = append(r.Bots, BotResult{name, b})
		for _, doubt := range b.Doubts {
			r.Doubts = append(r.Doubts, fmt.Sprintf("Bot %s: %s", name, doubt))
		}
		if len(b.Doubts) > 0 || share >= majorBotShare {
			r.MoreChatsMayHelp = r.MoreChatsMayHelp || b.MoreChatsMayHelp
		}
		if b.Verdict == Worse {
			r.Verdict = Worse
		} else if b.Verdict == TooFewChats && share >= majorBotShare {
			r.ChatsNeeded = max(r.ChatsNeeded, b.ChatsNeeded)
			r.NoCommonUsers = r.NoCommonUsers || b.NoCommonUsers
		}
	}
}

// comparePooled compares all bots together, which reveals harm that is spread over many small bots.
// It leaves out the bots that have no baseline.
func (c *Collector) comparePooled(p *periods, bots map[string]*periods, t Tolerances) Comparison {
	comparable := map[string]bool{}
	for name, b := range bots {
		if old, _ := b.chats(); old > 0 {
			comparable[name] = true
		}
	}
	if group := p.only(func(s *sample) bool { return comparable[s.bot()] }); group != nil {
		p = group
	}
	all := c.comparer(p, slices.Collect(maps.Keys(comparable))...)
	all.pooled = true
	return all.compare(t, pooledBudget)
}

// comparer returns a comparer for the chats of the given bots.
func (c *Collector) comparer(p *periods, bots ...string) *comparer {
	p.findWeekend()
	result := &comparer{Collector: c, periods: p}
	for _, r := range c.Releases {
		// A release shortly before the new period is the release under test, or a part of its rollout.
		if slices.Contains(bots, r.Bot) && r.At.After(result.previousRelease) && !r.At.After(p.baseline[0].From) {
			result.previousRelease = r.At
		}
	}
	return result
}
