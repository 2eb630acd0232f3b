package main

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// An alert starts firing once its condition has been true for the pending period. It keeps firing
// if the condition becomes true again within keep_firing_for.
func TestTimelineAppliesForAndKeepFiringFor(t *testing.T) {
	begin := time.Date(2026, 1, 8, 10, 0, 0, 0, time.UTC)
	// Each key lists the minutes in which the condition is true. Each value holds the first and
	// last minute of the expected firing.
	for minutes, want := range map[string][]int{
		"0 1 2":            nil,
		"0 1 2 3":          {3, 3},
		"0 1 2 4 5 6":      nil, // a gap restarts the pending period
		"0 1 2 3 4 9":      {3, 9},
		"0 1 2 3 4 11":     {3, 4},
		"0 1 2 3 11 12 13": {3, 3},
		"0 1 2 3 9 10 14":  {3, 14},
	} {
		t.Run(minutes, func(t *testing.T) {
			r := alertTimeline{step: time.Minute, pendingFor: 3 * time.Minute, keepFiringFor: 5 * time.Minute}
			var got []int
			at := func(n int) time.Time { return begin.Add(time.Duration(n) * time.Minute) }
			for text := range strings.FieldsSeq(minutes) {
				var n int
				_, err := fmt.Sscan(text, &n)
				require.NoError(t, err)
				r.observe(at(n))
			}
			for _, s := range r.fired {
				got = append(got, int(s.from.Sub(begin).Minutes()), int(s.until.Sub(begin).Minutes()))
			}
			require.Equal(t, want, got, minutes)
		})
	}
	r := alertTimeline{step: time.Minute, keepFiringFor: 5 * time.Minute}
	var five []string
	for i := range 7 { // seven firings, each lasting 2 minutes plus 5 minutes of keep_firing_for
		for n := range 2 {
			r.observe(begin.Add(time.Duration(i)*time.Hour + time.Duration(n)*time.Minute))
		}
		five = append(five, begin.Add(time.Duration(i)*time.Hour).Local().Format(timeLayout)+" for 7m")
	}
	histories := alertHistories{}
	histories.add(&rules.Alert{Name: "A"}, &r)
	periods := histories["A\t"].periods
	now := begin.Add(24 * time.Hour)
	require.Equal(t, "7\t49m\t"+strings.Join(five[:5], ", ")+", 2 more", formatIncidents(periods, now))
	now = begin.Add(6*time.Hour + 3*time.Minute) // three minutes into the last firing
	require.Equal(t, "7\t45m\t"+strings.Join(five[:5], ", ")+", 2 more (still firing)", formatIncidents(periods, now))
	periods = periods[6:]
	require.Equal(t, "1\t3m\t"+periods[0].from.Local().Format(timeLayout)+" for 3m (still firing)", formatIncidents(periods, now))
}

func TestBacktestStepDependsOnTheWindowAndThePendingPeriod(t *testing.T) {
	const m = time.Minute
	for name, c := range map[string]struct {
		window, baseline string
		wait, step       time.Duration
	}{
		"the pending period limits the step":        {"1d", "", 3 * m, 3 * m},
		"a short window limits the step":            {"20m", "", 3 * m, 2 * m},
		"no pending period":                         {"1d", "", 0, 10 * m},
		"whole minutes":                             {"25m", "", 0, 2 * m},
		"at least a minute":                         {"5m", "", 0, m},
		"a fixed threshold with a short wait":       {"1d", "", m, m},
		"usual values":                              {"2d", "learned", 0, 5 * m},
		"usual values with a user's pending period": {"2d", "learned", 3 * m, 3 * m},
	} {
		t.Run(name, func(t *testing.T) {
			rule := &rules.Alert{Window: c.window, Labels: map[string]string{"baseline": c.baseline}}
			rule.For = rules.Duration(c.wait)
			step, err := backtestStep(rule, "rate(up["+c.window+"])")
			require.NoError(t, err)
			require.Equal(t, c.step, step)
		})
	}
}

// The handover rate rose from 10% to 40% three hours ago, so both rules of the alert fire.
func TestBacktestFindsARateThatIsWorseThanUsual(t *testing.T) {
	program := proctest.Tool(t, "PROMETHEUS")
	end := time.Now().Truncate(time.Minute)
	set := seriesSet{}
	for minute := range 48*60 + 1 {
		add := func(name string, value float64, more ...string) {
			series := labels.FromStrings(append(more, "__name__", name, "job", "bots", "instance", "a")...)
			set.add(series, end.Add(time.Duration(minute-48*60)*time.Minute), value)
		}
		hours := float64(minute) / 60
		rising := max(0, hours-45)
		add("bot_exporter_ready", 1)
		add("bot_events_total", 400*hours, "kind", "message.user")
		add("bot_chats_started_total", 100*hours, "bot", "shop", "channel", "web & app")
		add("bot_handover_chats_total", 10*hours+30*rising, "bot", "shop", "channel", "web & app")
		add("bot_baseline_deviation", rising/1.5, "bot", "shop", "channel", "web & app", "kpi", "handover", "direction", "up")
		add("bot_chats_started_total", 5000*hours, "bot", "shop", "channel", "voice")
		add("bot_handover_chats_total", 500*hours, "bot", "shop", "channel", "voice")
	}
	data := t.TempDir()
	set.write(t, data)
	c := &checker{startPrometheus(t, program, t.TempDir(), data).api(t), end, 6 * time.Hour}
	var out strings.Builder
	require.NoError(t, c.backtest(t.Context(), rules.Defaults(), &out))
	require.Regexp(t, `(?m)^BotHandoverRateHigh +bots shop web & app +1 .*\(still firing\)$`, out.String())
	require.Equal(t, 1, strings.Count(out.String(), "BotHandoverRateHigh"))
	require.NotContains(t, out.String(), "voice")
	require.NotContains(t, out.String(), "bot_baseline")
}

// A bot answers no messages between two hours and one hour ago. The backtest must find this without
// any rules loaded.
func TestBacktestFindsASilentBot(t *testing.T) {
	promtool, program := proctest.Tool(t, "PROMTOOL"), proctest.Tool(t, "PROMETHEUS")
	dir := t.TempDir()
	t.Setenv("TZ", "")
	exporterZone, err := time.LoadLocation("Asia/Kathmandu")
	require.NoError(t, err)
	end := time.Now().Truncate(time.Minute).In(exporterZone)
	var text strings.Builder
	for ago := 300; ago >= 0; ago-- {
		n, answers := 300-ago, min(300-ago, 180)+max(0, 60-ago)
		for series, v := range map[string]int{
			`bot_exporter_ready{`: 1,
			`bot_exporter_time_zone_info{time_zone="Asia/Kathmandu",`:              1,
			`bot_events_total{kind="message.user",`:                                4 * n,
			`bot_chats_started_total{bot="shop",channel="web",`:                    n,
			`bot_messages_total{bot="shop",channel="web",sender="user",`:           4 * n,
			`bot_response_seconds_count{bot="shop",channel="web",sender="bot",`:    4 * answers,
			`bot_response_seconds_count{bot="another",channel="web",sender="bot",`: 4 * n,
		} {
			fmt.Fprintf(&text, "%sjob=\"bots\",instance=\"a\"} %d %d\n", series, v, end.Add(-time.Duration(ago)*time.Minute).Unix())
		}
	}
	file, data := filepath.Join(dir, "history.txt"), filepath.Join(dir, "data")
	require.NoError(t, os.WriteFile(file, []byte(text.String()+"# EOF\n"), 0o600))
	proctest.Run(t, exec.Command(promtool, "tsdb", "create-blocks-from", "openmetrics", "--quiet", file, data))
	p := startPrometheus(t, program, dir, data)
	span := "4h"
	backtest := func(settings string, more ...string) (string, error) {
		config := filepath.Join(dir, "thresholds.yml")
		require.NoError(t, os.WriteFile(config, []byte("rules: {alerts: {BotSilent: {"+settings+"}}}"), 0o600))
		var out strings.Builder
		err := run(t.Context(), append([]string{"check", "--alerts", "--range=" + span, "--prometheus.url", p.URL(), "--config", config}, more...), &out, io.Discard)
		return out.String(), err
	}
	out, err := backtest("")
	require.NoError(t, err)
	var from []string // acceptable start times of the alert: about ten minutes after the bot's last answer
	for ago := 107; ago <= 112; ago++ {
		from = append(from, end.Add(-time.Duration(ago)*time.Minute).Format(timeLayout))
	}
	require.Regexp(t, `(?m)^BotSilent +bots shop web +1 +1h\d+m +(`+strings.Join(from, "|")+`) for 1h\d+m$`, out)
	require.Contains(t, out, "Times are in the exporter's time zone, Asia/Kathmandu.")
	require.NotContains(t, out, "another")
	require.NotContains(t, out, "BotExporterDown")
	require.NotContains(t, out, "skipped")

	span = "30d" // starts long before the first sample
	out, err = backtest("")
	require.NoError(t, err)
	require.Contains(t, out, "BotSilent")
	require.NotContains(t, out, "BotExporterDown")
	require.Contains(t, out, " to "+end.Add(-300*time.Minute).Format(timeLayout)+" was skipped, because Prometheus has no exporter data")

	span = "4h"
	t.Setenv("TZ", "UTC")
	out, err = backtest("min_count: 50, long_min_count: 500")
	require.NoError(t, err)
	require.NotContains(t, out, "Kathmandu", "TZ takes precedence")
	require.NotContains(t, out, "BotSilent")
	_, err = backtest("", `--selector=job="other"`)
	require.ErrorContains(t, err, "no exporter data found in the time range; check that Prometheus scrapes the exporter")
}
