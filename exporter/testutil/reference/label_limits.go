package reference

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

const (
	other         = "__other__" // replaces every value beyond a limit
	maxLabelBytes = 128
)

// limits enforces the cardinality limits. For each label, it holds the values that have been
// admitted so far, on a first-come, first-served basis.
//
// Decision: The limit applies to the cleaned value, and a value is admitted when a series first
// uses it. For example, a device is admitted when a user is seen on it, and an agent when it is
// triggered or rated. Merely appearing in an event is not enough.
//
// Decision: A literal "__other__" counts against the limit like any other value. A value that is
// empty after cleaning stays empty.
type limits map[string]map[string]bool

// allow adds a label value to the set named by scope, such as "bot". It returns false if the value
// is new and the set has already reached the limit.
func (l limits) allow(scope, value string, limit int) bool {
	if l[scope] == nil {
		l[scope] = map[string]bool{}
	}
	if l[scope][value] || len(l[scope]) < limit {
		l[scope][value] = true
		return true
	}
	return false
}

// limited returns the label value to use for value, and reports whether it was replaced by
// "__other__".
func (l limits) limited(scope, value string, limit int) (label string, overflowed bool) {
	label = cleanLabel(value)
	if l.allow(scope, label, limit) {
		return label, false
	}
	return other, true
}

// limitPerPair returns the label value to use for a label that is limited for each bot and channel,
// and counts an overflow of the metric. If the label is at its limit, the value that has been unused
// for longest gives up its slot and its series, provided that it has been unused for 30 days.
//
// Decision: Ties are broken alphabetically. If the limit was lowered, as many values as necessary
// give up their slots.
func (f *model) limitPerPair(metric string, p pair, label, value string, limit int) string {
	prefix := "bot_" + label + "_" // of the metrics that share the limit
	if label == "topic" {
		prefix = metric
	}
	if f.lastUse[p.scope(prefix)] == nil {
		f.lastUse[p.scope(prefix)] = map[string]time.Time{}
	}
	used := f.lastUse[p.scope(prefix)]
	value = cleanLabel(value)
	for _, known := used[value]; !known && len(used) >= limit; {
		oldest := slices.MinFunc(slices.Sorted(maps.Keys(used)), func(a, b string) int { return used[a].Compare(used[b]) })
		if !f.hasPassed(used[oldest], 30*day) {
			if metric != topicHandovers {
				f.overflow(metric, label)
			}
			return other
		}
		delete(used, oldest)
		f.series.remove(prefix, p.labels(labels{label: oldest}))
	}
	used[value] = f.clock
	return value
}

// pair holds the values of the bot and channel labels, which may be "__other__". Series and limits
// use these values, whereas chats and users are keyed by the original names in the events.
type pair struct{ bot, channel string }

func (f *model) pairOf(bot, channel string) pair {
	var p pair
	p.bot, _ = f.limits.limited("bot", bot, f.opt.MaxBots)
	p.channel, _ = f.limits.limited("channel", channel, f.opt.MaxChannels)
	return p
}

// scope returns the key of a label limit that applies separately to each bot and channel.
func (p pair) scope(label string) string { return fmt.Sprintf("%s %q %q", label, p.bot, p.channel) }

func (p pair) labels(more labels) labels {
	all := labels{"bot": p.bot, "channel": p.channel}
	for name, value := range more {
		all[name] = value
	}
	return all
}

// overflow records that a metric was incremented under "__other__" because the given label had
// reached its limit.
func (f *model) overflow(metric, label string) {
	f.series.add("bot_label_overflow_total", labels{"metric": metric, "label": label}, 1)
}

// cleanLabel collapses whitespace and control characters into single spaces, trims both ends, and
// truncates the result to 128 bytes at a character boundary.
func cleanLabel(value string) string {
	value = collapseSpace(value)
	if len(value) <= maxLabelBytes {
		return value
	}
	end := maxLabelBytes
	for !utf8.RuneStart(value[end]) {
		end--
	}
	return strings.TrimSuffix(value[:end], " ")
}

func collapseSpace(value string) string {
	words := strings.FieldsFunc(value, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsControl(r) })
	return strings.Join(words, " ")
}
