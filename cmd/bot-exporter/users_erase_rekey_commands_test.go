package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// exporterWithUsers publishes messages from ann, bob and cat, lets an exporter count them, and
// stops the exporter. It returns the NATS URL, a connection and the storage path.
func exporterWithUsers(t *testing.T, flags ...string) (url string, nc *nats.Conn, dir string) {
	t.Helper()
	url, nc = startBroker(t)
	dir = t.TempDir()
	for i, user := range []string{"ann", "bob", "cat", "ann"} {
		publishUserMessage(t, nc, fmt.Sprint("1-", i), user, []string{"mobile", "desktop"}[i%2])
	}
	for range 2 { // Start and stop the exporter twice, so that it writes several checkpoints.
		d := startServe(t, append(flags, "--nats.url="+url, "--storage.path="+dir)...)
		d.Ready()
		require.Equal(t, 3.0+1, d.value("bot_users_active", `window="30d"`), "ann has two devices")
		require.Equal(t, 0, d.Stop(syscall.SIGTERM))
		publishUserMessage(t, nc, fmt.Sprint("2-", len(checkpointFiles(t, dir))), "bob", "desktop")
	}
	return url, nc, dir
}

func publishUserMessage(t *testing.T, nc *nats.Conn, id, user, device string) {
	t.Helper()
	js, err := nc.JetStream()
	require.NoError(t, err)
	_, err = js.Publish("bot.events.x", []byte(`{"specversion":"1.0","id":"`+id+`","source":"/s","type":"bot.message.user","data":{"bot":"shop","channel":"web","chat":"`+
		user+device+`","user":"`+user+`","device":"`+device+`"}}`))
	require.NoError(t, err)
}

// withoutUserGauges removes the gauges of distinct users from a scrape response.
func withoutUserGauges(page string) string {
	var b strings.Builder
	for line := range strings.Lines(page) {
		if !strings.HasPrefix(line, "bot_users_active{") && !strings.HasPrefix(line, "bot_users_cohort{") && !strings.HasPrefix(line, "bot_handover_users_active{") {
			b.WriteString(line)
		}
	}
	return b.String()
}

func TestUsersEraseRemovesUsersAndKeepsTotals(t *testing.T) {
	key := "--users.key-file=" + testutil.TempFile(t, "users.key", "000102030405060708090a0b0c0d0e0f\n")
	url, _, dir := exporterWithUsers(t, key)
	storage := "--storage.path=" + dir
	d := startServe(t, "--nats.url="+url, storage, key)
	d.Ready()
	before := d.kpis()
	code, _, text := runCommand(t, "ann\n", "users", "erase", storage, key, "--bot=shop")
	require.Equal(t, 1, code)
	require.Contains(t, text, "in use by another process")
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	generations := len(checkpointFiles(t, dir))
	require.Greater(t, generations, 1)

	for name, v := range map[string]struct {
		stdin, wantText string
		args            []string
	}{
		"unknown user":    {"dan\n", "user not found", []string{storage, key, "--bot=shop"}},
		"another bot":     {"ann\n", `unknown bot "bank": the counted events contain only these names: shop`, []string{storage, key, "--bot=bank"}},
		"another channel": {"ann\n", `unknown channel "voice": the counted events contain only these names: web`, []string{storage, key, "--bot=shop", "--channel=voice"}},
		"CSV input":       {"id;name\n\n\"ann\";Ann\n'ann'\n'cat'\n", "(input lines 1, 3-5); check --bot and --channel, and write one ID per line without quotes", []string{storage, key, "--bot=shop"}},
		"no id":           {"\n\n", "no user IDs found", []string{storage, key, "--bot=shop"}},
		"another key":     {"ann\n", "the pseudonymization key has ID", []string{storage, "--bot=shop", "--users.key-file=" + testutil.TempFile(t, "k", "ffffffffffffffffffffffffffffff00")}},
		"no key":          {"ann\n", "cannot read pseudonymization key", []string{storage, "--bot=shop"}},
		"no storage":      {"ann\n", "no such file", []string{"--storage.path=" + filepath.Join(dir, "nothing"), key, "--bot=shop"}},
	} {
		t.Run(name, func(t *testing.T) {
			code, out, text := runCommand(t, v.stdin, append([]string{"users", "erase"}, v.args...)...)
			require.Equal(t, 1, code, name)
			require.Empty(t, out)
			require.Contains(t, text, v.wantText, name)
			require.NotContains(t, text, "ann\n")
		})
	}
	require.NoDirExists(t, filepath.Join(dir, "nothing"))
	require.Len(t, checkpointFiles(t, dir), generations, "failed commands must not change the checkpoints")

	code, _, text = runCommand(t, "", "users", "erase", storage, key, "--bot=shop", "--user-file=/nothing")
	require.Equal(t, 2, code)
	require.Contains(t, text, "no such file")

	code, out, text := runCommand(t, "\uFEFFann \r\n\r\nann\r\ndan\r\ncat", "users", "erase", storage, key, "--bot=shop ", "--channel= web")
	require.Equal(t, 1, code)
	require.Contains(t, text, "user not found in the checkpoints (input line 4);")
	require.Equal(t, "erased 3 user records (one per channel, device and browser), 2 person records (last device and browser) and 3 message counts for today; removed the user from 3 open chats\n", out)
	require.Len(t, checkpointFiles(t, dir), 1)
	code, _, text = runCommand(t, "", "users", "erase", storage, key, "--bot=shop", "--user-file="+testutil.TempFile(t, "ids", "ann"))
	require.Equal(t, 1, code)
	require.Contains(t, text, "user not found in the checkpoints (input line 1);")
	code, _, text = runCommand(t, "", "checkpoint", "verify", dir)
	require.Equal(t, 0, code, text)

	d = startServe(t, "--nats.url="+url, storage, key)
	d.Ready()
	require.Equal(t, withoutUserGauges(before), withoutUserGauges(d.kpis()))
	require.Equal(t, 1.0, d.value("bot_users_active", `window="30d"`), "only bob must remain")
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
}

// A stop signal must abort "users erase" and "users rekey" immediately, unless they have started to
// write.
func TestUsersCommandsAreInterruptibleUntilTheyWrite(t *testing.T) {
	dir, none := t.TempDir(), ""
	require.NoError(t, os.Mkdir(cli.CheckpointDir(dir), 0o700))
	f := &stateFlags{settings: &cli.SettingFlags{File: &none}, storage: &dir}
	ctx, stop := context.WithCancelCause(t.Context())
	late, ended := make(chan struct{}), make(chan error)
	err := f.withStore(ctx, console.Stdio{}, func(_ config.Config, _ *storage.Store, begin func() error) error {
		stop(errors.New("interrupted"))
		<-late
		ended <- begin()
		return nil
	})
	require.EqualError(t, err, "interrupted: nothing was changed")
	close(late)
	require.EqualError(t, <-ended, err.Error())

	other := t.TempDir()
	require.NoError(t, os.Mkdir(cli.CheckpointDir(other), 0o700))
	f.storage = &other
	ctx, stop = context.WithCancelCause(t.Context())
	require.NoError(t, f.withStore(ctx, console.Stdio{}, func(_ config.Config, _ *storage.Store, begin func() error) error {
		defer stop(errors.New("interrupted"))
		return begin()
	}))
}

func TestSpellingsCoverWhitespaceAndUnicodeForms(t *testing.T) {
	for _, line := range []string{"Zoë", "Zoe\u0308", "\uFEFFZoë ", "\tZoe\u0308\u00a0"} {
		require.Subset(t, spellings(line), []string{line, "Zoë", "Zoe\u0308"})
	}
	require.Empty(t, spellings("\uFEFF \t"))
}

// The "users erase" command reports unknown users by their line numbers in the input. Consecutive
// lines are merged into a range such as "2-4", and blank lines are ignored. A user counts as found
// if any spelling of the ID is found.
func TestNotFoundListsLineNumbers(t *testing.T) {
	persons := []engine.UserRef{{User: "ann", Found: true}, {User: "ann"}, {User: "bob"}, {User: "Bob", Found: true}}
	for ids, want := range map[string]string{
		"ann": "", "bob|Bob": "", "cat": "1", "ann,cat": "2", "cat,dan,ann,,eve": "1-2, 5", "bob,,cat": "1, 3", "ann,cat,dan,eve": "2-4", "cat,ann,dan,": "1, 3",
	} {
		t.Run(ids, func(t *testing.T) {
			var lines [][]string
			for line := range strings.SplitSeq(ids, ",") {
				lines = append(lines, strings.FieldsFunc(line, func(r rune) bool { return r == '|' }))
			}
			require.Equal(t, want, notFound(lines, persons), ids)
		})
	}
}

func TestUsersRekeyResetsDistinctUsersAndKeepsTotals(t *testing.T) {
	url, nc, dir := exporterWithUsers(t)
	storage, own := "--storage.path="+dir, filepath.Join(dir, "checkpoints", "users.key")
	d := startServe(t, "--nats.url="+url, storage)
	d.Ready()
	before := d.kpis()
	require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	old, err := os.ReadFile(own)
	require.NoError(t, err)

	started := metricValue(before, "bot_chats_started_total")
	for i, flags := range [][]string{nil, {"--users.key-file=" + testutil.TempFile(t, "k", "0123456789abcdef0123456789abcdef")}} {
		code, out, text := runCommand(t, "", append([]string{"users", "rekey", storage}, flags...)...)
		require.Equal(t, 0, code, text)
		require.Contains(t, out, "discarded the old pseudonyms")
		require.Len(t, checkpointFiles(t, dir), 1)
		if flags != nil {
			code, _, text = runCommand(t, "", append([]string{"users", "rekey", storage}, flags...)...)
			require.Equal(t, 1, code)
			require.Contains(t, text, "already")
		}
		d = startServe(t, append(flags, "--nats.url="+url, storage)...)
		d.Ready()
		require.Equal(t, withoutUserGauges(before), withoutUserGauges(d.kpis()))
		require.Zero(t, d.value("bot_users_active", `window="30d"`))
		publishUserMessage(t, nc, fmt.Sprint("3-", i), "bob", "desktop")
		d.Until("bob is counted", func() bool { return d.value("bot_users_active", `window="30d"`) == 1 })
		require.Equal(t, started+1, d.value("bot_chats_started_total"), "a chat must not continue across a key change")
		started++
		before = d.kpis()
		require.Equal(t, 0, d.Stop(syscall.SIGTERM))
	}
	now, err := os.ReadFile(own)
	require.NoError(t, err)
	require.NotEqual(t, old, now)
	code, _, text := runProgram(t, "", "serve", "--nats.url="+url, storage, "--web.listen-address=127.0.0.1:0")
	require.Equal(t, 1, code)
	require.Contains(t, text, "bot-exporter users rekey")
}
