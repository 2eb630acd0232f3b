package report

import (
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// Pair is a combination of a bot and a channel. As a filter, it matches any bot if Bot is empty, and
// any channel if Channel is empty.
type Pair struct{ Bot, Channel string }

// Matches reports whether the filter selects a bot and channel.
func (f Pair) Matches(p Pair) bool {
	botMatches := f.Bot == "" || f.Bot == p.Bot
	channelMatches := f.Channel == "" || f.Channel == p.Channel
	return botMatches && channelMatches
}

// pairsOf returns the bots and channels that the families have series for.
func pairsOf(families []metric.Family) (pairs []Pair) {
	for _, f := range families {
		if f.Def() != collectors.Fallbacks { // like any metric without further labels, it has one series for each bot and channel
			continue
		}
		for i := range f.Len() {
			labels := f.Labels(nil, i)
			pairs = append(pairs, Pair{labels[0], labels[1]})
		}
	}
	return pairs
}

// botsAndChannels returns the different bots and the different channels of the pairs, sorted.
func botsAndChannels(pairs []Pair) (bots, channels []string) {
	for _, p := range pairs {
		bots = append(bots, p.Bot)
		channels = append(channels, p.Channel)
	}
	slices.Sort(bots)
	slices.Sort(channels)
	return slices.Compact(bots), slices.Compact(channels)
}

// restrict returns a copy of k that counts only the series that match the filter.
func (f Pair) restrict(k collectors.KPI) collectors.KPI {
	if f.Bot != "" {
		k = k.Where(metric.Bot, f.Bot)
	}
	if f.Channel != "" {
		k = k.Where(metric.Channel, f.Channel)
	}
	return k
}

// describe returns a phrase such as `bot "shop" on channel "web"`, or "" if the filter matches everything.
func (f Pair) describe() string {
	var parts []string
	if f.Bot != "" {
		parts = append(parts, "bot "+strconv.Quote(f.Bot))
	}
	if f.Channel != "" {
		parts = append(parts, "channel "+strconv.Quote(f.Channel))
	}
	return strings.Join(parts, " on ")
}

// Check returns an error that lists the alternatives if the filter matches none of the pairs.
func (f Pair) Check(pairs []Pair) error {
	if f == (Pair{}) || slices.ContainsFunc(pairs, f.Matches) {
		return nil
	}
	if len(pairs) == 0 {
		return NoDataf("no data for %s or for any other bot; choose another period with --from and --to", f.describe())
	}
	var bots, channels []string
	for _, p := range pairs {
		bots = append(bots, strconv.Quote(p.Bot))
		if (Pair{Bot: f.Bot}).Matches(p) {
			channels = append(channels, strconv.Quote(p.Channel))
		}
	}
	flag := "--channel"
	names := channels
	if channels == nil {
		flag = "--bot"
		names = bots
	}
	slices.Sort(names)
	return NoDataf("no data for %s; set %s to one of these values: %s", f.describe(), flag, strings.Join(slices.Compact(names), ", "))
}
