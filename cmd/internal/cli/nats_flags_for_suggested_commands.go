package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

// Default values of --nats.url and --nats.inbox-prefix.
const (
	DefaultServer      = "nats://127.0.0.1:4222"
	defaultInboxPrefix = "_INBOX"
)

// ConnectionFlags returns the shell-quoted --nats.* flags that another command needs to read the
// same stream. The status page uses them in the commands that it suggests. Flags with default
// values are omitted. Paths of credential files are included even though the reader may have no
// access to them, to show that credentials are needed.
func ConnectionFlags(conn jetstream.Config, source jetstream.Options) (flags []string) {
	for _, f := range []struct{ name, value, defaultValue string }{
		{"nats.url", strings.Join(conn.URLs, ","), DefaultServer},
		{"nats.stream", source.Stream, DefaultStream},
		{"nats.subjects", strings.Join(source.Subjects, ","), "bot.events.>"},
		{"nats.jetstream-domain", source.API.Domain, ""},
		{"nats.jetstream-prefix", source.API.Prefix, ""},
		{"nats.inbox-prefix", cmp.Or(conn.InboxPrefix, defaultInboxPrefix), defaultInboxPrefix},
		{"nats.user", conn.User, ""},
		{"nats.password-file", conn.PasswordFile, ""},
		{"nats.token-file", conn.TokenFile, ""},
		{"nats.nkey-file", conn.NKeyFile, ""},
		{"nats.credentials-file", conn.CredentialsFile, ""},
		{"nats.tls-ca-file", conn.CAFile, ""},
		{"nats.tls-cert-file", conn.CertFile, ""},
		{"nats.tls-key-file", conn.KeyFile, ""},
	} {
		if f.value != f.defaultValue {
			flags = append(flags, "--"+f.name+"="+shellQuote(f.value))
		}
	}
	if conn.TLSFirst {
		flags = append(flags, "--nats.tls-first")
	}
	if conn.AllowPlaintext {
		flags = append(flags, "--nats.allow-plaintext-credentials")
	}
	return flags
}

// shellQuote quotes a value if it contains shell metacharacters.
func shellQuote(value string) string {
	if strings.ContainsFunc(value, func(r rune) bool { return slices.Contains([]rune(" >*?&;$'\"()[]{}<|\\`~#!"), r) }) {
		return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
	}
	return value
}
