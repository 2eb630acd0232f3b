package cli

import (
	"io"
	"log/slog"
	"strings"

	"github.com/prometheus/common/promslog"

	"github.com/bot-exporter/bot-exporter/exporter/config"
)

// LogFlags configure the logger.
type LogFlags struct {
	Level, Format *string
}

func AddLogFlags(c FlagSet, level string) *LogFlags {
	return &LogFlags{
		Level: c.Flag("log.level", config.Help("log.level")).Default(level).Enum(promslog.LevelFlagOptions...),
		Format: c.Flag("log.format", "Log format: "+strings.Join(promslog.FormatFlagOptions, ", ")+".").Default("logfmt").
			Enum(promslog.FormatFlagOptions...),
	}
}

// Logger is a log with a rate limit and a level that can change.
type Logger struct {
	*slog.Logger
	Limiter     *LogLimiter
	ApplyConfig func(config.Config) // sets the level
}

func (f *LogFlags) NewLogger(w io.Writer) Logger {
	level, format := promslog.NewLevel(), promslog.NewFormat()
	_ = level.Set(*f.Level) // kingpin has checked both
	_ = format.Set(*f.Format)
	limit := NewLogLimiter(promslog.New(&promslog.Config{Level: level, Format: format, Writer: w}).Handler())
	return Logger{slog.New(limit), limit, func(cfg config.Config) {
		_ = level.Set(cfg.LogLevel) // Validate has checked it
	}}
}
