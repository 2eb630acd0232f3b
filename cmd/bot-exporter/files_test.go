package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/textfile"
)

const sample = "testdata/sample.ndjson"

// The sample contains every event type as well as malformed and hostile events.
func TestSampleOutputMatchesGoldenFiles(t *testing.T) {
	code, out, summary := runProgram(t, "", "replay", sample)
	require.Equal(t, 0, code)
	golden.File(t, "testdata/sample.metrics.txt", out)
	require.Contains(t, summary, "367 messages, 21 rejected\n  too_large: 1\n  malformed: 5\n  not_cloudevent: 3\n  unknown_type: 1\n  missing_field: 3\n  invalid_value: 8\n"+
		"bot-exporter check says which, and why\n107 events are more than an hour older than one before them,") // A warning about TZ may come first.

	code, findings, end := runProgram(t, "", "check", sample)
	require.Equal(t, 1, code)
	golden.File(t, "testdata/sample.check.txt", findings)
	require.True(t, strings.HasSuffix(end, "sort the file by time\n367 events, 21 rejected, 1 hints\n"), "blank lines must not count as events, and each array element must")
	require.Len(t, lines(findings), 22)

	code, explanation, end := runProgram(t, "", "check", "--explain", sample)
	require.Equal(t, 1, code)
	golden.File(t, "testdata/sample.explain.txt", explanation)
	require.Equal(t, "367 events, 21 rejected, 1 hints\n", end)

	text, err := os.ReadFile(sample)
	require.NoError(t, err)
	code, same, _ := runProgram(t, string(text), "replay", "-")
	require.Equal(t, 0, code)
	require.Equal(t, out, same)
}

func TestSampleCoversEveryModuleAndRejectReason(t *testing.T) {
	_, out, _ := runProgram(t, "", "replay", sample)
	for _, m := range collectors.Catalogue() {
		found := false
		for _, d := range m.Defs {
			found = found || metricValue(out, d.Name) > 0 || metricValue(out, d.Name+"_count") > 0
		}
		require.True(t, found, m.Name)
	}
	for _, label := range []metric.Label{collectors.EventsRejected.Labels[0], collectors.EventsClamped.Labels[0]} {
		for _, value := range label.Values {
			require.Regexp(t, fmt.Sprintf(`(?m)^bot_events_.*{.*%s="%s"} [1-9]`, label.Name, value), out)
		}
	}
}

func TestReplayOutputPassesPromtool(t *testing.T) {
	promtool := proctest.Tool(t, "PROMTOOL")
	_, out, _ := runProgram(t, "", "replay", sample)
	cmd := exec.Command(promtool, "check", "metrics")
	cmd.Stdin = strings.NewReader(out)
	require.Empty(t, proctest.Run(t, cmd))
}

func TestCheckReportsFindingsAndExitCodes(t *testing.T) {
	good := strings.Join(strings.SplitN(readSample(t), "\n", 6)[:5], "\n")
	code, out, end := runProgram(t, good, "check", "-")
	require.Equal(t, 0, code)
	require.Empty(t, out)
	require.Equal(t, "5 events, 0 rejected, 0 hints\n", end)

	hint := `{"specversion":"1.0","id":"1","source":"/b","type":"bot.chat.ended","data":{"bot":"b","channel":"web","chat":"c","resolvd":true}}`
	code, out, end = runProgram(t, hint, "check", "-")
	require.Equal(t, 0, code)
	require.Equal(t, "line 1: hint: data.resolvd is unknown and ignored; did you mean resolved?\n", out)
	require.Equal(t, "for replay, report and backfill: no event has a time, so no period has any of them; give each event its time\n1 events, 0 rejected, 1 hints\n", end)
	code, _, _ = runProgram(t, hint, "check", "--strict", "-")
	require.Equal(t, 1, code)
	code, out, _ = runProgram(t, strings.Replace(hint, "bot.chat", "bot.chats", 1), "check", "-")
	require.Equal(t, 1, code)
	require.Equal(t, "line 1: unknown_type: type is \"bot.chats.ended\"; did you mean bot.chat.ended?\n", out)

	for _, command := range []string{"replay ", "check ", "report --events=", "backfill --events=", "check-config --config.file="} {
		code, out, text := runProgram(t, "", strings.Fields(command+filepath.Join(t.TempDir(), "nothing.ndjson"))...)
		require.Equal(t, 2, code, command)
		require.Empty(t, out)
		require.Contains(t, text, "nothing.ndjson")
	}
	for _, command := range []string{"replay", "check"} {
		code, out, text := runProgram(t, "BZh91AY&SY", command, "-")
		require.Equal(t, 2, code)
		require.Empty(t, out)
		require.Contains(t, text, "standard input cannot be read: it is compressed by bzip2;")
		code, _, text = runProgram(t, "", command, sample, "--config.file="+writeTempFile(t, "c.yml", "chats: {idle: 1h}"))
		require.Equal(t, 2, code)
		require.Contains(t, text, "there is no setting chats.idle")
	}
}

func readSample(t *testing.T) string {
	t.Helper()
	b, err := os.ReadFile(sample)
	require.NoError(t, err)
	return string(b)
}

func TestReplayAppliesSettings(t *testing.T) {
	_, plain, _ := runProgram(t, "", "replay", sample)
	_, zone, _ := runProgram(t, "", "replay", sample, "--time.zone=Asia/Tokyo")
	require.NotEqual(t, metricValue(plain, "bot_traffic_messages_total", `hour="12"`), metricValue(zone, "bot_traffic_messages_total", `hour="12"`))
	require.Equal(t, metricValue(plain, "bot_traffic_messages_total"), metricValue(zone, "bot_traffic_messages_total"))
	_, tested, _ := runProgram(t, "", "replay", sample, "--config.file="+writeTempFile(t, "c.yml", "events: {include_test: true}"))
	require.Greater(t, metricValue(tested, "bot_events_total"), metricValue(plain, "bot_events_total"))
	require.Zero(t, metricValue(tested, "bot_events_ignored_total"))
}

func TestMetricsCommandListsEveryMetric(t *testing.T) {
	code, out, _ := runProgram(t, "", "metrics")
	require.Equal(t, 0, code)
	for _, m := range collectors.Catalogue() {
		for _, d := range m.Defs {
			require.Regexp(t, "(?m)^\\* `"+d.Name+"[`{]", out)
		}
	}
	require.Contains(t, out, "\n* `bot_exporter_ready`, gauge: ")
	require.Contains(t, out, "\n* `bot_csat_score`: 1 2 3 4 5\n")
}

func TestDocumentedCommonFieldsMatchTheSchema(t *testing.T) {
	page, err := os.ReadFile("../../deploy/events/fields.md")
	require.NoError(t, err)
	require.Contains(t, string(page), "Every kind needs `bot` and `channel`. All but `custom`, `llm.called`, `tool.called`, `guardrail.checked` and `evaluation.given` need `chat`, too; `chat.started` and `message.user` also need `user`.")
	require.Contains(t, string(page), "Kinds that need no `chat` touch neither chats nor users.")
	for _, f := range event.Fields() {
		for _, k := range event.Kinds() {
			want := map[string]bool{
				"data.bot": true, "data.channel": true, "data.chat": !k.Has(event.Standalone),
				"data.user": k == event.ChatStarted || k == event.MessageUser,
			}
			if required, ok := want[f.Path()]; ok {
				require.Equal(t, required, f.Required(k), "%s of %s", f.Path(), k)
			}
		}
	}
}

func TestCheckConfigPrintsSettingsAndExplainsErrors(t *testing.T) {
	code, out, _ := runProgram(t, "", "check-config")
	require.Equal(t, 0, code)
	require.Contains(t, out, "limits:\n  bots: 100 ")
	code, again, _ := runProgram(t, "", "check-config", "--config.file="+writeTempFile(t, "all.yml", out))
	require.Equal(t, 0, code)
	require.Equal(t, out, again, "the output must be a valid configuration file")
	code, out, _ = runProgram(t, "", "check-config", "--format=json", "--time.zone=Europe/Rome", "--config.file="+writeTempFile(t, "c.yml", "limits: {clicks: 9}\n"))
	require.Equal(t, 0, code)
	var numbers map[string]string
	require.NoError(t, json.Unmarshal([]byte(out), &numbers))
	require.Equal(t, "9", numbers["limits.clicks"])
	require.Equal(t, "Europe/Rome", numbers["time.zone"])
	for text, says := range map[string]string{
		"limits: {click: 1}":                     "line 1: there is no setting limits.click; did you mean limits.clicks?\n",
		"idle_timeout: 5m":                       "line 1: there is no section idle_timeout; did you mean chats.idle_timeout?\n",
		"time: {idle_timeout: 5m}":               "line 1: there is no setting time.idle_timeout; did you mean chats.idle_timeout?",
		"a: 1\nlimits: {bots: x}":                "line 1: there is no section a; bot-exporter check-config prints them all\nline 2: limits.bots is \"x\"; it must be a whole number such as 100",
		"users: {windows: [90m]}":                "whole hours",
		"chats: {idle_timeout: -1s}":             `line 1: chats.idle_timeout is "-1s"; it must be a duration such as 90s`,
		"dedup:\n  window: [1h]":                 "line 2: dedup.window is [1h]; it must be a duration",
		"chats: {idle_timeouts: {a: 5}}":         "line 1: chats.idle_timeouts is {a: 5}; it must be durations by name",
		"chats: {idle_timeouts: {a: 5m, a: 6m}}": "chats.idle_timeouts is {a: 5m, a: 6m}; it must be durations by name such as {web: 30m, voice: 2h}, each name once",
		"chats: {idle_timeouts: [1]}":            "it must be durations by name such as {web: 30m, voice: 2h}",
		"checkpoint: {interval: 0s}":             "checkpoint.interval is 0s",
		"limits: {bots: 1}\n---\nx: {}":          "line 3 begins another YAML document, after ---; keep one",
		"limits: {bots: 1}\nlimits: {bots: 2}":   "limits",
		"limits: {bots: 1,\n  bots: 2}":          "bots",
		"limits:\n\tbots: 1":                     "line 2 begins with a tab; indent with spaces",
		"limits:\u00a0\n  bots: 1":               "line 1 has a no-break space, which looks like a space; type it anew",
		"# f\xfcr alle\nlimits: {bots: 1}":       "line 1 is not UTF-8, as an umlaut is in a file saved as ANSI; save it as UTF-8",
		"limits: {bots: 1.000}":                  `limits.bots is "1.000"; it must be a whole number`,
		"chats: {idle_timeouts: {web: 1,5h}}":    "line 1: 1,5h is two settings",
		"time: {max_jump: 0s}\nchats:\n  idle_timeouts: {web: 0s}\nlimits: {clicks: 5, channels: 50}": "line 4: limits.channels is 50; it must be at most 30\n" +
			"line 1: time.max_jump is 0s; it must be positive\nline 3: chats.idle_timeouts.web is 0s; it must be positive\n",
		"[1]":              "line 1: the file must be a mapping",
		"limits: 5":        "line 1: limits must be a mapping",
		"limits: {bots: 1": "line 1",
	} {
		said := transcript(t, "check-config --config.file="+writeTempFile(t, "c.yml", text))
		require.Regexp(t, `(?s)^! bot-exporter: .*\nexit code 1\n$`, said)
		require.Contains(t, strings.ReplaceAll(said, "\n! ", "\n"), says, text)
	}
	code, out, _ = runProgram(t, "", "check-config", "--log.level=debug", "--checkpoint.interval=5s")
	require.Equal(t, 0, code)
	require.Contains(t, out, "level: debug ")
	require.Contains(t, out, "interval: 5s ")
	code, _, errOut := runProgram(t, "", "check-config", "--time.zone=Local")
	require.Equal(t, 1, code)
	require.Contains(t, errOut, "it must be an IANA time zone")
}

// An upgraded exporter keeps its legacy settings for messenger channels. Offline commands match its
// counts if they get its storage path or the configuration that their warning suggests. An exporter
// that starts from scratch logs the same suggestion.
func TestOfflineCommandsCanUseLegacyMessengerSettings(t *testing.T) {
	var lines strings.Builder
	for i := range 4 {
		fmt.Fprintf(&lines, `{"specversion":"1.0","id":"%d","source":"/b","type":"bot.message.user","time":"2026-12-01T09:00:%02dZ","data":{"bot":"shop","channel":"telegram","chat":"c","user":"u"}}`+"\n", i, 12*i)
	}
	events, dir := writeTempFile(t, "events.ndjson", lines.String()), t.TempDir()

	for _, name := range []string{"format3.snap", "format2/checkpoint.gz"} { // The checkpoint restored last supplies the settings.
		packed, err := os.Open("../../exporter/storage/testdata/" + name)
		require.NoError(t, err)
		defer packed.Close()
		r, err := textfile.Unpack(packed)
		require.NoError(t, err)
		_, err = storage.Restore(filepath.Join(dir, "checkpoints"), "released.snap", r)
		require.NoError(t, err)
	}

	started := func(config string, args ...string) (chats, warning string) {
		args = append([]string{"--config.file=" + writeTempFile(t, "c.yml", config)}, args...)
		_, out, said := runProgram(t, "", append([]string{"replay", events}, args...)...)
		_, csv, warned := runProgram(t, "", append([]string{"report", "--from=2026-12-01", "--to=2026-12-01", "--format=csv", "--events=" + events}, args...)...)
		chats = regexp.MustCompile(`(?m)^bot_chats_started_total\{.*initiator="user"\} (\d+)$`).FindStringSubmatch(out)[1]
		require.Regexp(t, `(?m)^Chats,Chats,count,`+chats+`,`, csv)
		for _, text := range []string{said, warned} {
			m := regexp.MustCompile(`chats: \{.*\}`).FindString(text)
			require.Equal(t, m != "", strings.Contains(text, "as in a new installation"), text)
			warning = m
		}
		return chats, warning
	}
	chats, warning := started("chats: {idle_timeout: 10s}")
	require.Equal(t, "1", chats)
	require.Equal(t, "chats: {user_sessions: [whatsapp], idle_timeouts: {telegram: 10s}}", warning)
	chats, warning = started(warning)
	require.Equal(t, "4", chats)
	require.Empty(t, warning)
	chats, warning = started("chats: {idle_timeout: 10s}", "--storage.path="+dir)
	require.Equal(t, "4", chats)
	require.Empty(t, warning)

	url, nc := startBroker(t)
	to, err := nc.JetStream()
	require.NoError(t, err)
	for line := range strings.Lines(lines.String()) {
		_, err := to.Publish("bot.events.shop", []byte(line))
		require.NoError(t, err)
	}
	d := startServe(t, "--nats.url="+url, "--storage.path="+t.TempDir())
	d.waitForSequence(4)
	d.Until("the log suggests the legacy settings", func() bool { return strings.Contains(d.Err.String(), "user_sessions: [whatsapp]") })

	code, _, said := runProgram(t, "", "replay", events, "--storage.path="+t.TempDir())
	require.Equal(t, 2, code)
	require.Contains(t, said, "--storage.path")
	t.Setenv("BOT_EXPORTER_STORAGE_PATH", t.TempDir()) // Container images set this even if there is no state.
	code, _, said = runProgram(t, "", "replay", events)
	require.Zero(t, code, said)
}
