package main

import (
	"context"
	"runtime/debug"
	"strings"
	"testing"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// runCommand is like runProgram. With -short, it runs the command in this process, because starting the program costs more than
// most commands.
func runCommand(t *testing.T, stdin string, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	if !testing.Short() {
		return runProgram(t, stdin, args...)
	}
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // The chats command changes this setting.
	ctx, cancel := context.WithTimeout(t.Context(), proctest.Timeout)
	defer cancel()
	var out, errOut proctest.Output
	code = run(ctx, args, strings.NewReader(stdin), &out, &errOut)
	return code, out.String(), errOut.String()
}
