package main

import (
	"bufio"
	"context"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// asProgram names the environment variable that makes the test binary run bot-exporter instead of
// the tests. Tests set it to start bot-exporter as a subprocess.
const asProgram = "TEST_AS_BOT_EXPORTER"

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
		return
	}
	os.Exit(proctest.Main(m))
}

// startProgram starts bot-exporter as a subprocess.
func startProgram(t *testing.T, args ...string) *proctest.Process {
	t.Helper()
	return proctest.Start(t, proctest.Self(asProgram+"=1", args...))
}

// runProgram runs bot-exporter as a subprocess and waits for it to exit.
func runProgram(t *testing.T, stdin string, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	cmd := proctest.Self(asProgram+"=1", args...)
	cmd.Stdin = strings.NewReader(stdin)
	p := proctest.Start(t, cmd)
	return p.ExitCode(), p.Out.String(), p.Err.String()
}

// serverProcess is a subprocess that serves HTTP.
type serverProcess struct {
	*proctest.Server
	t *testing.T
}

// startServe starts the serve command on a free port and waits until it listens.
func startServe(t *testing.T, args ...string) *serverProcess {
	t.Helper()
	return waitForListener(t, startProgram(t, append([]string{"serve", "--web.listen-address=127.0.0.1:0"}, args...)...))
}

func waitForListener(t *testing.T, p *proctest.Process) *serverProcess {
	t.Helper()
	return &serverProcess{proctest.Listening(p), t}
}

// value scrapes the process and returns the sum of the metric's series that have the given labels.
// It returns -1 if no series matches.
func (d *serverProcess) value(metric string, labels ...string) float64 {
	return d.Value(metric, labels...)
}

var metricValue = proctest.Value

func (d *serverProcess) waitForSequence(seq uint64) {
	d.t.Helper()
	d.Applied(int(seq))
}

// kpis returns the KPI lines of a scrape. It omits the exporter's own metrics and the gauges of the
// oldest waiting handover, of silences and of the month's cost, which change with the wall clock.
func (d *serverProcess) kpis() string {
	_, text := d.Get("/metrics")
	var b strings.Builder
	for line := range strings.Lines(text) {
		name := strings.TrimPrefix(strings.TrimPrefix(line, "# HELP "), "# TYPE ")
		followsClock := strings.Contains(name, "_oldest_") || strings.HasPrefix(name, "bot_silence_") || strings.HasPrefix(name, "bot_llm_month_")
		isOutsideState := strings.HasPrefix(name, "bot_exporter_") || strings.HasPrefix(name, "bot_incident_cause_info")
		if strings.HasPrefix(name, "bot_") && !isOutsideState && !followsClock {
			b.WriteString(line)
		}
	}
	return b.String()
}

// startBroker starts a NATS server with an empty event stream.
func startBroker(t *testing.T) (url string, nc *nats.Conn) {
	t.Helper()
	server := natstest.Embedded(t)
	nc, err := jetstream.Connect(t.Context(), jetstream.Config{URLs: []string{server.URL()}})
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	_, err = jetstream.EnsureStream(t.Context(), nc, jetstream.StreamSettings{Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}})
	require.NoError(t, err)
	return server.URL(), nc
}

// producer publishes simulated events whose times start 22 hours ago. Their users therefore stay in
// the window of one day even if a new hour begins during the test.
type producer struct {
	t         *testing.T
	sim       *simulate.Simulator
	publisher *jetstream.Publisher
	n         int
}

func newProducer(t *testing.T, nc *nats.Conn, perHour float64) *producer {
	t.Helper()
	publisher, err := jetstream.NewPublisher(nc)
	require.NoError(t, err)
	return &producer{t: t, publisher: publisher, sim: simulate.New(simulate.Config{
		Seed: 7, Start: time.Now().Add(-22 * time.Hour), ChatsPerHour: perHour, Duplicates: 0.002, Flat: true,
	})}
}

// publish publishes n more events and waits until they are stored.
func (p *producer) publish(n int) {
	p.t.Helper()
	for range n {
		_, e := p.sim.Next()
		p.n++
		id := strconv.Itoa(p.n) // A unique ID keeps JetStream from dropping the simulated duplicates.
		require.NoError(p.t, p.publisher.Publish(p.t.Context(), simulate.Subject(e.Bot, e.Channel), id, e.AppendJSON(nil, "")))
	}
	ctx, cancel := context.WithTimeout(p.t.Context(), proctest.Timeout)
	defer cancel()
	require.NoError(p.t, p.publisher.Flush(ctx))
}

func lines(text string) (list []string) {
	for s := bufio.NewScanner(strings.NewReader(text)); s.Scan(); {
		list = append(list, s.Text())
	}
	return list
}

// waitForRecounts waits until the process has finished n recounts.
func (d *serverProcess) waitForRecounts(n int) {
	d.Until("the recount has finished", func() bool { return strings.Count(d.Err.String(), "recounted the stream") >= n })
}
