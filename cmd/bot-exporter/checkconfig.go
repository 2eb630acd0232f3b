package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/alecthomas/kingpin/v2"

	"github.com/bot-exporter/bot-exporter/exporter/receive"
)

func checkConfigCommand(app *kingpin.Application) (string, command) {
	cmd := app.Command("check-config", "Check the configuration file, the tokens file and the price list, and print every setting in "+
		"force. Warnings go to standard error and do not change the exit code. Exit code 1 if a file is invalid, 2 if it cannot be read.")
	settings := addSettingFlags(cmd)
	settings.addLive(cmd, addLogFlags(cmd, "info"))
	format := cmd.Flag("format", "yaml prints every setting, with comments. json prints the settings that affect the numbers, as "+
		"checkpoints store them.").Default("yaml").Enum("yaml", "json")
	// The flags have the same names as in serve and receive, so that the environment of either service applies.
	files := []receiverFile{
		{cmd.Flag("receive.tokens-file", "Tokens file to check, as given to serve.").String(), receive.TokenWarnings},
		{cmd.Flag("receive.prices.file", "Price list to check, as given to serve.").String(), receive.PriceWarnings},
		{cmd.Flag("tokens-file", "Tokens file to check, as given to receive.").String(), receive.TokenWarnings},
		{cmd.Flag("prices.file", "Price list to check, as given to receive.").String(), receive.PriceWarnings},
	}
	return cmd.FullCommand(), func(_ context.Context, std stdio) (int, error) {
		cfg, err := settings.config(std.warn)
		for _, f := range files {
			err = errors.Join(err, f.check(std.warn))
		}
		if errors.As(err, new(*fs.PathError)) {
			err = unreadableError{err}
		}
		if err != nil {
			return 1, err
		}
		if *format == "json" {
			_, err = fmt.Fprintln(std.out, cfg.Fingerprint())
		} else {
			err = cfg.WriteYAML(std.out)
		}
		return 0, err
	}
}

// receiverFile is a file that the receiver reads when it starts.
type receiverFile struct {
	path *string // Empty if the flag is not set.
	read func(path string) (warnings []string, err error)
}

// check reports the file's warnings, and returns the error that would stop the receiver.
func (f receiverFile) check(warn warnFunc) error {
	if *f.path == "" {
		return nil
	}
	warnings, err := f.read(*f.path)
	for _, text := range warnings {
		warn(*f.path + ": " + text)
	}
	return err
}
