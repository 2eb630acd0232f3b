package main

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// maxAgeOf waits until a stream exists, and returns its retention in days.
func maxAgeOf(t *testing.T, d *serverProcess, url, name string) (days float64) {
	require.NotEmpty(t, url)
	nc, err := nats.Connect(url)
	require.NoError(t, err)
	defer nc.Close()
	js, err := nc.JetStream()
	require.NoError(t, err)
	d.Until("the stream exists", func() bool {
		info, err := js.StreamInfo(name)
		if err == nil {
			days = float64(info.Config.MaxAge) / float64(24*time.Hour)
		}
		return err == nil
	})
	return days
}

func TestEmbeddedStreamChangesItsRetentionOnlyOnRequest(t *testing.T) {
	testutil.Slow(t)
	dir := t.TempDir()
	for _, step := range []struct {
		flag string
		want float64
	}{{"", 22}, {"7d", 7}, {"", 7}, {"5w", 35}} {
		args := []string{"--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path=" + dir}
		if step.flag != "" {
			args = append(args, "--nats.create-max-age="+step.flag)
		}
		d := startServe(t, args...)
		d.Until("the retention is applied", func() bool {
			return step.flag == "" || strings.Contains(d.Err.String(), "changed the stream's retention")
		})
		require.Equal(t, step.want, maxAgeOf(t, d, d.Find(embeddedURL), "BOT_EVENTS"), step.flag)
		require.Zero(t, d.Stop(os.Interrupt))
	}
}

func TestEmbeddedStreamChangesItsSizeLimitOnlyOnRequest(t *testing.T) {
	testutil.Slow(t)
	dir := t.TempDir()
	for _, step := range []struct {
		variable, log string
		want          int64
	}{
		{"", "", -1},
		{"10MB", "changed the stream's size limit", 10 << 20},
		{"", "", 10 << 20},
		{"1000PB", "larger than the storage", 10 << 20},
		{"0", "changed the stream's size limit", -1},
	} {
		t.Setenv("BOT_EXPORTER_NATS_CREATE_MAX_BYTES", step.variable)
		d := startServe(t, "--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path="+dir)
		d.Ready()
		d.Until("the log says "+step.log, func() bool { return strings.Contains(d.Err.String(), step.log) })
		nc, err := nats.Connect(d.Find(embeddedURL))
		require.NoError(t, err)
		js, err := nc.JetStream()
		require.NoError(t, err)
		info, err := js.StreamInfo("BOT_EVENTS")
		require.NoError(t, err)
		require.Equal(t, step.want, info.Config.MaxBytes, step.variable)
		nc.Close()
		require.Zero(t, d.Stop(os.Interrupt))
	}
}

func TestExternalStreamsKeepTheirRetention(t *testing.T) {
	testutil.Slow(t)
	url, _ := startBroker(t)
	serve := func(args ...string) *serverProcess {
		return startServe(t, append(args, "--nats.url="+url, "--nats.stream=OTHER", "--nats.subjects=other.>", "--nats.create-stream",
			"--storage.path="+t.TempDir())...)
	}
	require.Equal(t, 22.0, maxAgeOf(t, serve(), url, "OTHER"))
	d := serve("--nats.create-max-age=30d", "--nats.create-max-bytes=1MB")
	d.Until("the log has advice on the size", func() bool { return strings.Contains(d.Err.String(), "run nats stream edit OTHER --max-bytes=1048576") })
	d.Until("the log has advice", func() bool { return strings.Contains(d.Err.String(), "run nats stream edit OTHER --max-age=30d") })
	require.Equal(t, 22.0, maxAgeOf(t, d, url, "OTHER"))

	partitions := func(maxAge string) (code int, output string) {
		code, out, text := runCommand(t, "", "partitions", "--count=1", "--create", "--nats.url="+url, "--nats.create-max-age="+maxAge)
		return code, out + text
	}
	code, out := partitions("22d")
	require.Zero(t, code, out)
	require.NotContains(t, out, "hint")
	code, out = partitions("30d")
	require.Zero(t, code, out)
	require.Contains(t, out, "keeps events for 22d; to change that, run nats stream edit BOT_EVENTS_0 --max-age=30d")
	require.Equal(t, 22.0, maxAgeOf(t, d, url, "BOT_EVENTS_0"))
	for _, invalid := range []string{"3m", "0", "22", "-1d", "9999999y"} {
		code, out = partitions(invalid)
		require.Equal(t, 2, code, invalid)
		require.Contains(t, out, "must be a duration of at least 1h")
	}
}
