package backfill

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
)

// salesHistory records a bot without chats, which has a sale at 08:01, 08:11 and 08:21. The steps
// are 5 minutes apart, and start at 08:00 or at from.
func salesHistory(t *testing.T, from time.Time) *Recording {
	t.Helper()
	set := collectors.New(collectors.Defaults())
	when := Range{Step: 5 * time.Minute, From: from, Filter: func(d *metric.Def) bool { return d == collectors.CustomEvents }}
	recorder, _ := Record(t.Context(), set, when, 0, t.TempDir())
	t.Cleanup(recorder.Close)
	const sale = ` shop web - custom "event":"sale"` + "\n"
	scenario.Apply(t, set, "08:01:00"+sale+"08:11:00"+sale+"08:21:00"+sale)
	h, err := recorder.Finish(timeOfDay(t, "09:00:00"))
	require.NoError(t, err)
	return h
}

// salesDataDir is like writeDataDir. The series "sales{" stands for the counter of salesHistory, and
// "ready{" for the readiness metric.
func salesDataDir(t *testing.T, lines ...string) string {
	t.Helper()
	names := strings.NewReplacer("sales{", `bot_custom_events_total{bot="shop",channel="web",event="sale",`, "ready{", "bot_exporter_ready{")
	return writeDataDir(t, names.Replace(strings.Join(lines, "\n")), "block")
}

func TestTrafficThatAnotherTargetHasCountedIsRefused(t *testing.T) {
	const (
		rises    = " 08:10:00.5=1 08:15:00.5=2"
		ended    = " 08:30:00.5=1"
		current  = " 12:00:00.5=1"
		ownReady = `ready{job="bots",instance="a"}` + current
	)
	for _, c := range []struct {
		name, target string
		stored       []string
		conflict     string // labels that the error names
	}{
		{"renamed job", "", []string{`sales{job="old"}` + rises, `ready{job="old"}` + ended, ownReady}, `{job="old"}`},
		{"backfill under another job", "", []string{`sales{job="old"} 08:10:00=1 08:15:00=2`, `ready{job="old"} 08:30:00=1`}, `{job="old"}`},
		{"mistyped job", "", []string{`sales{job="bot"}` + rises, `ready{job="bot"}` + current}, `{job="bot"}`},
		{"mistyped instance", "", []string{`sales{job="bots",instance="b"}` + rises, `ready{job="bots",instance="b"}` + current},
			`{instance="b", job="bots"}`},
		{"earlier instance", "", []string{`sales{job="bots",instance="b"}` + rises, `ready{job="bots",instance="b"}` + ended, ownReady},
			`{instance="b", job="bots"}`},
		{"same partition of another job", "job=bots,partition=0", []string{`sales{job="old",partition="0"}` + rises}, `{job="old", partition="0"}`},

		{"other partition", "job=bots,partition=0", []string{`sales{job="bots",partition="1"}` + rises, `ready{job="bots",partition="1"}` + current}, ""},
		{"scraped replica", "", []string{`sales{job="bots",instance="b"}` + rises, `ready{job="bots",instance="b"}` + current, ownReady}, ""},
		{"backfilled replica", "", []string{`sales{job="bots",instance="b"} 08:10:00=1 08:15:00=2`, `ready{job="bots",instance="b"} 08:30:00=1`}, ""},
		{"staging installation", "", []string{`sales{job="staging"}` + rises, `ready{job="staging"}` + current, ownReady}, ""},
		{"other bot", "", []string{`sales{job="old",bot="bank"}` + rises}, ""},
		{"other channel", "", []string{`sales{job="old",channel="sms"}` + rises}, ""},
		{"old job that no longer gets events", "", []string{`sales{job="old"} 07:59:00.5=8 08:02:00.5=9 08:10:00.5=9 08:20:00.5=9`}, ""},
		{"job that starts after the period", "", []string{`sales{job="new"} 08:25:00.5=1 08:35:00.5=2`}, ""},
		{"deleted job", "", []string{`sales{job="old"}` + rises + " 08:10:00.5=deleted 08:15:00.5=deleted"}, ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			target, err := ParseLabels(nil, []string{cmp.Or(c.target, "job=bots,instance=a")}, nil)
			require.NoError(t, err)
			_, err = salesHistory(t, time.Time{}).Reconcile(t.Context(), salesDataDir(t, c.stored...), target, timeOfDay(t, "08:30:00"), false)
			if c.conflict == "" {
				require.NoError(t, err)
				return
			}
			require.ErrorContains(t, err, `cannot backfill bot "shop" on channel "web": Prometheus already counts it under the labels `+
				c.conflict+" at 2026-03-02T08:15:00Z")
		})
	}
}

func TestBackfillMustContinueOlderSamples(t *testing.T) {
	const refused = `cannot backfill {job="bots"}: Prometheus has samples from before the first event, and would count the jump to the ` +
		`backfilled values at 2026-03-02T08:00:00Z as new events; delete the older samples too, or set --from if you are filling a gap`
	for _, c := range []struct {
		name, from, stored string
		want               string // the error, or the backfilled values
		omitted            int
	}{
		{"start above the older samples", "", "07:00:00.5=5 08:30:00.5=13", refused, 0},
		{"start below the older samples", "", "07:00:00.5=11 08:30:00.5=13", refused, 0},
		{"start at the older value", "", "07:00:00.5=10 08:30:00.5=13", "10 11 11 12 12 13 13", 0},
		{"start at zero after an earlier import", "", "07:00:00=50 08:30:00.5=3", "0 1 1 2 2 3 3", 0},
		{"deleted older samples", "", "07:00:00.5=5 07:00:00.5=deleted 08:30:00.5=13", "10 11 11 12 12 13 13", 0},
		{"nothing is missing", "", "07:00:00.5=5 08:02:00.5=11 08:30:00.5=13", "", 0},
		{"gap", "08:10:00", "08:00:00.5=10 08:30:00.5=13", "11 12 12 13 13", 0},
		{"gap in which the series would fall", "08:10:00", "08:00:00.5=12 08:30:00.5=13", "", 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			var from time.Time
			if c.from != "" {
				from = timeOfDay(t, c.from)
			}
			h := salesHistory(t, from)
			target := []Label{{Name: "job", Value: "bots"}}
			_, err := h.Reconcile(t.Context(), salesDataDir(t, `sales{job="bots"} `+c.stored), target, timeOfDay(t, "09:00:00"), true)
			if c.want == refused {
				require.EqualError(t, err, refused)
				return
			}
			require.NoError(t, err)
			_, values, _ := strings.Cut(blockValues(t, h, target), `event="sale",job="bots"} `)
			require.Equal(t, c.want, strings.TrimSpace(values))
			require.Equal(t, c.omitted, h.Omitted)
		})
	}
}
