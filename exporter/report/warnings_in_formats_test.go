package report

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
)

func TestEveryFormatHasEveryWarning(t *testing.T) {
	for want, change := range map[string]func(*HistorySource, *Options){
		"history starts on":                func(h *HistorySource, _ *Options) { h.Files = h.Files[3:] },
		"were shortened":                   func(_ *HistorySource, o *Options) { o.Period = PeriodOf(inDecember(11), inDecember(12), time.UTC) },
		"end of the period is missing":     func(h *HistorySource, _ *Options) { h.Files = h.Files[:3] },
		"totals for that time are too low": func(h *HistorySource, _ *Options) { h.Files = slices.Delete(h.Files, 2, 3) },
		"cannot be read":                   func(h *HistorySource, _ *Options) { h.Files[2] = history.InMemory(h.Files[2].Label, nil) },
		"From the <caller>":                func(h *HistorySource, _ *Options) { h.Warnings = []string{"From the <caller>."} },
		"only partition 1/2":               func(_ *HistorySource, o *Options) { o.Partition = partition.Partition{Index: 1, Count: 2} },
		"did not include 2d":               func(_ *HistorySource, o *Options) { o.Windows = []time.Duration{48 * time.Hour} },
		"was rounded":                      func(_ *HistorySource, o *Options) { o.Period = periodOf(t, "2026-12-09 09:10", "2026-12-09", pageNow) },
		"another time zone": func(_ *HistorySource, o *Options) {
			o.Period = PeriodOf(inDecember(9), inDecember(9), time.FixedZone("", 3600))
		},
	} {
		t.Run(want, func(t *testing.T) {
			h := decemberHistory()
			o := Options{Period: PeriodOf(inDecember(9), inDecember(10), time.UTC)}
			change(h, &o)
			r := mustMake(t, h, o)
			require.Contains(t, warningText(r), want)

			lines, err := csv.NewReader(strings.NewReader(render(t, r.CSV))).ReadAll()
			require.NoError(t, err)
			var rows []struct{ Warnings []string }
			require.NoError(t, json.Unmarshal([]byte(render(t, r.JSON)), &rows))
			assert.Equal(t, r.Warnings, rows[len(rows)-1].Warnings)
			for _, text := range r.Warnings {
				assert.Contains(t, lines, []string{"Warnings", "Warning: " + text, "count", "1", ""})
				assert.Equal(t, 1, strings.Count(render(t, r.Table), text), "in the table")
				assert.Equal(t, 1, strings.Count(html.UnescapeString(render(t, r.HTML)), text), "on the page")
			}
		})
	}
}

func TestCompleteReportHasNoWarnings(t *testing.T) {
	r := mustMake(t, decemberHistory(), Options{Period: PeriodOf(inDecember(10), inDecember(11), time.UTC)})
	for _, write := range []func(io.Writer) error{r.CSV, r.JSON, r.HTML} {
		assert.NotContains(t, render(t, write), "Warning")
	}
}

func TestMissingEndCountsAsMissingData(t *testing.T) {
	for _, from := range []string{"2026-12-08", "2026-12-11"} { // only the second period is shortened
		r := mustMake(t, decemberHistory(), Options{Period: periodOf(t, from, "2026-12-12", pageNow)})
		assert.Equal(t, "86400.0,", valueOf(t, r, "Time with missing data"), from)
	}
}

func TestReportWarnsIfManyEventsAreFromAnotherTime(t *testing.T) {
	for old, warns := range map[int]bool{2: false, 3: true} {
		events := &Events{Config: collectors.Defaults(), Run: func(_ context.Context, set *collectors.Set) (time.Time, error) {
			for i := range 100 {
				e := event.Event{Kind: event.MessageUser, ID: strconv.Itoa(i), Bot: "shop", Channel: "web", Chat: "c"}
				e.Time = inJune(1).UnixNano()
				e.HasTime = i < old
				set.Apply(inJune(20).UnixNano(), &e, nil)
			}
			return inJune(21), nil
		}}
		for _, source := range []Source{events, historyOf(t, events)} {
			text := warningText(makeReport(t, source, "2026-06-20", "2026-06-20", "UTC"))
			assert.Equal(t, warns, strings.Contains(text, fmt.Sprintf("(%d of 100 in this period)", old)), "%T: %s", source, text)
		}
	}
}

func TestReportWarnsAboutABriefLossOfMessages(t *testing.T) {
	cfg := collectors.Defaults()
	set := collectors.New(cfg)
	recorder := history.NewRecorder(set, time.UTC)
	set.AddLost(1000) // expired before the first start
	sendDaily(set, "shop", 1, 10)
	set.AddLost(7)
	sendMessage(set, inJune(10).Add(time.Minute), "shop", "late")
	assert.Empty(t, reportFromRecorder(t, recorder, cfg, "2026-06-01", "2026-06-09").Warnings)
	assert.Equal(t, []string{"Messages were removed from the stream before they were counted (7 in this period), so the totals can be too low."},
		reportFromRecorder(t, recorder, cfg, "2026-06-10", "2026-06-10").Warnings)
}
