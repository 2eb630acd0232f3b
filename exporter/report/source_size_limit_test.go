package report

import (
	"context"
	"io"
	"math"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// manyButtons returns the given number of days from 1 June 2026. Each bot has 500 buttons and 200 segments, which are all
// used within ten days.
func manyButtons(bots, days int) *Events {
	return &Events{Config: collectors.Defaults(), Run: func(ctx context.Context, set *collectors.Set) (time.Time, error) {
		for day := 0; day < days && ctx.Err() == nil; day++ {
			at := inJune(1 + day).UnixNano()
			for n := day * 50 * bots; n < (day+1)*50*bots; n++ {
				chat := strconv.Itoa(n)
				button := n / bots % 500
				for i, e := range []event.Event{
					{Kind: event.MessageUser, Segment: "segment " + strconv.Itoa(button%200)},
					{Kind: event.ElementClicked, Element: 1, Target: event.TargetOther, Title: "button " + strconv.Itoa(button)},
					{Kind: event.MessageBot},
					{Kind: event.ChatEnded},
				} {
					e.ID = chat + "/" + strconv.Itoa(i)
					e.Bot = "bot " + strconv.Itoa(n%bots)
					e.Channel = "web"
					e.Chat = chat
					e.User = strconv.Itoa(button)
					set.Apply(at, &e, nil)
				}
			}
		}
		return inJune(1 + days), ctx.Err()
	}}
}

func TestDailyReportExportsAllItemsButKeepsOnlyTheLargest(t *testing.T) {
	r := makeReport(t, manyButtons(2, 4), "2026-06-02", "2026-06-04", "UTC", "day", "bot")
	const botDays = 2 * 3
	require.Len(t, rowsOfKPI(r.rowsByKPI(), collectors.ClicksByElement.Name), maxListItems*botDays)
	require.Equal(t, 150*botDays, strings.Count(render(t, r.CSV), "destination: button "))
	require.Equal(t, 150*botDays, strings.Count(render(t, r.JSON), "destination: button "))
}

func TestTooLargeReportIsRefusedBeforeAllDataIsRead(t *testing.T) {
	events := manyButtons(10, 5)
	stored := historyOf(t, events)
	stored.Files[4].Read = func() ([]byte, error) {
		t.Error("the last day must not be read")
		return nil, io.EOF
	}
	run := events.Run
	events.Run = func(ctx context.Context, set *collectors.Set) (time.Time, error) {
		end, err := run(ctx, set)
		assert.ErrorIs(t, err, context.Canceled)
		return end, err
	}
	o := Options{Period: periodOf(t, "2023-06-01", "2026-06-05", inJune(30)), By: []string{"day", "bot"}}
	for _, source := range []Source{events, stored} {
		_, err := Make(t.Context(), source, o)
		require.ErrorIs(t, err, ErrTooLarge, "%T", source)
	}
}

func TestAMonthIsNeverTooLarge(t *testing.T) {
	for days, want := range map[int]error{31: nil, 32: ErrTooLarge} {
		q := &Query{KPIs: []collectors.KPI{collectors.Chats}, Spans: make([]timetext.TimeRange, 2*days)}
		require.ErrorIs(t, q.CheckSize(func(int) int { return 1_000_000 }), want, "%d days", days)
	}
}

func TestGOMEMLIMITOnlyRaisesTheSizeLimit(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	const days = 1024
	q := &Query{KPIs: []collectors.KPI{collectors.Chats}, Spans: make([]timetext.TimeRange, 2*days)}
	for limit, largest := range map[int64]int{math.MaxInt64: 1191, 920 << 20: 1191, 4 << 30: 4766} {
		debug.SetMemoryLimit(limit)
		require.NoError(t, q.CheckSize(func(int) int { return largest }), limit)
		require.ErrorContains(t, q.CheckSize(func(int) int { return largest + 1 }), "set GOMEMLIMIT higher", limit)
	}
}

// BenchmarkDailyReport exports a month by day and bot for 40 bots.
func BenchmarkDailyReport(b *testing.B) {
	stored := historyOf(b, manyButtons(40, 92))
	o := Options{Period: periodOf(b, "2026-08", "2026-08", inJune(100)), By: []string{"day", "bot"}}
	var r *Report
	for b.Loop() {
		r = mustMake(b, stored, o)
		require.NoError(b, r.CSV(io.Discard))
	}
	stored.Files = nil
	runtime.GC()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	b.ReportMetric(float64(memory.HeapAlloc)/(1<<20), "live-MiB")
	runtime.KeepAlive(r)
}
