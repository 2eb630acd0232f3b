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
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// foldQuiet folds messages of which some are ticks.
func foldQuiet(messages []reference.Message, late time.Duration) *Set {
	s, d := New(Defaults()), event.NewDecoder(event.Config{})
	for _, m := range messages {
		var e event.Event
		var reject *event.Reject
		errors.As(d.Decode(m.Header, m.Payload, &e), &reject)
		s.Fold(m.Stored.Add(late).UnixNano(), &e, reject)
	}
	return s
}

// families returns the beginnings of the ids of the series of some metrics.
func families(is func(*metric.Def) bool) (names []string) {
	for _, d := range catalogue() {
		if is(d) {
			names = append(names, d.Name)
		}
	}
	return names
}

// isDurationNow reports whether a metric is a gauge of a time that runs on, as the age of something is. Its parts do
// not add up: the largest is that of the whole.
func isDurationNow(d *metric.Def) bool {
	return d.Type == metric.TypeGauge && strings.HasSuffix(d.Name, "_seconds")
}

// goesByArrival reports whether a metric goes by the time of arrival.
func goesByArrival(d *metric.Def) bool {
	return isDurationNow(d) || d == UserMessages || d == EventDelay || d == ClockDoubted || d == LLMMonthCost
}

func of(id string, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return strings.HasPrefix(id, name) })
}

// TestLateDelivery: when everything is stored later by a constant, nothing else changes but what goes by arrival.
func TestLateDelivery(t *testing.T) {
	rolling, arriving := families(isWindowed), families(goesByArrival)
	for seed := range int64(8) {
		messages, _ := reference.QuietStories(seed, 500)
		punctual := foldQuiet(messages, 0)
		for _, late := range []time.Duration{time.Second, 65 * time.Minute, 24 * time.Hour} {
			t.Run(fmt.Sprintf("%d, %s", seed, late), func(t *testing.T) {
				delayed := foldQuiet(messages, late)
				want, have := series(punctual, punctual.Clock()), series(delayed, delayed.Clock())
				later := series(punctual, delayed.Clock())
				for id := range want {
					switch {
					case of(id, rolling):
						want[id] = later[id]
					case of(id, arriving):
						delete(want, id)
						delete(have, id)
					}
				}
				require.Empty(t, reference.Differences(want, have))
			})
		}
	}
}

// TestReadingAhead: at a later time, gauges read what they would read if a tick had moved the clock there.
func TestReadingAhead(t *testing.T) {
	gauges := families(func(d *metric.Def) bool { return d.Type == metric.TypeGauge })
	read := func(s *Set, now int64) map[string]float64 {
		all := series(s, now)
		maps.DeleteFunc(all, func(id string, _ float64) bool { return !of(id, gauges) })
		return all
	}
	lead := []time.Duration{time.Second, 25 * time.Minute, 90 * time.Minute, 5 * time.Hour, 23 * time.Hour}
	for seed := range int64(3) {
		f := newFolder(Defaults())
		for i, line := range lines(reference.Stories(seed, 500)) {
			if f.fold(line); i%40 != 39 {
				continue
			}
			now, ticked := f.set.Clock()+int64(lead[i/40%len(lead)]), f.reopened(t).set
			ticked.Fold(now, &event.Event{}, nil)
			require.Equal(t, now, ticked.Clock())
			require.Empty(t, reference.Differences(read(ticked, now), read(f.set, now)))
		}
	}
}

// TestBurstChangesNothing: chats that come whole in one burst after an outage give the same chats, users, waits and ratings. Which
// chat of a user closed last may change.
func TestBurstChangesNothing(t *testing.T) {
	arriving := families(func(d *metric.Def) bool { return isWindowed(d) || goesByArrival(d) || d == ChatsRecontacted })
	for seed := range int64(6) {
		onTime, _ := reference.QuietStories(seed, 300)
		first, last := onTime[0].Stored, onTime[0].Stored.Add(20*time.Hour)
		onTime = slices.DeleteFunc(onTime, func(m reference.Message) bool { return m.Stored.After(last) })
		burst := slices.Clone(onTime)
		for i := range burst {
			burst[i].Stored = first.Add(21 * time.Hour)
		}
		// Two ticks, as one alone would be doubted. Who waits longer than its timeout has then closed in both.
		end := reference.Tick(last.Add(48 * time.Hour))
		want, have := foldQuiet(append(onTime, end, end), 0), foldQuiet(append(burst, end, end), 0)
		different := slices.DeleteFunc(reference.Differences(series(want, want.Clock()), series(have, have.Clock())),
			func(line string) bool { return of(line, arriving) })
		require.Empty(t, different, "seed %d", seed)
	}
}

// TestPartitionsAddUp: two partitions by person, which restart now and then, add up to the whole, families of distinct users too. So says
// the reference.
func TestPartitionsAddUp(t *testing.T) {
	for seed := range int64(5) {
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
			whole := foldQuiet(messages, 0)
			want, sum := series(whole, whole.Clock()), map[string]float64{}
			for _, part := range parts {
				for id, v := range foldMessages(t, part, Defaults()) {
					sum[id] += v
				}
			}
			running := families(isDurationNow)
			notAdded := func(id string, _ float64) bool { return of(id, running) }
			maps.DeleteFunc(want, notAdded)
			maps.DeleteFunc(sum, notAdded)
			require.Empty(t, reference.Differences(want, sum))
			ruled := reference.FoldMessages(messages, optionsOf(Defaults()))
			maps.DeleteFunc(ruled, notAdded)
			compare(t, ruled, sum)
		})
	}
}

// TestKinds: no module would count anything of the kinds of events that it leaves out.
func TestKinds(t *testing.T) {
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
			some.Fold(m.Stored.UnixNano(), &e, reject)
			all.Fold(m.Stored.UnixNano(), &e, reject)
		}
		require.Equal(t, series(all, all.Clock()), series(some, some.Clock()))
	}
}
