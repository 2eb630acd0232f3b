package engine

import (
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// partitionCheck counts events that arrive in the wrong partition. Such events are still applied,
// but their user may then be counted in several partitions.
type partitionCheck struct {
	partition partition.Partition
	misplaced prometheus.Counter
	logged    time.Time
	log       *slog.Logger
}

func (c *partitionCheck) check(m *stream.Message, e *event.Event) {
	reason := c.partition.Misplaced(m.Subject, e.Bot, e.Channel)
	if reason == "" {
		return
	}
	c.misplaced.Inc()
	if now := time.Now(); now.Sub(c.logged) >= rejectLogInterval {
		c.logged = now
		c.log.Warn("event is in the wrong partition; run bot-exporter partitions --check to check the NATS subject mapping", "reason",
			reason, "sequence", m.Seq)
	}
}
