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

// machine is a minimal Debian system that systemd-nspawn boots in an isolated network.
type machine struct {
	*proctest.Process
	t    *testing.T
	root string
	init string // host PID of the machine's init process
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	debian := proctest.Tool(t, "DEBIAN")
	if _, err := exec.LookPath("systemd-nspawn"); err != nil || os.Getuid() != 0 {
		t.Skip("booting a test machine requires root and systemd-nspawn (from the package systemd-container)")
	}
	m := &machine{t: t, root: t.TempDir()}
	succeeds(t, ".", "tar", "--extract", "--file="+debian, "--directory="+m.root)
	m.write("etc/hosts", "127.0.0.1 localhost\n") // normally written by the Debian installer
	return m
}

// boot starts the machine and stops it when the test ends.
func (m *machine) boot() {
	m.t.Helper()
	name := fmt.Sprintf("deploytest-%d-%d", os.Getpid(), containers.Add(1))
	args := []string{"systemd-nspawn", "--directory=" + m.root, "--private-network", "--register=no", "--console=pipe", "--machine=" + name}
	if _, err := os.Stat("/run/systemd/system"); err != nil { // without systemd on the host, the test must create the cgroup
		args = append([]string{"sh", "-c", ownGroup, name}, append(args, "--keep-unit")...)
		m.t.Cleanup(func() {
			_ = exec.Command("sh", "-c", "find /sys/fs/cgroup/"+name+" /sys/fs/cgroup/*/"+name+" -depth -type d -exec rmdir {} +").Run()
		})
	}
	m.Process = proctest.Start(m.t, exec.Command(args[0], append(args[1:], "--boot")...))
	running := m.Process
	m.t.Cleanup(func() {
		if running.Running() { // SIGKILL would leave the container running
			if m.t.Failed() {
				m.t.Log(m.log())
			}
			running.Stop(syscall.SIGTERM)
		}
	})
	m.Until("the machine has booted", func() bool {
		children, err := os.ReadFile(fmt.Sprintf("/proc/%d/task/%[1]d/children", m.Pid()))
		require.NoError(m.t, err)
		if m.init = strings.TrimSpace(string(children)); m.init == "" {
			return false
		}
		out, _ := m.command("systemctl", "is-system-running").Output() // fails while the machine is booting
		return string(out) == "running\n"
	})
}

// ownGroup is a script that runs a program in a new cgroup. Otherwise, the systemd of another test
// machine could take control of the program.
const ownGroup = `for at in /sys/fs/cgroup /sys/fs/cgroup/systemd /sys/fs/cgroup/unified; do
	if [ -e $at/cgroup.procs ]; then mkdir $at/$0 && echo $$ > $at/$0/cgroup.procs; fi
done
exec "$@"`

// reboot shuts the machine down cleanly and boots it again.
func (m *machine) reboot() {
	m.t.Helper()
	require.Equal(m.t, 0, m.Stop(syscall.SIGTERM))
	m.boot()
}

// Until waits until ok returns true. It polls slowly, because most conditions start programs in the machine.
func (m *machine) Until(what string, ok func() bool) {
	m.t.Helper()
	m.Process.Until(what, proctest.Paced(ok))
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

// paste feeds commands to a shell's standard input, as a terminal does. A program that reads
// standard input consumes the following lines.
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

// inNetwork runs a function in the machine's network namespace.
func (m *machine) inNetwork(do func() error) error {
	done := make(chan error)
	go func() {
		runtime.LockOSThread() // never unlocked, so the thread exits with this goroutine instead of being reused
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

// listen listens on an address in the machine's network.
func (m *machine) listen(address string) net.Listener {
	m.t.Helper()
	var listener net.Listener
	require.NoError(m.t, m.inNetwork(func() (err error) { listener, err = net.Listen("tcp", address); return err }))
	m.t.Cleanup(func() { _ = listener.Close() })
	return listener
}

// unitProperty returns a property of the exporter's systemd unit.
func (m *machine) unitProperty(property string) string {
	m.t.Helper()
	return strings.TrimSpace(m.run("systemctl", "show", "--value", "--property="+property, "bot-exporter"))
}

// log returns the journal of the exporter's unit.
func (m *machine) log() string {
	out, err := m.command("journalctl", "--output=cat", "--unit=bot-exporter").CombinedOutput()
	return fmt.Sprintf("%s%v", out, err)
}

// restartsAfter sends a signal to the exporter and waits until systemd has started a new process.
func (m *machine) restartsAfter(signal syscall.Signal) {
	m.t.Helper()
	pid := m.unitProperty("MainPID")
	m.run("systemctl", "kill", "--kill-whom=main", fmt.Sprintf("--signal=%d", signal), "bot-exporter")
	m.Until("the exporter is ready again", func() bool {
		now := m.unitProperty("MainPID")
		return now != "0" && now != pid && m.unitProperty("ActiveState") == "active"
	})
}

// checkUserMessages checks the number of user messages that the exporter reports.
func (m *machine) checkUserMessages(want int) {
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
