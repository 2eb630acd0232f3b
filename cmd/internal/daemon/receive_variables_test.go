package daemon

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"
)

// startSeparateReceiver configures a receiver from args and from variables, which are given without the prefix BOT_EXPORTER_. Its
// default address is 127.0.0.1:0.
func startSeparateReceiver(t *testing.T, variables, args string) (r *separateReceiver, warnings string, err error) {
	t.Helper()
	for variable := range strings.FieldsSeq(variables) {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv("BOT_EXPORTER_"+name, value)
	}
	app := kingpin.New("bot-exporter", "").DefaultEnvars()
	r = addSeparateReceiverFlags(app.Command("receive", ""), "127.0.0.1:0")
	_, err = app.Parse(strings.Fields("receive " + args))
	require.NoError(t, err)
	err = r.configureAndListen(func(text string) { warnings += text + "\n" })
	t.Cleanup(r.close)
	return r, warnings, err
}

// receiverFiles changes to a directory with valid and invalid files for the receiver.
func receiverFiles(t *testing.T) {
	t.Helper()
	dir := t.TempDir()
	for name, text := range map[string]string{
		"tokens": "a", "other-tokens": "b", "empty": "", "web.yml": "{}", "no-cert.yml": "tls_server_config: {cert_file: c, key_file: k}",
		"users.yml":   "basic_auth_users: {u: $2y$10$X0h1gDsPszWURQaxFh.zoubFi6DXncSjhoQNJgRrnGs7EsimhC7zG}",
		"prices.json": `{"m": {"input_cost_per_token": 0.000002, "output_cost_per_token": 0}}`,
	} {
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	t.Chdir(dir)
}

func TestOldReceiverFlagsKeepTheirMeaning(t *testing.T) {
	receiverFiles(t)
	settings := []struct{ current, old, value string }{
		{"receive.listen-address", "web.listen-address", "localhost:0"},
		{"receive.web.config.file", "web.config.file", "web.yml"},
		{"receive.tokens-file", "tokens-file", "tokens"},
		{"receive.prices.file", "prices.file", "prices.json"},
		{"receive.otlp.max-bytes", "otlp.max-bytes", "100"},
		{"receive.chats", "chats", "shop"},
		{"receive.chats.human-tool", "chats.human-tool", "page"},
		{"receive.chats.conversation-attribute", "chats.conversation-attribute", "ticket"},
		{"receive.chats.user-attribute", "chats.user-attribute", "customer"},
		{"receive.version-attribute", "version-attribute", "build"},
		{"receive.segment-attribute", "segment-attribute", "tenant"},
	}
	variable := strings.NewReplacer(".", "_", "-", "_")
	sources := map[string]struct{ variables, args string }{}
	for _, s := range settings {
		for kind, name := range map[string]string{"current": s.current, "old": s.old} {
			flags, variables := sources[kind+" flags"], sources[kind+" variables"]
			flags.args += " --" + name + "=" + s.value
			variables.variables += " " + strings.ToUpper(variable.Replace(name)) + "=" + s.value
			sources[kind+" flags"], sources[kind+" variables"] = flags, variables
		}
	}
	for name, source := range sources {
		t.Run(name, func(t *testing.T) {
			r, warnings, err := startSeparateReceiver(t, source.variables, source.args)
			require.NoError(t, err)
			require.Empty(t, warnings)
			require.Equal(t, []string{"web.yml", "tokens", "prices.json"}, []string{*r.web.WebConfigFile, *r.tokens, *r.prices})
			require.EqualValues(t, 100, r.maxOTLPBytes())
			require.Equal(t, [][]string{{"localhost:0"}, {"shop"}, {"page"}, {"ticket"}, {"customer"}, {"build"}, {"tenant"}},
				[][]string{*r.web.WebListenAddresses, *r.chatBots, *r.handoverTools,
					r.attributes.Conversation, r.attributes.User, r.attributes.Version, r.attributes.Segment})
		})
	}
}

func TestReceiverSharesItsEnvironmentWithServe(t *testing.T) {
	receiverFiles(t)
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	const defaults = "127.0.0.1:0"
	for _, c := range []struct {
		name, variables, args string
		want                  string // the addresses, files and bots that are in force
		warning               string
	}{
		{"old flag before the current variable", "RECEIVE_LISTEN_ADDRESS=127.0.0.2:0 RECEIVE_TOKENS_FILE=none",
			"--web.listen-address=127.0.0.3:0 --tokens-file=tokens", "127.0.0.3:0 tokens", ""},
		{"empty old flag before the current variable", "RECEIVE_WEB_CONFIG_FILE=web.yml", "--web.config.file=", defaults, ""},
		{"current flag before the old variable", "WEB_LISTEN_ADDRESS=:9850", "--receive.listen-address=127.0.0.3:0", "127.0.0.3:0", ""},
		{"old variable before the current variable", "TOKENS_FILE=tokens RECEIVE_TOKENS_FILE=other-tokens", "", defaults + " tokens",
			"ignoring BOT_EXPORTER_RECEIVE_TOKENS_FILE because BOT_EXPORTER_TOKENS_FILE is also set"},
		{"both variables agree", "TOKENS_FILE=tokens RECEIVE_TOKENS_FILE=tokens", "", defaults + " tokens", ""},
		{"repeatable flags add up", "RECEIVE_CHATS=other", "--chats=shop --receive.chats=bank", defaults + " shop bank", ""},
		{"exporter runs its own receiver", "RECEIVE=yes RECEIVE_LISTEN_ADDRESS=127.0.0.2:0 RECEIVE_TOKENS_FILE=tokens RECEIVE_CHATS=shop",
			"", defaults, "ignoring BOT_EXPORTER_RECEIVE_TOKENS_FILE because BOT_EXPORTER_RECEIVE is set"},
		{"exporter's receiver is off", "RECEIVE=false RECEIVE_TOKENS_FILE=tokens", "", defaults + " tokens", ""},
		{"other address", "RECEIVE_LISTEN_ADDRESS=127.0.0.2:0", "", "127.0.0.2:0", "listen on 127.0.0.2:0 instead of 127.0.0.1:0"},
		{"address in use", "RECEIVE_LISTEN_ADDRESS=127.0.0.2:0," + taken.Addr().String(), "", defaults, "is already in use"},
		{"public address without authentication", "RECEIVE_LISTEN_ADDRESS=:0", "", defaults, "ignoring BOT_EXPORTER_RECEIVE_LISTEN_ADDRESS: "},
		{"missing token file", "RECEIVE_TOKENS_FILE=none", "", defaults, "listens only on loopback and requires no authentication"},
		{"empty token file", "RECEIVE_TOKENS_FILE=empty", "", defaults, "is empty"},
		{"tokens beside basic authentication", "RECEIVE_TOKENS_FILE=tokens", "--web.config.file=users.yml", defaults + " users.yml",
			"cannot be combined with basic_auth_users"},
		{"no plain text on the address that was meant for TLS", "RECEIVE_LISTEN_ADDRESS=127.0.0.2:0 RECEIVE_WEB_CONFIG_FILE=no-cert.yml",
			"--tokens-file=tokens", defaults + " tokens", "ignoring BOT_EXPORTER_RECEIVE_LISTEN_ADDRESS and BOT_EXPORTER_RECEIVE_WEB_CONFIG_FILE"},
		{"missing price list", "RECEIVE_PRICES_FILE=none RECEIVE_TOKENS_FILE=tokens", "", defaults + " tokens",
			"ignoring BOT_EXPORTER_RECEIVE_PRICES_FILE"},
		{"invalid size", "RECEIVE_OTLP_MAX_BYTES=lots", "", defaults, "ignoring BOT_EXPORTER_RECEIVE_OTLP_MAX_BYTES"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r, warnings, err := startSeparateReceiver(t, c.variables, c.args)
			require.NoError(t, err)
			got := append(*r.web.WebListenAddresses, *r.tokens, *r.web.WebConfigFile, *r.prices)
			got = append(got, *r.chatBots...)
			require.Equal(t, strings.Fields(c.want), strings.Fields(strings.Join(got, " ")))
			require.Len(t, r.listeners, len(*r.web.WebListenAddresses))
			require.EqualValues(t, 64<<20, r.maxOTLPBytes())
			require.Contains(t, warnings, c.warning)
			require.Equal(t, c.warning == "", warnings == "", warnings)
		})
	}
}

func TestPublicReceiverDoesNotStartWithoutItsTokenFile(t *testing.T) {
	receiverFiles(t)
	_, _, err := startSeparateReceiver(t, "RECEIVE_TOKENS_FILE=none", "--receive.listen-address=:0")
	require.ErrorIs(t, err, os.ErrNotExist)
	require.ErrorContains(t, err, "(using BOT_EXPORTER_RECEIVE_TOKENS_FILE)")
}
