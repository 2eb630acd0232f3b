package verdict

import (
	"cmp"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

// QuietTime is how long a chat must be quiet before it is judged. Waiting for its timeout, which is a day on messenger channels,
// would hide abandoned chats right after a release.
const QuietTime = 10 * time.Minute

// looseInterval is the length of the intervals by which events without a chat ID are grouped.
const looseInterval = int64(10 * time.Second)

type looseKey struct {
	bot      uint32
	side     chats.Side
	interval int64
}

// Collector gathers the chats and rejected events from which [Collector.Judge] reaches a verdict.
type Collector struct {
	*chats.Reader
	records  []*chats.Record
	loose    map[looseKey]*chats.Record
	rejected map[rejectKey]float64
	sources  map[string]bool // of the events that match the filters; true if the new release has used the source
	location *time.Location
}

// NewCollector returns a Collector and the collectors.Set that feeds it. The caller applies all events to the set, and then
// calls Finish. The releases are versions or CloudEvents sources, or empty to compare periods.
func NewCollector(cfg collectors.Config, oldRelease, newRelease string) (*Collector, *collectors.Set) {
	c := &Collector{
		loose: map[looseKey]*chats.Record{}, rejected: map[rejectKey]float64{}, sources: map[string]bool{},
		location: cmp.Or(cfg.Session.Location, time.UTC),
	}
	reader, set := chats.New(cfg, chats.Options{
		Old: oldRelease, New: newRelease, Tallies: talliesToKeep(), Itemize: responseTime.PerChat, Quiet: QuietTime, Emit: c.add,
	})
	c.Reader = reader
	c.OnFact = c.noteSource
	set.OnReject(c.onReject)
	return c, set
}

func (c *Collector) add(record *chats.Record) {
	if record.ID != "" {
		c.records = append(c.records, record)
		return
	}
	if !c.Selects(record.SegmentOfEvents) {
		return
	}
	key := looseKey{record.Values[0], record.Parts[0].Side, record.Start / looseInterval}
	if group := c.loose[key]; group != nil {
		group.Parts[0].Merge(&record.Parts[0])
		return
	}
	record.User = 0
	c.loose[key] = record
	c.records = append(c.records, record)
}

// Finish must be called after the last event.
func (c *Collector) Finish() {
	c.Reader.Finish()
	slices.SortStableFunc(c.records, func(a, b *chats.Record) int {
		return cmp.Or(cmp.Compare(a.Start, b.Start), cmp.Compare(a.End.Session, b.End.Session))
	})
}
