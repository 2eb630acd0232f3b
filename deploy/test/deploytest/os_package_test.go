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

// The guides that the tests paste, relative to the deploy directory.
const (
	installGuide      = "docs/how-to/install.md"
	singleServerGuide = "docs/how-to/single-server.md"
	replicaGuide      = "docs/how-to/high-availability.md"
	natsGuide         = "nats/README.md"
)

// buildPackages builds the release packages, once for all tests, and copies them into a directory of the machine.
func (m *machine) buildPackages(dir string) {
	m.t.Helper()
	tool := proctest.Tool(m.t, "PACKAGE")
	exporter := proctest.Program(m.t)
	packages := proctest.BuildOnce(m.t, "packages", func(out string) error {
		programs := m.t.TempDir()
		require.NoError(m.t, os.Link(exporter, filepath.Join(programs, "bot-exporter")))
		require.NoError(m.t, proctest.Build("github.com/bot-exporter/bot-exporter/cmd/bot-dashboards", programs))
		made := succeeds(m.t, root, tool, "1.2.3-4-g5678abc", "20260102-15:04:05", programs, out)
		assert.Equal(m.t, 3, strings.Count(made, "\n"), "a deb, an rpm and an archive")
		m.checkArchive(out)
		return nil
	})
	require.NoError(m.t, os.CopyFS(filepath.Join(m.root, dir), os.DirFS(packages)))
}

// checkArchive checks that the release archive contains one directory with everything in deploy
// except the files for tests and developers.
func (m *machine) checkArchive(out string) {
	m.t.Helper()
	archive := strings.Fields(succeeds(m.t, out, "sh", "-c", "tar -tf *.tar.gz"))
	dir, _, _ := strings.Cut(archive[0], "/")
	assert.Regexp(m.t, `^bot-exporter_1\.2\.3.*_linux_\w+$`, dir)
	var want []string
	for _, path := range append(strings.Fields(succeeds(m.t, root, "git", "ls-files", "deploy")), "bot-exporter", "bot-dashboards", "LICENSE", "README.md") {
		if !forDevelopers.MatchString(path) {
			want = append(want, dir+"/"+path)
		}
	}
	assert.ElementsMatch(m.t, want, archive)
}

var forDevelopers = regexp.MustCompile(`\.go$|^deploy/(test/|docker/(local|release)|bridges/[^/]+/(fixtures/|events\.ndjson|kpis\.txt))`)

// The package scripts run against a temporary root directory. They must send the right commands to
// systemd and leave the right files.
func TestPackageScripts(t *testing.T) {
	const settings, state, exporter, others = "/etc/bot-exporter/bot-exporter.env", "/var/lib/private/bot-exporter", "bot-exporter.service", "bot-exporter-receive.service bot-exporter-report.timer"
	for call, want := range map[string][]string{ // expected commands and files; a leading "!" means that it must be absent
		"deb-postinst.sh configure":     {"restart " + exporter, settings},
		"deb-postinst.sh configure 1.0": {"restart " + exporter, "restart " + others, "!" + settings},
		"deb-prerm.sh remove":           {"stop " + exporter + " " + others, "stop bot-exporter-bridge@*.service"},
		"deb-prerm.sh upgrade 1.0":      {"!stop"},
		"deb-postrm.sh remove":          {"daemon-reload", state, settings},
		"deb-postrm.sh purge":           {"!" + state, "!" + settings},
		"rpm-post.sh 1":                 {"preset " + exporter, "try-restart " + exporter, settings},
		"rpm-post.sh 2":                 {"!" + settings},
		"rpm-preun.sh 0":                {"disable --now " + exporter + " " + others, "stop bot-exporter-bridge@*.service", settings + ".rpmsave"},
		"rpm-preun.sh 1":                {"!disable"},
		"rpm-postun.sh 0":               {"daemon-reload", "!restart", state},
		"rpm-postun.sh 1":               {"try-restart bot-exporter.service bot-exporter-receive.service"},
	} {
		t.Run(call, func(t *testing.T) {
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
		})
	}
}

// The single-server guide must work as pasted on a minimal Debian, and so must the procedures that
// follow it: backing up, restoring and moving to a separate NATS server. The counts must survive
// every step, crashes and package replacements.
func TestOneMachineGuideWorksAsPasted(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.buildPackages("root")
	m.write("usr/local/bin/nats-server", read(t, proctest.Tool(t, "NATS_SERVER")))
	// Grafana is not installed, so provide the unit and directories that the guide uses.
	m.write("etc/systemd/system/grafana-server.service", "[Service]\nExecStart=sleep infinity\n[Install]\nWantedBy=multi-user.target\n")
	m.write("etc/grafana/provisioning/datasources/sample.yaml", "")
	m.write("etc/grafana/provisioning/dashboards/sample.yaml", "")
	m.boot()

	sent, token := 1, "" // the guide sends the first event
	send := func() {
		t.Helper()
		sent++
		m.paste(fmt.Sprintf(`curl --silent --show-error --fail-with-body --retry 9 --retry-connrefused -H 'Authorization: Bearer %s' http://127.0.0.1:4318/ -d '
			{"specversion": "1.0", "id": "%d", "source": "/bots/shop", "type": "bot.message.user", "data": {"bot": "shop", "channel": "web", "chat": "c-1", "user": "u-1"}}'`, token, sent))
		m.checkUserMessages(sent)
	}
	mails := make(chan *mail.Message, 1)
	then := map[string]func(){
		"Install the package": func() {
			for _, name := range []string{"bot-exporter", "bot-dashboards"} {
				assert.Subset(t, strings.Fields(m.run("dpkg", "-L", "bot-exporter")), []string{"/usr/share/man/man1/" + name + ".1",
					"/usr/share/bash-completion/completions/" + name, "/usr/share/zsh/vendor-completions/_" + name})
			}
			m.reboot()
			m.checkUserMessages(sent)
			assert.Equal(t, allPortsClosed, m.probePorts())
			m.checkCrashRecovery()
			m.run("sed", "-i", "s/group_wait: .*/group_wait: 1s/", "/usr/share/bot-exporter/alertmanager-email.yml") // avoid waiting for the email
			mailbox := m.listen("127.0.0.1:25")
			go func() { mails <- receiveMail(mailbox) }()
		},
		"Accept events from other hosts": func() {
			assert.Error(t, m.command("curl", "--fail", "http://127.0.0.1:4318/", "-d", "[]").Run(), "a request without a token must be rejected")
			token = strings.TrimSpace(m.run("cat", "/etc/bot-exporter/tokens"))
			send()
		},
		"Set up Grafana dashboards": func() {
			assert.Contains(t, m.run("cat", "/etc/grafana/provisioning/dashboards/virtual-assistant.yaml"), " path: /var/lib/grafana/dashboards/virtual-assistant\n")
			assert.Contains(t, m.run("ls", "/var/lib/grafana/dashboards/virtual-assistant/"), "bot-overview.json\n")
			assert.Contains(t, m.run("cat", "/etc/grafana/provisioning/datasources/prometheus.yaml"), " url: http://127.0.0.1:9090\n")
		},
	}
	for section := range strings.SplitSeq(read(t, filepath.Join(deploy, singleServerGuide)), "\n## ") {
		title, text, _ := strings.Cut(section, "\n")
		for _, block := range blocksIn(text) {
			if block != "make package\n" && !strings.Contains(block, "apt.grafana.com") { // both need the network
				m.paste(block)
			}
		}
		if check := then[title]; check != nil {
			check()
			delete(then, title)
		}
	}
	require.Empty(t, then, "the guide lacks these sections")

	m.backUpAndRestoreServer()
	send()
	for _, block := range section(t, natsGuide, "Move to a separate server") {
		m.paste(block)
	}
	send()
	m.waitForScrapes("bot-exporter", "bot-exporter-receive")
	assert.Equal(t, "25 closed, 4222 closed, 4318 open, 8222 closed, 9090 closed, 9093 closed, 9850 closed", m.probePorts(),
		"the guides open only the receiver's port")

	var alert *mail.Message
	m.Until("an alert arrives by email", func() bool {
		select {
		case alert = <-mails:
			return true
		default:
			return false
		}
	})
	require.NotNil(t, alert)
	assert.Contains(t, alert.Header.Get("Subject"), "Test alert from bot-exporter")
	m.checkBootWithoutNATS()
	m.checkRestoreAsRoot()
	m.checkUserMessages(sent)
	m.checkPackageReplacement(sent)
}

// checkCrashRecovery kills and freezes the exporter, and checks that systemd restarts it.
func (m *machine) checkCrashRecovery() {
	m.t.Helper()
	const dropIn = "/run/systemd/system/bot-exporter.service.d"
	m.paste("mkdir -p " + dropIn + "; printf '[Service]\\nWatchdogSec=5s\\n' > " + dropIn + "/soon.conf; systemctl daemon-reload; systemctl restart bot-exporter")
	m.waitUntilCaughtUp()
	m.restartsAfter(syscall.SIGKILL)
	m.run("systemctl", "reload", "bot-exporter")
	m.Until("the exporter has reloaded its configuration", func() bool { return strings.Contains(m.log(), `msg="reloaded configuration"`) })
	m.restartsAfter(syscall.SIGSTOP)
	assert.Contains(m.t, m.log(), "Watchdog timeout")
	m.run("systemctl", "stop", "bot-exporter")
	assert.Equal(m.t, "success", m.unitProperty("Result"))
	assert.Equal(m.t, "700\n", m.run("stat", "--format=%a", "/var/lib/private/bot-exporter"))
	m.paste("rm -r " + dropIn + "; systemctl daemon-reload; systemctl start bot-exporter")
}

// waitUntilCaughtUp waits until the unit's status says that the exporter has caught up.
func (m *machine) waitUntilCaughtUp() {
	m.t.Helper()
	m.Until("the exporter follows the stream", func() bool { return m.unitProperty("StatusText") == "following stream BOT_EVENTS" })
}

// checkBootWithoutNATS checks that the machine boots without NATS and that the unit's status names
// what the exporter is waiting for.
func (m *machine) checkBootWithoutNATS() {
	m.t.Helper()
	m.run("systemctl", "disable", "nats-server")
	m.reboot()
	assert.Equal(m.t, "active", m.unitProperty("ActiveState"))
	assert.Regexp(m.t, "^connecting", m.unitProperty("StatusText"))
	m.run("systemctl", "enable", "--now", "nats-server")
	m.waitUntilCaughtUp()
}

// checkRestoreAsRoot backs up the running service and restores the backup as root. The restored
// files must belong to the service's user.
func (m *machine) checkRestoreAsRoot() {
	m.t.Helper()
	m.paste(`bot-exporter checkpoint backup --storage.path=/var/lib/bot-exporter > backup.tar
systemctl stop bot-exporter
rm -r /var/lib/bot-exporter/checkpoints
bot-exporter checkpoint restore --storage.path=/var/lib/bot-exporter backup.tar
systemctl start bot-exporter`)
	m.waitUntilCaughtUp()
}

// waitForScrapes waits until Prometheus has scraped the given jobs.
func (m *machine) waitForScrapes(jobs ...string) {
	m.t.Helper()
	m.paste("sed -i 's/interval: 1m/interval: 1s/' /etc/prometheus/prometheus.yml; systemctl reload prometheus")
	for _, job := range jobs {
		m.Until("Prometheus scrapes "+job, func() bool {
			out, err := m.command("promtool", "query", "instant", "http://127.0.0.1:9090", `up{job="`+job+`"} == 1`).Output()
			return err == nil && len(out) > 0
		})
	}
}

// checkPackageReplacement removes, reinstalls and upgrades the package. None of this may change the
// user's settings, even if an earlier package owned the settings file.
func (m *machine) checkPackageReplacement(count int) {
	m.t.Helper()
	m.paste(section(m.t, installGuide, "Remove the deb package")[0])
	m.paste("apt-get install -y ./bot-exporter_*.deb")
	m.checkUserMessages(count)
	m.paste(section(m.t, installGuide, "Purge the deb package")[0])
	assert.ElementsMatch(m.t, []string{"/etc/bot-exporter", "/etc/systemd/system/bot-exporter.service.d", "/etc/systemd/system/bot-exporter-receive.service.d",
		"/etc/prometheus/bot-exporter-targets.yml"},
		strings.Fields(m.run("find", "/etc", "/var/lib/private", "/var/lib/systemd", "-name", "bot-exporter*")), "a purge must keep only the files that the user created")

	// If the program and the unit were copied manually, installing the package must also restart
	// the running process.
	m.paste(`dpkg-deb --extract bot-exporter_*.deb copied
cp copied/usr/bin/bot-exporter /usr/bin/
cp copied/usr/lib/systemd/system/bot-exporter.service /etc/systemd/system/
systemctl daemon-reload
systemctl start bot-exporter
apt-get install -y ./bot-exporter_*.deb`)
	assert.Equal(m.t, "/usr/bin/bot-exporter\n", m.run("readlink", "/proc/"+m.unitProperty("MainPID")+"/exe"), "the service must run the newly installed program")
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
	m.checkUserMessages(count) // the purge deleted the checkpoints, so the exporter recounts the stream

	m.paste(`apt-get purge -y bot-exporter
apt-get install -y rpm
rpmbuild -bb old.spec
rpm --install --nodeps rpmbuild/RPMS/*/*.rpm
rpm --upgrade --nodeps bot-exporter-*.rpm
systemctl start bot-exporter`)
	assert.Equal(m.t, old, m.run("cat", settings))
	m.checkUserMessages(count)
	m.run("rpm", "--erase", "bot-exporter")
	assert.Equal(m.t, old, m.run("cat", settings+".rpmsave"))
}
