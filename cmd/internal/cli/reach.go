package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

const (
	DefaultServer = "nats://127.0.0.1:4222"
	usualInbox    = "_INBOX"
)

// ConnectionFlags returns the flags by which other commands find the stream that is read from here. Files that others may not read are
// theirs to find, but the flags say that they take some.
func ConnectionFlags(to jetstream.Config, from jetstream.Options) (flags []string) {
	for _, f := range []struct{ name, value, usual string }{
		{"nats.url", strings.Join(to.URLs, ","), DefaultServer},
		{"nats.stream", from.Stream, DefaultStream},
		{"nats.subjects", strings.Join(from.Subjects, ","), "bot.events.>"},
		{"nats.jetstream-domain", from.API.Domain, ""},
		{"nats.jetstream-prefix", from.API.Prefix, ""},
		{"nats.inbox-prefix", cmp.Or(to.InboxPrefix, usualInbox), usualInbox},
		{"nats.user", to.User, ""},
		{"nats.password-file", to.PasswordFile, ""},
		{"nats.token-file", to.TokenFile, ""},
		{"nats.nkey-file", to.NKeyFile, ""},
		{"nats.credentials-file", to.CredentialsFile, ""},
		{"nats.tls-ca-file", to.CAFile, ""},
		{"nats.tls-cert-file", to.CertFile, ""},
		{"nats.tls-key-file", to.KeyFile, ""},
	} {
		if f.value != f.usual {
			flags = append(flags, "--"+f.name+"="+quoted(f.value))
		}
	}
	if to.TLSFirst {
		flags = append(flags, "--nats.tls-first")
	}
	if to.AllowPlaintext {
		flags = append(flags, "--nats.allow-plaintext-credentials")
	}
	return flags
}

// quoted writes a value for a shell.
func quoted(value string) string {
	if strings.ContainsFunc(value, func(r rune) bool { return slices.Contains([]rune(" >*?&;$'\"()[]{}<|\\`~#!"), r) }) {
		return "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
	}
	return value
}
