package main

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestConcatenatedDumpsCountLikeOneStream(t *testing.T) {
	const chats = 3
	start := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	dumps := map[string][]string{}
	store := func(stream string, at time.Time, message string) {
		for _, name := range []string{stream, "ALL"} {
			sequence := len(dumps[name]) + 1
			dumps[name] = append(dumps[name], fmt.Sprintf(`{"Subject":"s","Reply":"$JS.ACK.%s.c.1.%d.%[2]d.%d.0","Header":null,"Data":%q}`+"\x00",
				name, sequence, at.UnixNano(), base64.StdEncoding.EncodeToString([]byte(message))))
		}
	}
	for chat := range chats {
		at := start.Add(time.Duration(chat) * 5 * time.Hour)
		store("BOT", at, fmt.Sprintf(`{"type":"message.user","chat":%d,"bot":"shop","channel":"web","user":%[1]d}`, chat))
		store("BOT", at.Add(time.Second), fmt.Sprintf(`{"type":"handover.requested","chat":%d}`, chat))
		store("DESK", at.Add(time.Minute), fmt.Sprintf(`{"type":"message.operator","chat":%d}`, chat))
		store("DESK", at.Add(time.Hour), fmt.Sprintf(`{"type":"chat.ended","chat":%d}`, chat))
	}
	mapping := "--mapping.file=" + testutil.TempFile(t, "support.jq", ".")
	oneStream := strings.Join(dumps["ALL"], "")
	twoStreams := strings.Join(slices.Concat(dumps["DESK"], dumps["BOT"]), "")

	_, metrics, _ := runCommand(t, twoStreams, "replay", mapping, "-")
	require.Contains(t, metrics, `bot_handover_wait_seconds_count{bot="shop",channel="web"} 3`+"\n")
	require.Contains(t, metrics, `bot_handover_unanswered_total{bot="shop",channel="web"} 0`+"\n")
	for _, command := range [][]string{
		{"replay"},
		{"check", "--explain"},
		{"chats", "--format=csv", "--from=2026-03-02", "--to=2026-03-03"},
	} {
		t.Run(command[0], func(t *testing.T) {
			_, want, _ := runCommand(t, "", append(command, mapping, testutil.TempFile(t, "a.dump", oneStream))...)
			code, got, stderr := runCommand(t, "", append(command, mapping, testutil.TempFile(t, "a.dump", twoStreams))...)
			require.Zero(t, code, stderr)
			require.Equal(t, want, got)
		})
	}
	_, live, _ := runCommand(t, twoStreams, "check", "--explain", mapping, "-")
	require.Contains(t, live, "missed handover", "check must not wait for the end of a pipe, so it cannot merge it")
}
