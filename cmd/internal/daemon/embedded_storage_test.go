package daemon

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/web/statuspage"
)

func TestSizesAreRoundedDown(t *testing.T) {
	for n, want := range map[int64]string{1<<20 - 1: "1023KB", 1 << 20: "1MB", 10<<30 - 1: "10239MB", 10 << 30: "10GB"} {
		assert.Equal(t, want, formatSize(n))
	}
}

func TestStorageProblemBeginsAboveFourFifths(t *testing.T) {
	const moreSpace = "free or add disk space, and restart the exporter"
	u := embedded.Usage{Used: 80 << 20, Limit: 100 << 20, Streams: map[string]int64{"S": 96 << 20}}
	assert.Nil(t, storageProblem(u, "S"))
	u.Used++
	assert.Equal(t, &statuspage.StorageProblem{Used: "80MB", Limit: "100MB", Remedy: moreSpace}, storageProblem(u, "OTHER"))
	u.Used = 96 << 20
	u.Full = true
	assert.Equal(t, &statuspage.StorageProblem{Full: true, Used: "96MB", Limit: "100MB", Remedy: "restart the exporter with " +
		"--nats.create-max-bytes=54MB, which removes the oldest events from the stream but keeps the totals; to keep all events, " + moreSpace,
	}, storageProblem(u, "S"))
	assert.Equal(t, moreSpace, storageRemedy(embedded.Usage{Used: 1 << 20, Limit: 1 << 20, Streams: u.Streams}, "S"), "no limit below 1MB")
}

func TestStorageProblemsAreLoggedWhenTheyBeginOrGetWorse(t *testing.T) {
	d := parseDaemon(t)
	synctest.Test(t, func(t *testing.T) {
		used := []int64{10, 81, 82, 100, 101, 90, 10, 102, 10, 83} // in each second
		ctx, cancel := context.WithTimeout(t.Context(), 10500*time.Millisecond)
		defer cancel()
		d.logStorageProblems(ctx, func() embedded.Usage {
			u := embedded.Usage{Used: used[0] << 20, Limit: 100 << 20, Full: used[0] >= 100}
			used = used[1:]
			return u
		})
	})
	const (
		low  = `WARN msg="embedded NATS server is running out of storage" used=`
		full = `ERROR msg="embedded NATS server is out of storage and rejects events" used=`
		rest = `MB limit=100MB advice="free or add disk space, and restart the exporter"`
	)
	assert.Equal(t, []string{low + "81" + rest, full + "100" + rest, full + "102" + rest, low + "83" + rest}, d.logged.lines("storage"))
}

func TestStorageUsageIsExported(t *testing.T) {
	registry := prometheus.NewPedanticRegistry()
	collector := storageCollector{func() embedded.Usage { return embedded.Usage{Used: 10, Limit: 40} }}
	require.NoError(t, registry.Register(collector))
	require.Error(t, registry.Register(collector), "the collector must describe its metrics")
	families, err := registry.Gather()
	require.NoError(t, err)
	values := map[string]float64{}
	for _, f := range families {
		values[strings.TrimPrefix(f.GetName(), "bot_exporter_embedded_storage_")] = f.GetMetric()[0].GetGauge().GetValue()
	}
	assert.Equal(t, map[string]float64{"used_bytes": 10, "limit_bytes": 40, "usage_ratio": 0.25}, values)
}
