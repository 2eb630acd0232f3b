package deploytest

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// pasteBlockWith pastes the shell block of a guide that contains a text, after the commands that set its variables.
func (m *machine) pasteBlockWith(guide, text, variables string) {
	m.t.Helper()
	blocks := blocksIn(read(m.t, filepath.Join(deploy, guide)))
	i := slices.IndexFunc(blocks, func(block string) bool { return strings.Contains(block, text) })
	require.NotEqual(m.t, -1, i, "%s has no block with %q", guide, text)
	m.paste(variables + "\n" + blocks[i])
}

// The bridges exit from within the unit's sandbox, and systemd must then restart them. A client closes its connection for good after
// two minutes without a server, or after two refused logins, which is faster.
func TestSystemdRestartsBridgesAfterALongOutage(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	for program, variable := range map[string]string{"bento": "BENTO", "nats": "NATS_CLI", "nats-server": "NATS_SERVER"} {
		m.write("usr/local/bin/"+program, read(t, proctest.Tool(t, variable)))
	}
	m.write("root/deploy/systemd/bot-exporter-bridge@.service", read(t, deploy+"/systemd/bot-exporter-bridge@.service"))
	m.write("root/botpress.yaml", read(t, deploy+"/bridges/botpress/botpress.yaml"))
	m.write("root/nats.yaml", read(t, deploy+"/bridges/nats/nats.yaml"))
	m.boot()

	const url = "nats://cli:secret@127.0.0.1:4222"
	startNATS := func(flags string) {
		m.paste("systemctl stop nats || true\nsystemd-run --unit=nats --collect nats-server --jetstream --store_dir=/var/lib/nats " + flags)
	}
	succeedsWithNATS := func(command string) bool {
		return m.command("sh", "-c", "export NATS_URL="+url+"; "+command).Run() == nil
	}
	storesEvents := func(send, subjects string) {
		t.Helper()
		m.Until("the stream is empty", func() bool { return succeedsWithNATS("nats stream purge BOT_EVENTS --force") })
		m.Until("the bridge stores an event on "+subjects, func() bool {
			return succeedsWithNATS(send + "; nats stream get BOT_EVENTS --last-for='" + subjects + "'")
		})
	}
	bothStoreEvents := func() {
		t.Helper()
		const request = `POST /shop?token=t HTTP/1.0\r\nContent-Length: 1\r\n\r\nx`
		storesEvents(`bash -c 'exec 3<> /dev/tcp/127.0.0.1/8080 && printf "`+request+`" >&3 && cat <&3'`, "bot.events.dead.>")
		storesEvents(`nats pub support.chat '{"event": "user_message", "bot": "core", "conversation_id": 1, "user_id": 2}'`, "bot.events.core.>")
	}

	startNATS("--user=cli --pass=secret")
	m.Until("the stream exists", func() bool {
		return succeedsWithNATS("nats stream add BOT_EVENTS --subjects='bot.events.>' --defaults")
	})
	const variables = "export NATS_URL=" + url + " BRIDGE_TOKEN=t BRIDGE_SUBJECTS='support.>'"
	m.pasteBlockWith("bridges/README.md", "/etc/systemd/system/", "")
	m.pasteBlockWith("bridges/README.md", "bot-exporter-bridge@botpress", variables)
	m.pasteBlockWith("bridges/nats/README.md", "bot-exporter-bridge@core", variables)
	// If the refusals below silence the nats command, the pipe exits only when it has been idle for the time in --wait.
	m.paste(`sed -i s/--wait=15m/--wait=15s/ /etc/systemd/system/bot-exporter-bridge@core.service.d/pipe.conf
		systemctl daemon-reload
		systemctl restart bot-exporter-bridge@core`)
	bothStoreEvents()
	m.pasteBlockWith("bridges/README.md", "systemctl status", "")

	startNATS("--user=cli --pass=other")
	m.Until("the outputs of the webhook bridge stop reconnecting", func() bool {
		const connections, refusals = 2, 2
		journal := m.run("journalctl", "--output=cat", "--unit=bot-exporter-bridge@botpress")
		return strings.Count(journal, "nats operation failed: nats: authorization violation") >= connections*refusals
	})
	startNATS("--user=cli --pass=secret")
	bothStoreEvents() // The webhook bridge saves this event before it exits.
	for _, name := range []string{"botpress", "core"} {
		m.Until("systemd restarts the bridge "+name, func() bool {
			return m.run("systemctl", "show", "--value", "--property=NRestarts", "bot-exporter-bridge@"+name) != "0\n"
		})
	}
	bothStoreEvents()
}
