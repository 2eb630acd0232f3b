package report

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// decemberHistory returns a history with a message every six hours from 7 to 11 December. The last file is 11 December.
func decemberHistory() *HistorySource { return decemberHistoryUntil(12) }

func decemberHistoryUntil(end float64) *HistorySource {
	cfg := collectors.Defaults()
	set := collectors.New(cfg)
	recorder := history.NewRecorder(set, time.UTC)
	for day := 7.125; day < end; day += 0.25 {
		sendMessage(set, inDecember(day), "shop", fmt.Sprint(day))
	}
	// Without a handover, reports would search all days for one.
	handover := event.Event{Kind: event.HandoverRequested, ID: "h", Bot: "shop", Channel: "web", Chat: "h", Via: event.ViaTicket}
	set.Apply(set.Clock(), &handover, nil)
	return &HistorySource{Files: recorder.Unstored(inDecember(end).UnixNano()), Settings: cfg.Session}
}

func TestHistoryKnowsItsExtent(t *testing.T) {
	h := HistorySource{Files: []history.File{{Label: history.Label{Range: streamRange(decemberRange(8, 9))}}}}
	assert.True(t, h.Reaches(inDecember(9)))
	assert.False(t, h.Reaches(inDecember(9).Add(1)))
	startsAt := func(from time.Time) stream.Extent { return stream.Extent{From: from, Messages: 1} }
	assert.True(t, h.IsInStream(inDecember(7), startsAt(inDecember(8).Add(time.Second))))
	assert.False(t, h.IsInStream(inDecember(7), startsAt(inDecember(8).Add(time.Second+1))))
	assert.True(t, h.IsInStream(inDecember(9), startsAt(inDecember(20))))
	assert.True(t, h.IsInStream(inDecember(8.75), startsAt(inDecember(8.5))))
	assert.False(t, h.IsInStream(inDecember(7), stream.Extent{}), "an empty stream")
}

func TestOnlyTimesThatNobodyChoseTolerateRounding(t *testing.T) {
	for flags, want := range map[[2]string]bool{
		{"375m", ""}: true, {"374m", ""}: false, {"2d", "now"}: true, {"2d", "now+1h"}: true, {"2d", "1d"}: false, {"2d", "10:07"}: false,
		{"01:15", ""}: true, {"01:16", ""}: false, {"01:15", "01:30"}: true, {"01:15", "09:31"}: false, {"01:16", "09:30"}: false,
	} {
		assert.Equal(t, want, periodOf(t, flags[0], flags[1], pageNow.Add(7*time.Minute)).toleratesRounding(), flags)
	}
	assert.True(t, periodOf(t, "today", "", inDecember(7.01)).toleratesRounding())
}

func TestUnreadableFileAtEitherEndIsAGap(t *testing.T) {
	h := decemberHistory()
	h.Warnings = []string{"From the caller."}
	unreadable := func() ([]byte, error) { return nil, io.ErrUnexpectedEOF }
	want := []string{"The exporter's history starts on 7 December 2026, 02:59. " + partialPeriod,
		"The data from 7 December 2026, 02:59 to 8 December 2026, 00:00 and from 11 December 2026, 00:00 to " +
			"12 December 2026, 00:00 is missing, so the totals for that time are too low.", "From the caller."}
	for _, i := range []int{0, 4} {
		h.Files[i].Read = unreadable
		want = append(want, "The history file "+h.Files[i].Name()+" cannot be read. For the reason, run bot-exporter checkpoint verify.")
	}
	o := Options{Period: PeriodOf(inDecember(7), inDecember(11), time.UTC)}
	r := mustMake(t, h, o)
	assert.Equal(t, want, r.Warnings)
	assert.Equal(t, want[0]+" It has no comparison with the previous period.", r.page(nil).Subtitle)
	assert.Equal(t, want[1:], r.page(nil).Warnings)
	assert.Equal(t, "12,", valueOf(t, r, "Messages"))
	for _, files := range [][]history.File{nil, h.Files[:1]} {
		_, err := Make(t.Context(), &HistorySource{Files: files}, o)
		assert.ErrorIs(t, err, ErrNoEvents)
	}
}

func TestHistoryReadsTheDaysThatCanAffectThePeriod(t *testing.T) {
	const day = 24 * time.Hour
	h := decemberHistoryUntil(22)
	var read []int
	for i, f := range h.Files {
		h.Files[i].Read = func() ([]byte, error) {
			read = append(read, 7+i)
			return f.Read()
		}
	}
	for _, c := range []struct {
		settings session.Config
		want     []int
	}{
		{session.Config{}, []int{8, 9, 10, 11, 12, 13, 14, 15, 21}}, // a missed request can be accepted for a week
		{session.Config{IdleTimeout: day}, []int{8, 9, 10, 11, 12, 13, 14, 15, 16, 21}},
		{session.Config{FeedbackWindow: 8 * day, MaxPast: day / 2}, []int{8, 9, 10, 11, 12, 13, 14, 15, 16, 21}},
		{session.Config{RecontactWindow: 8 * day, MaxPast: day}, []int{8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 21}},
	} {
		read = nil
		h.Settings = c.settings
		r := makeCharted(t, h, Options{Period: periodOf(t, "2026-12-08 12:00", "2026-12-08 14:00", pageNow)})
		assert.Equal(t, c.want, read)
		assert.Equal(t, quarterHour, r.chartStep, "the history has no steps of five minutes")
	}
}

func TestSourcesReturnTheirErrors(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	failing := func(err error) Source {
		return &Events{Config: collectors.Defaults(), Run: func(context.Context, *collectors.Set) (time.Time, error) { return pageNow, err }}
	}
	for want, source := range map[error]Source{context.Canceled: decemberHistory(), io.EOF: failing(io.EOF), ErrNoEvents: failing(nil)} {
		_, err := Make(ctx, source, Options{Period: weekReport(nil).Period})
		assert.ErrorIs(t, err, want)
	}
}

func weekReader() *historyReader {
	q := &Query{Period: decemberRange(14, 21), Summary: &Query{}, Releases: releaseCount(collectors.Catalog())}
	q.Events = eventsQuery(q.Period)
	return newHistoryReader(&HistorySource{}, q)
}

func TestHistoryWarnsOfTheRejectedEventsOfThePeriod(t *testing.T) {
	r := weekReader()
	name := collectors.EventsRejected.Name + strings.Repeat("\x00x", len(collectors.EventsRejected.Labels))
	for i, day := range []float64{13, 14, 21} {
		r.advance(inDecember(day).UnixNano())
		for _, series := range []string{name, name + "\x00label of another release", "metric_of_another_release"} {
			*r.seriesNamed(series).value = history.Integer(int64(5 + i))
		}
	}
	r.result.Coverage = decemberRanges(1, 30)
	result, err := r.finish()
	require.NoError(t, err)
	require.Equal(t, []string{"Rejected events are missing from the report (1 in this period). " +
		"The exporter's status page shows why they were rejected."}, weekReport(result).collectWarnings())
}

func TestHistoryCollectsTheNotesOfItsDays(t *testing.T) {
	r := weekReader()
	r.start = inDecember(1).UnixNano()
	for _, s := range decemberRanges(15, 16, 16, 17, 21, 22) {
		r.addNotes(&history.Day{Label: history.Label{Range: streamRange(s)}, KnownSince: inDecember(3).UnixNano(),
			UsersSince: r.start + int64(history.Resolution), Releases: []history.Release{{Bot: "shop", At: s.From.UnixNano()}}})
	}
	assert.Equal(t, []Release{{"shop", inDecember(15)}, {"shop", inDecember(16)}}, r.result.Releases)
	assert.Equal(t, inDecember(3), r.result.expired.oldest.UTC())
	assert.Equal(t, streamRange(decemberRange(15, 17)), streamRange(*r.result.expired.filled))
	assert.Zero(t, r.result.usersForgotten, "the users have been known since the first step")
}

func TestOverlapIsDroppedExceptForLevels(t *testing.T) {
	for isLevel, changes := range map[bool]int{false: 1, true: 2} {
		r := historyReader{end: history.Step(5).Start(), series: []storedSeries{{isLevel: isLevel}}}
		points := []history.Point{{Step: 4}, {Step: 5}}
		day := history.Day{Changes: slices.Clone(points), Visits: slices.Clone(points), BadRatings: slices.Clone(points)}
		day.LateAcceptances = slices.Clone(points)
		r.dropOverlap(&day)
		assert.Equal(t, history.Day{Changes: points[2-changes:], Visits: points[1:], BadRatings: points[1:], LateAcceptances: points[1:]}, day)
	}
}

func TestDaysOfAnotherTimeZoneSplitTheFiles(t *testing.T) {
	p := PeriodOf(inDecember(8), inDecember(10), time.FixedZone("", 6*3600))
	r := mustMake(t, decemberHistory(), Options{Period: p, By: []string{"day"}})
	requireValues(t, r, map[string]string{"Messages|2026-12-08": "4", "Messages|2026-12-09": "4", "Messages|2026-12-10": "4"})
}

func TestDayFromACompleteStreamHasNoExpiredEvents(t *testing.T) {
	r := weekReader()
	r.addNotes(&history.Day{UsersSince: 1})
	require.Nil(t, r.result.expired)
}
