package why

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

type stored struct {
	at int64
	event.Event
}

// fault is something that goes wrong with some chats.
type fault struct {
	about string                       // alert
	names string                       // what the cause must name: things that are in the same chats, with | between them, or two together
	hits  func(*event.Event) bool      // it begins with this event of a chat
	does  func(*event.Event) (ok bool) // to what comes from then on in the chat; false loses the event
}

func unanswered(e *event.Event) bool {
	e.Resolved = false
	return e.Kind != event.MessageBot
}

var faults = map[string]fault{
	"a broken tool": {"BotChatsAbandoned", "tool orders: timeout|tool orders", func(e *event.Event) bool {
		if e.Kind == event.ToolCalled && e.Tool == "orders" {
			e.Error = "timeout"
		}
		return e.Error == "timeout" && e.Tool == "orders"
	}, unanswered},
	"a model on one channel": {"BotChatsAbandoned", "channel whatsapp+model gpt-5|channel whatsapp+topic product-advisor|agent Product advisor+channel whatsapp", func(e *event.Event) bool {
		return e.Kind == event.LLMCalled && e.Model == "gpt-5" && e.Channel == "whatsapp"
	}, unanswered},
	"a topic without an answer": {"BotFallbackRateHigh", "topic returns|agent Returns", func(e *event.Event) bool { return e.Topic == "returns" }, func(e *event.Event) bool {
		e.Resolved, e.Fallback = false, e.Kind == event.MessageBot
		return true
	}},
	"a slow provider": {"BotAnswersSlow", "model claude-haiku-4-5|topic general|agent General enquiries|agent General enquiries+model claude-haiku-4-5", func(e *event.Event) bool { return e.Kind == event.LLMCalled && e.Model == "claude-haiku-4-5" }, func() func(*event.Event) bool {
		calls := map[string]string{} // the last model of a chat
		return func(e *event.Event) bool {
			if e.Kind == event.LLMCalled {
				calls[e.Chat] = e.Model
			}
			if e.Kind == event.MessageBot && calls[e.Chat] == "claude-haiku-4-5" {
				e.Time += int64(40 * time.Second)
				delete(calls, e.Chat)
			}
			return true
		}
	}()},
	"a language after a release": {"BotChatsAbandoned", "language fr", func(e *event.Event) bool { return e.Language == "fr" }, unanswered},
	"one assistant is silent":    {"BotSilent", "bot bank", func(e *event.Event) bool { return e.Bot == "bank" }, unanswered},
	"all is silent":              {"BotSilent", "all chats alike", func(*event.Event) bool { return true }, unanswered},
	"a model that fails": {"BotModelErrorsHigh", "model gpt-5-mini", func(e *event.Event) bool { return e.Kind == event.LLMCalled && e.Model == "gpt-5-mini" }, func(e *event.Event) bool {
		if e.Model == "gpt-5-mini" {
			e.Error = "503"
		}
		return true
	}},
	"an assistant without a button": {"BotHandoverFell", "bot shop", func(e *event.Event) bool { return e.Bot == "shop" }, func(e *event.Event) bool {
		return e.Kind != event.HandoverRequested && e.Kind != event.HandoverAccepted && e.Kind != event.MessageOperator
	}},
	"answers that send people away": {"BotHandoverRateHigh", "device tablet", func(e *event.Event) bool { return e.Device == "tablet" }, func(e *event.Event) bool {
		if e.Kind == event.MessageUser {
			e.Kind, e.Via = event.HandoverRequested, event.ViaTakeover
		}
		return true
	}},
}

// spoil lets a fault happen to a share of the chats that it can hit, from an event on, and returns those.
func (f fault) spoil(events []stored, from int, share float64, dice *rand.Rand) (list []stored, hit map[string]bool) {
	hit = map[string]bool{}
	for i, e := range events {
		if i >= from && e.Chat != "" {
			if _, known := hit[e.Chat]; !known && f.hits(&e.Event) {
				hit[e.Chat] = dice.Float64() < share
			}
			if hit[e.Chat] && !f.does(&e.Event) {
				continue
			}
		}
		list = append(list, e)
	}
	return list, hit
}

func simulated(seed uint64) (list []stored) {
	sim := simulate.New(simulate.Config{Seed: seed, Start: time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC), ChatsPerHour: 40})
	for range 60_000 {
		at, e := sim.Next()
		list = append(list, stored{at.UnixNano(), *e})
	}
	return list
}

// answer also returns the chats in which something went wrong.
func answer(t *testing.T, about string, events []stored) (Answer, map[string]bool) {
	q, err := Ask(about)
	require.NoError(t, err)
	c, set := New(q, collectors.Defaults())
	for i := range events {
		set.Fold(events[i].at, &events[i].Event, nil)
	}
	a, wrong := c.Compare(time.Time{}, time.Unix(0, set.Clock())), map[string]bool{}
	for i := range c.list {
		if c.list[i].verdict == bad {
			wrong[c.list[i].ID] = true
		}
	}
	return a, wrong
}

// The cause of a fault that touches 30 chats or more, and spoils 20 % of them or more, stands first. Where troubles are steady,
// nothing stands out.
func TestCauses(t *testing.T) {
	runs, _ := strconv.Atoi(cmp.Or(os.Getenv("WHY_RUNS"), "1"))
	var answers []string // of the first stream
	answered := func(to string, a Answer) {
		text := fmt.Sprintf("%s: %v, %v before, read %v", to, a.Now, a.Before, a.Chats)
		if !a.Since.IsZero() {
			text += a.Since.UTC().Format(" since 15:04:05")
		}
		for _, c := range a.Causes {
			text += fmt.Sprintf("\n\t%s: %v, %v before, usually %d, read %v", strings.Join(c.Things, " + "), c.Share, c.Before, c.Usual, c.Chats)
		}
		answers = append(answers, text)
	}
	var all, first, among, calm, steady int
	for seed := uint64(2); seed < uint64(runs)+2; seed++ { // a single run has no room for a false alarm: stream 2 has none
		events, usual := simulated(seed), map[string]map[string]bool{}
		for _, q := range questions {
			steady++
			a, wrong := answer(t, q.names[0], events)
			answered(q.names[0], a)
			for _, name := range q.names {
				usual[name] = wrong
			}
			if a.Causes == nil {
				calm++
			} else {
				t.Logf("%s, stream %d, has no cause: %+v", q.names[0], seed, a)
			}
		}
		for name, f := range faults {
			dice := rand.New(rand.NewPCG(seed, uint64(len(name))))
			from := len(events)*6/10 + dice.IntN(len(events)*3/10)
			share := 0.2 + 0.8*dice.Float64()
			if f.about == "BotHandoverFell" { // few ask at all
				share = 1
			}
			spoilt, hit := f.spoil(events, from, share, dice)
			a, wrong := answer(t, f.about, spoilt)
			answered(name, a)
			more := 0
			for id := range hit {
				if wrong[id] && !usual[f.about][id] {
					more++
				}
			}
			if len(hit) < 30 || more*5 < len(hit) && share < 1 || more*10 < len(usual[f.about]) && share < 1 { // no alert would fire
				continue
			}
			at := slices.IndexFunc(a.Causes, func(c Cause) bool {
				slices.Sort(c.Things)
				return slices.Contains(strings.Split(f.names, "|"), cmp.Or(strings.Join(c.Things, "+"), "all chats alike"))
			})
			all++
			if at == 0 {
				first++
			} else {
				t.Logf("%s, stream %d, %d of %d chats since %s: %+v", name, seed, more, len(hit), time.Unix(0, events[from].at).UTC(), a)
			}
			if at >= 0 {
				among++
			}
		}
	}
	t.Logf("%d faults: %d first, %d named; %d steady streams: %d calm", all, first, among, steady, calm)
	assert.GreaterOrEqual(t, first*100, all*90)
	assert.GreaterOrEqual(t, among*100, all*97)
	assert.GreaterOrEqual(t, calm*100, steady*95)
	if runs > 1 || runtime.GOARCH != "amd64" { // others round otherwise
		return
	}
	slices.Sort(answers)
	have := strings.Join(answers, "\n") + "\n"
	if *update {
		require.NoError(t, os.WriteFile("testdata/answers.txt", []byte(have), 0o644))
	}
	want, err := os.ReadFile("testdata/answers.txt")
	require.NoError(t, err)
	require.Equal(t, string(want), have)
}
