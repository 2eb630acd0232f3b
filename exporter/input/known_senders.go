package input

import (
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// KnownSenders returns the senders that the exporter in --storage.path has counted, which reveal a help desk that stopped before the
// events that are read. It returns nil if the input is not that exporter's stream.
func (in *Events) KnownSenders() collectors.Senders {
	if in.CheckpointDir == "" || in.File != nil {
		return nil
	}
	cp, counters, err := storage.LoadCounters(in.CheckpointDir)
	if err != nil {
		in.Log.Info("failed to read the exporter's counters", "err", err)
		return nil
	}
	if !cp.IsIn(in.Stream.Stream) {
		return nil
	}
	return report.SendersIn(counters)
}
