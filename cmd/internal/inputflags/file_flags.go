package inputflags

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/times"
	"github.com/bot-exporter/bot-exporter/exporter/input/inputfile"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// NewFile returns the file that the flags select, or nil if they select none.
func NewFile(flags *cli.AnalysisFlags, settings *cli.SettingFlags, cfg config.Config, std console.Stdio,
	logger *slog.Logger) (*inputfile.File, error) {
	name, err := flags.File()
	if err != nil {
		return nil, inputfile.ExplainArguments(err, flags.Files(), flags.CommandForPipe())
	}
	if name == "" {
		return nil, nil
	}
	options, err := ChatLogOptions(flags, name, cfg.KPIs.Session.Location)
	options.Session = &cfg.KPIs.Session
	return &inputfile.File{
		Name: name, Config: cfg, RequiresMapping: settings.MappingOnCommandLine, ChatLog: options, Std: std, Logger: logger,
		CommandForPipe: flags.CommandForPipe(),
	}, err
}

// ChatLogOptions returns the settings for reading the named file as a chat log.
func ChatLogOptions(flags *cli.AnalysisFlags, file string, zone *time.Location) (chatlog.Options, error) {
	o := chatlog.Options{Zone: zone, Bot: cmp.Or(flags.Bot, botName(file)), Channel: flags.Channel}
	var errs []error
	for _, v := range flags.Columns {
		if err := o.SetColumn(v); err != nil {
			errs = append(errs, fmt.Errorf("invalid --column: %w", err))
		}
	}
	for _, v := range flags.Roles {
		if err := o.SetRole(v); err != nil {
			errs = append(errs, fmt.Errorf("invalid --role: %w", err))
		}
	}
	if flags.DateOrder != "" {
		var err error
		o.DateOrder, err = times.ParseOrder(flags.DateOrder)
		if err != nil {
			errs = append(errs, fmt.Errorf("invalid --date-order: %w", err))
		}
	}
	return o, errors.Join(errs...)
}

// botName derives the name of a bot from the name of its chat log, such as "shop" from
// "exports/shop.csv.gz".
func botName(file string) string {
	name := strings.TrimSuffix(strings.TrimSuffix(filepath.Base(file), ".gz"), ".zst")
	name = strings.TrimSuffix(name, filepath.Ext(name))
	if name == "" || name == "-" || strings.HasPrefix(file, "/dev/") {
		return "bot"
	}
	return name
}
