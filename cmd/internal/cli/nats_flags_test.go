package cli

import (
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
)

// Each --nats.* flag must set exactly one field of the connection or stream options.
// ConnectionFlags must turn that field back into the same flag.
func TestEveryFlagOfNATS(t *testing.T) {
	fields := map[string]string{
		"url": "URLs", "stream": "Stream", "subjects": "Subjects", "jetstream-domain": "Domain", "jetstream-prefix": "Prefix", "inbox-prefix": "InboxPrefix",
		"user": "User", "password-file": "PasswordFile", "token-file": "TokenFile", "nkey-file": "NKeyFile", "credentials-file": "CredentialsFile",
		"tls-ca-file": "CAFile", "tls-cert-file": "CertFile", "tls-key-file": "KeyFile", "tls-first": "TLSFirst", "allow-plaintext-credentials": "AllowPlaintext",
	}
	for _, flag := range func() []*kingpin.FlagModel { app := kingpin.New("", ""); AddNATSFlags(app); return app.Model().Flags }() {
		name, ours := strings.CutPrefix(flag.Name, "nats.")
		if !ours {
			continue
		}
		app := kingpin.New("", "")
		f := AddNATSFlags(app)
		arg := "--" + flag.Name
		if !flag.IsBoolFlag() {
			arg += "=x"
		}
		_, err := app.Parse([]string{arg})
		require.NoError(t, err)
		set := map[string]any{}
		source, _ := f.SourceOptions()
		for _, v := range []any{f.ConnectionConfig("", nil), source, source.API} {
			for i, v := 0, reflect.ValueOf(v); i < v.NumField(); i++ {
				if value := v.Field(i); value.Kind() == reflect.Bool && value.Bool() || value.Kind() == reflect.String && value.String() == "x" ||
					value.Kind() == reflect.Slice && value.Len() == 1 && value.Index(0).Interface() == "x" {
					set[v.Type().Field(i).Name] = true
				}
			}
		}
		require.Equal(t, map[string]any{fields[name]: true}, set, arg)
		require.Equal(t, []string{arg}, ConnectionFlags(f.ConnectionConfig("", nil), source))
	}
}

func TestNATSListsAreSplitAndChecked(t *testing.T) {
	f := parse(t, AddNATSFlags, "--nats.url=a,b", "--nats.subjects=c,d")
	connection := f.ConnectionConfig("me", slog.Default())
	require.Equal(t, jetstream.Config{URLs: []string{"a", "b"}, Name: "me", Logger: slog.Default(), InboxPrefix: "_INBOX"}, connection)
	source, err := f.SourceOptions()
	require.NoError(t, err)
	require.Equal(t, jetstream.Options{Stream: "BOT_EVENTS", Subjects: []string{"c", "d"}}, source)
	require.Equal(t, []string{"--nats.url=a,b", "--nats.subjects=c,d"}, ConnectionFlags(jetstream.Config{URLs: connection.URLs}, source))
	_, err = parse(t, AddNATSFlags, "--nats.stream=a.b").SourceOptions()
	require.ErrorContains(t, err, "invalid --nats.stream")
}

func TestRetentionIsAtLeastAnHour(t *testing.T) {
	add := func(c FlagSet) *time.Duration { return AddMaxAgeFlag(c, "") }
	require.Zero(t, *parse(t, add))
	require.Equal(t, time.Hour, *parse(t, add, "--nats.create-max-age=60m"))
	for _, flag := range []string{"--nats.create-max-age=59m", "--nats.create-max-age=22"} {
		_, err := tryParse(add, flag)
		require.EqualError(t, err, flag+" must be a duration of at least 1h, such as 36h, 22d or 8w")
	}
}
