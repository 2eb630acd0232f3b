package daemon

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/web/statuspage"
)

// Units of sizes, as the flags understand them.
const (
	kilobyte = 1 << 10
	megabyte = 1 << 20
	gigabyte = 1 << 30
)

// formatSize rounds a size down to a value that a flag accepts, such as 17MB.
func formatSize(n int64) string {
	switch {
	case n >= 10*gigabyte:
		return fmt.Sprintf("%dGB", n/gigabyte)
	case n >= megabyte:
		return fmt.Sprintf("%dMB", n/megabyte)
	default:
		return fmt.Sprintf("%dKB", n/kilobyte)
	}
}

// storageRemedy is the advice for a server that has failed to make room.
const storageRemedy = "free or add disk space"

// storageShortage remembers that the embedded server has dropped recent events to make room.
type storageShortage struct{ droppedAt atomic.Pointer[time.Time] }

// isRecent reports whether the last daily backup may be older than that drop. The disk can have room again within seconds.
func (s *storageShortage) isRecent() bool {
	at := s.droppedAt.Load()
	return at != nil && time.Since(*at) < 24*time.Hour
}

// storageProblem describes a shortage of storage on the embedded server. It returns nil if there is none.
func storageProblem(u embedded.Usage, shortage *storageShortage) *statuspage.StorageProblem {
	hasDropped := shortage.isRecent()
	if u.Ratio() <= self.StorageWarningRatio && !hasDropped {
		return nil
	}
	return &statuspage.StorageProblem{
		Full: u.Full, HasDropped: hasDropped, Used: formatSize(u.Used), Limit: formatSize(u.Limit), Remedy: storageRemedy,
	}
}

// logStorageProblems logs when the embedded server is running out of storage, and again when it has
// run out. It returns when ctx is canceled.
func (d *daemon) logStorageProblems(ctx context.Context, usage func() embedded.Usage) {
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	var before *statuspage.StorageProblem
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		p := storageProblem(usage(), &d.shortage)
		wasFull := before != nil && before.Full
		switch {
		case p == nil:
		case p.Full && !wasFull:
			d.log.Error("embedded NATS server is out of storage and rejects events", "used", p.Used, "limit", p.Limit, "advice", p.Remedy)
		case p.HasDropped && (before == nil || !before.HasDropped):
			d.log.Warn("embedded NATS server dropped recent events, because the disk was nearly full; earlier backups may be incomplete",
				"advice", p.Remedy+", and take a new backup")
		case before == nil:
			d.log.Warn("embedded NATS server is running out of storage", "used", p.Used, "limit", p.Limit, "advice", p.Remedy)
		}
		before = p
	}
}

// storageCollector exports the storage usage of the embedded server.
type storageCollector struct {
	usage    func() embedded.Usage
	shortage *storageShortage
}

// Describe implements prometheus.Collector.
func (c storageCollector) Describe(ch chan<- *prometheus.Desc) { prometheus.DescribeByCollect(c, ch) }

// Collect implements prometheus.Collector.
func (c storageCollector) Collect(ch chan<- prometheus.Metric) {
	send := func(d *metric.Def, value float64) {
		ch <- prometheus.MustNewConstMetric(prometheus.NewDesc(d.Name, d.Help, nil, nil), prometheus.GaugeValue, value)
	}
	u := c.usage()
	send(self.StorageUsed, float64(u.Used))
	send(self.StorageLimit, float64(u.Limit))
	ratio := u.Ratio()
	if c.shortage.isRecent() {
		ratio = 1
	}
	send(self.StorageRatio, ratio)
}
