package engine

import (
	"bytes"
	"errors"
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// An exporter is repeatedly restarted or killed, and its settings change once. A replica starts
// from a copy of its checkpoints. Both must report the same metrics as the slow reference
// implementation, which counts all messages in a single pass.
func TestReplicasMatchReferenceImplementation(t *testing.T) {
	t.Parallel()
	// The exporters restart every 100 messages, and their settings change after message 300.
	const step, changed = 100, 300
	settings := func(c *config.Config) {
		c.KPIs.IncludeTest, c.KPIs.Session.VisitGap, c.KPIs.Session.FeedbackWindow = true, 5*time.Minute, time.Hour
	}
	options := reference.Defaults()
	options.IncludeTest, options.VisitGap, options.FeedbackWindow = true, 5*time.Minute, time.Hour
	for seed := range int64(3) {
		t.Run(strconv.FormatInt(seed, 10), func(t *testing.T) {
			if seed > 0 {
				testutil.Slow(t)
			}
			t.Parallel()
			all := reference.Messages(reference.Stories(seed, testutil.SampleSize(4, 6)*step))
			rules := slices.Insert(slices.Clone(all), changed, reference.Message{Change: 1})
			b, first, second := newBroker(nil), &memoryStore{}, &memoryStore{}
			for n := step; n <= len(all); n += step {
				for i, m := range all[n-step : n] {
					b.publish(stream.Message{Seq: uint64(n - step + i + 1), Time: m.Stored.UnixNano(), Header: m.Header, Data: m.Payload})
				}
				cfg, until := testConfig(), n
				if n > changed {
					settings(&cfg)
					until++
				}
				want := reference.ComputeMessages(rules[:until], reference.Defaults(), options)
				maps.DeleteFunc(want, func(_ string, v float64) bool { return v == 0 })
				replicas := []*memoryStore{first}
				if n > 2*step {
					replicas = append(replicas, second)
				}
				for i, store := range replicas {
					r := run(t, cfg, b, store)
					r.waitLive(uint64(n))
					var response bytes.Buffer
					r.RecordScrape(r.Read(func(set *collectors.Set) {
						require.NoError(t, expose.NewSnapshot(set, set.Clock()).Render(&response, expose.Options{Format: expfmt.FmtText}))
					}).Position)
					require.Empty(t, reference.Differences(want, reference.ParseScrape(response.String(), want)), "replica %d, after %d", i, n)
					if n%(2*step) > 0 {
						store.failSaves(errors.New("it was killed"))
					}
					_ = r.close()
					store.failSaves(nil)
				}
				if n == 2*step {
					second.checkpoints = first.checkpoints
				}
			}
		})
	}
}
