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

func TestStorageProblemBeginsOnlyIfNoRoomWasMade(t *testing.T) {
	const moreSpace = "free or add disk space"
	u := embedded.Usage{Used: 95 << 20, Limit: 100 << 20}
	assert.Greater(t, u.Ratio(), dropRatio)
	assert.Nil(t, storageProblem(u, &storageShortage{}))
	u.Used++
	assert.Equal(t, &statuspage.StorageProblem{Used: "95MB", Limit: "100MB", Remedy: moreSpace}, storageProblem(u, &storageShortage{}))
	u.Full = true
	assert.Equal(t, &statuspage.StorageProblem{Full: true, Used: "95MB", Limit: "100MB", Remedy: moreSpace}, storageProblem(u, &storageShortage{}))
}

func TestStorageProblemsAreLoggedWhenTheyBeginOrGetWorse(t *testing.T) {
	d := parseDaemon(t)
	synctest.Test(t, func(t *testing.T) {
		used := []int64{10, 96, 97, 100, 101, 99, 10, 102, 10, 98} // in each second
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
		rest = `MB limit=100MB advice="free or add disk space"`
	)
	assert.Equal(t, []string{low + "96" + rest, full + "100" + rest, full + "102" + rest, low + "98" + rest}, d.logged.lines("storage"))
}

func TestStorageUsageIsExported(t *testing.T) {
	registry := prometheus.NewPedanticRegistry()
	collector := storageCollector{func() embedded.Usage { return embedded.Usage{Used: 10, Limit: 40} }, &storageShortage{}}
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

func TestDropOfRecentEventsIsReportedForADay(t *testing.T) {
	d := parseDaemon(t)
	synctest.Test(t, func(t *testing.T) {
		roomy := func() embedded.Usage { return embedded.Usage{Used: 10 << 20, Limit: 100 << 20} }
		registry := prometheus.NewRegistry()
		registry.MustRegister(storageCollector{roomy, &d.shortage})
		ratio := func() float64 {
			families, err := registry.Gather()
			require.NoError(t, err)
			return families[1].GetMetric()[0].GetGauge().GetValue()
		}
		d.shortage.droppedAt.Store(new(time.Now()))
		assert.True(t, storageProblem(roomy(), &d.shortage).HasDropped)
		assert.Equal(t, 1.0, ratio())

		ctx, cancel := context.WithTimeout(t.Context(), 25*time.Hour)
		defer cancel()
		d.logStorageProblems(ctx, roomy)

		assert.Nil(t, storageProblem(roomy(), &d.shortage))
		assert.Equal(t, 0.1, ratio())
	})
	assert.Len(t, d.logged.lines("dropped recent events"), 1)
}
