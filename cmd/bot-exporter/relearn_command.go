package main

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// kpiOfAlert names the baseline that each alert reads, because alerts do not have the label kpi.
var kpiOfAlert = map[string]string{
	"BotHandoverRateHigh": "handover", "BotHandoverFell": "handover", "BotCSATDropped": "csat", "BotCSATLow": "csat",
	"BotFallbackRateHigh": "fallback", "BotChatsAbandoned": "abandonment", "BotNegativeFeedbackHigh": "negative_feedback",
	"BotModelErrorsHigh": "llm_errors", "BotToolErrorsHigh": "tool_errors", "BotSegmentUnhealthy": "segment_outcome",
	"BotEvaluationScoreDropped": "evaluation_score", "BotTrafficStopped": "user_messages",
}

func relearnCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("relearn", "Make the exporter learn a bot's usual values again.\n\n"+
		"Use this command after a deliberate change or bad data, and stop the exporter first. It resets the bot's baselines and closes "+
		"their open incidents. Counters and reports do not change. See deploy/docs/how-to/tune-alerts.md for the full procedure.")
	state := addStateFlags(cmd)
	var f collectors.BaselineFilter
	cmd.Flag("bot", "Name of the bot.").PlaceHolder("NAME").Required().StringVar(&f.Bot)
	cmd.Flag("channel", "Reset only this channel.").PlaceHolder("NAME").StringVar(&f.Channel)
	cmd.Flag("kpi", "Reset only this KPI or alert, such as handover or BotHandoverRateHigh.").PlaceHolder("NAME").StringVar(&f.KPI)
	cmd.Flag("tool", "Reset only this tool.").PlaceHolder("NAME").StringVar(&f.Tool)
	cmd.Flag("segment", "Reset only this segment.").PlaceHolder("NAME").StringVar(&f.Segment)
	cmd.Flag("evaluator", "Reset only this evaluator.").PlaceHolder("NAME").StringVar(&f.Evaluator)
	return cmd.FullCommand(), func(ctx context.Context, std cli.Stdio) (int, error) {
		f.KPI = cmp.Or(kpiOfAlert[f.KPI], f.KPI)
		return 0, state.withStore(ctx, std, func(cfg config.Config, store *storage.Store, begin func() error) error {
			r, err := engine.Relearn(cfg, store, f, begin)
			if err == nil {
				fmt.Fprintf(std.Out, "reset %s of the bot %q (channels: %s; KPIs: %s) and closed %s\n", cli.Plural(r.Baselines, "baseline"), f.Bot,
					strings.Join(r.Channels, ", "), strings.Join(r.KPIs, ", "), cli.Plural(r.Incidents, "incident"))
			}
			return err
		})
	}
}
