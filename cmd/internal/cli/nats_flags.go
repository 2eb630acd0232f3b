package cli

import (
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/prometheus/common/model"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
)

// NATSFlags configure the NATS connection and select the stream and the subjects to read.
type NATSFlags struct {
	connection jetstream.Config
	source     jetstream.Options

	streamIsSet, subjectsAreSet func() bool
	storedSubjects              []string // see InheritStream
}

// DefaultStream is the default name of the event stream.
const DefaultStream = "BOT_EVENTS"

const defaultSubjects = "bot.events.>"

// AddNATSFlags adds the flags for the NATS connection and the event stream.
func AddNATSFlags(c FlagSet) *NATSFlags {
	f := &NATSFlags{}
	c.Flag("nats.url", "URL of the NATS server. For a cluster, separate the URLs with commas or repeat the flag.").Default(DefaultServer).
		StringsVar(&f.connection.URLs)
	name := c.Flag("nats.stream", "Name of the JetStream stream that stores the events. With --mapping.file, you can list "+
		"several streams, separated by commas.")
	f.streamIsSet = TrackSet(name)
	name.Default(DefaultStream).StringVar(&f.source.Stream)
	subjects := c.Flag("nats.subjects", "NATS subjects of the events in the stream. Separate several subjects with commas or repeat the "+
		"flag. With --mapping.file, the default is the whole stream.")
	f.subjectsAreSet = TrackSet(subjects)
	subjects.Default(defaultSubjects).StringsVar(&f.source.Subjects)
	c.Flag("nats.jetstream-domain", "JetStream domain of the stream. Defaults to the domain of the server that you connect to. If you "+
		"connect to a leaf node and the stream is on the hub, you "+
		"may need to set the hub's domain.").PlaceHolder("DOMAIN").StringVar(&f.source.API.Domain)
	c.Flag("nats.jetstream-prefix", "Subject prefix of the JetStream API, which replaces $JS.API. Set it if the stream is exported by "+
		"another NATS account.").PlaceHolder("PREFIX").
		StringVar(&f.source.API.Prefix)
	c.Flag("nats.inbox-prefix", "Prefix of the subjects on which NATS sends replies. Use a private prefix to keep other NATS users "+
		"from reading the replies.").
		Default(defaultInboxPrefix).StringVar(&f.connection.InboxPrefix)
	c.Flag("nats.user", "NATS user name. Use it together with --nats.password-file.").PlaceHolder("NAME").StringVar(&f.connection.User)
	c.Flag("nats.password-file", "File that contains the password for --nats.user. The file is "+
		"read again on every connection attempt.").PlaceHolder("FILE").StringVar(&f.connection.PasswordFile)
	c.Flag("nats.token-file", "File that contains a NATS authentication token. The file is "+
		"read again on every connection attempt.").PlaceHolder("FILE").StringVar(&f.connection.TokenFile)
	c.Flag("nats.nkey-file", "File that contains an NKey seed for NATS authentication. The file is read again on every connection "+
		"attempt.").PlaceHolder("FILE").StringVar(&f.connection.NKeyFile)
	c.Flag("nats.credentials-file", "NATS credentials file (.creds), which contains a user JWT and its seed. The file is read again on "+
		"every connection attempt.").PlaceHolder("FILE").
		StringVar(&f.connection.CredentialsFile)
	c.Flag("nats.tls-ca-file", "PEM file with the CA certificates that are used to verify the NATS server. Defaults to the system's CA "+
		"certificates.").PlaceHolder("FILE").StringVar(&f.connection.CAFile)
	c.Flag("nats.tls-cert-file", "PEM file with the TLS client certificate for NATS. The file is read again on every connection "+
		"attempt.").PlaceHolder("FILE").StringVar(&f.connection.CertFile)
	c.Flag("nats.tls-key-file", "PEM file with the private key of the TLS client certificate. The file is read again on every "+
		"connection attempt.").PlaceHolder("FILE").StringVar(&f.connection.KeyFile)
	c.Flag("nats.tls-first", "Start the TLS handshake before the NATS server sends any data. The server must have handshake_first "+
		"enabled.").BoolVar(&f.connection.TLSFirst)
	c.Flag("nats.allow-plaintext-credentials", "Allow sending a password or token to a remote NATS server without TLS.").
		BoolVar(&f.connection.AllowPlaintext)
	return f
}

// InheritStream selects the stream and the subjects that the exporter of --storage.path reads with its mapping, unless the user has named a
// stream. Call it after settings.Config.
func (f *NATSFlags) InheritStream(settings *SettingFlags) {
	stored := &settings.stored
	f.source.Known = stored.Position
	if f.streamIsSet() || stored.Stream == "" || config.Defaults().WithFingerprint(stored.Fingerprint).Mapping == nil {
		return
	}
	f.source.Stream = stored.Stream
	f.storedSubjects = stored.Subjects
}

// SourceOptions returns the stream and the subjects to read. An error means that a flag is invalid.
func (f *NATSFlags) SourceOptions() (jetstream.Options, error) {
	o := f.source
	o.Stream = strings.ReplaceAll(o.Stream, ", ", ",")
	o.Subjects = SplitList(o.Subjects)
	err := o.Check()
	return o, err
}

// SubjectsAreSet reports whether the user has set --nats.subjects.
func (f *NATSFlags) SubjectsAreSet() bool { return f.subjectsAreSet() }

// SourceOptionsFor is like SourceOptions, for a command that can read the stream with a mapping.
func (f *NATSFlags) SourceOptionsFor(cfg config.Config) (jetstream.Options, error) {
	o, err := f.SourceOptions()
	o.MappingIsConfigured = cfg.Mapping != nil
	o.KindsOf = mapping.NewDecoder(cfg.Mapping, cfg.Events).KindsOf
	if o.MappingIsConfigured && !f.subjectsAreSet() {
		o.Subjects = f.storedSubjects
	}
	return o, err
}

// ConnectionConfig returns the configuration of a connection with the given client name. The logger
// may be nil.
func (f *NATSFlags) ConnectionConfig(name string, log *slog.Logger) jetstream.Config {
	cfg := f.connection
	cfg.URLs = SplitList(cfg.URLs)
	cfg.Name = name
	cfg.Logger = log
	return cfg
}

// AddMaxBytesFlag adds --nats.create-max-bytes and returns a function that yields its value.
func AddMaxBytesFlag(c FlagSet) func() int64 {
	n := c.Flag("nats.create-max-bytes", "Maximum size of a stream that this command creates, such as 10GB. When the stream is full, "+
		"NATS discards the oldest messages. 0 means no limit. NATS accounts with max_bytes_required need a limit.").
		Default("0").Bytes()
	return func() int64 { return int64(*n) }
}

// AddMaxAgeFlag adds --nats.create-max-age. The value is 0 if the flag is not set. The argument
// details completes the help with the command's treatment of existing streams.
func AddMaxAgeFlag(c FlagSet, details string) *time.Duration {
	var d time.Duration
	c.Flag("nats.create-max-age", "How long a stream that this command creates keeps events, such as 30d. The minimum is 1h. "+
		"The default is 22d, which is enough for the weekly report. "+details).
		PlaceHolder("DURATION").SetValue((*maxAgeValue)(&d))
	return &d
}

// maxAgeValue parses --nats.create-max-age.
type maxAgeValue time.Duration

func (v *maxAgeValue) Set(text string) error {
	d, err := model.ParseDuration(text)
	// The minimum keeps 3m, if it is meant as three months, from deleting nearly all events.
	if err != nil || time.Duration(d) < time.Hour {
		return fmt.Errorf("--nats.create-max-age=%s must be a duration of at least 1h, such as 36h, 22d or 8w", text)
	}
	*v = maxAgeValue(d)
	return nil
}

func (v *maxAgeValue) String() string { return model.Duration(*v).String() }
