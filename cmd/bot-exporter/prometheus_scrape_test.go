package main

import (
	"encoding/json"
	"fmt"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

// prometheus is a real Prometheus server that runs as a subprocess.
type prometheus struct{ *serverProcess }

func startScrapingPrometheus(t *testing.T, d *serverProcess, settings string, flags ...string) *prometheus {
	t.Helper()
	return startPrometheus(t, t.TempDir(), fmt.Sprintf(
		"global: {scrape_interval: 1s, scrape_timeout: 1s}\nscrape_configs:\n- job_name: bots\n  static_configs: [{targets: [%q]}]\n%s",
		proctest.Plain(t, d.Address), settings), flags...)
}

// startPrometheus starts Prometheus with the given data directory and configuration.
func startPrometheus(t *testing.T, data, config string, flags ...string) *prometheus {
	t.Helper()
	s := promserver.Start(t, promserver.Options{Config: config, DataDir: data, Flags: flags})
	return &prometheus{&serverProcess{s, t}}
}

// Until waits until ok returns true. It polls slowly if the queries are expensive.
func (p *prometheus) Until(what string, ok func() bool) {
	p.t.Helper()
	p.serverProcess.Until(what, proctest.Paced(ok))
}

// query returns the current values of a query. It returns nil if the server is not ready or no
// series matches.
func (p *prometheus) query(q string) []float64 { return p.queryAt(time.Now(), q) }

func (p *prometheus) queryAt(at time.Time, q string) (values []float64) {
	_, body := p.Get(fmt.Sprintf("/api/v1/query?query=%s&time=%d.%03d", url.QueryEscape(q), at.Unix(), at.Nanosecond()/1e6))
	var answer struct {
		Data struct {
			Result []struct {
				Value [2]any
			}
		}
	}
	if json.Unmarshal([]byte(body), &answer) != nil {
		return nil
	}
	for _, r := range answer.Data.Result {
		text, _ := r.Value[1].(string)
		v, err := strconv.ParseFloat(text, 64)
		require.NoError(p.t, err)
		values = append(values, v)
	}
	p.Saw("%s is %v", q, values)
	return values
}

// waitForValue waits until a query returns exactly one series with the value want, allowing for
// floating-point rounding.
func (p *prometheus) waitForValue(q string, want float64) {
	p.t.Helper()
	require.Positive(p.t, want, q)
	p.Until(fmt.Sprintf("%s is %v", q, want), func() bool {
		values := p.query(q)
		return len(values) == 1 && math.Abs(values[0]-want) <= 1e-12*want
	})
}

const nativeHistograms = "  scrape_native_histograms: true\n  always_scrape_classic_histograms: true\n  scrape_protocols: [PrometheusProto]\n"

func TestPrometheusScrapesExactValuesInEveryFormat(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	natsURL, nc := startBroker(t)
	newProducer(t, nc, 500).publish(8000)
	d := startServe(t, "--nats.url="+natsURL, "--storage.path="+t.TempDir())
	d.Ready()
	text := d.kpis()
	for name, v := range map[string]struct {
		settings string
		flags    []string
		native   bool
	}{
		"text":        {settings: "  scrape_protocols: [PrometheusText0.0.4]\n"},
		"OpenMetrics": {settings: "  scrape_protocols: [OpenMetricsText1.0.0]\n"},
		"native": {
			settings: nativeHistograms,
			flags:    []string{"--enable-feature=created-timestamp-zero-ingestion"}, native: true,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := startScrapingPrometheus(t, d, v.settings, v.flags...)
			p.waitForValue(`up{job="bots"}`, 1)
			for _, metric := range []string{"bot_messages_total", "bot_chats_started_total", "bot_feedback_total", "bot_chat_duration_seconds_sum", "bot_response_seconds_count"} {
				p.waitForValue("sum("+metric+")", metricValue(text, metric))
			}
			p.waitForValue(`sum(bot_events_total{kind="message.user"})`, metricValue(text, "bot_events_total", `kind="message.user"`))
			p.waitForValue("count(bot_users_active)", float64(strings.Count(text, "\nbot_users_active{")))
			if v.native {
				p.waitForValue("sum(histogram_count(bot_chat_duration_seconds))", metricValue(text, "bot_chat_duration_seconds_count"))
				p.waitForValue("sum(histogram_count(bot_csat_score))", metricValue(text, "bot_csat_score_count"))
				p.waitForValue("sum(histogram_sum(bot_csat_score))", metricValue(text, "bot_csat_score_sum"))
			}
			require.Equal(t, 0, p.Stop(syscall.SIGTERM))
		})
	}
}

// Two Prometheus servers that scrape from the same IP address must both see a new counter at 0
// before its first increment. No counter may decrease when the exporter is killed and restarted.
func TestPrometheusSeesFirstCounts(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	natsURL, nc := startBroker(t)
	flags := []string{"--nats.url=" + natsURL, "--storage.path=" + t.TempDir()}
	d := startServe(t, flags...)
	d.Ready()
	config := fmt.Sprintf("scrape_configs: [{job_name: bots, scrape_interval: 1s, scrape_timeout: 1s, static_configs: [{targets: [%q]}]}]", d.Address)
	servers := []*prometheus{startPrometheus(t, t.TempDir(), config), startPrometheus(t, t.TempDir(), config)}
	events := newProducer(t, nc, 500)
	for range 2 {
		for _, p := range servers {
			p.waitForValue("up", 1)
		}
		events.publish(100)
		d.waitForSequence(uint64(events.n))
		for _, p := range servers {
			p.waitForValue("sum(max_over_time(bot_messages_total[1h]) - min_over_time(bot_messages_total[1h]))", metricValue(d.kpis(), "bot_messages_total"))
			require.Equal(t, []float64{0}, p.query("sum(resets(bot_messages_total[1h]))"))
		}
		d.Kill()
		for _, p := range servers {
			p.Until("the exporter is down", func() bool { return slices.Equal(p.query("up"), []float64{0}) })
		}
		d = waitForListener(t, startProgram(t, append([]string{"serve", "--web.listen-address=" + d.Address}, flags...)...))
		d.Ready()
	}
}
