package daemon

import (
	"context"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

// defaultQuietTick is how long a stream on the embedded server may be quiet before it gets a tick.
// External servers get no ticks by default, because the exporter may lack the permission to publish.
const defaultQuietTick = time.Minute

// publishTicks publishes ticks until ctx is canceled, unless they are disabled.
func (d *daemon) publishTicks(ctx context.Context, source *jetstream.Source, eng *engine.Engine) {
	switch {
	case d.tick > 0:
		source.Tick(ctx, d.tick)
	case d.quietTick > 0:
		source.TickWhenQuiet(ctx, d.quietTick, func() (time.Time, bool) { return lastStored(eng.Status()) })
	}
}

// lastStored returns when the newest message was stored, or false if the stream must get no tick.
//
// Before the first event, no chat can time out. A tick would only tie the empty state to this
// stream, and make reports begin before the data. A stream that the engine is not following may be
// the wrong stream, or may be in the middle of a restore.
func lastStored(s engine.Status) (time.Time, bool) {
	hasMessages := s.FirstMessageTime != 0
	return time.Unix(0, s.Position.Time), hasMessages && s.Phase == engine.PhaseLive
}
