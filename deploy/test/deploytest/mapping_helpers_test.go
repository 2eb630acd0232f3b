package deploytest

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const (
	// supportMapping translates supportPayload on supportSubject into a user message for the bot "shop".
	supportMapping = `{type: "message.user", bot: $subject[1], channel: "web", chat: .conversation, user: .customer}` + "\n"
	supportSubject = "support.shop.turn"
	supportPayload = `{"conversation": "c-1", "customer": "u-1", "text": "Where is my order?"}`
)

// supportBots is a NATS server on which bots publish their own JSON.
type supportBots struct {
	t    *testing.T
	url  string
	conn *nats.Conn
}

func startSupportBots(t *testing.T) supportBots {
	t.Helper()
	url := natstest.Embedded(t).URL()
	conn, err := nats.Connect(url)
	require.NoError(t, err)
	t.Cleanup(conn.Close)
	return supportBots{t: t, url: url, conn: conn}
}

// createStream creates the stream SUPPORT, as a team that already uses JetStream has done.
func (b supportBots) createStream() {
	b.t.Helper()
	b.addStream("SUPPORT", "support.>")
}

// createTwoStreams creates the streams SUPPORT and DESK. The bots publish only to SUPPORT.
func (b supportBots) createTwoStreams() {
	b.t.Helper()
	b.createStream()
	b.addStream("DESK", "desk.>")
}

func (b supportBots) addStream(name, subject string) {
	b.t.Helper()
	js, err := jetstream.New(b.conn)
	require.NoError(b.t, err)
	_, err = js.CreateStream(b.t.Context(), jetstream.StreamConfig{Name: name, Subjects: []string{subject}})
	require.NoError(b.t, err)
}

// checkCountedBy runs the exporter with a container's arguments and environment, and checks that it counts a message of the
// bots. It also checks that a command without flags finds the message, as it must when a user runs it in the container.
func (b supportBots) checkCountedBy(args, env []string) {
	b.t.Helper()
	command := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(b.t.Context(), proctest.Program(b.t), args...)
		cmd.Env = append(os.Environ(), env...)
		return cmd
	}
	args = slices.DeleteFunc(slices.Clone(args), func(arg string) bool {
		return strings.HasPrefix(arg, "--storage.path=") || strings.HasPrefix(arg, "--web.listen-address=")
	})
	storage := b.t.TempDir()
	env = append(slices.Clone(env), "BOT_EXPORTER_STORAGE_PATH="+storage) // the image sets this variable
	exporter := proctest.Listening(proctest.Start(b.t, command(append(args, "--web.listen-address=127.0.0.1:0")...)))
	exporter.Ready()

	require.NoError(b.t, b.conn.Publish(supportSubject, []byte(supportPayload)))
	exporter.Until("the exporter has counted the message", func() bool {
		return exporter.Value("bot_messages_total", `bot="shop"`, `sender="user"`) == 1
	})
	assert.NotRegexp(b.t, `WARN.*--nats\.create-stream`, exporter.Err.String())
	assert.Contains(b.t, proctest.Run(b.t, command("chats")), "\nshop,web,c-1,")
}
