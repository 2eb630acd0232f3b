package why

import (
	"cmp"
	"hash/maphash"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// item is a case of what a question asks for.
type item struct {
	*chats.Chat
	turn    *chats.Turn // nil for a chat
	called  []uint32    // things, if it is a call
	at      int64       // Unix nanoseconds; that of the chat while 0
	message uint64      // that was rated
	verdict
}

// Cases are those of a question. They are not safe for concurrent use.
type Cases struct {
	*chats.Reader

	ask   *Question
	set   *collectors.Set
	seed  maphash.Seed
	list  []item
	clock int64 // of the last event
}

// New returns Cases, and the Set in which all events are to be counted.
func New(ask *Question, cfg collectors.Config) (*Cases, *collectors.Set) {
	if ask.end != nil {
		cfg.Session.IdleTimeout, cfg.Session.OperatorTimeout, cfg.Session.IdleTimeouts = ask.patience, ask.patience, nil
	}
	c := &Cases{ask: ask, seed: maphash.MakeSeed()}
	c.Reader, c.set = chats.New(cfg)
	c.Fact, c.End = c.fact, c.ended
	return c, c.set
}

func (c *Cases) ended(in *chats.Chat, end *session.Chat) {
	if c.ask.end != nil {
		c.add(item{Chat: in, verdict: c.ask.end(in, end)})
	}
}

func (c *Cases) fact(in *chats.Chat, f *session.Fact) {
	if c.ask.event == nil {
		return
	}
	is := item{Chat: in, turn: in.Turn, at: f.Clock, verdict: c.ask.event(f)}
	if is.verdict == none {
		return
	}
	if c.ask.calls {
		for _, t := range chats.Used(f) {
			if n := c.Number(t); n != 0 && t.Error == "" {
				is.called = append(is.called, n)
			}
		}
	}
	if f.Message != "" {
		is.message = maphash.String(c.seed, f.Message)
	}
	if f.Part || f.Kind == event.FeedbackGiven && !f.FirstRating || f.Kind == event.CSATSubmitted && !f.FirstVote { // it was judged before
		for i, was := range slices.Backward(c.list) {
			if was.Chat == in && was.message == is.message {
				c.list[i].verdict = is.verdict
				return
			}
		}
	}
	c.add(is)
}

func (c *Cases) add(is item) {
	if is.verdict == good || is.verdict == bad {
		c.list = append(c.list, is)
	}
}

// Released returns the release nearest to a moment, unless that is more than an hour away.
func (c *Cases) Released(at time.Time) (found *chats.Release) {
	best := time.Hour
	for i := range c.Releases {
		if away := c.Releases[i].At.Sub(at).Abs(); away <= best {
			found, best = &c.Releases[i], away
		}
	}
	return found
}

// JudgedUntil returns the time of the last case that can be judged by now.
func (c *Cases) JudgedUntil() time.Time { return time.Unix(0, c.clock-int64(c.ask.patience)) }

// judged returns what can be judged, by time, until a moment.
func (c *Cases) judged(end int64) (list []sampled) {
	c.clock = c.set.Clock()
	end = min(end, c.JudgedUntil().UnixNano())
	var tick event.Event
	for range 2 { // the clock believes a long jump only when it comes twice
		c.set.Fold(c.clock+int64(2*c.ask.patience), &tick, nil)
	}
	for i := range c.list {
		is := &c.list[i]
		if is.at == 0 {
			is.at = is.Last
		}
		if is.at <= end && is.verdict != withdrawn {
			list = append(list, sampled{is.Chat, is.at, is.verdict == bad, c.explaining(is)})
		}
	}
	slices.SortStableFunc(list, func(a, b sampled) int { return int(a.at - b.at) })
	return list
}

// explaining returns the things that may have to do with how it went.
func (c *Cases) explaining(is *item) []uint32 {
	things := is.Things
	if !c.ask.within {
		if is.Alone > 0 { // what takes part with a human is no cause of that
			things = things[:is.Alone]
		}
		if c.ask.last == 0 {
			return things
		}
		return slices.DeleteFunc(slices.Clone(things), func(n uint32) bool { return c.Things[n].Aspect > c.ask.last })
	}
	turn := cmp.Or(is.turn, is.Turn)
	list := make([]uint32, 0, 12)
	for _, n := range things {
		a := c.Things[n].Aspect
		named := n == turn.Topic || n == turn.Agent || a == chats.Topic && turn.Topic == 0 || a == chats.Agent && turn.Agent == 0
		if a <= chats.Browser || named {
			list = append(list, n)
		}
	}
	if c.ask.calls {
		return append(list, is.called...)
	}
	return append(list, turn.Things...)
}
