package main

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestCheckConfigPrintsSettingsAndExplainsErrors(t *testing.T) {
	code, out, _ := runCommand(t, "", "check-config")
	require.Equal(t, 0, code)
	require.Regexp(t, `\nlimits:\n(  #.*\n)+  bots: 100\n`, out)
	code, again, _ := runCommand(t, "", "check-config", "--config.file="+testutil.TempFile(t, "all.yml", out))
	require.Equal(t, 0, code)
	require.Equal(t, out, again, "the output must be a valid configuration file")
	code, out, _ = runCommand(t, "", "check-config", "--format=json", "--time.zone=Europe/Rome", "--config.file="+testutil.TempFile(t, "c.yml", "limits: {clicks: 9}\n"))
	require.Equal(t, 0, code)
	var numbers map[string]string
	require.NoError(t, json.Unmarshal([]byte(out), &numbers))
	require.Equal(t, "9", numbers["limits.clicks"])
	require.Equal(t, "Europe/Rome", numbers["time.zone"])
	for text, wantText := range map[string]string{
		"limits: {click: 1}":                     "line 1: unknown setting limits.click; did you mean limits.clicks?\n",
		"time.zone: Europe/Rome":                 "line 1: time.zone must be nested in its section; write time: {zone: Europe/Rome}\n",
		"users.windows: [1d, 7d]":                "write users: {windows: [1d, 7d]}\n",
		"nats: {url: x}":                         "line 1: unknown section nats; this is set with a command-line flag (--nats.*), not in the configuration file\n",
		"idle_timeout: 5m":                       "line 1: unknown section idle_timeout; did you mean chats.idle_timeout?\n",
		"time: {idle_timeout: 5m}":               "line 1: unknown setting time.idle_timeout; did you mean chats.idle_timeout?",
		"a: 1\nlimits: {bots: x}":                "line 1: unknown section a; run \"bot-exporter check-config\" to list all settings\nline 2: limits.bots is \"x\"; it must be a whole number such as 100",
		"users: {windows: [90m]}":                "a whole number of hours",
		"chats: {idle_timeout: -1s}":             `line 1: chats.idle_timeout is "-1s"; it must be a duration such as 90s`,
		"dedup:\n  window: [1h]":                 "line 2: dedup.window is [1h]; it must be a duration",
		"chats: {idle_timeouts: {a: 5}}":         "line 1: chats.idle_timeouts is {a: 5}; it must be a mapping from unique channel names to durations",
		"chats: {idle_timeouts: {a: 5m, a: 6m}}": "chats.idle_timeouts is {a: 5m, a: 6m}; it must be a mapping from unique channel names to durations, such as {web: 30m, voice: 2h}",
		"chats: {idle_timeouts: [1]}":            "it must be a mapping from unique channel names to durations, such as {web: 30m, voice: 2h}",
		"checkpoint: {interval: 0s}":             "checkpoint.interval is 0s",
		"limits: {bots: 1}\n---\nx: {}":          "line 3 begins another YAML document; remove the --- separator or the extra document",
		"limits: {bots: 1}\nlimits: {bots: 2}":   "limits",
		"limits: {bots: 1,\n  bots: 2}":          "bots",
		"limits:\n\tbots: 1":                     "line 2 begins with a tab; indent with spaces",
		"limits:\u00a0\n  bots: 1":               "line 1 contains a non-breaking space (U+00A0); replace it with a regular space",
		"# f\xfcr alle\nlimits: {bots: 1}":       "line 1 is not valid UTF-8; save the file with UTF-8 encoding",
		"limits: {bots: 1.000}":                  `limits.bots is "1.000"; it must be a whole number`,
		"chats: {idle_timeouts: {web: 1,5h}}":    "line 1: invalid number 1,5h: YAML treats the comma as a separator",
		"time: {max_jump: 0s}\nchats:\n  idle_timeouts: {web: 0s}\nlimits: {clicks: 5, channels: 50}": "line 4: limits.channels is 50; it must be at most 30\n" +
			"line 1: time.max_jump is 0s; it must be positive\nline 3: chats.idle_timeouts.web is 0s; it must be positive\n",
		"[1]":              "line 1: the file must be a mapping",
		"limits: 5":        "line 1: limits must be a mapping",
		"limits: {bots: 1": "line 1",
	} {
		t.Run(text, func(t *testing.T) {
			printed := transcript(t, "check-config --config.file="+testutil.TempFile(t, "c.yml", text))
			require.Regexp(t, `(?s)^! bot-exporter: .*\nexit code 1\n$`, printed)
			require.Contains(t, strings.ReplaceAll(printed, "\n! ", "\n"), wantText, text)
		})
	}
	code, out, _ = runCommand(t, "", "check-config", "--log.level=debug", "--checkpoint.interval=5s")
	require.Equal(t, 0, code)
	require.Contains(t, out, "level: debug\n")
	require.Contains(t, out, "interval: 5s\n")
	code, _, errOut := runCommand(t, "", "check-config", "--time.zone=Local")
	require.Equal(t, 1, code)
	require.Contains(t, errOut, "it must be an IANA time zone")
}

func TestCheckConfigSuggestsTheFlagForAFileArgument(t *testing.T) {
	require.Equal(t, "! bot-exporter: unexpected 4.yml; did you mean --config.file=4.yml? See bot-exporter check-config --help\nexit code 2\n", transcript(t, "check-config 4.yml"))
}

func TestCheckConfigOnlyWarnsAboutAnUnusableFileFromTheEnvironment(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("BOT_EXPORTER_RECEIVE_TOKENS_FILE", "secret")

	code, _, errOut := runCommand(t, "", "check-config")
	require.Equal(t, 0, code)
	require.Equal(t, "bot-exporter: warning: the receiver would fail to start with the file that BOT_EXPORTER_RECEIVE_TOKENS_FILE points to: "+
		"read token file: open secret: no such file or directory\n", errOut)

	code, _, _ = runCommand(t, "", "check-config", "--receive.tokens-file=other")
	require.Equal(t, 2, code, "an unreadable file on the command line must be an error")
}

// If a flag of the serve command is written into the configuration file but is not a setting, the
// error must say that it is a flag.
func TestConfigurationErrorsRecognizeEveryFlag(t *testing.T) {
	app, _ := newApp()
	for _, f := range app.GetCommand("serve").Model().Flags {
		t.Run(f.Name, func(t *testing.T) {
			text := f.Name + ":"
			if section, key, ok := strings.Cut(f.Name, "."); ok {
				text = section + ":\n  " + key + ":"
			}
			if printed := transcript(t, "check-config --config.file="+testutil.TempFile(t, "c.yml", text)); strings.Contains(printed, "exit code") {
				require.Contains(t, printed, "this is set with a command-line flag")
			}
		})
	}
}
