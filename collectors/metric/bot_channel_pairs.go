package metric

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

// Pair identifies a combination of bot and channel by its index in [Pairs].
type Pair uint16

// Pairs assigns an index to each combination of bot and channel. All metrics in a collectors.Set
// share one Pairs. When a new combination appears, the metrics without free-form labels all get
// zero-valued series for it at the same time.
type Pairs struct {
	// Origin is the time of the stream's first message, in Unix nanoseconds. Counters without bot
	// and channel labels use it as their start time.
	Origin int64

	bots           *Limit
	channels       *Limit
	index          map[[2]string]Pair // lookup cache, keyed by the bot and channel names in events
	known          map[[2]string]Pair // keyed by the bot and channel label values, which may be "__other__"
	list           []pairInfo
	legacyChannels *Limit  // unnormalized channel names that older releases used to identify users
	budget         *Budget // nil if the number of samples is unlimited
	overflow       bool    // see Overflow
	removals       uint64  // see Removals
	keepRetired    bool    // see KeepRetiredSeries
}

type pairInfo struct {
	bot, channel string
	start        int64
}

// NewPairs returns an empty Pairs with the given cardinality limits.
func NewPairs(maxBots, maxChannels int) *Pairs {
	return &Pairs{
		bots: NewLimit(maxBots), channels: NewLimit(maxChannels),
		index: map[[2]string]Pair{}, known: map[[2]string]Pair{}, legacyChannels: NewLimit(0),
	}
}

// Double makes room for as many bots and channels again.
func (p *Pairs) Double() {
	p.bots.max *= 2
	p.channels.max *= 2
}

// Len returns the number of (bot, channel) pairs.
func (p *Pairs) Len() int { return len(p.list) }

// Labels returns the bot and channel label values of pair i.
func (p *Pairs) Labels(i Pair) (bot, channel string) { return p.list[i].bot, p.list[i].channel }

// Find returns the pair that has the given label values, and reports whether there is one.
func (p *Pairs) Find(bot, channel string) (Pair, bool) {
	pair, ok := p.known[[2]string{bot, channel}]
	return pair, ok
}

// Overflow reports whether any bot or channel has exceeded a limit and been replaced with
// "__other__".
func (p *Pairs) Overflow() bool { return p.overflow }

// Removals returns how many series have been removed from the families that use p.
func (p *Pairs) Removals() uint64 { return p.removals }

// KeepRetiredSeries makes the families that use p keep the series of retired label values.
func (p *Pairs) KeepRetiredSeries() { p.keepRetired = true }

func (p *Pairs) seriesRemoved() {
	p.removals++
	if p.overflow && len(p.index) > 0 {
		clear(p.index) // a pair that exceeded the budget may fit now, and a restart must not change that
	}
}

// Start returns the stream time of the first event for the (bot, channel) pair i, in Unix
// nanoseconds.
func (p *Pairs) Start(i Pair) int64 { return p.list[i].start }

// maxCachedPairs limits the size of Pairs.index. A lookup that misses the cache is slower but gives
// the same result.
const maxCachedPairs = 1 << 14

// Channels returns the sorted channel names, including the unnormalized names that older releases
// stored. The second result is false if some names exceeded a limit and were not stored.
func (p *Pairs) Channels() (names []string, all bool) {
	return p.names(p.legacyChannels.values, func(i pairInfo) string { return i.channel })
}

// Bots returns the sorted bot names. The second result is false if some names exceeded a limit and
// were not stored.
func (p *Pairs) Bots() (names []string, all bool) {
	return p.names(nil, func(i pairInfo) string { return i.bot })
}

func (p *Pairs) names(legacy []string, label func(pairInfo) string) (names []string, all bool) {
	names = slices.Clone(legacy)
	all = true
	for _, i := range p.list {
		if name := label(i); name != Other {
			names = append(names, name)
		} else {
			all = false
		}
	}
	slices.Sort(names)
	return slices.Compact(names), all
}

// Intern returns the Pair for a bot and a channel, and adds it if it is new. It also reports
// whether the bot or the channel exceeded a limit and was replaced with "__other__". It stores
// copies of the strings, so they may point into a message buffer.
func (p *Pairs) Intern(bot, channel string, clock int64) (pair Pair, otherBot, otherChannel bool) {
	pair, ok := p.index[[2]string{bot, channel}]
	if !ok {
		key := p.withinBudget([2]string{p.bots.Admit(bot), p.channels.Admit(channel)})
		pair, ok = p.known[key]
		if !ok {
			pair = p.add(pairInfo{key[0], key[1], clock})
		}
		if len(p.index) < maxCachedPairs {
			p.index[[2]string{strings.Clone(bot), strings.Clone(channel)}] = pair
		}
	}
	i := &p.list[pair]
	return pair, i.bot == Other, i.channel == Other
}

func (p *Pairs) add(info pairInfo) Pair {
	pair := Pair(len(p.list))
	p.list = append(p.list, info)
	p.known[[2]string{info.bot, info.channel}] = pair
	p.overflow = p.overflow || info.bot == Other || info.channel == Other
	return pair
}

// Save writes the (bot, channel) pairs and the state of the bot and channel limits.
func (p *Pairs) Save(w *codec.Writer) {
	w.Int(p.Origin)
	p.bots.Save(w)
	p.channels.Save(w)
	w.Uint(uint64(len(p.list)))
	for _, i := range p.list {
		w.String(i.bot)
		w.String(i.channel)
		w.Int(i.start)
	}
	p.legacyChannels.Save(w)
}

// Load restores the state written by Save. It must be called on an empty Pairs.
func (p *Pairs) Load(r *codec.Reader) {
	p.Origin = r.Int()
	p.bots.Load(r)
	p.channels.Load(r)
	n := r.Len(3)
	if n > (p.bots.Len()+1)*(p.channels.Len()+1) { // an impossible count means corruption and could exhaust memory
		r.Fail()
		return
	}
	for range n {
		p.add(pairInfo{r.String(), r.String(), r.Int()})
	}
	if r.More() {
		p.legacyChannels.Load(r)
	}
}
