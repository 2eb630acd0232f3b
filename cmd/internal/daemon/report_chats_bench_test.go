package daemon

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
	"github.com/bot-exporter/bot-exporter/exporter/web/reportpage"
)

// downloadsOfDays returns the downloads from a stream with 1,440 chats a day, of which a third are on a messenger and last two days.
func downloadsOfDays(b *testing.B, days int) chatDownloads {
	var events strings.Builder
	for minute := range days * 1440 {
		at := today.AddDate(0, 0, -days).Add(time.Duration(minute) * time.Minute)
		if minute%3 != 0 {
			topic := fmt.Sprintf(`,"topic":"t%d"`, minute%5)
			fallback := fmt.Sprintf(`,"fallback":%t`, minute%10 == 0)
			events.WriteString(analysistest.TurnLines(at, fmt.Sprint("/b shop web c", minute), topic, fallback))
			continue
		}
		for turn := range 4 {
			sender := fmt.Sprint("/b shop sms c", minute-turn*900)
			events.WriteString(analysistest.TurnLines(at.Add(time.Duration(turn)*5*time.Second), sender, "", ""))
		}
	}
	d := parseDaemon(b, "--nats.url="+analysistest.ServeEvents(b, events.String()).URL(), "--storage.path="+b.TempDir())
	eng, _ := d.newEngine(b)
	return chatDownloads{streamReader: d.newStreamReader(eng)}
}

// BenchmarkDownloadOfADay reports how much longer a download takes from a stream of 100 days than from one of 10.
func BenchmarkDownloadOfADay(b *testing.B) {
	short, long := downloadsOfDays(b, 10), downloadsOfDays(b, 100)
	timeOf := func(downloads chatDownloads, daysAgo int) float64 {
		day := timetext.TimeRange{From: today.AddDate(0, 0, -daysAgo), To: today.AddDate(0, 0, 1-daysAgo)}
		start := time.Now()
		require.NoError(b, downloads.Write(b.Context(), io.Discard, report.Pair{}, day, reportpage.ChatSelection{}))
		return time.Since(start).Seconds()
	}
	for name, daysAgo := range map[string][2]int{"yesterday": {1, 1}, "a day in the middle": {5, 50}} {
		b.Run(name, func(b *testing.B) {
			var fromShort, fromLong float64
			for b.Loop() {
				fromShort += timeOf(short, daysAgo[0])
				fromLong += timeOf(long, daysAgo[1])
			}
			b.ReportMetric(fromLong/fromShort, "long/short")
		})
	}
}

func BenchmarkDownloadOfACause(b *testing.B) {
	cause := reportpage.ChatSelection{With: "topic t0", Failed: "fallback"}
	incident := timetext.TimeRange{From: today.Add(-3 * time.Hour), To: today}
	for _, days := range []int{1, 10, 100} {
		downloads := downloadsOfDays(b, days)
		b.Run(fmt.Sprint(days, " days"), func(b *testing.B) {
			for b.Loop() {
				require.NoError(b, downloads.Write(b.Context(), io.Discard, report.Pair{Bot: "shop", Channel: "web"}, incident, cause))
			}
		})
	}
}
