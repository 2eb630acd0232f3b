package deploytest

import (
	"fmt"
	"net/mail"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// packages makes those of a release, into a folder of the machine.
func (m *machine) packages(folder string) {
	m.t.Helper()
	tool, programs, out := proctest.Tool(m.t, "PACKAGE"), m.t.TempDir(), filepath.Join(m.root, folder)
	require.NoError(m.t, os.Link(proctest.Program(m.t), filepath.Join(programs, "bot-exporter")))
	require.NoError(m.t, proctest.Build("github.com/bot-exporter/bot-exporter/cmd/bot-dashboards", programs))
	made := succeeds(m.t, root, tool, "1.2.3-4-g5678abc", "20260102-15:04:05", programs, out)
	assert.Equal(m.t, 3, strings.Count(made, "\n"), "a deb, an rpm and an archive")
	m.holds(out)
}

// holds checks what the archive of a release has: all of deploy, in a folder of its own, but what only tests and developers need.
func (m *machine) holds(out string) {
	m.t.Helper()
	archive := strings.Fields(succeeds(m.t, out, "sh", "-c", "tar -tf *.tar.gz"))
	folder, _, _ := strings.Cut(archive[0], "/")
	assert.Regexp(m.t, `^bot-exporter_1\.2\.3.*_linux_\w+$`, folder)
	var want []string
	for _, path := range append(strings.Fields(succeeds(m.t, root, "git", "ls-files", "deploy")), "bot-exporter", "bot-dashboards", "LICENSE", "README.md") {
		if !forDevelopers.MatchString(path) {
			want = append(want, folder+"/"+path)
		}
	}
	assert.ElementsMatch(m.t, want, archive)
}

var forDevelopers = regexp.MustCompile(`\.go$|^deploy/(deploytest/|docker/(containers|local|release)|grafana/pictures|bridges/[^/]+/(fixtures/|events\.ndjson|kpis\.txt))`)

// Scripts of packages tell systemd what they should, and leave the files that they should, here in folders of the test.
func TestPackageScripts(t *testing.T) {
	const settings, state, exporter, others = "/etc/bot-exporter/bot-exporter.env", "/var/lib/private/bot-exporter", "bot-exporter.service", "bot-exporter-receive.service bot-exporter-report.timer"
	for call, want := range map[string][]string{ // what there is then, and after a ! what there is not
		"deb-postinst.sh configure":     {"restart " + exporter, settings},
		"deb-postinst.sh configure 1.0": {"restart " + exporter, "restart " + others, "!" + settings},
		"deb-prerm.sh remove":           {"stop " + exporter + " " + others},
		"deb-prerm.sh upgrade 1.0":      {"!stop"},
		"deb-postrm.sh remove":          {"daemon-reload", state, settings},
		"deb-postrm.sh purge":           {"!" + state, "!" + settings},
		"rpm-post.sh 1":                 {"preset " + exporter, "try-restart " + exporter, settings},
		"rpm-post.sh 2":                 {"!" + settings},
		"rpm-preun.sh 0":                {"disable --now " + exporter + " " + others, settings + ".rpmsave"},
		"rpm-preun.sh 1":                {"!disable"},
		"rpm-postun.sh 0":               {"daemon-reload", "!restart", state},
		"rpm-postun.sh 1":               {"try-restart bot-exporter.service bot-exporter-receive.service"},
	} {
		dir, args := t.TempDir(), strings.Fields(call)
		files := map[string]string{"/told": "", "/run/systemd/system/a": "", "/usr/share/bot-exporter/bot-exporter.env": ""}
		if !strings.Contains(call, "post.sh") && !strings.Contains(call, "postinst") {
			files[state+"/a"], files[state+"-report/a"], files[settings] = "", "", ""
		}
		for _, program := range []string{"systemctl", "deb-systemd-invoke", "deb-systemd-helper"} {
			files["/usr/bin/"+program] = "#!/bin/sh\necho \"$@\" >> " + dir + "/told\n"
		}
		for path, text := range files {
			require.NoError(t, os.MkdirAll(filepath.Dir(dir+path), 0o755))
			require.NoError(t, os.WriteFile(dir+path, []byte(text), 0o755))
		}
		here := strings.NewReplacer("/etc/", dir+"/etc/", "/run/", dir+"/run/", "/usr/", dir+"/usr/", "/var/", dir+"/var/")
		cmd := exec.Command("sh", append([]string{"-c", here.Replace(read(t, deploy+"/systemd/packages/"+args[0]))}, args...)...)
		cmd.Env = []string{"PATH=" + dir + "/usr/bin:" + os.Getenv("PATH")}
		proctest.Run(t, cmd)
		seen := succeeds(t, dir, "sh", "-c", "cat told; find . -type f -printf '/%P\n'")
		for _, text := range want {
			text, no := strings.CutPrefix(text, "!")
			assert.Equal(t, !no, strings.Contains(seen, text), "%s: %s in %s", call, text, seen)
		}
	}
}

// The page for one machine works as pasted, on a bare Debian, from the package to a NATS server of its own. What was counted
// survives each of its steps, accidents, and other packages.
func TestOneMachine(t *testing.T) {
	m := newMachine(t)
	m.packages("root")
	m.write("usr/local/bin/nats-server", read(t, proctest.Tool(t, "NATS_SERVER")))
	// Grafana is out of reach: this takes what the page gives it.
	m.write("etc/systemd/system/grafana-server.service", "[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n")
	m.write("etc/grafana/provisioning/datasources/sample.yaml", "")
	m.write("etc/grafana/provisioning/dashboards/sample.yaml", "")
	m.boot()

	sent, token := 1, "" // the page sends the first
	send := func() {
		t.Helper()
		sent++
		m.paste(fmt.Sprintf(`curl --silent --show-error --fail-with-body --retry 9 --retry-connrefused -H 'Authorization: Bearer %s' http://127.0.0.1:4318/ -d '
			{"specversion": "1.0", "id": "%d", "source": "/bots/shop", "type": "bot.message.user", "data": {"bot": "shop", "channel": "web", "chat": "c-1", "user": "u-1"}}'`, token, sent))
		m.counts(sent)
	}
	mails := make(chan *mail.Message, 1)
	then := map[string]func(){
		"Install": func() {
			m.reboot()
			m.counts(sent)
			m.accidents()
			m.run("sed", "-i", "s/group_wait: 30s/group_wait: 1s/", "/usr/share/bot-exporter/alertmanager.yml") // the test would wait for it
			mailbox := m.listen("127.0.0.1:25")
			go func() { mails <- receiveMail(mailbox) }()
		},
		"Bots on other machines": func() {
			assert.Error(t, m.command("curl", "--fail", "http://127.0.0.1:4318/", "-d", "[]").Run(), "without a token")
			token = strings.TrimSpace(m.run("cat", "/etc/bot-exporter/tokens"))
			send()
		},
		"Dashboards": func() {
			assert.Contains(t, m.run("cat", "/etc/grafana/provisioning/dashboards/virtual-assistant.yaml"), " path: /var/lib/grafana/dashboards/virtual-assistant\n")
			assert.Contains(t, m.run("ls", "/var/lib/grafana/dashboards/virtual-assistant/"), "bot-overview.json\n")
		},
		"Back up": send,
		"Move to a NATS server": func() {
			send()
			m.scrapes("bot-exporter", "bot-exporter-receive")
		},
	}
	for section := range strings.SplitSeq(read(t, deploy+"/one-machine.md"), "\n## ") {
		title, text, _ := strings.Cut(section, "\n")
		for _, block := range blocksIn(text) {
			if !strings.Contains(block, "apt.grafana.com") {
				m.paste(block)
			}
		}
		if check := then[title]; check != nil {
			check()
			delete(then, title)
		}
	}
	require.Empty(t, then, "sections that are gone")

	var alert *mail.Message
	m.Until("an alert comes by mail", func() bool {
		select {
		case alert = <-mails:
			return true
		default:
			return false
		}
	})
	require.NotNil(t, alert)
	assert.Contains(t, alert.Header.Get("Subject"), "Alerts reach you")
	m.waits()
	m.restores()
	m.counts(sent)
	m.replaces(sent)
}

// accidents happen to the exporter, and systemd starts it again.
func (m *machine) accidents() {
	m.t.Helper()
	const dropIn = "/run/systemd/system/bot-exporter.service.d"
	m.paste("mkdir -p " + dropIn + "; printf '[Service]\\nWatchdogSec=5s\\n' > " + dropIn + "/soon.conf; systemctl daemon-reload; systemctl restart bot-exporter")
	m.follows()
	m.restartsAfter(syscall.SIGKILL)
	m.run("systemctl", "reload", "bot-exporter")
	m.Until("it has read its settings again", func() bool { return strings.Contains(m.log(), `msg="reloaded configuration"`) })
	m.restartsAfter(syscall.SIGSTOP)
	assert.Contains(m.t, m.log(), "Watchdog timeout")
	m.run("systemctl", "stop", "bot-exporter")
	assert.Equal(m.t, "success", m.shows("Result"))
	assert.Equal(m.t, "700\n", m.run("stat", "--format=%a", "/var/lib/private/bot-exporter"))
	m.paste("rm -r " + dropIn + "; systemctl daemon-reload; systemctl start bot-exporter")
}

// follows waits until the status says that the exporter has caught up.
func (m *machine) follows() {
	m.t.Helper()
	m.Until("the exporter follows the stream", func() bool { return m.shows("StatusText") == "following stream BOT_EVENTS" })
}

// waits checks that the machine boots without NATS, and that the exporter says what it waits for.
func (m *machine) waits() {
	m.t.Helper()
	m.run("systemctl", "disable", "nats-server")
	m.reboot()
	assert.Equal(m.t, "active", m.shows("ActiveState"))
	assert.Regexp(m.t, "^connecting", m.shows("StatusText"))
	m.run("systemctl", "enable", "--now", "nats-server")
	m.follows()
}

// restores takes a backup of the running service and puts it in place of its checkpoints, as root, who must leave them to the
// user of the service.
func (m *machine) restores() {
	m.t.Helper()
	m.paste(`bot-exporter checkpoint backup --storage.path=/var/lib/bot-exporter > backup.tar
systemctl stop bot-exporter
rm -r /var/lib/bot-exporter/checkpoints
bot-exporter checkpoint restore --storage.path=/var/lib/bot-exporter backup.tar
systemctl start bot-exporter`)
	m.follows()
}

// scrapes waits until Prometheus has the metrics of these jobs.
func (m *machine) scrapes(jobs ...string) {
	m.t.Helper()
	m.paste("sed -i 's/interval: 1m/interval: 1s/' /etc/prometheus/prometheus.yml; systemctl reload prometheus")
	for _, job := range jobs {
		m.Until("Prometheus scrapes "+job, func() bool {
			out, err := m.command("promtool", "query", "instant", "http://127.0.0.1:9090", `up{job="`+job+`"} == 1`).Output()
			return err == nil && len(out) > 0
		})
	}
}

// replaces takes the package away and puts it back, and earlier ones in its place. Settings are the user's: none of it changes
// them, also where the first packages had them.
func (m *machine) replaces(count int) {
	m.t.Helper()
	m.paste("apt-get remove -y bot-exporter\n apt-get install -y ./bot-exporter_*.deb")
	m.counts(count)
	m.run("apt-get", "purge", "-y", "bot-exporter")
	assert.ElementsMatch(m.t, []string{"/etc/bot-exporter", "/etc/systemd/system/bot-exporter.service.d", "/etc/systemd/system/bot-exporter-receive.service.d"},
		strings.Fields(m.run("find", "/etc", "/var/lib/private", "/var/lib/systemd", "-name", "bot-exporter*")), "what the user made")

	// Who copied program and unit to the machine gets the program of the package, and not only its file.
	m.paste(`dpkg-deb --extract bot-exporter_*.deb copied
cp copied/usr/bin/bot-exporter /usr/bin/
cp copied/usr/lib/systemd/system/bot-exporter.service /etc/systemd/system/
systemctl daemon-reload
systemctl start bot-exporter
apt-get install -y ./bot-exporter_*.deb`)
	assert.Equal(m.t, "/usr/bin/bot-exporter\n", m.run("readlink", "/proc/"+m.shows("MainPID")+"/exe"), "else it is deleted")
	m.paste(`rm /etc/systemd/system/bot-exporter.service
apt-get purge -y bot-exporter`)

	const settings, old = "/etc/bot-exporter/bot-exporter.env", "BOT_EXPORTER_NATS_URL=nats://127.0.0.1:4222\n"
	m.write("root/old"+settings, old)
	m.write("root/old/lib/systemd/system/bot-exporter.service", "[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n")
	m.write("root/old/DEBIAN/conffiles", settings+"\n")
	m.write("root/old/DEBIAN/control", "Package: bot-exporter\nVersion: 0.1\nArchitecture: all\nMaintainer: a <a@example.org>\nDescription: a\n")
	m.write("root/old.spec", `Name: bot-exporter
Version: 0.1
Release: 1
Summary: a
License: a
%description
%install
cp -r %{getenv:HOME}/old/etc %{getenv:HOME}/old/lib %{buildroot}
%files
%config(noreplace) `+settings+`
/lib/systemd/system/bot-exporter.service
`)
	m.paste(`dpkg-deb --build old
apt-get install -y ./old.deb
systemctl enable --now bot-exporter
apt-get install -y ./bot-exporter_*.deb`)
	assert.Equal(m.t, old, m.run("cat", settings))
	m.counts(count) // of the stream

	m.paste(`apt-get purge -y bot-exporter
apt-get install -y rpm
rpmbuild -bb old.spec
rpm --install --nodeps rpmbuild/RPMS/*/*.rpm
rpm --upgrade --nodeps bot-exporter-*.rpm
systemctl start bot-exporter`)
	assert.Equal(m.t, old, m.run("cat", settings))
	m.counts(count)
	m.run("rpm", "--erase", "bot-exporter")
	assert.Equal(m.t, old, m.run("cat", settings+".rpmsave"))
}
