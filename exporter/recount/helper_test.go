package recount

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const (
	day        = 24 * time.Hour
	streamName = "EVENTS"
)

// firstDay is in the future, so that only messages move the clock.
var firstDay = time.Now().UTC().Truncate(day).Add(2 * day)

func dayNumber(n float64) time.Time { return firstDay.Add(time.Duration(n * float64(day))) }

// rightMapping reads the messages of teamMessages.
const rightMapping = `{chat} + if .event == "opened" then {type: "chat.started", bot: "shop", channel: "web", user}
  elif .event == "turn" then {type: "message.user"}, {type: "message.bot", fallback: (.understood | not)}
  elif .event == "escalated" then {type: "handover.requested"}
  elif .event == "joined" then {type: "handover.accepted"}
  elif .event == "rated" then {type: "csat.submitted", score}
  else error(.event) end`

var invertedMapping = strings.Replace(rightMapping, " | not", "", 1)

// teamMessages returns the messages of 48 chats a day. Every tenth chat is rated after the given delay.
func teamMessages(days int, surveyDelay time.Duration) (list []embedded.Message) {
	random := rand.New(rand.NewPCG(1, 2))
	for chat := range days * 48 {
		at := firstDay.Add(time.Duration(chat)*30*time.Minute + time.Minute)
		add := func(subject string, after time.Duration, event, fields string) {
			data := fmt.Appendf(nil, `{"event":%q,"chat":"c%d"%s}`, event, chat, fields)
			list = append(list, embedded.Message{Subject: "team." + subject, Stored: at.Add(after), Data: data})
		}
		add("bot", 0, "opened", fmt.Sprintf(`,"user":"u%d"`, random.IntN(300)))
		add("bot", time.Second, "turn", fmt.Sprintf(`,"understood":%t`, random.IntN(10) > 0))
		if chat%5 == 0 {
			add("bot", 2*time.Second, "escalated", "")
			add("desk", time.Minute, "joined", "")
		}
		if chat%10 == 1 {
			add("survey", surveyDelay, "rated", `,"score":4`)
		}
	}
	slices.SortStableFunc(list, func(a, b embedded.Message) int { return a.Stored.Compare(b.Stored) })
	return before(list, float64(days))
}

func before(messages []embedded.Message, n float64) []embedded.Message {
	return slices.DeleteFunc(slices.Clone(messages), func(m embedded.Message) bool { return !m.Stored.Before(dayNumber(n)) })
}

// broker is a NATS server with one stream.
type broker struct {
	t        *testing.T
	server   *embedded.Server
	js       nats.JetStreamContext
	messages []embedded.Message
}

func startBroker(t *testing.T, messages []embedded.Message) *broker {
	b := &broker{t: t, server: natstest.Embedded(t), messages: messages}
	settings := natsjs.StreamConfig{Name: streamName, Subjects: []string{"team.>", "bot.events.>"}}
	require.NoError(t, b.server.Restore(t.Context(), settings, slices.Values(messages)))
	var err error
	b.js, err = b.connect().JetStream(nats.MaxWait(proctest.Timeout))
	require.NoError(t, err)
	return b
}

func (b *broker) connect() *nats.Conn {
	nc, err := jetstream.Connect(b.t.Context(), jetstream.Config{Embedded: b.server})
	require.NoError(b.t, err)
	b.t.Cleanup(nc.Close)
	return nc
}

// purge removes the messages of the subject before a day.
func (b *broker) purge(subject string, n float64) {
	request := &nats.StreamPurgeRequest{Subject: subject, Sequence: uint64(len(before(b.messages, n)) + 1)}
	require.NoError(b.t, b.js.PurgeStream(streamName, request))
}

// deleteOne removes the first message after a time.
func (b *broker) deleteOne(n float64) {
	require.NoError(b.t, b.js.DeleteMsg(streamName, uint64(len(before(b.messages, n))+1)))
}

// exporter is a running engine with its Recounter, which does not run by itself.
type exporter struct {
	*Recounter
	t    *testing.T
	stop func()
}

func withMapping(t *testing.T, text string) config.Config {
	cfg := config.Defaults()
	var err error
	cfg.Mapping, err = mapping.Parse(text)
	require.NoError(t, err)
	return cfg
}

func (b *broker) serve(dir string, cfg config.Config, subjects ...string) *exporter {
	t := b.t
	store, err := storage.Open(storage.Config{Dir: dir})
	require.NoError(t, err)
	logged := &proctest.Output{}
	log := slog.New(slog.NewTextHandler(logged, nil))
	eng, err := engine.New(cfg, store, log)
	require.NoError(t, err)
	options := jetstream.Options{Stream: streamName, Subjects: subjects, MappingIsConfigured: cfg.Mapping != nil}
	source, err := jetstream.NewSource(b.connect(), options)
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { assert.NoError(t, eng.Run(ctx, source)) })
	e := &exporter{t: t, Recounter: &Recounter{Engine: eng, Store: store, Log: log, Ended: func() {}}}
	e.Input = func() *input.Events {
		in := input.Events{Config: eng.ConfiguredSettings(), NATS: jetstream.Config{Embedded: b.server}, Stream: options}
		return in.WithoutLog()
	}
	e.stop = sync.OnceFunc(func() {
		cancel()
		running.Wait()
		require.NoError(t, store.Close())
	})
	t.Cleanup(e.stop)
	proctest.Until(t, "the engine is live", func() bool { return eng.Status().Phase == engine.PhaseLive }, logged.String)
	return e
}

// Kinds of recounts.
const (
	automatic = false
	requested = true
)

func (e *exporter) recount(isRequested bool) Result {
	e.t.Helper()
	require.NoError(e.t, e.attempt(e.t.Context(), isRequested))
	return e.Status().Result
}

// dayCounts holds every number of one day of the history, by step.
type dayCounts map[string]float64

// days returns the history by the number of the day.
func (e *exporter) days() map[int]dayCounts {
	unstored, _ := e.Engine.UnstoredHistory(time.Unix(0, 0))
	stored, err := e.Store.History()
	require.NoError(e.t, err)
	days := map[int]dayCounts{}
	for _, f := range history.Select(history.Join(stored, unstored)) {
		d, err := new(history.Decoder).Decode(f, true)
		require.NoError(e.t, err)
		n := int(time.Unix(0, f.To-1).Sub(firstDay) / day)
		if days[n] == nil {
			days[n] = dayCounts{}
		}
		days[n].add(d)
	}
	return days
}

func (c dayCounts) add(d *history.Day) {
	isLevel := map[string]bool{}
	for _, m := range collectors.Catalog() {
		for _, def := range m.Defs {
			isLevel[def.Name] = history.IsLevel(def)
		}
	}
	maps.DeleteFunc(c, func(key string, _ float64) bool { return strings.HasPrefix(key, "level") }) // each file starts from 0
	for _, p := range d.Changes {
		series, field := p.Series()
		name, labels := history.SplitSeries(d.Series[series])
		var change history.Value
		change[field] = p.N
		if isLevel[name] {
			c[fmt.Sprint("level ", name, labels)] += change.Number()
		} else {
			c[fmt.Sprint(name, labels, p.Step)] += change.Number()
			c[fmt.Sprint(name, "_count", labels, p.Step)] += float64(change.Count())
		}
	}
	for _, p := range d.Visits {
		group, date, previous := d.Visit(p)
		c[fmt.Sprint("visit", d.Groups[group], date, previous, p.Step)] += float64(p.N)
	}
	for _, p := range d.BadRatings {
		group, cameBack, at := d.BadRating(p)
		c[fmt.Sprint("bad rating", d.Groups[group], cameBack, at, p.Step)] += float64(p.N)
	}
}

// differences lists the numbers that differ by more than a rounding error.
func differences(want, have dayCounts) (list []string) {
	keys := maps.Clone(want)
	maps.Copy(keys, have)
	for key := range keys {
		if math.Abs(want[key]-have[key]) > 1e-6 {
			list = append(list, fmt.Sprintf("%s: want %v, have %v", key, want[key], have[key]))
		}
	}
	slices.Sort(list)
	return list
}

// matchingDays returns the numbers of the days that are equal in both histories.
func matchingDays(a, b map[int]dayCounts) (numbers []int) {
	for _, n := range slices.Sorted(maps.Keys(a)) {
		if differences(a[n], b[n]) == nil {
			numbers = append(numbers, n)
		}
	}
	return numbers
}

func requireSameDays(t *testing.T, want, have map[int]dayCounts) {
	t.Helper()
	require.Len(t, have, len(want))
	for n := range want {
		list := differences(want[n], have[n])
		require.Empty(t, list[:min(len(list), 10)], "day %d", n)
	}
}

func daysFrom(first, last int) (numbers []int) {
	for n := first; n <= last; n++ {
		numbers = append(numbers, n)
	}
	return numbers
}

func keptDays(result Result) (numbers []int) {
	first := session.DateOf(firstDay)
	for _, run := range result.Kept {
		numbers = append(numbers, daysFrom(int(run.First-first), int(run.Last-first))...)
	}
	return slices.Compact(numbers)
}

// values returns the series of the metrics that the function selects.
func (e *exporter) values(selects func(*metric.Def) bool) map[string]float64 {
	values := map[string]float64{}
	e.Engine.Read(func(set *collectors.Set) {
		for _, f := range set.Families() {
			if scalars, ok := f.(metric.Scalars); ok && selects(f.Def()) {
				for i, v := range scalars.Read(nil, set.Clock()) {
					values[fmt.Sprint(f.Def().Name, f.Labels(nil, i))] = v
				}
			}
		}
	})
	return values
}

func (e *exporter) counters() map[string]float64 {
	values := e.values(func(d *metric.Def) bool { return d.Type == metric.TypeCounter })
	maps.DeleteFunc(values, func(_ string, v float64) bool { return v == 0 })
	return values
}

func (e *exporter) usualValues() map[string]float64 {
	values := e.values(func(d *metric.Def) bool { return collectors.IsBaseline(d) && d.Type == metric.TypeGauge })
	require.NotEmpty(e.t, values)
	return values
}
