package cli

import (
	"log/slog"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

// NATSFlags configure the NATS connection and select the stream and the subjects to read.
type NATSFlags struct {
	connection jetstream.Config
	source     jetstream.Options
}

// DefaultStream is the default name of the event stream.
const DefaultStream = "BOT_EVENTS"

// AddNATSFlags adds the flags for the NATS connection and the event stream.
func AddNATSFlags(c FlagSet) *NATSFlags {
	f := &NATSFlags{}
	c.Flag("nats.url", "URLs of NATS servers, with commas between those of a cluster; repeatable.").Default(DefaultServer).
		StringsVar(&f.connection.URLs)
	c.Flag("nats.stream", "JetStream stream that holds the events.").Default(DefaultStream).StringVar(&f.source.Stream)
	c.Flag("nats.subjects", "Subjects of the events in the stream, with commas between them; repeatable.").Default("bot.events.>").
		StringsVar(&f.source.Subjects)
	c.Flag("nats.jetstream-domain", "JetStream domain of the stream. Empty means the domain of the server; at a leaf node, the hub's may be "+
		"needed.").StringVar(&f.source.API.Domain)
	c.Flag("nats.jetstream-prefix", "Subject prefix of the JetStream API instead of $JS.API, for a stream that another account exports.").
		StringVar(&f.source.API.Prefix)
	c.Flag("nats.inbox-prefix", "Prefix of the subjects for replies. A private prefix keeps other users from reading them.").
		Default(defaultInboxPrefix).StringVar(&f.connection.InboxPrefix)
	c.Flag("nats.user", "User name, with --nats.password-file.").StringVar(&f.connection.User)
	c.Flag("nats.password-file", "File with the password of --nats.user, read at each connection.").StringVar(&f.connection.PasswordFile)
	c.Flag("nats.token-file", "File with a token, read at each connection.").StringVar(&f.connection.TokenFile)
	c.Flag("nats.nkey-file", "File with the seed of an NKey, read at each connection.").StringVar(&f.connection.NKeyFile)
	c.Flag("nats.credentials-file", "File with a user JWT and its seed (.creds), read at each connection.").
		StringVar(&f.connection.CredentialsFile)
	c.Flag("nats.tls-ca-file", "PEM file with the certificate authorities to trust instead of the system's.").StringVar(&f.connection.CAFile)
	c.Flag("nats.tls-cert-file", "PEM file with the client certificate, read at each connection.").StringVar(&f.connection.CertFile)
	c.Flag("nats.tls-key-file", "PEM file with the key of the client certificate, read at each connection.").StringVar(&f.connection.KeyFile)
	c.Flag("nats.tls-first", "Start TLS before the server sends anything. The server needs handshake_first.").BoolVar(&f.connection.TLSFirst)
	c.Flag("nats.allow-plaintext-credentials", "Allow sending a password or token to another host without TLS.").
		BoolVar(&f.connection.AllowPlaintext)
	return f
}

// SourceOptions returns the stream and the subjects to read. An error means that a flag is invalid.
func (f *NATSFlags) SourceOptions() (jetstream.Options, error) {
	o := f.source
	o.Subjects = SplitList(o.Subjects)
	err := o.Check()
	return o, err
}

// ConnectionConfig returns the configuration of a connection with the given client name. The logger
// may be nil.
func (f *NATSFlags) ConnectionConfig(name string, log *slog.Logger) jetstream.Config {
	cfg := f.connection
	cfg.URLs, cfg.Name, cfg.Logger = SplitList(cfg.URLs), name, log
	return cfg
}

// AddMaxBytesFlag adds --nats.create-max-bytes and returns a function that yields its value.
func AddMaxBytesFlag(c FlagSet) func() int64 {
	n := c.Flag("nats.create-max-bytes", "Most bytes of a stream that is created, such as 10GB; beyond it, the oldest messages are dropped. "+
		"Accounts with max_bytes_required demand it. 0 sets no limit.").
		Default("0").Bytes()
	return func() int64 { return int64(*n) }
}
