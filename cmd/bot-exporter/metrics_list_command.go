package main

import (
	"context"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/catalog"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

func metricsCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("metrics", "List all metrics and their labels in Markdown.")
	return cmd.FullCommand(), func(_ context.Context, std console.Stdio) (int, error) {
		return 0, catalog.Write(std.Out)
	}
}
