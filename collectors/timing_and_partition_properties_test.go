package collectors

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// applyDelayed applies messages to a new Set as if NATS had stored each of them later by the given
// duration.
func applyDelayed(messages []reference.Message, late time.Duration) *Set {
	s, d := New(Defaults()), event.NewDecoder(event.Config{})
	for _, m := range messages {
		var e event.Event
		var reject *event.Reject
		errors.As(d.Decode(m.Header, m.Payload, &e), &reject)
		s.Apply(m.Stored.Add(late).UnixNano(), &e, reject)
	}
	return s
}

// metricNames returns the names of the metrics that match a predicate.
func metricNames(is func(*metric.Def) bool) (names []string) {
	for _, d := range append(allDefs(), alertGauges...) {
		if is(d) {
			names = append(names, d.Name)
		}
	}
	return names
}

// isAgeGauge reports whether a metric is a gauge in seconds, such as the longest current wait or
// the time of the last event. Such a gauge cannot be summed across the partitions of a stream,
// because its overall value is the maximum.
func isAgeGauge(d *metric.Def) bool {
	return d.Type == metric.TypeGauge && strings.HasSuffix(d.Name, "_seconds")
}

// dependsOnStoredTime reports whether a metric depends on when messages were stored, rather than on
// their event times.
func dependsOnStoredTime(d *metric.Def) bool {
	// The recent and overdue waits are selected by their age. TestDelete removes their module, so they are matched by name.
	isByAge := isAgeGauge(d) || strings.HasSuffix(d.Name, "_recent") || strings.HasSuffix(d.Name, "_overdue")
	return isByAge || d == UserMessages || d == EventDelay || d == ClockDoubted || d == LLMMonthCost || slices.Contains(alertGauges, d)
}

func hasAnyPrefix(id string, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(id, name) })
}

// Storing all messages later by the same delay must not change the metrics that are computed from
// event times. The rolling windows of users must only move forward by that delay.
func TestConstantDelayKeepsEventTimeMetrics(t *testing.T) {
	rolling, arriving := metricNames(isWindowed), metricNames(dependsOnStoredTime)
	for seed := range scaled[int64](8, 3) {
		messages, _ := reference.QuietStories(seed, 500)
		punctual := applyDelayed(messages, 0)
		for _, late := range testutil.Sample(1, []time.Duration{time.Second, 65 * time.Minute, 24 * time.Hour}) {
			t.Run(fmt.Sprintf("%d, %s", seed, late), func(t *testing.T) {
				delayed := applyDelayed(messages, late)
				want, have := series(punctual, punctual.Clock()), series(delayed, delayed.Clock())
				later := series(punctual, delayed.Clock())
				for id := range want {
					switch {
					case hasAnyPrefix(id, rolling):
						want[id] = later[id]
					case hasAnyPrefix(id, arriving), hasAnyPrefix(id, []string{"bot_baseline_"}): // baselines learn by stream time
						delete(want, id)
						delete(have, id)
					}
				}
				require.Empty(t, reference.Differences(want, have))
			})
		}
	}
}

// Reading the gauges as of a future time must give the same values as actually advancing stream
// time to that point with a tick (an empty message).
func TestReadingAheadEqualsTick(t *testing.T) {
	gauges := metricNames(func(d *metric.Def) bool { return d.Type == metric.TypeGauge })
	read := func(s *Set, now int64) map[string]float64 {
		all := series(s, now)
		maps.DeleteFunc(all, func(id string, _ float64) bool {
			// Like the counters, the baselines observe a chat that times out only when a message closes it.
			ofClosedChats := strings.Contains(id, `kpi="abandonment"`) || strings.Contains(id, `kpi="segment_outcome"`)
			return ofClosedChats || !hasAnyPrefix(id, gauges)
		})
		return all
	}
	lead := []time.Duration{time.Second, 25 * time.Minute, 90 * time.Minute, 5 * time.Hour, 23 * time.Hour}
	for seed := range scaled[int64](3, 1) {
		f := newReplayer(Defaults())
		for i, line := range lines(reference.Stories(seed, 500)) {
			if f.apply(line); i%40 != 39 {
				continue
			}
			now, ticked := f.set.Clock()+int64(lead[i/40%len(lead)]), f.restarted(t).set
			ticked.Apply(now, &event.Event{}, nil)
			require.Equal(t, now, ticked.Clock(), "seed %d, line %d", seed, i)
			require.Empty(t, reference.Differences(read(ticked, now), read(f.set, now)), "seed %d, line %d", seed, i)
		}
	}
}

// Events that arrive in one burst after an outage must give the same metrics as events that arrive
// on time. Metrics that depend on the arrival time are excluded.
func TestBurstChangesNothing(t *testing.T) {
	arriving := metricNames(func(d *metric.Def) bool { return isWindowed(d) || dependsOnStoredTime(d) })
	for seed := range int64(6) {
		onTime, _ := reference.QuietStories(seed, 300)
		first, last := onTime[0].Stored, onTime[0].Stored.Add(20*time.Hour)
		onTime = slices.DeleteFunc(onTime, func(m reference.Message) bool { return m.Stored.After(last) })
		burst := slices.Clone(onTime)
		for i := range burst {
			burst[i].Stored = first.Add(21 * time.Hour)
		}
		// Advance time until all chats have timed out in both runs. This takes two ticks, because a
		// single jump of more than a day is ignored as a possible clock error.
		end := reference.Tick(last.Add(48 * time.Hour))
		want, have := applyDelayed(append(onTime, end, end), 0), applyDelayed(append(burst, end, end), 0)
		different := slices.DeleteFunc(reference.Differences(series(want, want.Clock()), series(have, have.Clock())),
			func(line string) bool { return hasAnyPrefix(line, arriving) })
		require.Empty(t, different, "seed %d", seed)
	}
}

// TestPartitionsAddUp splits a stream by user between two Sets, and restarts them periodically. The
// sum of their metrics, including the distinct users, must equal the metrics of the whole stream
// and match the reference implementation. Gauges in seconds and the baselines, which each
// partition learns for itself, cannot be summed, so they are skipped.
func TestPartitionsAddUp(t *testing.T) {
	for seed := range scaled[int64](5, 1) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			messages, users := reference.QuietStories(seed, 500)
			parts := [2][]reference.Message{}
			for i, m := range messages {
				for p := range parts {
					if len(users[i])%2 == p {
						parts[p] = append(parts[p], m)
					} else {
						parts[p] = append(parts[p], reference.Tick(m.Stored))
					}
				}
			}
			whole := applyDelayed(messages, 0)
			want, sum := series(whole, whole.Clock()), map[string]float64{}
			for _, part := range parts {
				for id, v := range applyMessages(t, part, Defaults()) {
					sum[id] += v
				}
			}
			running := metricNames(isAgeGauge)
			for _, d := range BaselineMetrics {
				running = append(running, d.Name)
			}
			notAdded := func(id string, _ float64) bool { return hasAnyPrefix(id, running) }
			maps.DeleteFunc(want, notAdded)
			maps.DeleteFunc(sum, notAdded)
			require.Empty(t, reference.Differences(want, sum))
			expected := reference.ComputeMessages(messages, optionsOf(Defaults()))
			maps.DeleteFunc(expected, notAdded)
			compare(t, expected, sum)
		})
	}
}

// A module only receives the event kinds that it lists. If sending every event to every module
// changes a metric, one of those lists is incomplete.
func TestModulesListAllKindsThatTheyCount(t *testing.T) {
	for seed := range int64(4) {
		some, all := New(Defaults()), New(Defaults())
		for k := range all.byKind {
			all.byKind[k] = all.byKind[event.None]
		}
		d := event.NewDecoder(event.Config{})
		for _, m := range reference.Messages(reference.Stories(seed, 1000)) {
			var e event.Event
			var reject *event.Reject
			errors.As(d.Decode(m.Header, m.Payload, &e), &reject)
			some.Apply(m.Stored.UnixNano(), &e, reject)
			all.Apply(m.Stored.UnixNano(), &e, reject)
		}
		require.Equal(t, series(all, all.Clock()), series(some, some.Clock()), "seed %d", seed)
	}
}
