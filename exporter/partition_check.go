package exporter

import (
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// partitionCheck counts events that are not in the partition where they belong. They count all the same, but their person
// may be known to several partitions.
type partitionCheck struct {
	partition partition.Partition
	misplaced prometheus.Counter
	logged    time.Time
	log       *slog.Logger
}

func (c *partitionCheck) check(m *stream.Message, e *event.Event) {
	why := c.partition.Misplaced(m.Subject, e.Bot, e.Channel)
	if why == "" {
		return
	}
	c.misplaced.Inc()
	if now := time.Now(); now.Sub(c.logged) >= rejectLogged {
		c.logged = now
		c.log.Warn("event is in the wrong partition; bot-exporter partitions --check says what is wrong with the server's mapping", "reason",
			why, "sequence", m.Seq)
	}
}
