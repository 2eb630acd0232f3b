package deploytest

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// machine is a bare Debian in a container that systemd has booted, with a network of its own and nothing on it.
type machine struct {
	*proctest.Process
	t    *testing.T
	root string
	init string // its process, as numbered here
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	debian := proctest.Tool(t, "DEBIAN")
	if _, err := exec.LookPath("systemd-nspawn"); err != nil || os.Getuid() != 0 {
		t.Skip("a real systemd needs root and systemd-nspawn, from the package systemd-container")
	}
	m := &machine{t: t, root: t.TempDir()}
	succeeds(t, ".", "tar", "--extract", "--file="+debian, "--directory="+m.root)
	m.write("etc/hosts", "127.0.0.1 localhost\n") // which the installer of Debian writes
	return m
}

// boot boots it. What it does not stop by itself, the end of the test does.
func (m *machine) boot() {
	m.t.Helper()
	name := fmt.Sprintf("deploytest-%d-%d", os.Getpid(), containers.Add(1))
	args := []string{"systemd-nspawn", "--directory=" + m.root, "--private-network", "--register=no", "--console=pipe", "--machine=" + name}
	if _, err := os.Stat("/run/systemd/system"); err != nil { // no systemd here that gives each a unit, and with it a control group
		args = append([]string{"sh", "-c", ownGroup, name}, append(args, "--keep-unit")...)
		m.t.Cleanup(func() {
			_ = exec.Command("sh", "-c", "find /sys/fs/cgroup/"+name+" /sys/fs/cgroup/*/"+name+" -depth -type d -exec rmdir {} +").Run()
		})
	}
	m.Process = proctest.Start(m.t, exec.Command(args[0], append(args[1:], "--boot")...))
	running := m.Process
	m.t.Cleanup(func() {
		if running.Running() { // killed, it would leave the container running
			if m.t.Failed() {
				m.t.Log(m.log())
			}
			running.End(syscall.SIGTERM)
		}
	})
	m.Until("it has booted", func() bool {
		children, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", m.Pid()))
		require.NoError(m.t, err)
		if m.init = strings.TrimSpace(string(children)); m.init == "" {
			return false
		}
		out, _ := m.command("systemctl", "is-system-running").Output() // it fails until then
		return string(out) == "running\n"
	})
}

// ownGroup runs a program in a new control group, in which another machine's systemd does not take it for its own.
const ownGroup = `for at in /sys/fs/cgroup /sys/fs/cgroup/systemd /sys/fs/cgroup/unified; do
	if [ -e $at/cgroup.procs ]; then mkdir $at/$0 && echo $$ > $at/$0/cgroup.procs; fi
done
exec "$@"`

// reboot does so in an orderly way.
func (m *machine) reboot() {
	m.t.Helper()
	require.Equal(m.t, 0, m.End(syscall.SIGTERM))
	m.boot()
}

func (m *machine) command(args ...string) *exec.Cmd {
	cmd := exec.Command("nsenter", append([]string{"--target=" + m.init, "--all", "--wdns=/root", "--"}, args...)...)
	cmd.Env = []string{"HOME=/root", "LANG=C.UTF-8", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"}
	return cmd
}

func (m *machine) run(args ...string) string {
	m.t.Helper()
	return proctest.Run(m.t, m.command(args...))
}

// paste runs commands as a terminal gets them: a program that reads its input takes the next lines away.
func (m *machine) paste(commands string) string {
	m.t.Helper()
	cmd := m.command("bash", "-e")
	cmd.Stdin = strings.NewReader(commands)
	return proctest.Run(m.t, cmd)
}

func (m *machine) write(path, text string) {
	m.t.Helper()
	path = filepath.Join(m.root, path)
	require.NoError(m.t, os.MkdirAll(filepath.Dir(path), 0o755))
	require.NoError(m.t, os.WriteFile(path, []byte(text), 0o755))
}

// inside runs a function in the network of the container.
func (m *machine) inside(do func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // for good: the thread, which is in that network from now on, ends with this function
		fd, err := unix.Open("/proc/"+m.init+"/ns/net", unix.O_RDONLY|unix.O_CLOEXEC, 0)
		if err == nil {
			err = unix.Setns(fd, unix.CLONE_NEWNET)
			_ = unix.Close(fd)
		}
		if err == nil {
			err = do()
		}
		done <- err
	}()
	return <-done
}

// listen takes connections to a port of its loopback address.
func (m *machine) listen(address string) net.Listener {
	m.t.Helper()
	var listener net.Listener
	require.NoError(m.t, m.inside(func() (err error) { listener, err = net.Listen("tcp", address); return err }))
	m.t.Cleanup(func() { _ = listener.Close() })
	return listener
}

// shows returns a property of the exporter's unit.
func (m *machine) shows(property string) string {
	m.t.Helper()
	return strings.TrimSpace(m.run("systemctl", "show", "--value", "--property="+property, "bot-exporter"))
}

// log returns what the exporter and systemd say about the unit.
func (m *machine) log() string {
	out, err := m.command("journalctl", "--output=cat", "--unit=bot-exporter").CombinedOutput()
	return fmt.Sprintf("%s%v", out, err)
}

// restartsAfter sends a signal to the exporter and waits until another process is ready.
func (m *machine) restartsAfter(signal syscall.Signal) {
	m.t.Helper()
	pid := m.shows("MainPID")
	m.run("systemctl", "kill", "--kill-whom=main", fmt.Sprintf("--signal=%d", signal), "bot-exporter")
	m.Until("the exporter is ready again", func() bool {
		now := m.shows("MainPID")
		return now != "0" && now != pid && m.shows("ActiveState") == "active"
	})
}

// counts checks how many messages of users the exporter shows.
func (m *machine) counts(want int) {
	m.t.Helper()
	line := fmt.Sprintf(`bot_messages_total{bot="shop",channel="web",sender="user"} %d`+"\n", want)
	page := ""
	m.Until(line, func() bool {
		out, err := m.command("curl", "--silent", "http://127.0.0.1:9850/metrics").Output()
		page = string(out)
		return err == nil && strings.Contains(page, "bot_messages_total")
	})
	assert.Contains(m.t, page, line)
}
