package engine

import (
	"log/slog"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// Each metric is given a distinct value, so that mixing up two metrics fails the test. When you add
// a metric, add its expected value to the map in this test.
func TestEverySelfMetricExportsItsValue(t *testing.T) {
	cfg := config.Defaults()
	cfg.Partition = partition.Partition{Count: 2, Prefix: "p"}
	e, err := New(cfg, &memoryStore{}, slog.New(slog.DiscardHandler))
	require.NoError(t, err)
	status := Status{
		Phase: PhaseLive, CaughtUp: true, Pending: 3, Remaining: 5, Rate: 0.5, FirstMessageTime: 11e9, LastEvent: 13e9, Samples: 17, Lost: 19, Clock: time.Unix(23, 0),
		Position: stream.Position{Epoch: 29, Applied: stream.Applied{Seq: 31}}, Last: 37, Mismatch: &stream.Mismatch{Field: "anchor"}, Advice: []stream.Advice{{Setting: "replicas"}, {Setting: "max_age"}},
	}
	e.SetBrokerClockOffset(1500 * time.Millisecond)
	e.SetOriginLag(41)
	e.SetConnected(true)
	for i, c := range []interface{ Add(float64) }{
		e.metrics.redelivered, e.metrics.misplaced, e.metrics.checkpointDuration, e.metrics.checkpointSize, e.metrics.checkpointFailures, e.metrics.watermarkFailures,
	} {
		c.Add(float64(101 + i))
	}
	e.CheckpointRejected("checksum")
	e.metrics.batchDuration.Observe(0.25)
	saved := time.Now().Add(-time.Hour)
	e.checkpointer.savedAt.Store(&saved)
	want := map[string]float64{
		"bot_exporter_ready": 1, "bot_exporter_nats_connected": 1, "bot_exporter_lag_messages": 3, "bot_exporter_applied_sequence": 31,
		"bot_exporter_last_event_timestamp_seconds": 13, "bot_exporter_replay_remaining_messages": 5, "bot_exporter_replay_rate": 0.5,
		"bot_exporter_replay_left_seconds": 5, "bot_exporter_stream_mismatch anchor": 1, "bot_exporter_stream_epoch": 29, "bot_exporter_broker_lost_messages_total": 19,
		"bot_exporter_redelivered_messages_total": 101, "bot_exporter_partitions": 2, "bot_exporter_misplaced_events_total": 102,
		"bot_exporter_checkpoint_duration_seconds": 103, "bot_exporter_checkpoint_size_bytes": 104, "bot_exporter_checkpoint_failures_total": 105,
		"bot_exporter_checkpoint_rejected_total checksum": 1, "bot_exporter_mark_failures_total": 106, "bot_exporter_config_last_reload_successful": 1,
		"bot_exporter_fold_duration_seconds": 0.25, "bot_exporter_broker_clock_offset_seconds": 1.5, "bot_exporter_clock_stalled_until_timestamp_seconds": 24,
		"bot_exporter_stream_origin_lag_messages": 41, "bot_exporter_series": 17, "bot_exporter_series_limit": 500000, "bot_exporter_time_zone_info UTC UTC": 1,
		"bot_exporter_stream_advice replicas": 1, "bot_exporter_stream_advice max_age": 1,
		// These two values depend on the current time. All metrics that are not listed must be 0.
		"bot_exporter_checkpoint_age_seconds": 3600, "bot_exporter_config_last_reload_success_timestamp_seconds": float64(time.Now().Unix()),
	}
	require.Equal(t, want, nonZeroSelfMetrics(t, e, status, want))

	e.metrics.setReloaded(false)
	e.SetConnected(false)
	status.Phase, status.Mismatch = PhaseCatchingUp, nil
	for _, name := range []string{"bot_exporter_ready", "bot_exporter_nats_connected", "bot_exporter_config_last_reload_successful", "bot_exporter_stream_mismatch anchor"} {
		delete(want, name)
	}
	want["bot_exporter_first_event_timestamp_seconds"] = 11
	require.Equal(t, want, nonZeroSelfMetrics(t, e, status, want))
}

// nonZeroSelfMetrics returns the exporter's own non-zero metrics, keyed by name and label values.
// Ages and timestamps grow while the test runs, so if one exceeds its expected value by less than
// ten minutes, the expected value is returned instead.
func nonZeroSelfMetrics(t *testing.T, e *Engine, s Status, want map[string]float64) map[string]float64 {
	t.Helper()
	families, err := e.Gather(s)
	require.NoError(t, err)
	numbers := map[string]float64{}
	for _, f := range families {
		if !slices.ContainsFunc(self.Defs(), func(d *metric.Def) bool { return d.Name == f.GetName() && d != self.BuildInfo }) {
			continue
		}
		for _, m := range f.Metric {
			require.Equal(t, "0", label(m, "partition"), f.GetName())
			name, n := f.GetName(), m.GetGauge().GetValue()+m.GetCounter().GetValue()+m.GetHistogram().GetSampleSum()
			for _, l := range m.Label {
				if l.GetName() != "partition" {
					name += " " + l.GetValue()
				}
			}
			if expected := want[name]; strings.HasSuffix(name, "_seconds") && n > expected && n < expected+600 && n > 100 {
				n = expected
			}
			if n != 0 {
				numbers[name] = n
			}
		}
	}
	return numbers
}

// slowStore is a Store that takes two seconds to save a checkpoint.
type slowStore struct{ *memoryStore }

func (s slowStore) Save(cp *Checkpoint) error {
	time.Sleep(2 * time.Second)
	return s.memoryStore.Save(cp)
}

func TestDurationsAreExportedInSeconds(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b := newBroker(simulatedMessages(300))
		b.batch = 100
		r := run(t, testConfig(), b, slowStore{&memoryStore{}})
		time.Sleep(3 * time.Second)
		synctest.Wait()
		families := r.metrics()
		require.EqualValues(t, 2, sum(families, self.CheckpointDuration))
		require.EqualValues(t, 3, sum(families, self.CheckpointAge))
		require.EqualValues(t, 3, families[self.ApplyDuration.Name].Metric[0].GetHistogram().GetSampleCount(), "one for each batch")
	})
}
