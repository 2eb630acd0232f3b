package daemon

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/reportcmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/verdictcmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/whycmd"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/why"
	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

func TestDemoStoryCoversLastWeekAndLastMonthOnEveryDay(t *testing.T) {
	step := time.Hour
	if testing.Short() {
		step = 23 * time.Hour // This still reaches every day and every hour of the day.
	}
	// Daylight saving time changes at midnight in Santiago, and by half an hour on Lord Howe Island.
	for _, name := range []string{"UTC", "Europe/Berlin", "Pacific/Kiritimati", "America/Santiago", "Australia/Lord_Howe"} {
		zone, err := time.LoadLocation(name)
		require.NoError(t, err)
		for now := time.Date(2026, 1, 1, 0, 0, 0, 0, zone); now.Year() == 2026; now = now.Add(step) {
			s := newDemoStory(now)
			_, lastWeek := now.AddDate(0, 0, -7).ISOWeek()
			for _, at := range []time.Time{s.release.At, s.release.Rollback, s.outageStart, s.outageEnd} {
				_, week := at.ISOWeek()
				require.Equal(t, lastWeek, week, "%v must be in the week before %v", at, now)
			}
			weekBeforeLast := s.release.At.AddDate(0, 0, -7) // on Monday at 20:00
			require.WithinDuration(t, weekBeforeLast, s.growthEnd, 21*time.Hour, "on %v, the report's two weeks must have no growth", now)
			monthBeforeLast := time.Date(now.Year(), now.Month()-2, 1, 0, 0, 0, 0, zone)
			require.Greater(t, monthBeforeLast.Sub(s.start), 22*time.Hour, "on %v, the history must start before the two months", now)
			require.Less(t, now.Sub(s.start), demoRetention-5*24*time.Hour, "the stream must keep the history for days")
		}
	}
}

func TestDemoHistoryIsBoundedAtAnyRate(t *testing.T) {
	testutil.Slow(t)
	story, events := newDemoStory(time.Date(2026, 3, 15, 23, 59, 0, 0, time.UTC)), 0 // The history is longest on Sunday night.
	for range story.history(story.simulator(1, 1e9), 1e9) {
		events++
		require.Less(t, events, 380_000)
	}
	require.Greater(t, events, 100_000)
}

func TestReportWhyAndVerdictFindTheDemoStory(t *testing.T) {
	testutil.Slow(t)
	for seed, c := range []struct{ zone, now string }{
		{"UTC", "2025-03-17 00:00:01"},              // Monday, when last week has only just ended; it has the default seed
		{"UTC", "2025-07-01 09:00:00"},              // Tuesday
		{"Europe/Berlin", "2025-04-02 14:00:00"},    // Wednesday, after the change to summer time
		{"Asia/Tokyo", "2025-07-31 18:00:00"},       // Thursday
		{"Asia/Kathmandu", "2025-01-10 04:00:00"},   // Friday, after a week that spans two years
		{"America/Santiago", "2025-03-01 12:00:00"}, // Saturday
		{"America/New_York", "2025-11-09 23:59:59"}, // Sunday
	} {
		t.Run(c.now, func(t *testing.T) {
			if testing.Short() && seed > 0 {
				t.Skip("the other days run the same code on other dates: run them with make check")
			}
			if seed > 0 {
				testutil.Nightly(t)
			}
			zone, err := time.LoadLocation(c.zone)
			require.NoError(t, err)
			now, err := time.ParseInLocation(time.DateTime, c.now, zone)
			require.NoError(t, err)
			story := newDemoStory(now)
			var events []byte
			cfg := collectors.Defaults()
			cfg.Session.Location = zone
			set := collectors.New(cfg)
			searches, addToSearches := searchesOfBot(t, "bank", cfg)
			for at, e := range story.history(story.simulator(uint64(seed+1), demoChatsPerHour), demoChatsPerHour) {
				events = append(simulate.AppendLine(events, at, e, ""), '\n')
				set.Apply(at.UnixNano(), e, nil)
				if at.After(story.growthEnd) {
					addToSearches(at, e)
				}
			}
			var tools, causes []string
			for _, i := range incident.Open(set, now) {
				assert.Equal(t, "bank", i.Bot, "the incidents of last week must have ended")
				tools = append(tools, i.Tool)
				if cases := searches[i.KPI]; cases != nil {
					causes = append(causes, cases.Summarize(i.Channel, i.Since, now).Name)
				}
			}
			assert.Contains(t, tools, "accounts")
			assert.Contains(t, strings.Join(causes, "\n"), `tool "accounts"`)
			file := filepath.Join(t.TempDir(), "events.ndjson")
			require.NoError(t, os.WriteFile(file, events, 0o600))
			run := func(add func(*kingpin.Application) (string, cli.Command), wantCode int, args ...string) string {
				app := kingpin.New("", "")
				name, command := add(app)
				_, err := app.Parse(append([]string{name, "--events=" + file, "--time.zone=" + c.zone}, args...))
				require.NoError(t, err)
				var out, stderr bytes.Buffer
				code, err := command(t.Context(), console.Stdio{Out: &out, Err: &stderr})
				require.NoError(t, err)
				require.Equal(t, wantCode, code, out.String())
				require.Empty(t, stderr.String())
				return out.String()
			}
			day := func(n int) string { return story.release.At.AddDate(0, 0, n).Format(time.DateOnly) }

			lastWeek := run(reportcmd.Command, 0, "--from="+day(0), "--to="+day(6))
			require.Regexp(t, `lower than in the other segments for\s+`+demoProblemSegment+`\s+\([^)]*\)\.`, lastWeek)
			_, worse, _ := strings.Cut(lastWeek, "SIGNIFICANTLY WORSE")
			worse, _, _ = strings.Cut(worse, "\n\n")
			if story.incident.At.Format(time.DateOnly) == day(6) { // The open incident takes some of the room in last week's list.
				_, ofShop, _ := strings.Cut(run(reportcmd.Command, 0, "--from="+day(0), "--to="+day(6), "--bot=shop"), "SIGNIFICANTLY WORSE")
				ofShop, _, _ = strings.Cut(ofShop, "\n\n")
				require.Contains(t, worse, "shop: Tool error rate")
				worse += ofShop
			}
			for _, kpi := range []string{"shop: Containment rate", "shop: Tool error rate", "bank: LLM error rate"} {
				require.Contains(t, worse, kpi)
			}
			cause := run(whycmd.Command, 0, append(story.releaseFlags(), "Containment rate")...)
			require.Regexp(t, `Likely cause: [^\n]*(?i:order)`, cause)
			require.Contains(t, cause, fmt.Sprintf("The bot shop had a release at %s 20:00", day(0)))
			judgment := run(verdictcmd.Command, 3, story.releaseFlags()...)
			require.Contains(t, judgment, "since "+story.release.At.UTC().Format(time.RFC3339))
			require.Regexp(t, `Containment rate .* worse\n`, judgment)

			require.Regexp(t, `Likely cause: [^\n]*(?i:account)`, run(whycmd.Command, 0, append(story.incidentFlags(), "BotToolErrorsHigh")...))

			// The output of why suggests a verdict command without --to.
			require.Regexp(t, `Containment rate .* worse\n`, run(verdictcmd.Command, 3, "--bot=shop"))
		})
	}
}

// searchesOfBot returns the cases for the KPIs that a broken tool affects, and a function that adds an event to them.
func searchesOfBot(t *testing.T, bot string, cfg collectors.Config) (map[string]*why.Cases, func(time.Time, *event.Event)) {
	searches := map[string]*why.Cases{}
	var sets []*collectors.Set
	for kpi, alert := range map[string]string{"handover": "BotHandoverRateHigh", "fallback": "BotFallbackRateHigh"} {
		question, err := why.Lookup(alert)
		require.NoError(t, err)
		cases, set := why.New(question, cfg)
		set.FactsOnly()
		searches[kpi] = cases
		sets = append(sets, set)
	}
	return searches, func(at time.Time, e *event.Event) {
		for _, set := range sets {
			if e.Bot == bot {
				set.Apply(at.UnixNano(), e, nil)
			}
		}
	}
}

func TestDemoStoryHasItsSchedule(t *testing.T) {
	zone := time.FixedZone("east", 3*3600)
	march := func(day, hour int) time.Time { return time.Date(2026, 3, day, hour, 0, 0, 0, zone) }
	story := newDemoStory(march(18, 9)) // a Wednesday
	require.Equal(t, demoStory{
		start: time.Date(2025, 12, 14, 0, 0, 0, 0, zone), now: march(18, 9), growthEnd: march(2, 0),
		release:     simulate.BadRelease{Bot: "shop", Tool: "orders", At: march(9, 20), Rollback: march(12, 23)},
		outageStart: march(13, 12), outageEnd: march(13, 17),
		incident: simulate.BadRelease{Bot: "bank", Tool: "accounts", At: march(18, 5), Rollback: march(18+110, 9)},
	}, story)
	assert.Equal(t, []string{"--bot=shop", "--to=2026-03-12"}, story.releaseFlags())

	usual := simulate.Behavior{ModelErrorShare: 0.005}
	outage := simulate.Behavior{ModelErrorShare: 0.95, Latency: 4}
	for _, c := range []struct {
		at   time.Time
		bot  string
		want simulate.Behavior
	}{
		{march(2-14, 0), "shop", simulate.Behavior{ModelErrorShare: 0.005, Load: 0.64}},
		{march(2, 0), "shop", usual},
		{march(13, 11), "bank", usual},
		{march(13, 12), "bank", outage},
		{march(13, 16), "bank", outage},
		{march(13, 12), "shop", usual},
		{march(13, 17), "bank", usual},
		{march(18, 5), "bank", usual},
		{march(18, 5), "shop", simulate.Behavior{ModelErrorShare: 0.005, Load: 0.1}},
		{march(18, 9), "shop", usual},
	} {
		var got simulate.Behavior
		story.adjust(c.at, c.bot, "web", &got)
		assert.Equal(t, c.want, got, "%s at %v", c.bot, c.at)
	}
}

func TestDemoSimulatorFollowsTheStoryAtALimitedRate(t *testing.T) {
	story := newDemoStory(time.Date(2026, 3, 18, 9, 0, 0, 0, time.FixedZone("east", 3*3600)))
	story.start = story.release.At
	for requested, rate := range map[float64]float64{19: 19, 21: 20} {
		got := story.simulator(7, requested)
		want := simulate.New(simulate.Config{
			Seed: 7, Start: story.start, Location: story.now.Location(), ChatsPerHour: rate, Users: 30_000, Punctual: true, PeakLoad: 1,
			BadReleases: []simulate.BadRelease{story.release, story.incident}, Adjust: story.adjust, SegmentHandoverShares: map[string]float64{"business": 0.6},
		})
		next := func(sim *simulate.Simulator) string {
			at, e := sim.Next()
			return string(simulate.AppendLine(nil, at, e, ""))
		}
		for range 2000 {
			require.Equal(t, next(want), next(got))
		}
	}
}
