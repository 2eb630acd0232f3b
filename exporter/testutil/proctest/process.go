package proctest

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Output is a buffer that is safe for concurrent reads and writes.
type Output struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (o *Output) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.Write(p)
}

func (o *Output) String() string {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.b.String()
}

// Process is a started subprocess. It is killed when the test ends. If the test fails and has not
// stopped the process itself, the output of the process is logged.
type Process struct {
	Out, Err Output

	t        testing.TB
	cmd      *exec.Cmd
	exited   chan struct{}
	stopping bool // whether the test has asked the process to exit
}

// Start starts cmd and captures its output.
func Start(t testing.TB, cmd *exec.Cmd) *Process {
	t.Helper()
	p := &Process{t: t, cmd: cmd, exited: make(chan struct{})}
	cmd.Stdout = &p.Out
	cmd.Stderr = &p.Err
	cmd.WaitDelay = Timeout // in case child processes keep the output pipes open
	require.NoError(t, cmd.Start())
	go func() { _ = cmd.Wait(); close(p.exited) }()
	t.Cleanup(func() {
		stopping := p.stopping
		p.Kill()
		if t.Failed() && !stopping {
			t.Log(p)
		}
	})
	return p
}

// String returns the command line, the exit status and the end of the output.
func (p *Process) String() string {
	state := "running"
	if !p.Running() {
		state = p.cmd.ProcessState.String()
	}
	return fmt.Sprintf("%s %s: %s\n%s%s", filepath.Base(p.cmd.Path), strings.Join(p.cmd.Args[1:], " "), state, tail(p.Out.String()),
		tail(p.Err.String()))
}

func tail(s string) string { return s[max(0, len(s)-5000):] }

// Running reports whether the process is still running.
func (p *Process) Running() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// Pid returns the process ID.
func (p *Process) Pid() int { return p.cmd.Process.Pid }

// Signal sends a signal to the process. It does nothing if the process has exited.
func (p *Process) Signal(s os.Signal) {
	p.t.Helper()
	if err := p.cmd.Process.Signal(s); err != nil {
		require.ErrorIs(p.t, err, os.ErrProcessDone)
	}
}

// Stop sends a signal, waits for the process to exit and returns its exit code. The code is -1 if
// the signal killed the process.
func (p *Process) Stop(s os.Signal) int {
	p.t.Helper()
	p.stopping = true
	p.Signal(s)
	return p.ExitCode()
}

// ExitCode waits for the process to exit and returns its exit code.
func (p *Process) ExitCode() int {
	p.t.Helper()
	select {
	case <-p.exited:
	case <-time.After(Timeout):
		_ = p.cmd.Process.Signal(syscall.SIGQUIT) // dump the goroutine stacks to show where it hangs
		<-p.exited
		require.FailNow(p.t, "process did not exit", "%s", p)
	}
	return p.cmd.ProcessState.ExitCode()
}

// Kill sends SIGKILL and waits for the process to exit.
func (p *Process) Kill() {
	p.stopping = true
	_ = p.cmd.Process.Kill()
	<-p.exited
}

// Until waits until ok returns true. It fails the test if the process exits first.
func (p *Process) Until(what string, ok func() bool) {
	p.t.Helper()
	p.until(what, ok, p.String)
}

func (p *Process) until(what string, ok func() bool, describe func() string) {
	p.t.Helper()
	ended := false
	Until(p.t, what, func() bool {
		ended = !p.Running()
		return ok() || ended
	}, describe)
	if ended && !ok() {
		require.FailNow(p.t, "process exited early", "%s\n%s", what, describe())
	}
}

// Find waits until the output of the process matches pattern, and returns the first capture group.
func (p *Process) Find(pattern *regexp.Regexp) string {
	p.t.Helper()
	found := ""
	p.Until("prints "+pattern.String(), func() bool {
		for _, text := range []string{p.Out.String(), p.Err.String()} {
			if m := pattern.FindStringSubmatch(text); m != nil {
				found = m[1]
				return true
			}
		}
		return false
	})
	return found
}
