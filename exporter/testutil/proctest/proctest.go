// Package proctest runs subprocesses for tests. It builds and starts programs, captures their
// output, finds their listen addresses and waits for conditions. Waits poll with a generous
// timeout, so that tests stay reliable on a busy machine. Only tests import it.
package proctest

import (
	"fmt"
	"os"
	"runtime"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Timeout is how long a test waits for something that should happen quickly. It is long enough for
// a heavily loaded machine.
const Timeout = 3 * time.Minute

// Until polls a condition until it is true. After Timeout, it fails the test and prints the result
// of the optional describe function. Both callbacks run on the test's goroutine, so they may fail
// the test.
func Until(t testing.TB, what string, ok func() bool, describe func() string) {
	t.Helper()
	for start, pause := time.Now(), time.Millisecond; !ok(); pause = min(2*pause, 20*time.Millisecond) {
		if time.Since(start) < Timeout {
			time.Sleep(pause)
			continue
		}
		last := ""
		if describe != nil {
			last = "\nlast observed: " + describe()
		}
		require.FailNow(t, "timed out after "+Timeout.String(), "%s%s", what, last)
	}
}

// Paced wraps an expensive condition for Until, such as one that starts a program. After each check, the result is false without
// a check for three times as long as the check took, but at most for a second. This leaves the CPU to the awaited work.
func Paced(ok func() bool) func() bool {
	var next time.Time
	return func() bool {
		start := time.Now()
		if start.Before(next) {
			return false
		}
		if ok() {
			return true
		}
		rest := min(3*time.Since(start), time.Second)
		next = time.Now().Add(rest)
		return false
	}
}

// Loopback returns a loopback IP address for test servers that restart on the same port. On Linux
// the address is unique to this process. This keeps the port free while the server is down, whereas
// on 127.0.0.1 any outgoing connection could take it.
func Loopback() string {
	if runtime.GOOS != "linux" {
		return "127.0.0.1"
	}
	pid := os.Getpid()
	return fmt.Sprintf("127.%d.%d.%d", 64+pid>>16&63, pid>>8&255, pid&255)
}
