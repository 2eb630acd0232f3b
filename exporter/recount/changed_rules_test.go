package recount

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// total adds up a metric over all days of the history.
func (e *exporter) total(metric string) (sum float64) {
	for _, counts := range e.days() {
		for key, n := range counts {
			if strings.HasPrefix(key, metric+"[") {
				sum += n
			}
		}
	}
	return sum
}

// afterChange counts the messages with one configuration up to a day, and starts an exporter with another.
func afterChange(t *testing.T, s script, n float64, old, next config.Config) (*broker, *exporter, string) {
	dir := t.TempDir()
	b := startBroker(t, before(s.sorted(), n))
	b.serve(dir, old).stop()
	return b, b.serve(dir, next), dir
}

func TestAnswerToARequestFromBeforeAChangeIsRecounted(t *testing.T) {
	t.Parallel()
	s := dailyChats(12)
	s.add(0.6, "weekend", "message.user", "")
	s.add(0.61, "weekend", "handover.requested", "")
	s.add(5.4, "weekend", "message.operator", "")
	s.add(5.41, "weekend", "message.user", "")
	right := withMapping(t, ".")
	_, e, dir := afterChange(t, s, 2, withMapping(t, `select(.type != "handover.requested")`), withMapping(t, "."))
	e.recount(requested)
	var repeatedOn []int
	var b *broker
	for n := 3; n <= 12; n++ {
		e.stop()
		b = startBroker(t, before(s.sorted(), float64(n)))
		e = b.serve(dir, right)
		if e.Engine.Status().RecountIsDue() {
			e.recount(automatic)
			repeatedOn = append(repeatedOn, n)
		}
	}
	fresh := b.serve(t.TempDir(), right)
	require.Equal(t, daysFrom(0, 6), matchingDays(fresh.days(), e.days()), "later days have the rolling counts of the known users")
	require.Equal(t, 1.0, e.total("bot_handover_late_total"))
	require.Equal(t, []int{4, 6, 8}, repeatedOn)
}

func TestChatsCountOnceAcrossAChangeOfTheirTimeout(t *testing.T) {
	t.Parallel()
	const chats = 16
	var s script
	for n := range chats {
		s.add(float64(n)+0.5, fmt.Sprint("idle-", n), "message.user", "")
		s.add(float64(n)+0.51, fmt.Sprint("idle-", n), "message.bot", "")
	}
	s.add(21, "last", "message.user", "")
	withTimeout := func(channel string, timeout time.Duration) config.Config {
		cfg := withMapping(t, ".")
		cfg.KPIs.Session.IdleTimeouts[channel] = timeout
		return cfg
	}
	for name, c := range testutil.SampleMap(1, map[string]struct {
		old, next       config.Config
		expired         float64
		first, repeated []int // the days that are kept
	}{
		"longer":          {withTimeout("whatsapp", day), withTimeout("whatsapp", 3*day), 2, daysFrom(0, 13), daysFrom(0, 16)},
		"shorter":         {withTimeout("whatsapp", 3*day), withTimeout("whatsapp", day), 2, daysFrom(0, 13), daysFrom(0, 14)},
		"complete stream": {withTimeout("whatsapp", day), withTimeout("whatsapp", 3*day), 0, nil, nil},
		"unused channel":  {withTimeout("email", day), withTimeout("email", 3*day), 2, daysFrom(0, 5), daysFrom(0, 5)},
	}) {
		t.Run(name, func(t *testing.T) {
			b, e, dir := afterChange(t, s, 14, c.old, c.next)
			expire := func(b *broker) {
				if c.expired > 0 {
					b.purge("", c.expired)
				}
			}
			expire(b)
			first := e.recount(automatic)
			e.stop()
			b = startBroker(t, s.sorted())
			e = b.serve(dir, c.next)
			expire(b)
			repeated := e.recount(automatic)
			require.EqualValues(t, chats, e.total(collectors.ChatsOutcome.Name))
			require.Equal(t, c.first, keptDays(first))
			require.Equal(t, c.repeated, keptDays(repeated))

			require.Subset(t, daysFrom(0, 8), keptDays(e.recount(requested)), "a user can ask for the new timeout")
			require.Zero(t, e.Engine.Status().Recount.TimeoutsChanged)
		})
	}
}
