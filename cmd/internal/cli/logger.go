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

// AddLogFlags adds --log.level, with the given default, and --log.format.
func AddLogFlags(c FlagSet, level string) *LogFlags {
	return &LogFlags{
		Level: c.Flag("log.level", config.Help("log.level")).Default(level).Enum(promslog.LevelFlagOptions...),
		Format: c.Flag("log.format", "Log format: "+strings.Join(promslog.FormatFlagOptions, ", ")+".").Default("logfmt").
			Enum(promslog.FormatFlagOptions...),
	}
}

// Logger is a rate-limited logger whose level can change at run time.
type Logger struct {
	*slog.Logger
	Limiter     *LogLimiter
	ApplyConfig func(config.Config) // applies the log level of a configuration
}

// NewLogger returns a logger that writes to w. Its rate limit is initially off.
func (f *LogFlags) NewLogger(w io.Writer) Logger {
	level := promslog.NewLevel()
	format := promslog.NewFormat()
	_ = level.Set(*f.Level) // kingpin has already validated the level and the format.
	_ = format.Set(*f.Format)
	limit := NewLogLimiter(promslog.New(&promslog.Config{Level: level, Format: format, Writer: w}).Handler())
	return Logger{slog.New(limit), limit, func(cfg config.Config) {
		_ = level.Set(cfg.LogLevel) // Config.Validate has already checked the level.
	}}
}
