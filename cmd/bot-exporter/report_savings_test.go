package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestSavingsNoteNamesTheConfiguredRecontactWindow(t *testing.T) {
	events := chatsWith(2, `"user":"u-#"`, `"message":"m-#"`)
	for window, want := range map[string]string{"1h": "1 hour", "36h": "36 hours", "90m": "90 minutes", "168h": "7 days"} {
		t.Run(window, func(t *testing.T) {
			config := testutil.TempFile(t, "config.yml", "chats: {recontact_window: "+window+"}")
			code, out, log := runCommand(t, events, "report", "-", "--config.file="+config, "--chat-value=4 EUR", "--from=2026-03-02", "--to=2026-03-02")
			require.Zero(t, code, log)
			require.Contains(t, strings.Join(strings.Fields(out), " "), "did not return within "+want+".")
		})
	}
}
