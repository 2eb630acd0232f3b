package main

import (
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strings"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/prometheus/common/model"
	"github.com/prometheus/common/promslog"

	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// MakeFlagsLenient lets the flags of a command take what a value certainly means, however it is written.
func MakeFlagsLenient(c *kingpin.CmdClause) {
	for _, f := range c.Model().Flags {
		c.GetFlag(f.Name).SetValue(forgiving{f.Value})
	}
	for _, sub := range c.Model().Commands {
		MakeFlagsLenient(c.GetCommand(sub.Name))
	}
}

type forgiving struct{ kingpin.Value }

func (v forgiving) Set(text string) error {
	text = strings.TrimRight(text, "\r") // nobody sees what a file of variables with Windows line ends leaves there
	err := v.Value.Set(text)
	if err != nil && (v.Value.Set(meaning(text)) == nil || v.Value.Set(text+"B") == nil) { // a size without its unit is one in bytes
		return nil
	}
	return err
}

// IsBoolFlag and IsCumulative are those of the value: kingpin looks for them.
func (v forgiving) IsBoolFlag() bool {
	b, ok := v.Value.(interface{ IsBoolFlag() bool })
	return ok && b.IsBoolFlag()
}

func (v forgiving) IsCumulative() bool {
	c, ok := v.Value.(interface{ IsCumulative() bool })
	return ok && c.IsCumulative()
}

// meaning writes a value as flags and settings have it: WARN is warn, and 1d or 0.5h a duration that Go and Prometheus both read.
func meaning(text string) string {
	text = strings.TrimSpace(text)
	if d, err := model.ParseDuration(text); err == nil {
		return time.Duration(d).String()
	}
	if d, err := time.ParseDuration(text); err == nil {
		return d.String()
	}
	switch word := strings.ToLower(text); {
	case strings.ContainsAny(word, "0123456789"): // 5M could be minutes or months
		return text
	case word == "yes" || word == "on":
		return "true"
	case word == "no" || word == "off":
		return "false"
	default:
		return word
	}
}

// FlagSet is a command, or the application, to add flags to.
type FlagSet interface {
	Flag(name, help string) *kingpin.FlagClause
}

// SettingFlags are the file of all settings, and flags for some of them.
type SettingFlags struct {
	File   *string
	Values map[string]*string // by the name of the setting; empty for its default
	state  *string            // where an exporter keeps its state, by whose settings to count; may be nil
}

func AddConfigFlag(c FlagSet) *string {
	return c.Flag("config.file", "YAML file of settings; check-config prints them all. It overrides flags. Without it, flags and defaults "+
		"apply.").String()
}

func AddSettingFlags(c FlagSet) *SettingFlags {
	return &SettingFlags{
		File: AddConfigFlag(c),
		Values: map[string]*string{
			"time.zone": c.Flag("time.zone", config.Help("time.zone")).PlaceHolder("UTC").String(),
		},
	}
}

// AddStoredSettingFlags is for commands that count what an exporter has counted.
func AddStoredSettingFlags(c FlagSet) *SettingFlags {
	f := AddSettingFlags(c)
	f.state = c.Flag("storage.path", "Directory of the exporter's state. Events count by the settings that it has, unless a flag or the "+
		"file has another.").PlaceHolder("DIR").String()
	return f
}

// AddRuntimeFlags adds what has no bearing on the numbers.
func (f *SettingFlags) AddRuntimeFlags(c FlagSet, logs *LogFlags) {
	f.Values["log.level"] = logs.Level
	f.Values["checkpoint.interval"] = c.Flag("checkpoint.interval", config.Help("checkpoint.interval")).Default("30s").String()
}

// Config returns every setting: what flags say, and then what the file says. It reports the file's warnings.
func (f *SettingFlags) Config(warn WarnFunc) (config.Config, error) {
	cfg := config.Defaults()
	for name, value := range f.Values {
		if *value == "" {
			continue
		}
		if err := cfg.Set(name, *value); err != nil && cfg.Set(name, meaning(*value)) != nil {
			return cfg, fmt.Errorf("--%w", err)
		}
	}
	if *f.File != "" {
		err := cfg.LoadFile(*f.File)
		for _, text := range cfg.Warnings {
			warn(*f.File + ": " + text)
		}
		if err != nil {
			return cfg, err
		}
	}
	if f.state != nil && *f.state != "" {
		by, err := fingerprintIn(*f.state)
		switch {
		case err == nil:
			cfg = cfg.By(by)
		case !Inherited("BOT_EXPORTER_STORAGE_PATH", *f.state): // which images set, whether there is a state or not
			return cfg, fmt.Errorf("--storage.path=%s: %w", *f.state, err)
		}
	}
	return cfg, cfg.Validate()
}

// fingerprintIn returns that of the newest checkpoint of an exporter.
func fingerprintIn(state string) (string, error) {
	paths, err := storage.List(CheckpointDir(state))
	if err == nil && len(paths) == 0 {
		err = exporter.ErrNoCheckpoint
	}
	if err != nil {
		return "", err
	}
	info, err := storage.Inspect(paths[0])
	return info.Header.Fingerprint, err
}

// WarnIfTZIgnored says that TZ, by which containers get their time zone, does not decide days and hours, where nothing else was set.
func (f *SettingFlags) WarnIfTZIgnored(cfg config.Config, warn WarnFunc) {
	tz, now := os.Getenv("TZ"), time.Now()
	if tz == "" || *f.Values["time.zone"] != "" || cfg.KPIs.Session.Location != time.UTC {
		return
	}
	for _, t := range []time.Time{now, now.AddDate(0, 6, 0)} { // summer and winter
		if _, offset := t.Local().Zone(); offset != 0 {
			warn(fmt.Sprintf("TZ=%s does not affect the KPIs: their days and hours are those of UTC, unless --time.zone says otherwise", tz))
			return
		}
	}
}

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

// CheckAddress returns an error unless the value of a flag is an address to listen on.
func CheckAddress(flag, value string) error {
	_, port, err := net.SplitHostPort(value)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil {
		return fmt.Errorf("--%s=%s must be host:port, such as 127.0.0.1:9850 or :9850", flag, value)
	}
	return nil
}

// NATSFlags say how to reach the broker, and what to read there.
type NATSFlags struct {
	to   jetstream.Config
	from jetstream.Options
}

// DefaultStream holds the events unless a flag says otherwise.
const DefaultStream = "BOT_EVENTS"

func AddNATSFlags(c FlagSet) *NATSFlags {
	f := &NATSFlags{}
	c.Flag("nats.url", "URLs of NATS servers, with commas between those of a cluster; repeatable.").Default(DefaultServer).
		StringsVar(&f.to.URLs)
	c.Flag("nats.stream", "JetStream stream that holds the events.").Default(DefaultStream).StringVar(&f.from.Stream)
	c.Flag("nats.subjects", "Subjects of the events in the stream, with commas between them; repeatable.").Default("bot.events.>").
		StringsVar(&f.from.Subjects)
	c.Flag("nats.jetstream-domain", "JetStream domain of the stream. Empty means the domain of the server; at a leaf node, the hub's may be "+
		"needed.").StringVar(&f.from.API.Domain)
	c.Flag("nats.jetstream-prefix", "Subject prefix of the JetStream API instead of $JS.API, for a stream that another account exports.").
		StringVar(&f.from.API.Prefix)
	c.Flag("nats.inbox-prefix", "Prefix of the subjects for replies. A private prefix keeps other users from reading them.").
		Default(usualInbox).StringVar(&f.to.InboxPrefix)
	c.Flag("nats.user", "User name, with --nats.password-file.").StringVar(&f.to.User)
	c.Flag("nats.password-file", "File with the password of --nats.user, read at each connection.").StringVar(&f.to.PasswordFile)
	c.Flag("nats.token-file", "File with a token, read at each connection.").StringVar(&f.to.TokenFile)
	c.Flag("nats.nkey-file", "File with the seed of an NKey, read at each connection.").StringVar(&f.to.NKeyFile)
	c.Flag("nats.credentials-file", "File with a user JWT and its seed (.creds), read at each connection.").StringVar(&f.to.CredentialsFile)
	c.Flag("nats.tls-ca-file", "PEM file with the certificate authorities to trust instead of the system's.").StringVar(&f.to.CAFile)
	c.Flag("nats.tls-cert-file", "PEM file with the client certificate, read at each connection.").StringVar(&f.to.CertFile)
	c.Flag("nats.tls-key-file", "PEM file with the key of the client certificate, read at each connection.").StringVar(&f.to.KeyFile)
	c.Flag("nats.tls-first", "Start TLS before the server sends anything. The server needs handshake_first.").BoolVar(&f.to.TLSFirst)
	c.Flag("nats.allow-plaintext-credentials", "Allow sending a password or token to another host without TLS.").BoolVar(&f.to.AllowPlaintext)
	return f
}

// SourceOptions returns what is read; the error is one of the flags.
func (f *NATSFlags) SourceOptions() (jetstream.Options, error) {
	o := f.from
	o.Subjects = SplitList(o.Subjects)
	err := o.Check()
	return o, err
}

func (f *NATSFlags) ConnectionConfig(name string, log *slog.Logger) jetstream.Config {
	to := f.to
	to.URLs, to.Name, to.Logger = SplitList(to.URLs), name, log
	return to
}
