package deploytest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// isolatedShellEnv makes the test binary act as a shell in its own network namespace.
const isolatedShellEnv = "DEPLOYTEST_ALONE"

func TestMain(m *testing.M) {
	if os.Getenv(isolatedShellEnv) != "" {
		panic(execIsolatedShell())
	}
	os.Exit(proctest.Main(m))
}

// execIsolatedShell brings up the loopback interface of the new network namespace and executes
// bash. The shell reads its commands from standard input, as with pasted text, so a program that
// reads standard input consumes the following lines.
func execIsolatedShell() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	if err != nil {
		return err
	}
	lo, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	lo.SetUint16(unix.IFF_UP)
	if err := unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, lo); err != nil {
		return err
	}
	shell, err := exec.LookPath("bash")
	if err != nil {
		return err
	}
	return syscall.Exec(shell, []string{"bash"}, os.Environ())
}

// pasted runs a shell block as if a reader had pasted it into a terminal, and returns its output.
// The block runs in an empty directory and in new network and PID namespaces. Background processes
// end with the shell.
func pasted(t *testing.T, block string, env ...string) string {
	t.Helper()
	self, err := filepath.Abs(os.Args[0])
	require.NoError(t, err)
	cmd := proctest.Self(isolatedShellEnv + "=1")
	cmd.Path, cmd.Dir, cmd.Stdin = self, t.TempDir(), strings.NewReader(block)
	cmd.Env = append(append(cmd.Env, "HOME="+t.TempDir()), env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET | syscall.CLONE_NEWPID,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}}, GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	stuck := time.AfterFunc(5*proctest.Timeout, func() { _ = cmd.Process.Kill() }) // in case a block starts a server without "&"
	defer stuck.Stop()
	out, err := cmd.CombinedOutput()
	if errors.Is(err, syscall.EPERM) {
		t.Skip("this machine allows no networks of their own")
	}
	require.NoError(t, err, "%s\n%s", block, out)
	require.NotRegexp(t, `(?m)^Timed out\.`, string(out), "a loop in the block gave up")
	return string(out)
}

// pathWithProgram returns a PATH variable that includes the directory of bot-exporter.
func pathWithProgram(t *testing.T) string {
	t.Helper()
	return fmt.Sprintf("PATH=%s:%s", filepath.Dir(proctest.Program(t)), os.Getenv("PATH"))
}

// shellBlocks returns the sh code blocks of a document.
func shellBlocks(t *testing.T, page string) []string {
	t.Helper()
	return blocksIn(read(t, filepath.Join(root, page)))
}

// blocksIn returns the sh code blocks of a text as a reader would copy them, which is without the
// indentation that blocks in a list have.
func blocksIn(text string) (blocks []string) {
	for _, m := range regexp.MustCompile("(?ms)^( *)```sh\n(.*?)^ *```$").FindAllStringSubmatch(text, -1) {
		blocks = append(blocks, regexp.MustCompile("(?m)^"+m[1]).ReplaceAllString(m[2], ""))
	}
	return blocks
}
