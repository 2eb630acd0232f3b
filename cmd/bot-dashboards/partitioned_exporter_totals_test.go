package main

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// partitionEvents names the environment variable that sets how many events TestPartitionsAddUp
// publishes. "make partitions-million" sets it.
const partitionEvents = "BOT_EXPORTER_PARTITION_EVENTS"

// exporterProcess is an exporter that can be restarted with the same arguments.
type exporterProcess struct {
	*proctest.Server
	t    *testing.T
	args []string
}

func (c *exporterProcess) start() *exporterProcess {
	c.t.Helper()
	c.Server = proctest.Listening(proctest.Start(c.t, exec.Command(proctest.Program(c.t), c.args...)))
	return c
}

// NATS splits the events into four partitions, each with its own exporter, and the test kills and
// restarts these exporters at random. The sums of their metrics must equal the metrics of a single
// exporter that read all events. A second exporter for partition 0 must agree with the first.
func TestPartitionsAddUp(t *testing.T) {
	if testing.Short() {
		t.Skip("takes long; run by make check")
	}
	events := 10_000
	if v := os.Getenv(partitionEvents); v != "" {
		var err error
		events, err = strconv.Atoi(v)
		require.NoError(t, err)
	}
	const count = 4
	mappings, err := partition.Mappings([]string{"bot.events.>"}, partition.DefaultPrefix, count)
	require.NoError(t, err)
	broker := natstest.EmbeddedWith(t, embedded.Config{NoSync: true, Mappings: mappings})
	// Choose a time zone in which it is morning. Around midnight, the exporters could assign the
	// same event to different days.
	zone := "--time.zone=" + morningZone(time.Now().UTC())
	exporter := func(flags ...string) *exporterProcess {
		args := append([]string{"serve", zone, "--web.listen-address=127.0.0.1:0", "--nats.url=" + broker.URL(), "--nats.create-stream", "--checkpoint.interval=1s", "--storage.path=" + t.TempDir()}, flags...)
		return (&exporterProcess{t: t, args: args}).start()
	}
	whole := exporter("--nats.stream=WHOLE", "--nats.subjects=whole.>")
	var parts []*exporterProcess
	for i := range count {
		parts = append(parts, exporter(fmt.Sprintf("--partition=%d/%d", i, count)))
	}
	replica := exporter(fmt.Sprintf("--partition=0/%d", count))
	for _, c := range append([]*exporterProcess{whole, replica}, parts...) {
		c.Ready()
	}
	nc, err := jetstream.Connect(t.Context(), jetstream.Config{URLs: []string{broker.URL()}})
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	to, err := jetstream.NewPublisher(nc)
	require.NoError(t, err)
	sim := simulate.New(simulate.Config{
		Seed: 4, Start: time.Now().Add(-12 * time.Hour), ChatsPerHour: float64(events) / 100, Users: events / 5, Duplicates: 0.002, Flat: true,
	})
	for i := range events {
		_, e := sim.Next()
		subject, data := simulate.Subject(e.Bot, e.Channel)+"."+event.SubjectToken(sim.PartitionKey()), e.AppendJSON(nil, "")
		require.NoError(t, to.Publish(t.Context(), subject, strconv.Itoa(i), data))
		require.NoError(t, to.Publish(t.Context(), "whole."+subject, strconv.Itoa(i), data))
		if i%500 == 0 { // flush often, so that the whole and partitioned streams store events at about the same time
			require.NoError(t, to.Flush(t.Context()))
		}
		if (i+1)%max(events/40, 1250) == 0 {
			victim := rand.IntN(count)
			t.Logf("killing the exporter of partition %d after %d events", victim, i+1)
			c := parts[victim]
			require.Equal(t, -1, c.Stop(syscall.SIGKILL))
			c.start()
		}
	}
	require.NoError(t, to.Flush(t.Context()))

	proctest.Until(t, "all events are counted", func() bool {
		sum := 0.0
		for _, c := range parts {
			sum += c.Value(self.AppliedSequence.Name)
		}
		return sum == float64(events) && whole.Value(self.AppliedSequence.Name) == sum && replica.Value(self.AppliedSequence.Name) == parts[0].Value(self.AppliedSequence.Name)
	}, whole.String)
	// These metrics depend on when events were stored or scraped, so they differ between exporters.
	timeDependent := regexp.MustCompile("^[^b]|bot_exporter_|oldest_wait|event_delay|last_event")
	// Each partition learns its own usual values, and the rules take the maximum of the gauges.
	isLearned := func(name string) bool {
		return slices.ContainsFunc(collectors.BaselineMetrics, func(d *metric.Def) bool { return d.Name == name })
	}
	// numbers sums the scrape responses of the given exporters.
	numbers := func(list ...*exporterProcess) map[string]float64 {
		m := map[string]float64{}
		for _, c := range list {
			_, response := c.Get("/metrics")
			for _, s := range promtest.Samples([]byte(response)) {
				if name := s.Metric.Get("__name__"); !timeDependent.MatchString(name) && !isLearned(name) {
					m[labels.NewBuilder(s.Metric).Del("partition").Labels().String()] += s.F
				}
			}
		}
		return m
	}
	want, got := numbers(whole), numbers(parts...)
	require.Greater(t, len(want), 1000)
	require.Equal(t, slices.Sorted(maps.Keys(want)), slices.Sorted(maps.Keys(got)))
	require.InDeltaMapValues(t, want, got, 1e-6)
	require.Equal(t, numbers(parts[0]), numbers(replica))
}

// results runs an instant query and returns the values keyed by their labels, excluding job.
func (s promServer) results(t *testing.T, expr string, at time.Time) map[string]float64 {
	t.Helper()
	m := map[string]float64{}
	for _, r := range s.query(t, "query", expr, "time", at) {
		delete(r.Metric, "job")
		v, err := strconv.ParseFloat(fmt.Sprint(r.Value[1]), 64)
		require.NoError(t, err)
		m[fmt.Sprint(r.Metric)] = v
	}
	return m
}
