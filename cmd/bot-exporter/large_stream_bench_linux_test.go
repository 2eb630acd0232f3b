package main

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// storeLargeStream starts a NATS server whose stream has about the wanted number of events from the last seven
// days. For the last two hours, the shop bot has often answered with a fallback on the web channel.
func storeLargeStream(b *testing.B, wanted float64) (url string, events int) {
	const week, sampleRate = 7 * 24 * time.Hour, 20
	now := time.Now()
	cfg := simulate.Config{Seed: 1, Start: now.Add(-week), ChatsPerHour: sampleRate, Punctual: true}
	var sampled float64
	for range simulate.New(cfg).Until(now) {
		sampled++
	}
	cfg.ChatsPerHour *= wanted / sampled
	cfg.Adjust = func(at time.Time, bot, channel string, behavior *simulate.Behavior) {
		if bot == "shop" && channel == "web" && now.Sub(at) < 2*time.Hour {
			behavior.FallbackShare = 0.4
		}
	}
	broker := natstest.Embedded(b)
	stream := jetstream.StreamConfig{Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}}
	require.NoError(b, broker.Restore(b.Context(), stream, func(yield func(embedded.Message) bool) {
		var data []byte
		for at, e := range simulate.New(cfg).Until(now) {
			data, events = e.AppendJSON(data[:0], ""), events+1
			if !yield(embedded.Message{Subject: simulate.Subject(e.Bot, e.Channel), Stored: at, Data: data}) {
				return
			}
		}
	}))
	return broker.URL(), events
}

// measureProcess runs a command and returns its output, CPU time and peak resident memory. It samples
// the memory, because the peak in the child's resource usage would include that of this process.
func measureProcess(b *testing.B, cmd *exec.Cmd) (out string, seconds, megabytes float64) {
	var text strings.Builder
	cmd.Stdout, cmd.Stderr = &text, &text
	require.NoError(b, cmd.Start())
	done := make(chan error)
	go func() { done <- cmd.Wait() }()
	peak := regexp.MustCompile(`VmHWM:\s*(\d+) kB`)
	for tick := time.Tick(20 * time.Millisecond); ; {
		select {
		case err := <-done:
			require.NoError(b, err, text.String())
			return text.String(), (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), megabytes
		case <-tick:
			status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", cmd.Process.Pid)) // This fails once the process has ended.
			if m := peak.FindSubmatch(status); m != nil {
				kibibytes, err := strconv.ParseFloat(string(m[1]), 64)
				require.NoError(b, err)
				megabytes = kibibytes * 1024 / 1e6
			}
		}
	}
}

// BenchmarkWhyOnLargeStream runs why on ten million stored events, first with its default budget and
// then on the whole stream. It reports the ratio of the CPU times, and the peak memory of each run.
func BenchmarkWhyOnLargeStream(b *testing.B) {
	url, events := storeLargeStream(b, 1e7)
	why := func(args ...string) (seconds, megabytes float64) {
		cmd := proctest.Self(asProgram+"=1", append([]string{"why", "Fallback rate", "--nats.url=" + url}, args...)...)
		out, seconds, megabytes := measureProcess(b, cmd)
		require.Regexp(b, `Likely cause: (bot "shop", channel "web"|channel "web", bot "shop")\n`, out)
		return seconds, megabytes
	}
	for b.Loop() {
		boundedTime, boundedMemory := why()
		wholeTime, wholeMemory := why(fmt.Sprint("--max-events=", events))
		b.ReportMetric(float64(events), "events")
		b.ReportMetric(boundedTime, "cpu-s")
		b.ReportMetric(boundedTime/wholeTime, "cpu-ratio")
		b.ReportMetric(boundedMemory, "MB")
		b.ReportMetric(wholeMemory, "MB/whole")
		require.Less(b, boundedTime/wholeTime, 0.2)
		require.Less(b, boundedMemory, 300.0)
	}
}

// BenchmarkLastHourOnLargeStream reports the exporter's CPU time for /report?from=1h. The stream has just under two million events,
// so it is not too large for a replay.
func BenchmarkLastHourOnLargeStream(b *testing.B) {
	url, events := storeLargeStream(b, 1.95e6)
	cmd := proctest.Self(asProgram+"=1", "serve", "--nats.url="+url, "--web.listen-address=127.0.0.1:0", "--storage.path="+b.TempDir())
	server := proctest.Listening(proctest.Start(b, cmd))
	server.Applied(events)
	cpuSeconds := func() float64 {
		_, metrics := server.Get("/metrics")
		value := regexp.MustCompile(`(?m)^process_cpu_seconds_total (.*)`).FindStringSubmatch(metrics)[1]
		seconds, err := strconv.ParseFloat(value, 64)
		require.NoError(b, err)
		return seconds
	}
	before := cpuSeconds()
	for i := 0; b.Loop(); i++ {
		status, body := server.Get(fmt.Sprintf("/report?from=1h%ds", i)) // another address each time, to avoid the cache
		require.Equal(b, http.StatusOK, status, body)
	}
	b.ReportMetric((cpuSeconds()-before)/float64(b.N), "cpu-s")
	b.ReportMetric(float64(events), "events")
}
