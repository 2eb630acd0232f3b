package verdict

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

var (
	releaseTime       = time.Date(2026, 3, 12, 8, 0, 0, 0, time.UTC) // a Thursday
	defaultTolerances = Tolerances{Cost: 0.25, Latency: 0.25}
)

const testPeriod = 10 * time.Hour

// behavior describes a simulated release. Its rates are probabilities.
type behavior struct {
	bot, source, channel, currency                     string
	chats, turns                                       int
	topics                                             []string
	lost, handover, silent, mute, thumbsDown           float64
	llmErrors, toolErrors, stalls, unpriced, cost      float64
	score                                              uint8
	latency, hours                                     time.Duration
	dropped, rejected                                  event.Kind
	accepts, hidesFallbacks, unreadable, chatlessCalls bool
	passRates                                          map[string]float64 // by evaluator; each chat gets a score of 0 or 1
	other                                              *behavior          // serves a fifth of the turns
}

func healthy() behavior {
	return behavior{
		bot: "shop", source: "/v1", channel: "web", currency: "USD", chats: 1000, turns: 2, topics: []string{"orders", "returns"},
		lost: 0.06, handover: 0.1, thumbsDown: 0.1, llmErrors: 0.01, toolErrors: 0.02, mute: 0.05, cost: 0.01, score: 4,
		latency: 2 * time.Second, hours: testPeriod,
	}
}

type message struct {
	event.Event
	reject *event.Reject
}

// scenario generates the events of simulated releases.
type scenario struct {
	*rand.Rand
	messages []message
	chats    int
}

func newScenario() *scenario { return &scenario{Rand: rand.New(rand.NewPCG(1, 2))} }

func (s *scenario) chance(p float64) bool { return s.Float64() < p }

func (s *scenario) add(daysEarlier int, b behavior) {
	s.messages = slices.Grow(s.messages, b.chats*(2+5*b.turns))
	for i := range b.chats {
		s.chat(releaseTime.AddDate(0, 0, -daysEarlier).Add(b.hours/time.Duration(b.chats)*time.Duration(i)), &b)
	}
}

func (s *scenario) chat(at time.Time, first *behavior) {
	s.chats++
	id, b := strconv.Itoa(s.chats), first
	emit := func(e event.Event) {
		at = at.Add(time.Millisecond)
		e.ID, e.Time, e.HasTime = strconv.Itoa(len(s.messages)), at.UnixNano(), true
		e.Source, e.Bot, e.Channel, e.Chat, e.User = b.source, b.bot, b.channel, id, id
		if b.chatlessCalls && e.Kind == event.LLMCalled {
			e.Chat, e.User = "", ""
		}
		switch {
		case e.Kind == b.rejected && b.unreadable:
			s.messages = append(s.messages, message{event.Event{Time: e.Time}, &event.Reject{Reason: event.Malformed}})
		case e.Kind == b.rejected:
			s.messages = append(s.messages, message{e, &event.Reject{Reason: event.InvalidValue, Kind: e.Kind}})
		case e.Kind != b.dropped:
			s.messages = append(s.messages, message{Event: e})
		}
	}
	failure := func(p float64) string { return map[bool]string{true: "timeout"}[s.chance(p)] }
	emit(event.Event{Kind: event.ChatStarted})
	if s.chance(b.mute) {
		return
	}
	for turn := range first.turns {
		if b = first; first.other != nil && s.chance(0.2) {
			b = first.other
		}
		emit(event.Event{Kind: event.MessageUser, Input: event.InputText})
		if s.chance(b.silent) {
			return
		}
		emit(event.Event{Kind: event.ToolCalled, Tool: "orders", Error: failure(b.toolErrors)})
		call := event.Event{Kind: event.LLMCalled, Provider: "p", Model: "m", Error: failure(b.llmErrors), Tokens: event.Tokens{Input: 100}}
		if !s.chance(b.unpriced) {
			call.HasCost, call.Currency, call.Cost = true, b.currency, uint64(1e9*b.cost*(0.5+s.Float64()))
		}
		emit(call)
		if at = at.Add(time.Duration(float64(b.latency) * (0.5 + s.Float64()))); s.chance(b.stalls) {
			at = at.Add(3 * b.latency)
		}
		reply := event.Event{Kind: event.MessageBot, Message: strconv.Itoa(turn), Reviewable: true, Topic: b.topics[s.IntN(len(b.topics))]}
		if s.chance(b.lost) {
			reply.Fallback, reply.Topic = !b.hidesFallbacks, "out_of_scope"
		}
		if emit(reply); s.chance(0.3) {
			rating := map[bool]event.Rating{true: event.Negative, false: event.Positive}[s.chance(b.thumbsDown)]
			emit(event.Event{Kind: event.FeedbackGiven, Message: reply.Message, Rating: rating})
		}
	}
	if s.chance(b.handover) {
		emit(event.Event{Kind: event.HandoverRequested, Via: event.ViaTakeover})
		if b.accepts {
			emit(event.Event{Kind: event.HandoverAccepted})
		}
	}
	if s.chance(0.2) {
		emit(event.Event{Kind: event.CSATSubmitted, Score: b.score + uint8(s.IntN(2)), Scale: 5})
	}
	if s.chance(0.05) {
		emit(event.Event{Kind: event.Custom, Key: "purchase"})
	}
	for _, evaluator := range slices.Sorted(maps.Keys(b.passRates)) {
		emit(event.Event{Kind: event.EvaluationGiven, Evaluator: evaluator, HasGrade: true, Grade: uint64(1e9 * oneIf(s.chance(b.passRates[evaluator])))})
	}
}

func (s *scenario) judge(t *testing.T, oldRelease, newRelease string, tolerances Tolerances) *Result {
	t.Helper()
	c, set := NewCollector(collectors.Defaults(), oldRelease, newRelease)
	applyInOrder(set, s.messages)
	for at := set.Clock(); at < releaseTime.Add(testPeriod+time.Hour).UnixNano(); at += int64(5 * time.Minute) {
		set.Apply(at, &event.Event{}, nil)
	}
	c.Finish()
	r, err := c.Judge(releaseTime, releaseTime.Add(testPeriod), tolerances)
	require.NoError(t, err)
	return r
}

// deployments holds the two ways to compare a release with a healthy predecessor.
var deployments = map[string]func(t *testing.T, old, now behavior, tolerances Tolerances) *Result{
	"canary": func(t *testing.T, old, now behavior, tolerances Tolerances) *Result {
		s := newScenario()
		now.source = "/v2"
		s.add(1, old)
		s.add(0, old)
		s.add(0, now)
		return s.judge(t, "/v1", "/v2", tolerances)
	},
	"periods": func(t *testing.T, old, now behavior, tolerances Tolerances) *Result {
		s := newScenario()
		for days := 3; days > 0; days-- {
			s.add(days, old)
		}
		s.add(0, now)
		return s.judge(t, "", "", tolerances)
	},
}

// findings returns the names of the KPIs that are worse, the rejections and the doubts.
func findings(r *Result) string {
	list := slices.Clone(r.Doubts)
	for _, k := range r.KPIs {
		if k.Assessment == Worse {
			list = append(list, k.Name)
		}
	}
	for _, e := range r.Rejections {
		list = append(list, "rejected as "+e.Reason)
	}
	return fmt.Sprint(list)
}

func TestFewerChatsWithOneMessageAreNotCalledBetter(t *testing.T) {
	testutil.Slow(t)
	old := healthy()
	old.turns = 1
	r := deployments["periods"](t, old, healthy(), defaultTolerances)
	i := slices.IndexFunc(r.KPIs, func(k Change) bool { return k.Name == "Chats that end after one message" })
	require.Equal(t, Changed, r.KPIs[i].Assessment)
}

func TestVerdictsOnReleases(t *testing.T) {
	testutil.Slow(t)
	type change = func(*behavior)
	for name, c := range map[string]struct {
		both, release    change
		verdict, finding string
		only             string // the deployment, if the case does not apply to both
	}{
		"unchanged":             {verdict: MayStay},
		"renames topics":        {release: func(b *behavior) { b.topics = []string{"a", "b"} }, verdict: MayStay},
		"improves":              {release: func(b *behavior) { b.lost, b.handover, b.cost = 0.02, 0.04, 0.001 }, verdict: MayStay},
		"perfect on both sides": {both: func(b *behavior) { b.lost, b.handover = 0, 0 }, verdict: MayStay},
		"within the tolerances": {release: func(b *behavior) { b.cost, b.latency = 0.012, 2300*time.Millisecond }, verdict: MayStay},
		"slower but still fast": {
			both: func(b *behavior) { b.latency = 100 * time.Millisecond }, release: func(b *behavior) { b.latency *= 2 }, verdict: MayStay,
		},
		"steady rejections": {both: func(b *behavior) { b.rejected, b.unreadable = event.Custom, true }, verdict: MayStay},
		"few chats":         {both: func(b *behavior) { b.chats = 60 }, verdict: TooFewChats},

		"labels failures with a topic": {release: func(b *behavior) { b.lost = 0.45 }, finding: "Containment rate"},
		"renames its topics and fails": {release: func(b *behavior) { b.topics, b.handover = []string{"a"}, 0.3 }, finding: "Containment rate"},
		"never answers": {
			both: func(b *behavior) { b.lost, b.handover = 0, 0 }, release: func(b *behavior) { b.silent = 1 }, finding: "Containment rate",
		},
		"fails in a few chats": {release: func(b *behavior) { b.chats, b.silent = 12, 1 }, finding: "Containment rate"},
		"hands over":           {release: func(b *behavior) { b.handover = 0.4 }, finding: "Chat handover rate"},
		"loses handovers": {
			both: func(b *behavior) { b.accepts = true }, release: func(b *behavior) { b.accepts = false }, finding: "Missed handover rate",
		},
		"gets thumbs down": {release: func(b *behavior) { b.thumbsDown = 0.9 }, finding: "Positive feedback rate"},
		"gets low scores":  {release: func(b *behavior) { b.score = 2 }, finding: "CSAT score"},
		"has LLM errors":   {release: func(b *behavior) { b.llmErrors = 0.15 }, finding: "LLM error rate"},
		"has tool errors":  {release: func(b *behavior) { b.toolErrors = 0.2 }, finding: "Tool error rate"},
		"is slow":          {release: func(b *behavior) { b.latency = 45 * time.Second }, finding: "Average bot response time"},
		"has a slow tail":  {release: func(b *behavior) { b.stalls = 0.08 }, finding: "Slow reply rate"},
		"costs more":       {release: func(b *behavior) { b.cost *= 50 }, finding: "Cost per chat in USD"},
		"costs more euros": {both: func(b *behavior) { b.currency = "EUR" }, release: func(b *behavior) { b.cost *= 2 }, finding: "in EUR"},
		"costs more outside chats": {
			both: func(b *behavior) { b.chatlessCalls = true }, release: func(b *behavior) { b.cost *= 3 }, finding: "Cost per chat",
		},
		"has no price":           {release: func(b *behavior) { b.unpriced = 0.5 }, finding: "Unpriced LLM call rate"},
		"blocks the input field": {release: func(b *behavior) { b.mute = 0.5 }, finding: "Chats without a user message"},
		"stops handover events":  {release: func(b *behavior) { b.dropped = event.HandoverRequested }, finding: "handover.requested"},
		"stops surveys":          {release: func(b *behavior) { b.dropped = event.CSATSubmitted }, finding: "csat.submitted"},
		"sends invalid events":   {release: func(b *behavior) { b.rejected = event.HandoverRequested }, finding: "rejected as invalid_value"},
		"sends unreadable events": {
			release: func(b *behavior) { b.rejected, b.unreadable = event.Custom, true }, finding: "rejected as malformed",
		},
		"loses most users": {release: func(b *behavior) { b.chats = 450 }, finding: "Chats with a user message", only: "periods"},
		"has no chats":     {release: func(b *behavior) { b.chats = 0 }, finding: "Chats with a user message", only: "periods"},

		"may lose users at once": {release: func(b *behavior) { b.turns = 1 }, verdict: TooFewChats, finding: "end after one message"},
		"answers at once":        {both: func(b *behavior) { b.score = 3 }, release: func(b *behavior) { b.turns, b.score = 1, 4 }, verdict: MayStay},
		"serves another channel": {
			release: func(b *behavior) { b.channel = "app" }, verdict: TooFewChats, finding: "different channels", only: "periods",
		},
		"fails on another channel": {
			release: func(b *behavior) { b.channel, b.handover = "app", 0.3 }, verdict: TooFewChats, finding: "Containment rate is worse, but",
			only: "periods",
		},
		"fails on its own channel": {
			release: func(b *behavior) { b.channel, b.handover = "app", 0.3 }, finding: "Containment rate", only: "canary",
		},
		"changes the currency": {release: func(b *behavior) { b.currency = "EUR" }, verdict: TooFewChats, finding: "costs in EUR"},
		"hides its fallbacks":  {release: func(b *behavior) { b.hidesFallbacks = true }, verdict: TooFewChats, finding: "Fallbacks have"},
		"dies after some hours": {
			release: func(b *behavior) { b.chats, b.hours = 800, 8*time.Hour }, verdict: TooFewChats, finding: "No chat has started",
			only: "periods",
		},
	} {
		for deployment, judge := range deployments {
			if c.only != "" && c.only != deployment {
				continue
			}
			t.Run(name+"/"+deployment, func(t *testing.T) {
				t.Parallel()
				old := healthy()
				if c.both != nil {
					c.both(&old)
				}
				now := old
				if c.release != nil {
					c.release(&now)
				}
				r := judge(t, old, now, defaultTolerances)
				require.Equal(t, cmp.Or(c.verdict, Worse), r.Verdict, findings(r))
				require.Contains(t, findings(r), c.finding)
				require.Equal(t, r.Verdict == TooFewChats, r.ChatsNeeded > 0, "%d more chats needed", r.ChatsNeeded)
				_, err := json.Marshal(r)
				require.NoError(t, err, "all figures must be finite")
			})
		}
	}
}

func TestReleaseThatJustStoppedReplyingIsNotApproved(t *testing.T) {
	testutil.Slow(t)
	s, b := newScenario(), healthy()
	b.chats = 3000
	s.add(0, b)
	b.source = "/v2"
	s.add(0, b)
	b.silent, b.mute = 1, 0
	for i := range 12 {
		s.chat(releaseTime.Add(testPeriod-time.Duration(12-i)*time.Second), &b)
	}
	r := s.judge(t, "/v1", "/v2", defaultTolerances)
	require.Equal(t, TooFewChats, r.Verdict)
	require.Contains(t, r.Doubts, "The bot did not reply to any of the last 12 users.")
}

func TestTolerancesAllowASlowerAndCostlierRelease(t *testing.T) {
	testutil.Slow(t)
	now := healthy()
	now.cost, now.latency = 2*now.cost, 2*now.latency
	judge := deployments["canary"]
	require.Equal(t, "[Cost per chat in USD]", findings(judge(t, healthy(), now, Tolerances{Cost: 0.25, Latency: 1.5})))
	require.Equal(t, MayStay, judge(t, healthy(), now, Tolerances{Cost: 1.5, Latency: 1.5}).Verdict)
}

func TestCanaryWithoutSessionAffinity(t *testing.T) {
	testutil.Slow(t)
	for lost, want := range map[float64]string{0.1: MayStay, 0.9: Worse} {
		s, old, canary := newScenario(), healthy(), healthy()
		old.chats, old.turns, old.lost, old.other = 4000, 4, 0.1, &canary
		canary.source, canary.lost = "/v2", lost
		s.add(0, old)
		r := s.judge(t, "/v1", "/v2", defaultTolerances)
		require.Equal(t, want, r.Verdict, findings(r))
		require.Greater(t, r.SharedChats, 2000)
	}
}

func TestEachBotIsJudgedSeparately(t *testing.T) {
	testutil.Slow(t)
	for _, c := range []struct {
		chats          int
		handover       float64
		small, overall string
	}{{100, 0.6, Worse, Worse}, {8, 0.1, TooFewChats, MayStay}} {
		s, large, small := newScenario(), healthy(), healthy()
		large.chats, small.bot, small.chats = 3000, "bank", c.chats
		s.add(0, large)
		s.add(0, small)
		large.source, small.source, small.handover = "/v2", "/v2", c.handover
		s.add(0, large)
		s.add(0, small)
		r := s.judge(t, "/v1", "/v2", defaultTolerances)
		require.Equal(t, []string{"bank", c.small, "shop", MayStay, c.overall},
			[]string{r.Bots[0].Bot, r.Bots[0].Verdict, r.Bots[1].Bot, r.Bots[1].Verdict, r.Verdict})
		require.Equal(t, r, s.judge(t, "/v1", "/v2", defaultTolerances), "results must be deterministic")
	}
}

func TestReleasesAreSelectedByVersionOrSource(t *testing.T) {
	const traced = "/opentelemetry/shop"
	judge := func(oldRelease, newRelease string) (*Result, error) {
		c, set := NewCollector(collectors.Defaults(), oldRelease, newRelease)
		for i, from := range [][2]string{{traced, "1.5.0"}, {traced, "1.4.0"}, {traced, "1.4.0"}, {traced, ""}, {"/bots/shop", ""}} {
			id := strconv.Itoa(i)
			for _, e := range []event.Event{
				{Kind: event.MessageUser, ID: id + "u", Input: event.InputText, Version: from[1]}, {Kind: event.ChatEnded, ID: id + "e"},
			} {
				e.Source, e.Bot, e.Channel, e.Chat, e.User = from[0], "shop", "web", id, id
				set.Apply(releaseTime.UnixNano(), &e, nil)
			}
		}
		c.Finish()
		return c.Judge(time.Time{}, releaseTime.Add(time.Hour), defaultTolerances)
	}
	for releases, want := range map[[2]string][2]int{{"1.4.0", "1.5.0"}: {2, 1}, {traced, "/bots/shop"}: {4, 1}, {traced, "1.5.0"}: {3, 1}} {
		r, err := judge(releases[0], releases[1])
		require.NoError(t, err)
		require.Equal(t, want, [2]int{r.Old, r.New}, "chats of %s", releases)
		require.Equal(t, TooFewChats, r.Verdict)
	}
	_, err := judge("1.4.0", "2")
	require.ErrorIs(t, err, ErrNoChats)
	require.ErrorContains(t, err, "the available versions are 1.4.0, 1.5.0")
}

// Scripts match the keys and values of the JSON output, so they must not follow the display names.
func TestJSONKeepsReleasedNames(t *testing.T) {
	b := healthy()
	b.dropped = event.ToolCalled
	text, err := json.Marshal(deployments["canary"](t, b, b, defaultTolerances))
	require.NoError(t, err)
	var result map[string]any
	require.NoError(t, json.Unmarshal(text, &result))
	require.Subset(t, slices.Collect(maps.Keys(result)), []string{"old_chats", "new_chats", "more_chats_needed"})
	require.Subset(t, result, map[string]any{"verdict": "may stay", "moved": []any{}, "not_measured": []any{"Tool error rate"}})
	for i, name := range []string{"Containment", "Handover rate of chats", "CSAT score"} {
		k := result["kpis"].([]any)[i].(map[string]any)
		require.Subset(t, k, map[string]any{"kpi": name, "says": "no change seen"})
		require.Subset(t, slices.Collect(maps.Keys(k)), []string{"old", "new", "difference", "margin"})
	}
}
