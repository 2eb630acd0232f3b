package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
)

const sample = "testdata/sample.ndjson"

// The sample contains every event type as well as malformed and hostile events.
func TestSampleOutputMatchesGoldenFiles(t *testing.T) {
	code, out, summary := runCommand(t, "", "replay", sample)
	require.Equal(t, 0, code)
	golden.File(t, "testdata/sample.metrics.txt", out)
	require.Contains(t, summary, "Read 367 events, rejected 21.\n  too_large: 1\n  malformed: 5\n  not_cloudevent: 3\n  unknown_type: 1\n  missing_field: 3\n  invalid_value: 8\n"+
		"To see which events were rejected and why, run \"bot-exporter check\" on the file.\n"+
		"events that are more than an hour older than a preceding event (107 in this file)") // A warning about TZ may come first.

	code, findings, end := runCommand(t, "", "check", sample)
	require.Equal(t, 1, code)
	golden.File(t, "testdata/sample.check.txt", findings)
	require.True(t, strings.HasSuffix(end, "sort the file by time\n367 events, 21 rejected, 1 hint\n"), "each array element must count as an event, but blank lines must not")
	require.Len(t, lines(findings), 22)

	code, explanation, end := runCommand(t, "", "check", "--explain", sample)
	require.Equal(t, 1, code)
	golden.File(t, "testdata/sample.explain.txt", explanation)
	require.Equal(t, "367 events, 21 rejected, 1 hint\n", end)

	text := testutil.ReadText(t, sample)
	code, same, _ := runCommand(t, text, "replay", "-")
	require.Equal(t, 0, code)
	require.Equal(t, out, same)
}

func TestSampleCoversEveryModuleAndRejectReason(t *testing.T) {
	_, out, _ := runCommand(t, "", "replay", sample)
	for _, m := range collectors.Catalog() {
		found := false
		for _, d := range m.Defs {
			found = found || metricValue(out, d.Name) > 0 || metricValue(out, d.Name+"_count") > 0
		}
		require.True(t, found, m.Name)
	}
	for _, label := range []metric.Label{collectors.EventsRejected.Label("reason"), collectors.EventsClamped.Label("direction")} {
		for _, value := range label.Values {
			require.Regexp(t, fmt.Sprintf(`(?m)^bot_events_.*{.*%s="%s"} [1-9]`, label.Name, value), out)
		}
	}
}

func TestReplayOutputPassesPromtool(t *testing.T) {
	promtool := proctest.Tool(t, "PROMTOOL")
	_, out, _ := runCommand(t, "", "replay", sample)
	cmd := exec.Command(promtool, "check", "metrics")
	cmd.Stdin = strings.NewReader(out)
	require.Empty(t, proctest.Run(t, cmd))
}

func TestReplayAppliesSettings(t *testing.T) {
	_, plain, _ := runCommand(t, "", "replay", sample)
	_, zone, _ := runCommand(t, "", "replay", sample, "--time.zone=Asia/Tokyo")
	require.NotEqual(t, metricValue(plain, "bot_traffic_messages_total", `hour="12"`), metricValue(zone, "bot_traffic_messages_total", `hour="12"`))
	require.Equal(t, metricValue(plain, "bot_traffic_messages_total"), metricValue(zone, "bot_traffic_messages_total"))
	_, tested, _ := runCommand(t, "", "replay", sample, "--config.file="+testutil.TempFile(t, "c.yml", "events: {include_test: true}"))
	require.Greater(t, metricValue(tested, "bot_events_total"), metricValue(plain, "bot_events_total"))
	require.Zero(t, metricValue(tested, "bot_events_ignored_total"))
}

// The checkpoints of release 0.1.0 have other chat settings for messenger channels such as Telegram.
// The commands replay and report must use those settings if they get such a --storage.path, or the
// same settings in a file. Otherwise, they use the defaults without a warning.
func TestOfflineCommandsCanUseTheMessengerSettingsOfAnOldCheckpoint(t *testing.T) {
	var lines strings.Builder
	for i := range 4 {
		fmt.Fprintf(&lines, `{"specversion":"1.0","id":"%d","source":"/b","type":"bot.message.user","time":"2026-12-01T09:00:%02dZ","data":{"bot":"shop","channel":"telegram","chat":"c","user":"u"}}`+"\n", i, 12*i)
	}
	events, dir := testutil.TempFile(t, "events.ndjson", lines.String()), t.TempDir()

	// Build the storage path of an exporter from two old checkpoints. The commands read
	// the settings from the checkpoint that is restored last.
	for _, name := range []string{"format3.snap", "format2/checkpoint.gz"} {
		packed, err := os.Open("../../exporter/storage/testdata/" + name)
		require.NoError(t, err)
		defer packed.Close()
		r, err := textinput.Decompress(packed)
		require.NoError(t, err)
		_, err = storage.Restore(filepath.Join(dir, "checkpoints"), "released.snap", r, nil)
		require.NoError(t, err)
	}

	started := func(config string, args ...string) string {
		args = append([]string{"--config.file=" + testutil.TempFile(t, "c.yml", config)}, args...)
		_, out, printed := runCommand(t, "", append([]string{"replay", events}, args...)...)
		_, csv, warned := runCommand(t, "", append([]string{"report", "--from=2026-12-01", "--to=2026-12-01", "--format=csv", "--events=" + events}, args...)...)
		chats := regexp.MustCompile(`(?m)^bot_chats_started_total\{.*initiator="user"\} (\d+)$`).FindStringSubmatch(out)[1]
		require.Regexp(t, `(?m)^Chats,Chats,count,`+chats+`,`, csv)
		require.NotContains(t, printed+warned, "0.1.0")
		return chats
	}
	require.Equal(t, "1", started("chats: {idle_timeout: 10s}"))
	require.Equal(t, "4", started("chats: {user_sessions: [whatsapp], idle_timeouts: {telegram: 10s}}"))
	require.Equal(t, "4", started("chats: {idle_timeout: 10s}", "--storage.path="+dir))

	code, _, printed := runCommand(t, "", "replay", events, "--storage.path="+t.TempDir())
	require.Equal(t, 2, code)
	require.Contains(t, printed, "--storage.path")
	t.Setenv("BOT_EXPORTER_STORAGE_PATH", t.TempDir()) // Container images set this even if there is no state.
	code, _, printed = runCommand(t, "", "replay", events)
	require.Zero(t, code, printed)
}
