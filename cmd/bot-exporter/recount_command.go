package main

import (
	"context"
	"fmt"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

func recountCommand(app *kingpin.Application) (string, cli.Command) {
	cmd := app.Command("recount", "Correct the report history and the usual values.\n\n"+
		"Use this command after you have restarted the exporter with a corrected mapping. The exporter counts the messages in the "+
		"stream again while it runs. The counters at /metrics do not change.")
	path := cmd.Flag("storage.path", "Data directory of the exporter.").Default("data").String()
	return cmd.FullCommand(), func(_ context.Context, std console.Stdio) (int, error) {
		if err := storage.RequestRecount(cli.CheckpointDir(*path)); err != nil {
			return 1, fmt.Errorf("failed to request a recount: %w; set --storage.path to the exporter's data directory, and run "+
				"the command as the exporter's user", err)
		}
		_, err := fmt.Fprintln(std.Out, "requested a recount; the exporter's status page shows its progress")
		return 0, err
	}
}
