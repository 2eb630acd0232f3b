package deploytest

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// A service that has already run with the package's defaults must count a team's own stream after the steps in the installation
// guide. The weekly report, a reload, a backup, a changed mapping and a list of streams must then work too.
func TestSystemdServiceCountsWithAMapping(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.write("usr/bin/bot-exporter", read(t, proctest.Program(t)))
	m.write("usr/local/bin/nats", read(t, proctest.Tool(t, "NATS_CLI")))
	m.write("usr/local/bin/nats-server", read(t, proctest.Tool(t, "NATS_SERVER")))
	m.write("etc/bot-exporter/bot-exporter.env", read(t, deploy+"/systemd/bot-exporter.env"))
	for _, name := range []string{"bot-exporter.service", "bot-exporter-report.service"} {
		m.write("etc/systemd/system/"+name, read(t, deploy+"/systemd/"+name))
	}
	m.write("root/support.jq", supportMapping)
	m.boot()
	m.paste("apt-get update; apt-get install -y curl")
	m.run("systemctl", "start", "bot-exporter")
	m.waitUntilCaughtUp()
	m.run("systemctl", "stop", "bot-exporter") // the embedded server may use the port of the team's server

	m.run("systemd-run", "--unit=nats", "nats-server", "--jetstream", "--store_dir=/var/lib/nats")
	m.Until("the stream exists", func() bool {
		return m.command("nats", "stream", "add", "SUPPORT", "--subjects=support.>", "--defaults").Run() == nil
	})
	m.run("nats", "stream", "add", "DESK", "--subjects=desk.>", "--defaults")
	m.run("nats", "publish", "--jetstream", supportSubject, supportPayload)
	for _, block := range section(t, installGuide, "Use a mapping with systemd") {
		m.paste(block)
	}
	m.checkUserMessages(1)

	m.run("systemctl", "reload", "bot-exporter")
	m.Until("the exporter has reloaded its configuration", func() bool { return strings.Contains(m.log(), `msg="reloaded configuration"`) })

	m.run("sed", "-i", `s/"web"/"app"/`, "/etc/bot-exporter/mapping.jq")
	m.run("systemctl", "restart", "bot-exporter")
	m.run("nats", "publish", "--jetstream", supportSubject, strings.Replace(supportPayload, "c-1", "c-2", 1))
	m.Until("the changed mapping applies to a new message", func() bool {
		page, _ := m.command("curl", "--silent", "http://127.0.0.1:9850/metrics").Output() // an empty page has no value
		return proctest.Value(string(page), "bot_messages_total", `channel="app"`, `sender="user"`) == 1
	})
	m.checkUserMessages(1)

	m.paste(`bot-exporter checkpoint backup --storage.path=/var/lib/bot-exporter > backup.tar
bot-exporter checkpoint verify backup.tar`)

	// The stream has no messages from last week, so the report needs another period.
	m.write("etc/systemd/system/bot-exporter-report.service.d/stream.conf", `[Service]
Environment=BOT_EXPORTER_STORAGE_PATH=
ExecStart=
ExecStart=/usr/bin/bot-exporter report --from=yesterday --to=today --format=csv --by=bot,channel --output=week.csv
`)
	m.paste("systemctl daemon-reload; systemctl start bot-exporter-report || { journalctl --unit=bot-exporter-report; exit 1; }")
	assert.Contains(t, m.run("cat", "/var/lib/bot-exporter-report/week.csv"), "shop,app,")

	m.paste("echo BOT_EXPORTER_NATS_STREAM=SUPPORT,DESK >> /etc/bot-exporter/bot-exporter.env; systemctl restart bot-exporter")
	m.run("nats", "publish", "--jetstream", "desk.bank.turn", supportPayload)
	m.Until("the exporter has counted the message of the added stream", func() bool {
		page, _ := m.command("curl", "--silent", "http://127.0.0.1:9850/metrics").Output()
		return proctest.Value(string(page), "bot_messages_total", `bot="bank"`, `sender="user"`) == 1
	})
	m.checkUserMessages(1)
	m.run("systemctl", "start", "bot-exporter-report")
	assert.Contains(t, m.run("cat", "/var/lib/bot-exporter-report/week.csv"), "bank,app,")
}

// The comments in the environment file must show the same settings as the installation guide.
func TestEnvironmentFileShowsTheSettingsForAMapping(t *testing.T) {
	settings := heredoc.FindString(section(t, installGuide, "Use a mapping with systemd")[0])
	commented := strings.ReplaceAll(strings.TrimSuffix(strings.TrimPrefix(settings, "<<'END'"), "END"), "\nBOT_", "\n#BOT_")
	assert.Contains(t, commented, "#BOT_EXPORTER_MAPPING_FILE=")
	assert.Contains(t, read(t, deploy+"/systemd/bot-exporter.env"), commented)
}
