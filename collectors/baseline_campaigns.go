package collectors

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Releases up to 0.10.0 divided fallbacks by all bot messages, so the rates that they learned are too low for a bot with campaigns.
// The upgrade would open an incident, and starting afresh would hide a failure that begins soon after it. The earlier bot messages
// are therefore recounted from the user messages of each hour, with the ratio of the two that is measured after the upgrade.

// recountSection holds the recount while it lasts.
const recountSection = "fallback_recount" + optionalSuffix

// recountPeriod is how long the recount is repeated every hour, so that a small bot gets a reliable ratio too.
const recountPeriod = int64(7 * 24 * time.Hour)

// recount holds the stream times of the upgrade and of the next recount. Both are 0 if no recount is needed.
type recount struct{ upgraded, next int64 }

// restoreRecount continues the recount of a checkpoint, or starts it if the checkpoint has not counted proactive messages.
func (s *Set) restoreRecount(has func(section string) bool, read sectionReader) error {
	if !has(messagesModule + optionalSuffix) {
		s.recount = recount{s.Clock(), s.Clock()}
		return nil
	}
	if !has(recountSection) {
		return nil
	}
	return read(recountSection, moduleVersion, func(r *codec.Reader) { s.recount = recount{r.Int(), r.Int()} })
}

// sections returns the checkpoint section, if there is a recount.
func (r recount) sections() []codec.Section {
	if r.upgraded == 0 {
		return nil
	}
	return []codec.Section{{Name: recountSection, Version: moduleVersion, Write: func(w *codec.Writer) {
		w.Int(r.upgraded)
		w.Int(r.next)
	}}}
}

// recountFallbacks corrects the fallback baselines of the bots that send proactive messages, if a recount is due.
func (s *Set) recountFallbacks(now int64) {
	if s.recount.upgraded == 0 || now < s.recount.next || s.BaselinesStopped() {
		return
	}
	afterUpgrade := s.recount.upgraded + int64(time.Hour)
	for pair := range s.pairsWith(ProactiveChats, ProactiveMessages) {
		fallbacks := s.profiles.learner(FallbackBaseline.Name, "").find(subjectKey{pair: pair})
		traffic := s.profiles.learner(TrafficBaseline.Name, "").find(subjectKey{pair: pair})
		if fallbacks == nil || traffic == nil {
			continue
		}
		// Until there is a measurement, a low ratio makes the usual rate too high rather than too low.
		const assumedReplies, assumedQuestions = 5, 10
		replies, _ := fallbacks.Sum(afterUpgrade, now)
		questions, _ := traffic.Sum(afterUpgrade, now)
		fallbacks.RecountBefore(afterUpgrade, traffic.Subject, (replies+assumedReplies)/(questions+assumedQuestions))
	}
	s.recount.next = now + int64(time.Hour)
	if now-s.recount.upgraded >= recountPeriod {
		s.recount = recount{}
	}
}

// pairsWith returns the bots and channels for which any of the counters is above 0.
func (s *Set) pairsWith(counters ...*metric.Def) map[metric.Pair]bool {
	pairs := map[metric.Pair]bool{}
	for _, family := range s.families {
		values, ok := family.(metric.Scalars)
		if !ok || !slices.Contains(counters, family.Def()) {
			continue
		}
		for i, n := range values.Read(nil, 0) {
			labels := values.Labels(nil, i)
			if pair, ok := s.pairs.Find(labels[0], labels[1]); ok && n > 0 {
				pairs[pair] = true
			}
		}
	}
	return pairs
}
