package traces

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// recording holds the requests of recorded conversations and the metric values that they must
// produce.
type recording struct {
	name     string
	Expected map[string]float64
	Requests []recorded
}

type recorded struct {
	After float64 // seconds since the previous request
	Path  string
	Body  json.RawMessage
}

func (r recorded) decode(t testing.TB) []*span.Span {
	read := span.Read
	if strings.HasSuffix(r.Path, "/logs") {
		read = span.ReadEvaluations
	}
	var spans []*span.Span
	var err error
	if r.Path == packedPath {
		spans, err = span.Unpack(r.Body)
	} else {
		err = read(bytes.NewReader(r.Body), true, func(s *span.Span) error {
			spans = append(spans, s)
			return nil
		})
	}
	require.NoError(t, err)
	return spans
}

// packTraces converts trace requests to the format of the span stream, which is much faster to decode than JSON.
func packTraces(t testing.TB, requests []recorded) []recorded {
	packed := slices.Clone(requests)
	for i, r := range requests {
		if !strings.HasSuffix(r.Path, "/logs") {
			packed[i] = recorded{r.After, packedPath, span.Pack(r.decode(t))}
		}
	}
	return packed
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

// replay feeds requests to a Assembler at their recorded times, lets the given extra time pass, and
// returns the resulting metric values.
func replay(t testing.TB, requests []recorded, after time.Duration) map[string]float64 {
	t.Helper()
	counts, _ := replayWithEvents(t, requests, after)
	return counts
}

// replayWithEvents is like replay, but also returns the deduplicated events, one line each.
func replayWithEvents(t testing.TB, requests []recorded, after time.Duration) (counts map[string]float64, lines []string) {
	t.Helper()
	c, memory, human := turns.NewAssembler(), &Memory{}, turns.HandoverToolMatcher(turns.HandoverTools)
	counts = map[string]float64{}
	chats, users, ids := map[string]bool{}, map[string]bool{}, map[string]bool{}
	translator := Translator{
		Emit: func(_ *Step, e *event.Event, payload []byte) {
			if ids[e.ID] {
				return
			}
			ids[e.ID] = true
			lines = append(lines, formatEvent(payload))
			switch e.Kind {
			case event.MessageUser:
				chats[e.Chat], users[e.User] = true, true
				counts[`bot_messages_total{sender="user"}`]++
			case event.MessageBot:
				counts[`bot_messages_total{sender="bot"}`]++
			case event.LLMCalled:
				counts["bot_llm_calls_total"]++
				counts["bot_llm_input_tokens_total"] += float64(e.Tokens.Input)
				counts["bot_llm_output_tokens_total"] += float64(e.Tokens.Output)
			case event.ToolCalled:
				counts["bot_tool_calls_total"]++
			case event.HandoverRequested:
				counts["bot_handover_requests_total"]++
			case event.FeedbackGiven:
				counts[fmt.Sprintf("bot_feedback_total{rating=%q}", e.Rating)]++
			}
		},
		Reject: func(_ *Step, _ *event.Reject, why string) { t.Error(why) },
	}
	now := int64(1_800_000_000e9)
	until := func(end int64) {
		for {
			at, ok := c.NextDeadline()
			if !ok || at > end {
				return
			}
			translator.TranslateCompleted(c.Complete(at, human), memory)
		}
	}
	for _, r := range requests {
		now += int64(r.After * 1e9)
		until(now)
		c.Add(repack(t, r.decode(t)), span.Path{}, now)
	}
	until(now + int64(after))
	for days := range int64(3) { // let all retention periods expire
		c.Complete(now+(1+days)*int64(turns.VoteWindow+turns.LateSpanWindow), human)
	}
	require.True(t, c.IsEmpty(), "all memory must be freed")
	counts["bot_chats_started_total"], counts["bot_users_new_total"] = float64(len(chats)), float64(len(users))
	return counts, lines
}

// oneSpanPerRequest splits each request into single spans and shuffles them.
func oneSpanPerRequest(t testing.TB, requests []recorded) (all []recorded) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, r := range requests {
		var list []string
		if strings.HasSuffix(r.Path, "/logs") {
			all = append(all, r)
			continue
		}
		for _, s := range r.decode(t) {
			list = append(list, string(span.Pack([]*span.Span{s})))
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

// messageListStart matches the beginning of an attribute with a list of input messages.
var messageListStart = regexp.MustCompile(
	`"key":\s*"(input|gen_ai\.input\.messages|ai\.prompt\.messages)",\s*"value":\s*\{\s*"stringValue":\s*"\[\{`)

// withLongPrompts makes the first message of each LLM call longer than (64<<10).
func withLongPrompts(requests []recorded) []recorded {
	padding := []byte(`$0\"text\":\"` + strings.Repeat("x", (64<<10)) + `\",`)
	for i := range requests {
		requests[i].Body = messageListStart.ReplaceAll(requests[i].Body, padding)
	}
	return requests
}

var userField = regexp.MustCompile(` user=\S+`)

// comparable sorts events. If the recording has no expected number of users, it removes the users,
// because the user ID may then arrive after some of the turns.
func (r recording) comparable(events []string) (sorted []string) {
	_, hasUsers := r.Expected["bot_users_new_total"]
	for _, line := range events {
		if !hasUsers {
			line = userField.ReplaceAllString(line, "")
		}
		sorted = append(sorted, line)
	}
	slices.Sort(sorted)
	return sorted
}

const packedPath = "packed"

// The timing, order, batching and repetition of requests must not change the counts or the events.
func TestRecordedConversationsAreCountedInAnyDeliveryOrder(t *testing.T) {
	const path = "testdata/chats.txtar"
	want, got := readGoldenEvents(t, path), map[string][]string{}
	for _, r := range recordings(t) {
		packed := packTraces(t, r.Requests)
		for mode, change := range testutil.SampleMap(2, map[string]func([]recorded) []recorded{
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
			"each span alone": func(r []recorded) []recorded { return oneSpanPerRequest(t, r) },
			"long prompts":    func([]recorded) []recorded { return withLongPrompts(slices.Clone(r.Requests)) },
		}) {
			t.Run(r.name+"/"+mode, func(t *testing.T) {
				voice := strings.HasPrefix(r.name, "livekit") || strings.HasPrefix(r.name, "pipecat")
				if voice && mode == "backwards" {
					t.Skip("a voice turn is counted when its own span arrives, and SDKs export that span after its children")
				}
				if testing.Short() && mode == "long prompts" && !slices.Contains([]string{"pipecat", "pydantic-ai", "vercel-ai-6"}, r.name) {
					t.Skip("the fast run pads only a few recordings")
				}
				after := 2 * turns.GracePeriod
				if r.name == "orphans" { // these spans wait for parents that never arrive
					after += turns.ParentTimeout
				}
				counts, events := replayWithEvents(t, change(slices.Clone(packed)), after)
				for _, name := range slices.Sorted(maps.Keys(r.Expected)) {
					if counts[name] != r.Expected[name] {
						t.Errorf("%s is %v, want %v", name, counts[name], r.Expected[name])
					}
				}
				switch mode {
				case "as sent":
					got[r.name] = events
				case "backwards": // events are not compared, because a turn may be counted before all its spans have arrived
				default:
					require.Equal(t, r.comparable(want[r.name]), r.comparable(events))
				}
			})
		}
	}
	requireEvents(t, path, got)
}

// Processing time must stay linear for deep traces, wide traces and long sessions, whether the root
// span arrives first or last.
func TestLargeTracesTakeLinearTime(t *testing.T) {
	testutil.Slow(t)
	const n = 50_000
	call := attrMap{"gen_ai.operation.name": "chat", "gen_ai.conversation.id": "c"}
	for name, c := range map[string]struct {
		parent func(i int) int
		first  string // conversation ID of the trace's root span
		gap    uint64 // between the spans, in milliseconds
		turns  int
	}{
		"deep":      {func(i int) int { return i - 1 }, "c", 1, 1},
		"wide":      {func(int) int { return 0 }, "c", 1, 1},
		"session":   {func(int) int { return 0 }, "", 2000, n - 1},
		"side work": {func(int) int { return 0 }, "", 1, 1},
	} {
		for _, outerFirst := range []bool{true, false} {
			t.Run(fmt.Sprint(name, " ", outerFirst), func(t *testing.T) {
				defer watchdog.Watch("a large trace")()
				described := make([]testSpan, n)
				for i := range described {
					start := uint64(i) * c.gap
					described[i] = testSpan{fmt.Sprintf("sdk/%d<%d", i, c.parent(i)), start, start + 1, call}
				}
				described[0].ID = "sdk/0"
				if c.first == "" {
					described[0].Attrs = nil
				}
				spans := (&pipeline{}).spans(shop, described...)
				if !outerFirst {
					slices.Reverse(spans)
				}
				chats, events := turns.NewAssembler(), map[event.Kind]int{}
				translator := Translator{Emit: func(_ *Step, e *event.Event, _ []byte) { events[e.Kind]++ }}
				for part := range slices.Chunk(spans, 100) {
					chats.Add(part, span.Path{}, int64(time.Hour))
				}
				for at, more := chats.NextDeadline(); more; at, more = chats.NextDeadline() {
					translator.TranslateCompleted(chats.Complete(at, turns.HandoverToolMatcher(nil)), &Memory{})
				}
				require.Equal(t, c.turns, events[event.MessageUser])
				require.Equal(t, c.turns, events[event.MessageBot])
			})
		}
	}
}
