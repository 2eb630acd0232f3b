package traces

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// recording holds conversations whose truth is known.
type recording struct {
	name     string
	Expected map[string]float64
	Requests []recorded
}

type recorded struct {
	After float64 // seconds
	Path  string
	Body  json.RawMessage
}

func recordings(t testing.TB) (all []recording) {
	t.Helper()
	paths, err := filepath.Glob("../testdata/chats/*.json")
	require.NoError(t, err)
	require.NotEmpty(t, paths)
	for _, path := range paths {
		text, err := os.ReadFile(path)
		require.NoError(t, err)
		r := recording{name: strings.TrimSuffix(filepath.Base(path), ".json")}
		require.NoError(t, json.Unmarshal(text, &r))
		all = append(all, r)
	}
	return all
}

// replay has chats counted from requests that are stored at the times that they say, until some time after the last one.
func replay(t testing.TB, requests []recorded, after time.Duration) map[string]float64 {
	t.Helper()
	counts, _ := replayed(t, requests, after)
	return counts
}

// replayed also returns the events as lines, each once.
func replayed(t testing.TB, requests []recorded, after time.Duration) (counts map[string]float64, lines []string) {
	t.Helper()
	c, earlier, human := NewChats(), &Relations{}, AsksForHuman(HumanTools)
	counts = map[string]float64{}
	chats, users, ids := map[string]bool{}, map[string]bool{}, map[string]bool{}
	translator := Translator{
		Keep: func(_ *Step, e *event.Event, payload []byte) {
			if ids[e.ID] {
				return
			}
			ids[e.ID] = true
			lines = append(lines, line(payload))
			switch e.Kind {
			case event.MessageUser:
				chats[e.Chat], users[e.User] = true, true
				counts[`bot_messages_total{sender="user"}`]++
			case event.MessageBot:
				counts[`bot_messages_total{sender="bot"}`]++
			case event.LLMCalled:
				counts["bot_llm_calls_total"]++
			case event.ToolCalled:
				counts["bot_tool_calls_total"]++
			case event.HandoverRequested:
				counts["bot_handover_requests_total"]++
			case event.FeedbackGiven:
				counts[fmt.Sprintf("bot_feedback_total{rating=%q}", e.Rating)]++
			}
		},
		Refuse: func(_ *Step, _ *event.Reject, why string) { t.Error(why) },
	}
	now := int64(1_800_000_000e9)
	until := func(end int64) {
		for {
			at, ok := c.Due()
			if !ok || at > end {
				return
			}
			translator.TranslateWhole(c.Whole(at, human), earlier)
		}
	}
	for _, r := range requests {
		now += int64(r.After * 1e9)
		until(now)
		read := Spans
		if strings.HasSuffix(r.Path, "/logs") {
			read = Evaluations
		}
		var spans []*Span
		var err error
		if r.Path == packedPath {
			spans, err = Unpack(r.Body)
		} else {
			err = read(bytes.NewReader(r.Body), true, func(s *Span) error {
				spans = append(spans, s)
				return nil
			})
		}
		require.NoError(t, err)
		stored, err := Unpack(Pack(spans))
		require.NoError(t, err)
		require.Equal(t, spans, stored)
		c.Take(spans, Path{}, now)
	}
	until(now + int64(after))
	for days := range int64(3) { // of all that, nothing remains
		c.Whole(now+(1+days)*int64(remembered+late), human)
	}
	require.Zero(t, len(c.traces)+len(c.recent)+len(c.votes)+len(c.due)+c.recentTraces.Len()+c.finishedTraces.Len()+c.waits)
	counts["bot_chats_started_total"], counts["bot_users_new_total"] = float64(len(chats)), float64(len(users))
	return counts, lines
}

// alone sends each span in a request of its own, in any order within seconds.
func alone(requests []recorded) (all []recorded) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, r := range requests {
		var list []string
		if strings.HasSuffix(r.Path, "/logs") {
			all = append(all, r)
			continue
		}
		err := Spans(bytes.NewReader(r.Body), true, func(s *Span) error {
			list = append(list, string(Pack([]*Span{s})))
			return nil
		})
		if err != nil {
			panic(err)
		}
		random.Shuffle(len(list), func(i, j int) { list[i], list[j] = list[j], list[i] })
		for i, one := range list {
			after := 0.0
			if i == 0 {
				after = r.After
			}
			all = append(all, recorded{after, packedPath, json.RawMessage(one)})
		}
	}
	return all
}

const packedPath = "packed"

// Whatever way the spans of conversations come, their chats count right, a moment after the last one, and events say the same of them.
func TestRecordings(t *testing.T) {
	const path = "testdata/chats.txtar"
	right, got := wholeEvents(t, path), map[string][]string{}
	for _, r := range recordings(t) {
		for mode, change := range map[string]func([]recorded) []recorded{
			"as sent": func(r []recorded) []recorded { return r },
			"ten times": func(r []recorded) []recorded {
				for i := range r {
					r[i].After /= 10
				}
				return r
			},
			"two minutes": func(r []recorded) []recorded {
				for i := range r {
					r[i].After += 120
				}
				return r
			},
			"twice": func(r []recorded) (all []recorded) {
				for _, one := range r {
					all = append(all, one, recorded{1, one.Path, one.Body})
				}
				return all
			},
			"backwards":       func(r []recorded) []recorded { slices.Reverse(r); return r },
			"each span alone": alone,
		} {
			t.Run(r.name+"/"+mode, func(t *testing.T) {
				after := 2 * settling
				if r.name == "orphans" { // whose spans wait for others that never come
					after += patience
				}
				counts, events := replayed(t, change(slices.Clone(r.Requests)), after)
				for _, name := range slices.Sorted(maps.Keys(r.Expected)) {
					if counts[name] != r.Expected[name] {
						t.Errorf("%s is %v, right is %v", name, counts[name], r.Expected[name])
					}
				}
				switch mode {
				case "as sent":
					got[r.name] = events
				case "backwards": // a turn may be told before all that it did has come
				default:
					require.Equal(t, slices.Sorted(slices.Values(right[r.name])), slices.Sorted(slices.Values(events)))
				}
			})
		}
	}
	requireEvents(t, path, got)
}

// Spans in each other, side by side, and turns of a long session take no more time than as many alone, whichever come first.
func TestLargeTrace(t *testing.T) {
	const n = 50_000
	for name, c := range map[string]struct {
		parent func(i int) int
		first  string // conversation of the outermost span
		turns  int
	}{
		"deep":    {func(i int) int { return i - 1 }, "c", 1},
		"wide":    {func(int) int { return 0 }, "c", 1},
		"session": {func(int) int { return 0 }, "", n - 1},
	} {
		for _, outerFirst := range []bool{true, false} {
			t.Run(fmt.Sprint(name, " ", outerFirst), func(t *testing.T) {
				defer watchdog.Watch("a large trace")()
				from := newProcess(nil)
				var spans []*Span
				for i := range n {
					s := &Span{id: fmt.Sprint("t/", i), parent: fmt.Sprint("t/", c.parent(i)), name: "chat", start: uint64(i) + 1, end: uint64(i) + 2, from: from}
					s.is.add("gen_ai.operation.name", "chat")
					if i > 0 || c.first != "" {
						s.is.add("gen_ai.conversation.id", "c")
					}
					spans = append(spans, s)
				}
				if spans[0].parent = ""; !outerFirst {
					slices.Reverse(spans)
				}
				chats, events := NewChats(), map[event.Kind]int{}
				translator := Translator{Keep: func(_ *Step, e *event.Event, _ []byte) { events[e.Kind]++ }}
				for part := range slices.Chunk(spans, 100) {
					chats.Take(part, Path{}, int64(time.Hour))
				}
				for at, more := chats.Due(); more; at, more = chats.Due() {
					translator.TranslateWhole(chats.Whole(at, AsksForHuman(nil)), &Relations{})
				}
				require.Equal(t, c.turns, events[event.MessageUser])
				require.Equal(t, c.turns, events[event.MessageBot])
			})
		}
	}
}
