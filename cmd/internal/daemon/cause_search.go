package daemon

import (
	"context"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/causes"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/input"
)

// startCauseSearch looks for the causes of open incidents, unless --no-web.report has turned off all replays.
func (d *daemon) startCauseSearch(ctx context.Context, background *tasks, eng *engine.Engine) {
	if !d.report.enabled {
		return
	}
	stream := d.newStreamReader(eng)
	stream.nats.Name = "bot-exporter causes"
	events := func() input.Events { return *stream.input() }
	finder := causes.New(causes.Config{Engine: eng, Events: events, Log: d.log.Logger})
	eng.Registry().MustRegister(finder)
	d.finder = finder
	d.pageOptions.Cause = finder.Cause
	background.Go(func() { finder.Run(ctx) })
}
