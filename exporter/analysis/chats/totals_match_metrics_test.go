package chats

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

var trafficStart = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

// randomTraffic returns events of a few reused chat IDs in a random order. The pauses between them range from a second to more
// than a day, so there are long waits for human agents, messenger chats that resume, and ratings long after a chat has ended.
func randomTraffic(seed uint64) (list []event.Event) {
	rng := rand.New(rand.NewPCG(seed, 93))
	pick := func(values ...string) string { return values[rng.IntN(len(values))] }
	pauses := []time.Duration{12 * time.Minute, 45 * time.Minute, 5 * time.Hour, 30 * time.Hour}
	kinds := append(event.Kinds(), event.MessageUser, event.MessageUser, event.MessageBot, event.MessageBot, event.FeedbackGiven)
	at := trafficStart
	for i := range 2000 {
		if at = at.Add(time.Second); rng.IntN(25) == 0 {
			at = at.Add(pauses[rng.IntN(len(pauses))])
		}
		e := event.Event{
			Kind: kinds[rng.IntN(len(kinds))], ID: strconv.Itoa(i), Source: pick("/old", "/new"), Time: at.UnixNano(), HasTime: true,
			Bot: "shop", Channel: pick("web", "whatsapp"), Chat: pick("a", "b", "c"), User: pick("ada", "bob", "anonymous", ""),
		}
		if e.Kind.Has(event.Standalone) {
			e.Chat = pick(e.Chat, e.Chat, "", "never-opened")
		}
		switch e.Kind {
		case event.ChatEnded:
			e.Resolved, e.Transferred = rng.IntN(3) == 0, rng.IntN(3) == 0
		case event.MessageUser:
			e.Input = event.InputText
		case event.MessageBot:
			e.Message, e.Fallback, e.Reviewable, e.Proactive = pick("", "m1", "m2"), rng.IntN(4) == 0, rng.IntN(2) == 0, rng.IntN(4) == 0
		case event.HandoverRequested:
			e.Via = []event.Via{event.ViaTakeover, event.ViaTicket}[rng.IntN(2)]
		case event.FeedbackGiven:
			e.Message, e.Rating = pick("m1", "m2"), []event.Rating{event.Positive, event.Negative, event.Neutral, event.Withdrawn}[rng.IntN(4)]
		case event.CSATSubmitted:
			e.Score, e.Scale = uint8(1+rng.IntN(5)), 5
		case event.AgentTriggered:
			e.Agent = event.Agent{ID: "faq", Kind: 1}
		case event.AgentFinished:
			e.Agent, e.Result = event.Agent{ID: "faq", Kind: 1}, event.Result(1+rng.IntN(2))
		case event.LLMCalled:
			e.Provider, e.Model, e.Operation, e.Error = "p", "m", 1, pick("", "timeout")
			e.Tokens = event.Tokens{Input: rng.Uint64N(100), Output: rng.Uint64N(100)}
			if rng.IntN(2) == 0 {
				e.HasCost, e.Cost, e.Currency = true, rng.Uint64N(1e7), pick("USD", "EUR")
			}
		case event.ToolCalled:
			e.Tool, e.Error = "crm", pick("", "503")
		case event.GuardrailChecked:
			e.Guardrail, e.Side, e.Verdict = "harm", 1, event.Verdict(1+rng.IntN(3))
		case event.EvaluationGiven:
			e.Evaluator, e.HasGrade, e.Grade = pick("tone", "facts"), true, rng.Uint64N(1e9)
		}
		list = append(list, e)
	}
	return list
}

// readRecords applies the events. If timeOut is set, it then lets all chats time out.
func readRecords(events []event.Event, o Options, timeOut bool) (*Reader, *collectors.Set, []*Record) {
	var records []*Record
	o.Emit = func(r *Record) { records = append(records, r) }
	reader, set := New(collectors.Defaults(), o)
	for _, e := range events {
		set.Apply(e.Time, &e, nil)
	}
	if end := set.Clock() + int64(48*time.Hour); timeOut {
		set.Apply(end, &event.Event{HasTime: true, Time: end}, nil)
	}
	reader.Finish()
	return reader, set, records
}

// metricValue returns the value of a count in the metrics.
func metricValue(set *collectors.Set, count collectors.Count) (total float64) {
	for _, s := range count.Series {
		sign := 1.0
		if s.Minus {
			sign = -1
		}
		family := set.Families()[slices.IndexFunc(set.Families(), func(f metric.Family) bool { return f.Def() == s.Metric })]
		for i := range family.Len() {
			labels := family.Labels(nil, i)
			if slices.ContainsFunc(s.Where, func(m collectors.Match) bool {
				return slices.Contains(m.Values, labels[slices.Index(s.Metric.LabelNames(), m.Label.Name)]) == m.Not
			}) {
				continue
			}
			switch family := family.(type) {
			case metric.Histograms:
				var h metric.HistogramValue
				family.Read(i, &h)
				total += map[collectors.Read]float64{collectors.ReadCount: float64(h.Count), collectors.ReadSum: h.Sum}[s.Read]
			case metric.Scalars:
				total += sign * family.Read(nil, set.Clock())[i]
			}
		}
	}
	return total
}

func TestSumsOverRecordsEqualMetrics(t *testing.T) {
	streams := [][]event.Event{randomTraffic(1)}
	if !testing.Short() {
		streams = append(streams, randomTraffic(2))
	}
	for name, o := range testutil.SampleMap(1, map[string]Options{
		"as chats reads them":   {},
		"as why reads them":     {Quiet: 3 * time.Minute, Keep: 15 * time.Minute, Turns: true},
		"as verdict reads them": {Quiet: 10 * time.Minute, Old: "/old", New: "/new"},
	}) {
		for i, k := range catalog {
			if testing.Short() && o.Quiet > 0 && i%4 != 0 { // the options affect all KPIs alike
				continue
			}
			t.Run(fmt.Sprint(name, "/", k.Name, i), func(t *testing.T) {
				counts := map[*collectors.Tally]collectors.Count{k.PerChat.Numerator: k.Numerator}
				o.Tallies, o.Itemize = []*collectors.Tally{k.PerChat.Numerator}, collectors.Quotient{}
				if d := k.PerChat.Denominator; d != nil {
					counts[d], o.Tallies, o.Itemize = k.Denominator, append(o.Tallies, d), k.PerChat
				}
				for seed, events := range streams {
					reader, set, records := readRecords(events, o, true)
					for tally, count := range counts {
						items := []string{""}
						if tally.Item != nil {
							items = reader.Items(tally)
						}
						var sum float64
						for _, item := range items {
							for _, r := range records {
								sum += reader.Counter(tally, item).In(r)
							}
						}
						require.InEpsilon(t, metricValue(set, count), sum, 1e-9, "%s with seed %d", tally.Name, seed)
					}
				}
			})
		}
	}
}

func TestProvisionalOutcomeIsTheOutcomeAfterATimeout(t *testing.T) {
	events := randomTraffic(1)
	for n := 100; n < len(events); n += 97 {
		_, _, provisional := readRecords(events[:n], Options{}, false)
		_, _, final := readRecords(events[:n], Options{}, true)
		for _, open := range provisional {
			if !open.isOpen() {
				continue
			}
			want := final[slices.IndexFunc(final, func(r *Record) bool { return r.End.Session == open.End.Session })].End
			want.CameBack = false
			want.Unanswered = want.Unanswered && open.End.Unanswered // a request can still be accepted
			require.Equal(t, want, open.End)
		}
	}
}

func TestRecordShowsAMessengerChatAsItStoodAtAnEarlierPause(t *testing.T) {
	var events []event.Event
	for i, step := range []struct {
		after time.Duration
		kind  event.Kind
	}{{0, event.MessageUser}, {time.Hour, event.MessageUser}, {time.Hour + time.Second, event.MessageBot}} {
		events = append(events, event.Event{
			Kind: step.kind, ID: strconv.Itoa(i), Bot: "shop", Channel: "whatsapp", Chat: "a", User: "anonymous",
			Time: trafficStart.Add(step.after).UnixNano(), HasTime: true,
		})
	}
	reader, _, records := readRecords(events, Options{Quiet: 10 * time.Minute}, false)
	require.Len(t, records, 1)
	require.Zero(t, records[0].User, "a placeholder is an unknown user")
	require.Equal(t, "contained", records[0].End.Outcome.String())
	require.Equal(t, "abandoned", reader.AsOf(records[0], trafficStart.Add(30*time.Minute).UnixNano(), reader.Clock()).End.Outcome.String())
	require.Nil(t, reader.AsOf(records[0], trafficStart.UnixNano()-1, reader.Clock()))
}
