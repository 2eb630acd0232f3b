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
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// kpisOfAlerts returns the value of collectors.BaselineFilter.KPI for each alert that reads a baseline.
func kpisOfAlerts() map[string]string {
	kpis := map[string]string{"BotEventsMissing": collectors.MissingEvents}
	for _, b := range collectors.Baselines {
		for _, alert := range b.Alerts {
			kpis[alert] = b.Name
		}
	}
	return kpis
}

func relearnCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("relearn", "Make the exporter learn a bot's usual values again.\n\n"+
		"Use this command after a deliberate change or bad data, and stop the exporter first. It resets the bot's baselines and closes "+
		"their open incidents. Counters and reports do not change. See deploy/docs/how-to/tune-alerts.md for the full procedure.")
	state := addStateFlags(cmd)
	var f collectors.BaselineFilter
	cmd.Flag("bot", "Name of the bot.").PlaceHolder("NAME").Required().StringVar(&f.Bot)
	filter := func(name, help string, value *string) {
		rejectEmpty := func(*kingpin.ParseContext) error {
			if *value == "" { // an unset shell variable must not reset everything
				return fmt.Errorf("--%s is empty; give a name, or leave out the flag to reset all", name)
			}
			return nil
		}
		cmd.Flag(name, help).PlaceHolder("NAME").Action(rejectEmpty).StringVar(value)
	}
	filter("channel", "Reset only this channel.", &f.Channel)
	filter("kpi", "Reset only this KPI or alert, such as handover or BotHandoverRateHigh.", &f.KPI)
	filter("tool", "Reset only this tool.", &f.Tool)
	filter("segment", "Reset only this segment.", &f.Segment)
	filter("evaluator", "Reset only this evaluator.", &f.Evaluator)
	return cmd.FullCommand(), func(ctx context.Context, std console.Stdio) (int, error) {
		f.KPI = cmp.Or(kpisOfAlerts()[f.KPI], f.KPI)
		return 0, state.withStore(ctx, std, func(cfg config.Config, store *storage.Store, begin func() error) error {
			r, err := engine.Relearn(cfg, store, f, begin)
			if err == nil {
				fmt.Fprintf(std.Out, "reset %s of the bot %q (channels: %s; KPIs: %s) and closed %s\n", console.Plural(r.Baselines, "baseline"), f.Bot,
					strings.Join(r.Channels, ", "), strings.Join(r.KPIs, ", "), console.Plural(r.Incidents, "incident"))
			}
			return err
		})
	}
}
