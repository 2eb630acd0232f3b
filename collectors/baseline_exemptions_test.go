package collectors

import (
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// These tests check that each rule against false alarms has a bound.

// mix sends a chat every two minutes for some time. Of every 100 chats, the given number are bad.
func (r *baselineRun) mix(length time.Duration, percent int, bad, good []event.Event) {
	const pause = 2 * time.Minute
	for i := range int(length / pause) {
		if i*percent%100 < percent {
			r.chat(1, pause, bad...)
		} else {
			r.chat(1, pause, good...)
		}
	}
}

func (r *baselineRun) alerting() []string {
	alerting, _ := r.incidents(0)
	return alerting
}

func inChannel(name string, events []event.Event) []event.Event {
	events = slices.Clone(events)
	for i := range events {
		events[i].Channel = name
	}
	return events
}

var (
	goodLLMCall  = llmCall("m", "", "USD")
	badLLMCall   = llmCall("m", "timeout", "USD")
	answeredChat = []event.Event{userMessage, goodLLMCall, botMessage, chatEnd}
	llmErrorChat = []event.Event{userMessage, badLLMCall, botMessage, chatEnd}
	fallbackChat = []event.Event{userMessage, goodLLMCall, fallback, userMessage, botMessage, chatEnd}
	bothFailChat = []event.Event{userMessage, badLLMCall, fallback, userMessage, botMessage, chatEnd}
)

func TestLLMIncidentExplainsOnlyIncidentsOfItsChannelThatBeganWithIt(t *testing.T) {
	for name, c := range map[string]struct {
		channel     string
		earlier     time.Duration
		isExplained bool
	}{
		"same channel":    {"web", 0, true},
		"three hours old": {"web", 3 * time.Hour, true},
		"five hours old":  {"web", 5 * time.Hour, false},
		"other channel":   {"staging", 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			r := newBaselineRun(Defaults())
			r.chat(3*24*6, 10*time.Minute, slices.Concat(answeredChat, inChannel("staging", answeredChat))...)
			failing := inChannel(c.channel, llmErrorChat)
			r.mix(c.earlier, 100, failing, nil)
			if c.channel == "web" {
				r.mix(2*time.Hour, 100, bothFailChat, nil)
			} else {
				r.mix(2*time.Hour, 100, slices.Concat(failing, fallbackChat), nil)
			}
			alerting, explained := r.incidents(0)
			require.Contains(t, alerting, "llm_errors up")
			require.Equal(t, c.isExplained, slices.Contains(explained, "fallback up"))
			require.Equal(t, !c.isExplained, slices.Contains(alerting, "fallback up"))
		})
	}
}

func TestIncidentCanBecomeMuchWorseTwice(t *testing.T) {
	r := newBaselineRun(Defaults())
	worsened := func() []string { return slices.Sorted(maps.Keys(r.gauge(IncidentWorsening, 0))) }
	r.mix(8*day, 1, llmErrorChat, answeredChat)
	r.mix(2*day, 10, llmErrorChat, answeredChat)
	r.mix(day, 20, llmErrorChat, answeredChat)
	require.Equal(t, []string{"llm_errors up"}, r.alerting())
	require.Empty(t, worsened(), "twice the rate is not much worse")
	start := r.gauge(IncidentStart, 0)["llm_errors up"]

	r.mix(day, 50, llmErrorChat, answeredChat)
	require.Equal(t, []string{"llm_errors once"}, worsened())

	outage := float64(r.stored / int64(time.Second))
	r.mix(12*time.Hour, 100, llmErrorChat, answeredChat)
	r.set = r.restarted(t).set.Reconfigure(Defaults())
	require.Equal(t, []string{"llm_errors once", "llm_errors twice"}, worsened())
	require.InDelta(t, outage, r.gauge(IncidentStart, 0)["llm_errors up"], 600)
	calls := r.gauge(IncidentObservations, 0)["llm_errors up"]
	require.InDelta(t, calls, r.gauge(IncidentObserved, 0)["llm_errors up"], 2)
	require.InDelta(t, 0.01, r.gauge(IncidentExpected, 0)["llm_errors up"]/calls, 0.01, "the usual rate is that before the incident")

	r.mix(day, 10, llmErrorChat, answeredChat)
	require.Empty(t, worsened())
	require.Equal(t, start, r.gauge(IncidentStart, 0)["llm_errors up"], "the first incident continues")
}

func TestRetryLoopDuringAnIncidentIsNoWorsening(t *testing.T) {
	r := newBaselineRun(Defaults())
	r.mix(3*day, 1, llmErrorChat, answeredChat)
	r.mix(day, 20, llmErrorChat, answeredChat)
	r.send("loop", times(300, badLLMCall)...)
	require.Equal(t, []string{"llm_errors up"}, r.alerting())
	require.Empty(t, r.gauge(IncidentWorsening, time.Minute))
}

func TestExplainedIncidentAlertsIfItBecomesMuchWorseOnItsOwn(t *testing.T) {
	r := newBaselineRun(Defaults())
	r.mix(8*day, 1, bothFailChat, answeredChat)
	r.mix(2*day, 25, bothFailChat, answeredChat)
	require.Equal(t, []string{"llm_errors up"}, r.alerting())
	r.mix(12*time.Hour, 25, []event.Event{userMessage, badLLMCall, fallback}, []event.Event{userMessage, goodLLMCall, fallback})
	require.Contains(t, r.alerting(), "fallback up")
}

func TestNewToolThatFailsAlmostAlwaysIsNotLearned(t *testing.T) {
	good, bad := []event.Event{callOf("pay", "")}, []event.Event{callOf("pay", "timeout")}
	for percent, want := range map[int][]string{95: {"tool_errors pay up"}, 85: {"tool_errors pay up"}, 70: nil} {
		r := newBaselineRun(Defaults())
		for _, length := range []time.Duration{2 * time.Hour, 19 * day} {
			r.mix(length, percent, bad, good)
			require.Equal(t, want, r.alerting(), "%d%% after %s more", percent, length)
		}
		r.mix(4*day, percent, bad, good)
		require.Empty(t, r.alerting(), "%d%% becomes usual after three weeks", percent)
	}
}

func TestToolOrSegmentThatAlwaysFailsBecomesUsual(t *testing.T) {
	for _, pause := range testutil.Sample(1, []time.Duration{time.Hour, 16 * time.Hour, day, 56 * time.Hour}) {
		r := newBaselineRun(Defaults())
		var lastAlert time.Duration
		for age := time.Duration(0); age < 70*day; age += pause {
			r.chat(5, 0, answeredChat...)
			r.chat(1, pause, inSegment("vip"), callOf("pay", "not_found"), chatEnd)
			if len(r.alerting()) > 0 {
				lastAlert = age
			}
		}
		require.InDelta(t, 23, lastAlert.Hours()/24, 4, "the last day with an alert, with a chat every %s", pause)
	}
}

func TestOldToolWithoutUsualRateAlertsUntilItIsFixed(t *testing.T) {
	for earlierError, calls := range map[string]int{"": 12, "timeout": 1} {
		r := newBaselineRun(Defaults())
		r.chat(calls, 3*day, callOf("pay", earlierError))
		r.chat(25, day, answeredChat...)
		for days := range 18 {
			r.chat(48, 30*time.Minute, callOf("pay", "timeout"))
			require.Equal(t, []string{"tool_errors pay up"}, r.alerting(), "day %d after %d earlier calls", days, calls)
		}
		r.chat(48, 30*time.Minute, callOf("pay", ""))
		require.Empty(t, r.alerting())
	}
}

func TestBadStartEndsWithAFixOrWithRelearn(t *testing.T) {
	good, bad := []event.Event{callOf("pay", "")}, []event.Event{callOf("pay", "timeout")}
	fixed, accepted := newBaselineRun(Defaults()), newBaselineRun(Defaults())
	fixed.mix(3*day, 100, bad, good)
	fixed.mix(3*time.Hour, 0, bad, good)
	require.Empty(t, fixed.alerting())

	accepted.mix(3*day, 100, bad, good)
	_, err := accepted.set.Relearn(BaselineFilter{Bot: "b"})
	require.NoError(t, err)
	accepted.set = accepted.restarted(t).set
	accepted.mix(2*day, 100, bad, good)
	require.Empty(t, accepted.alerting())
}

func TestNewSegmentIsComparedWithItsChannel(t *testing.T) {
	abandoned := []event.Event{userMessage, chatEnd}
	for percent, want := range map[int][]string{5: {"segment_outcome new abandoned up"}, 90: nil} {
		r := newBaselineRun(Defaults())
		r.mix(3*day, percent, abandoned, answeredChat)
		for range 60 {
			r.chat(1, time.Minute, inSegment("new"), chatEnd)
			r.mix(100*time.Minute, percent, abandoned, answeredChat)
		}
		require.Equal(t, want, r.alerting(), "the channel has %d%%", percent)
	}
}

func TestEventsThatStopArrivingAreAnIncidentUntilRelearn(t *testing.T) {
	rating := event.Event{Kind: event.CSATSubmitted, Score: 5, Scale: 5}
	for kpi, c := range testutil.SampleMap(1, map[string]struct{ with, without []event.Event }{
		"ratings":   {[]event.Event{userMessage, rating}, []event.Event{userMessage}},
		"llm_calls": {answeredChat, []event.Event{userMessage, botMessage}},
	}) {
		t.Run(kpi, func(t *testing.T) {
			r := newBaselineRun(Defaults())
			r.mix(9*day, 100, c.without, nil)
			require.NotContains(t, baselineValues(r.set, BaselineDeviation), kpi+" down", "the bot has never sent the events")

			r.mix(9*day, 50, c.with, c.without)
			require.Empty(t, r.alerting())
			r.mix(3*time.Hour, 100, c.without, nil)
			require.Equal(t, []string{kpi + " down"}, r.alerting())
			r.mix(3*day, 100, c.without, nil)
			require.Equal(t, []string{kpi + " down"}, r.alerting())

			result, err := r.set.Relearn(BaselineFilter{Bot: "b", KPI: MissingEvents})
			require.NoError(t, err)
			require.Equal(t, Relearned{Baselines: 1, Incidents: 1, Channels: []string{"web"}, KPIs: []string{kpi}}, result)
			r.set = r.restarted(t).set
			r.mix(9*day, 100, c.without, nil)
			require.Empty(t, r.alerting())
		})
	}
}

func TestOutageExplainsMissingRatingsButASmallIncidentDoesNot(t *testing.T) {
	rated := []event.Event{userMessage, goodLLMCall, botMessage, {Kind: event.CSATSubmitted, Score: 5, Scale: 5}}
	for percent, want := range map[int][]string{100: {"llm_errors up"}, 25: {"llm_errors up", "ratings down"}} {
		r := newBaselineRun(Defaults())
		r.mix(9*day, 25, rated, answeredChat)
		r.mix(12*time.Hour, percent, llmErrorChat, answeredChat)
		require.Equal(t, want, r.alerting(), "%d%% of the LLM calls fail", percent)
	}
}

func TestTrickleOfMessagesIsAnIncidentButAQuietDayIsNot(t *testing.T) {
	for pause, want := range map[time.Duration][]string{10 * time.Minute: {"user_messages down"}, 2 * time.Minute: nil} {
		r := newBaselineRun(Defaults())
		r.chat(9*24*120, 30*time.Second, userMessage, botMessage, chatEnd)
		for _, length := range []time.Duration{2 * time.Hour, 3 * day} {
			r.chat(int(length/pause), pause, userMessage, botMessage, chatEnd)
			require.Equal(t, want, r.alerting(), "a chat every %s, after %s more", pause, length)
		}
		r.chat(40, 30*time.Second, userMessage, botMessage, chatEnd)
		require.Empty(t, r.alerting(), "20 minutes after the traffic has returned")
	}
}

func TestRelearnedBotReportsNoSilenceUntilItsNextMessage(t *testing.T) {
	r := newTrainedRun(Defaults())
	_, err := r.set.Relearn(BaselineFilter{Bot: "b", KPI: TrafficBaseline.Name})
	require.NoError(t, err)
	r.set = r.restarted(t).set
	require.Equal(t, map[string]float64{"": 0}, baselineValuesAt(r.set, Silence, r.stored+int64(4*day)))

	r.chat(1, time.Hour, userMessage)
	require.Equal(t, map[string]float64{"": 60}, r.gauge(Silence, time.Minute))
}

func TestSeriesOfABotDoNotDependOnOtherBots(t *testing.T) {
	chats := [][]event.Event{healthyChat, llmDownChat, toolFailure, fallbackChat, {userMessage, handover}, {userMessage, thumbDown}}
	for seed := range uint64(scaled(10, 1)) {
		random := rand.New(rand.NewPCG(seed, 0))
		alone, together := newBaselineRun(Defaults()), newBaselineRun(Defaults())
		var own, other int
		for step := range 1500 {
			if random.IntN(100) == 0 && step > 400 {
				own = random.IntN(len(chats))
			}
			if random.IntN(100) == 0 {
				other = random.IntN(len(chats))
			}
			inOtherBot := slices.Clone(chats[other])
			for i := range inOtherBot {
				inOtherBot[i].Bot = "2"
			}
			pause := time.Duration(random.IntN(12)) * time.Minute
			together.chat(1, pause, inOtherBot...)
			alone.wait(pause)
			alone.ids = together.ids
			alone.chat(1, 0, chats[own]...)
			together.chat(1, 0, chats[own]...)
			if step%100 == 99 {
				require.Equal(t, seriesOfFirstBot(alone), seriesOfFirstBot(together), "seed %d, step %d", seed, step)
			}
		}
	}
}

func seriesOfFirstBot(r *baselineRun) map[string]float64 {
	all := series(r.set, r.stored)
	maps.DeleteFunc(all, func(id string, _ float64) bool { return !strings.Contains(id, `bot="b",`) })
	return all
}
