package recount

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// miscounted returns an exporter that has counted the whole stream with one mapping, and now has the right one. It also returns an
// exporter that has always had the right mapping.
func miscounted(t *testing.T, b *broker, wrongMapping string) (corrected, fresh *exporter) {
	dir := t.TempDir()
	b.serve(dir, withMapping(t, wrongMapping)).stop()
	return b.serve(dir, withMapping(t, rightMapping)), b.serve(t.TempDir(), withMapping(t, rightMapping))
}

func TestCorrectedMappingGivesTheDaysAndUsualValuesOfAFreshExporter(t *testing.T) {
	t.Parallel()
	for name, wrong := range testutil.SampleMap(2, map[string]string{
		"inverted field":  invertedMapping,
		"too many events": strings.Replace(rightMapping, `{type: "message.user"},`, `{type: "message.user"}, {type: "message.user"},`, 1),
		"rejected kind":   strings.Replace(rightMapping, `"rated"`, `"voted"`, 1),
	}) {
		t.Run(name, func(t *testing.T) {
			e, fresh := miscounted(t, startBroker(t, teamMessages(6, time.Minute)), wrong)
			require.Empty(t, matchingDays(fresh.days(), e.days()))
			counters := e.counters()
			result := e.recount(requested)
			require.Equal(t, Result{At: result.At, ReplacedDays: 6}, result)
			requireSameDays(t, fresh.days(), e.days())
			require.Equal(t, fresh.usualValues(), e.usualValues())
			require.Equal(t, counters, e.counters())
			require.Zero(t, e.Engine.Status().Recount.OtherMappingUntil)
		})
	}
}

func TestCorrectedUsersCountOnTheFinishedDays(t *testing.T) {
	t.Parallel()
	e, fresh := miscounted(t, startBroker(t, teamMessages(6, time.Minute)), strings.Replace(rightMapping, `user}`, `user: .chat}`, 1))
	e.recount(requested)
	require.Equal(t, daysFrom(0, 4), matchingDays(fresh.days(), e.days()), "the open day has the rolling counts of the known users")
}

func TestAutomaticRecountDoesNotGoBackBeforeAChangeOfTheInput(t *testing.T) {
	t.Parallel()
	e, _ := miscounted(t, startBroker(t, teamMessages(5, time.Minute)), invertedMapping)
	days := e.days()
	usual := e.usualValues()
	require.Zero(t, e.recount(automatic).ReplacedDays)
	requireSameDays(t, days, e.days())
	require.Equal(t, usual, e.usualValues())
	require.NotZero(t, e.Engine.Status().Recount.OtherMappingUntil)
}

func TestRecountCorrectsOnlyTheDaysThatTheStreamStillHas(t *testing.T) {
	t.Parallel()
	for name, c := range testutil.SampleMap(3, map[string]struct {
		surveyDelay time.Duration
		lose        func(*broker)
		corrected   []int
	}{
		"oldest messages":   {time.Minute, func(b *broker) { b.purge("", 2.5) }, daysFrom(6, 13)},
		"rare subject":      {time.Minute, func(b *broker) { b.purge("team.survey", 5.5) }, daysFrom(9, 13)},
		"one message":       {time.Minute, func(b *broker) { b.deleteOne(4.5) }, slices.Concat(daysFrom(0, 3), daysFrom(8, 13))},
		"newest message":    {time.Minute, func(b *broker) { b.deleteOne(13.9) }, daysFrom(0, 12)},
		"all messages":      {time.Minute, func(b *broker) { b.purge("", 14) }, nil},
		"chats of a survey": {6 * day, func(b *broker) { b.purge("", 2.5) }, daysFrom(10, 13)},
	}) {
		t.Run(name, func(t *testing.T) {
			b := startBroker(t, teamMessages(14, c.surveyDelay))
			e, fresh := miscounted(t, b, invertedMapping)
			stored := e.days()
			c.lose(b)
			result := e.recount(requested)

			kept := slices.DeleteFunc(daysFrom(0, 13), func(n int) bool { return slices.Contains(c.corrected, n) })
			require.Equal(t, c.corrected, matchingDays(fresh.days(), e.days()))
			require.Equal(t, kept, matchingDays(stored, e.days()))
			require.Equal(t, len(c.corrected), result.ReplacedDays)
			require.Equal(t, kept, keptDays(result))
			warnedUntil := time.Unix(0, e.Engine.Status().Recount.OtherMappingUntil)
			require.WithinDuration(t, dayNumber(float64(kept[len(kept)-1]+1)), warnedUntil, time.Hour)
		})
	}
}

func TestUsualValuesLearnNothingFromIncompleteDays(t *testing.T) {
	t.Parallel()
	for _, kind := range []bool{automatic, requested} {
		b := startBroker(t, teamMessages(10, time.Minute))
		e := b.serve(t.TempDir(), withMapping(t, rightMapping))
		days := e.days()
		usual := e.usualValues()
		b.purge("team.desk", 5)
		e.recount(kind)
		requireSameDays(t, days, e.days())
		require.Equal(t, usual, e.usualValues())
	}
}

func TestAddedSubjectHidesNoLossAndCountsOnlyOnRequest(t *testing.T) {
	t.Parallel()
	b := startBroker(t, teamMessages(10, time.Minute))
	dir := t.TempDir()
	cfg := withMapping(t, rightMapping)
	b.serve(dir, cfg, "team.bot", "team.survey").stop()
	e := b.serve(dir, cfg, "team.>")
	fresh := b.serve(t.TempDir(), cfg, "team.>")
	stored := e.days()
	b.purge("team.survey", 2.5)

	require.Zero(t, e.recount(automatic).ReplacedDays)
	e.recount(requested)
	require.Equal(t, daysFrom(0, 5), matchingDays(stored, e.days()))
	require.Equal(t, daysFrom(6, 9), matchingDays(fresh.days(), e.days()))
}

func TestDaysThatTheMappingCannotReadAreKept(t *testing.T) {
	t.Parallel()
	for name, other := range map[string]string{
		"everything rejected": `error("unknown format")`,
		"everything ignored":  `empty`,
		"rare kind rejected":  strings.Replace(rightMapping, `"rated"`, `"voted"`, 1),
	} {
		t.Run(name, func(t *testing.T) {
			b := startBroker(t, teamMessages(3, time.Minute))
			dir := t.TempDir()
			b.serve(dir, withMapping(t, rightMapping)).stop()
			e := b.serve(dir, withMapping(t, other))
			days := e.days()
			usual := e.usualValues()
			for _, kind := range []bool{requested, automatic} {
				require.True(t, e.recount(kind).KeptBaselines)
				requireSameDays(t, days, e.days())
				require.Equal(t, usual, e.usualValues())
			}
		})
	}
}

func simulatedMessages(days float64) (list []embedded.Message) {
	for at, e := range simulate.New(simulate.Config{Seed: 3, Start: firstDay, ChatsPerHour: 3}).Until(dayNumber(days)) {
		list = append(list, embedded.Message{Subject: simulate.Subject(e.Bot, e.Channel), Stored: at, Data: e.AppendJSON(nil, "")})
	}
	return list
}

func TestRecountWithTheSameRulesChangesNothing(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	cfg := config.Defaults()
	cfg.KPIs.MaxTopics = 3
	cfg.KPIs.MaxClicks = 2
	cfg.KPIs.MaxChannels = 3
	b := startBroker(t, simulatedMessages(20))
	e := b.serve(t.TempDir(), cfg)
	days := e.days()
	usual := e.usualValues()
	requireUnchanged := func(result Result, replaced int) {
		t.Helper()
		require.Equal(t, replaced, result.ReplacedDays)
		requireSameDays(t, days, e.days())
		require.Equal(t, usual, e.usualValues())
	}
	requireUnchanged(e.recount(automatic), 20)
	requireUnchanged(e.recount(requested), 20)
	result, err := (&job{Recounter: e.Recounter, keepsUsers: true}).run(t.Context())
	require.NoError(t, err)
	requireUnchanged(result, 20)
	b.purge("", 8.3)
	requireUnchanged(e.recount(automatic), 8)
	requireUnchanged(e.recount(requested), 8)
}

func TestTestEventsOfEarlierDaysStayCounted(t *testing.T) {
	t.Parallel()
	var messages []embedded.Message
	for i := range 5 {
		e := event.New(event.MessageUser, "/shop", fmt.Sprint(i), dayNumber(float64(i)+0.5))
		e.Bot, e.Channel, e.Chat, e.User = "shop", "web", e.ID, e.ID
		e.Env = []string{"test", ""}[i%2]
		messages = append(messages, embedded.Message{Subject: "bot.events.shop.web", Stored: time.Unix(0, e.Time), Data: e.AppendJSON(nil, "")})
	}
	b := startBroker(t, append(messages, messages[4]))
	dir := t.TempDir()
	cfg := config.Defaults()
	cfg.KPIs.IncludeTest = true
	b.serve(dir, cfg).stop()
	e := b.serve(dir, config.Defaults())
	days := e.days()
	e.recount(automatic)
	requireSameDays(t, days, e.days())
}

func TestDeletedDaysDoNotComeBack(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	b := startBroker(t, teamMessages(8, time.Minute))
	b.serve(dir, withMapping(t, rightMapping)).stop()
	e := b.serve(dir, withMapping(t, rightMapping))
	_, err := e.Engine.BeginRecount() // ends the writing of days
	require.NoError(t, err)
	files, err := e.Store.History()
	require.NoError(t, err)
	require.NoError(t, os.Remove(storage.HistoryPath(dir, files[0].Label)))
	require.NoError(t, os.Remove(storage.HistoryPath(dir, files[2].Label)))
	days := e.days()
	require.Equal(t, 2, e.recount(requested).ReplacedDays)
	requireSameDays(t, days, e.days())
}

func TestRestoredBackupUndoesARecount(t *testing.T) {
	t.Parallel()
	wrong := strings.Replace(rightMapping, `{type: "message.user"},`, `{type: "message.user"}, {type: "message.user"},`, 1)
	wrong = strings.Replace(wrong, `user}`, `user: "same"}`, 1)
	messages := teamMessages(6, time.Minute)
	dir := t.TempDir()
	startBroker(t, before(messages, 3.5)).serve(dir, withMapping(t, rightMapping)).stop()
	var backup bytes.Buffer
	_, err := storage.Backup(dir, &backup, func(err error) { t.Error(err) })
	require.NoError(t, err)

	b := startBroker(t, messages)
	e := b.serve(dir, withMapping(t, wrong))
	require.Equal(t, 6, e.recount(requested).ReplacedDays)
	e.stop()

	_, err = storage.Restore(dir, "backup", &backup, func(err error) { t.Error(err) })
	require.NoError(t, err)
	b.serve(dir, withMapping(t, rightMapping)).stop()
	requireSameDays(t, b.serve(t.TempDir(), withMapping(t, rightMapping)).days(), b.serve(dir, withMapping(t, rightMapping)).days())
}

func TestRecountIsRepeatedOnceWhenTheOpenChatsHaveClosed(t *testing.T) {
	t.Parallel()
	messages := teamMessages(7, time.Minute)
	wrong := strings.Replace(rightMapping, "(.understood | not)", "true", 1)
	dir := t.TempDir()
	b := startBroker(t, before(messages, 4.55))
	b.serve(dir, withMapping(t, wrong)).stop()
	e := b.serve(dir, withMapping(t, rightMapping))
	e.recount(requested)
	require.False(t, e.Engine.Status().RecountIsDue())
	warnings := e.Engine.Status().Recount.Warnings(dayNumber(4), dayNumber(5), time.UTC)
	require.Len(t, warnings, 1)
	require.Contains(t, warnings[0], "The exporter corrects their outcomes on "+dayNumber(5).Format(time.DateOnly)+" 14:01 UTC")
	e.stop()

	b = startBroker(t, messages)
	e = b.serve(dir, withMapping(t, rightMapping))
	fresh := b.serve(t.TempDir(), withMapping(t, rightMapping))
	require.NotContains(t, matchingDays(fresh.days(), e.days()), 4, "an open chat has closed with its wrong fallback")
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { e.Run(ctx) })
	proctest.Until(t, "the recount is repeated", func() bool { return !e.Status().Result.At.IsZero() }, func() string { return fmt.Sprint(e.Status()) })
	cancel()
	running.Wait()
	requireSameDays(t, fresh.days(), e.days())
	require.Equal(t, fresh.usualValues(), e.usualValues())
	require.Empty(t, e.Engine.Status().Recount.Warnings(dayNumber(0), dayNumber(7), time.UTC))
	require.Zero(t, e.Engine.Status().Recount.Due)
}
