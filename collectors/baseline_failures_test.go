package collectors

import (
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// repeatable holds the events of the baselines in which one chat can fail many times.
var repeatable = map[string]struct{ good, bad event.Event }{
	"fallback":           {botMessage, fallback},
	"negative_feedback":  {thumbUp, thumbDown},
	"llm_errors":         {llmCall("m", "", "USD"), llmCall("m", "timeout", "USD")},
	"tool_errors search": {callOf("search", ""), callOf("search", "timeout")},
}

func times(n int, e event.Event) []event.Event { return slices.Repeat([]event.Event{e}, n) }

func TestRepeatedFailuresAreAnIncidentOnlyInSeveralChats(t *testing.T) {
	for subject, c := range repeatable {
		t.Run(subject, func(t *testing.T) {
			r := newBaselineRun(Defaults())
			r.chat(5*24, time.Hour, times(4, c.good)...)
			for _, chat := range []string{"loop", "loop", "tomorrow's loop"} {
				if chat != "loop" {
					r.chat(30, time.Hour, times(4, c.good)...)
				}
				r.chat(1, 40*time.Minute, times(4, c.good)...)
				r.send(chat, times(300, c.bad)...)
				r.set = r.restarted(t).set.Reconfigure(Defaults())
				require.Empty(t, r.gauge(IncidentStart, time.Minute), chat)
				require.NotContains(t, r.gauge(ThresholdApplies, time.Minute), subject, chat)
			}

			r.chat(26, time.Hour, times(4, c.good)...)
			r.chat(10, 20*time.Minute, times(10, c.bad)...)
			require.Equal(t, 2+9*10.0, r.gauge(IncidentObserved, time.Minute)[subject+" up"], "all but the repeats of the first chat")
		})
	}
}

func TestRunawaysOfAllToolsAddUpAcrossRestarts(t *testing.T) {
	r := newBaselineRun(Defaults())
	r.chat(5*24, time.Hour, callOf("search", ""), callOf("orders", ""))
	for _, tool := range []string{"search", "orders"} {
		r.chat(30, time.Hour, callOf("search", ""), callOf("orders", ""))
		r.send("loop in "+tool, times(300, callOf(tool, "timeout"))...)
		r.set = r.restarted(t).set.Reconfigure(Defaults())
	}
	all := series(r.set, r.stored)
	require.EqualValues(t, 2, all[Runaways.Name+`{bot="b",channel="web",kpi="tool_errors",unit="chats"}`])
	require.EqualValues(t, 2*(300-MaxFailuresPerChat), all[Runaways.Name+`{bot="b",channel="web",kpi="tool_errors",unit="failures"}`])
}

func TestTwoFailingChatsAreAnIncidentOnlyIfSuchChatsAreUnusual(t *testing.T) {
	good, stuck := times(3, callOf("search", "")), times(8, callOf("search", "timeout"))
	for _, areUsual := range []bool{false, true} {
		r := newBaselineRun(Defaults())
		for range 10 {
			r.chat(100, day/100, good...)
			r.chat(int(oneIf(areUsual)), 0, stuck...)
		}
		r.chat(50, day/100, good...)
		r.chat(2, 20*time.Minute, stuck...)
		require.Equal(t, areUsual, len(r.gauge(IncidentStart, time.Minute)) == 0)
	}
}

func TestSlowRetriesAreAnIncidentOnlyIfNothingSucceeds(t *testing.T) {
	good, bad := callOf("search", ""), callOf("search", "timeout")
	for _, pause := range []time.Duration{35 * time.Minute, time.Hour, 2 * time.Hour} {
		for _, others := range []int{0, 5} {
			r := newBaselineRun(Defaults())
			run := func(length time.Duration, calls ...event.Event) {
				for range length / pause {
					r.send("job", calls...)
					r.chat(others, 0, good)
					r.wait(pause)
				}
			}
			run(10*day, good, good)
			run(8*time.Hour, bad, bad)
			require.Equal(t, others == 0, len(r.gauge(IncidentStart, 0)) > 0, "every %s, with %d other calls", pause, others)
			run(2*day, bad, bad)
			require.Equal(t, others == 0, len(r.gauge(IncidentStart, 0)) > 0, "every %s, with %d other calls", pause, others)
		}
	}
}

func TestSharedChatIDsDoNotHideAnOutage(t *testing.T) {
	for subject, c := range testutil.SampleMap(1, repeatable) {
		for name, v := range map[string]struct{ ids, usualErrors, errors, withinMinutes int }{ // errors in 100 calls
			"five workers":           {5, 2, 100, 15},
			"one ID":                 {1, 2, 100, 15},
			"one ID, partial outage": {1, 2, 40, 30},
			"one ID without errors":  {1, 0, 100, 130},
		} {
			t.Run(subject+", "+name, func(t *testing.T) {
				r := newBaselineRun(Defaults())
				run := func(minutes, errors int) {
					for range 3 * minutes {
						e := c.good
						if r.ids*errors%100 < errors {
							e = c.bad
						}
						r.wait(20 * time.Second)
						r.send("worker"+strconv.Itoa(r.ids/3%v.ids), e)
					}
				}
				run(3*24*60, v.usualErrors)
				require.Empty(t, r.gauge(IncidentStart, 0))
				run(v.withinMinutes, v.errors)
				require.Contains(t, r.gauge(IncidentStart, 0), subject+" up")
				r.set = r.restarted(t).set
				run(30*60, v.errors)
				require.Contains(t, r.gauge(IncidentStart, 0), subject+" up", "on the second day")
				run(6*60, v.usualErrors)
				require.Empty(t, r.gauge(IncidentStart, 0), "after the fix")
			})
		}
	}
}

func TestRetriesOfARareToolAreNoLaunch(t *testing.T) {
	r := newBaselineRun(Defaults())
	r.chat(24*20, day/20, callOf("refund", ""))
	for days := 1; days <= 10; days++ {
		r.chat(20, day/20, times(10, callOf("refund", "timeout"))...)
		require.Contains(t, r.gauge(IncidentStart, 0), "tool_errors refund up", "after %d days", days)
	}
}

func TestPauseBetweenFailingChatsIsNoRecovery(t *testing.T) {
	good := times(10, callOf("search", ""))
	r := newBaselineRun(Defaults())
	r.chat(5*24*6, 10*time.Minute, good...)
	for range 5 {
		r.chat(1, 2*time.Minute, times(10, callOf("search", "timeout"))...)
		r.chat(7, 2*time.Minute, good...)
	}
	r.set = r.restarted(t).set
	r.chat(30, 2*time.Minute, good...)
	require.Contains(t, r.gauge(IncidentStart, 0), "tool_errors search up")
	r.chat(300, 2*time.Minute, good...)
	require.Empty(t, r.gauge(IncidentStart, 0))
}

func TestThresholdAppliesUnlessOneChatExceedsIt(t *testing.T) {
	r := newBaselineRun(Defaults())
	loop := times(10, callOf("search", "timeout"))
	r.chat(1, 0, loop...)
	require.Empty(t, r.gauge(ThresholdApplies, time.Hour))
	require.Contains(t, r.gauge(ThresholdApplies, 2*time.Hour), "tool_errors search", "the window has passed")
	r.chat(1, time.Minute, loop...)
	require.Contains(t, r.gauge(ThresholdApplies, 0), "tool_errors search", "another chat has failed")
}

func TestOneChatAddsAtMostFiftyFailuresToTheCounters(t *testing.T) {
	for subject, c := range repeatable {
		t.Run(subject, func(t *testing.T) {
			r := newBaselineRun(Defaults())
			r.train(c.good)
			r.send("angry", userMessage, c.good)
			r.send("angry", times(51, c.bad)...)
			require.Equal(t, "50 of 51", r.observed(subject))
			require.Greater(t, baselineValues(r.set, BaselineVariance)[subject], 49.0*49, "the rules of 0.7.0 must not fire")

			r.set = r.restarted(t).set.Reconfigure(Defaults())
			r.send("angry", c.bad, chatEnd, c.bad)
			require.Equal(t, "50 of 51", r.observed(subject), "after a restart and the end of the chat")

			r.send("other", userMessage, c.bad)
			require.Equal(t, "51 of 52", r.observed(subject), "another chat")

			r.wait(time.Minute)
			r.send("angry", userMessage, c.bad)
			require.Equal(t, "52 of 53", r.observed(subject), "a new chat with the same ID")
		})
	}
}

func TestLateRatingsAreCapped(t *testing.T) {
	r := newBaselineRun(Defaults())
	r.train(thumbUp)
	r.send("c", userMessage, thumbDown, chatEnd)
	for range 3 {
		r.wait(day)
		r.send("other", thumbUp)
		r.send("c", times(20, thumbDown)...)
	}
	require.Equal(t, "50 of 53", r.observed("negative_feedback"))
}

func TestCapOnCalls(t *testing.T) {
	failed := times(60, callOf("search", "timeout"))
	for name, c := range map[string]struct {
		send func(r *baselineRun)
		want string
	}{
		"does not apply without a chat": {func(r *baselineRun) { r.send("", failed...) }, "60 of 60"},
		"is separate for each tool and KPI": {func(r *baselineRun) {
			r.send("c", slices.Concat(times(50, callOf("orders", "timeout")), times(50, thumbDown), failed[:1])...)
		}, "1 of 1"},
		"lasts while the chat is open": {func(r *baselineRun) {
			for range 6 {
				r.send("c", userMessage)
				r.send("other", callOf("search", ""))
				r.send("c", failed[:10]...)
				r.wait(20 * time.Minute)
			}
		}, "50 of 56"},
		"outlasts the idle timeout if other calls succeed": {func(r *baselineRun) {
			r.send("c", failed...)
			r.wait(2 * time.Hour)
			r.send("other", callOf("search", ""))
			r.send("c", failed...)
		}, "50 of 51"},
		"ends after three hours although other calls succeed": {func(r *baselineRun) {
			r.send("c", failed...)
			r.wait(3 * time.Hour)
			r.send("other", callOf("search", ""))
			r.send("c", failed...)
		}, "100 of 101"},
		"ends after the idle timeout if the bot reports only calls": {func(r *baselineRun) {
			r.send("c", failed...)
			r.wait(Defaults().Session.IdleTimeout)
			r.send("c", failed...)
		}, "100 of 100"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newBaselineRun(Defaults())
			r.train(callOf("search", ""))
			c.send(r)
			require.Equal(t, c.want, r.observed("tool_errors search"))
		})
	}
}
