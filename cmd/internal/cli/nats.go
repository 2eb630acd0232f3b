package cli

import (
	"log/slog"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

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

func AddMaxBytesFlag(c FlagSet) func() int64 {
	n := c.Flag("nats.create-max-bytes", "Most bytes of a stream that is created, such as 10GB; beyond it, the oldest messages are dropped. "+
		"Accounts with max_bytes_required demand it. 0 sets no limit.").
		Default("0").Bytes()
	return func() int64 { return int64(*n) }
}
