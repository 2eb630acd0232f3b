package analysistest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// ScriptedChat describes a chat with one question and one reply.
type ScriptedChat struct {
	Rand     *rand.Rand
	Number   int
	Released bool

	Attributes          string // see Script
	User, Fields, Reply string // the last two are further fields of the question and the reply
	Latency, Wait       time.Duration
	NeedsAllDays        bool
	Requests, Skipped   bool
	More                [][2]string // the types and fields of further events
	Late                [][2]string // like More, but sent six hours later
}

// Chance returns true with the probability p.
func (c *ScriptedChat) Chance(p float64) bool { return c.Rand.Float64() < p }

// ScriptedRelease is the flag that gives the time of the release in a ReleaseScript.
const ScriptedRelease = "--from=2025-12-05T08:00:00Z"

// ReleaseScript returns 600 chats from 08:00 to 16:00 on each of five days. The last day follows a release.
// With -short, the first two days are left out, unless the chats need them.
func ReleaseScript(describe func(*ScriptedChat)) *Script {
	s, rng := &Script{IsSorted: true}, rand.New(rand.NewPCG(9, 3))
	type scripted struct {
		at    time.Time
		write func()
	}
	var events []scripted
	for i := range 5 * 600 {
		at, id := ScriptStart.AddDate(0, 0, i/600).Add(8*time.Hour+time.Duration(i%600)*48*time.Second), fmt.Sprint("c", i)
		c := ScriptedChat{Rand: rng, Number: i, Released: i >= 4*600, User: id, Latency: time.Second}
		describe(&c)
		isLeftOut := testing.Short() && i < 2*600 && !c.NeedsAllDays
		if c.Skipped || isLeftOut {
			continue
		}
		add := func(at time.Time, kind, fields string) {
			events = append(events, scripted{at, func() {
				s.Attributes = c.Attributes
				s.Event(at, id, c.User, kind, fields)
			}})
		}
		add(at, "message.user", c.Fields)
		at = at.Add(c.Latency)
		add(at, "message.bot", c.Reply)
		for _, e := range c.More {
			add(at, e[0], e[1])
		}
		for _, e := range c.Late {
			add(at.Add(6*time.Hour), e[0], e[1])
		}
		if c.Requests {
			add(at, "handover.requested", `,"via":"takeover"`)
		}
		if c.Requests && c.Wait > 0 {
			add(at.Add(c.Wait), "handover.accepted", "")
		}
	}
	slices.SortStableFunc(events, func(a, b scripted) int { return a.at.Compare(b.at) })
	for _, e := range events {
		if e.at.Before(ScriptStart.AddDate(0, 0, 4).Add(16 * time.Hour)) {
			e.write()
		}
	}
	return s
}
