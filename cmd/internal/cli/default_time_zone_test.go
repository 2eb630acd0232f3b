package cli

import (
	"os"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func TestTZIsTheDefaultTimeZone(t *testing.T) {
	dir := enterTempDir(t)
	require.NoError(t, os.Symlink("../usr/share/zoneinfo/Asia/Tokyo", "localtime"))
	for tz, want := range map[string]string{
		"": "UTC", "Etc/UTC": "UTC", "UTC0": "UTC", ":UTC": "UTC", "Europe/Rome": "Europe/Rome", ":Europe/Rome": "Europe/Rome",
		"/usr/share/zoneinfo/Europe/Rome": "Europe/Rome", ":" + dir + "/localtime": "Asia/Tokyo",
	} {
		t.Setenv("TZ", tz)
		cfg, err := parse(t, AddStoredSettingFlags).Config(func(text string) { t.Error(text) })
		require.NoError(t, err)
		assert.Equal(t, want, cfg.KPIs.Session.Location.String(), tz)
	}
}

func TestTZWithoutAZoneNameCausesAWarning(t *testing.T) {
	t.Setenv("TZ", "CET-1CEST")
	var warning string
	cfg, err := parse(t, AddSettingFlags).Config(func(text string) { warning = text })
	require.NoError(t, err)
	assert.Equal(t, "UTC", cfg.KPIs.Session.Location.String())
	assert.Equal(t, `ignoring the variable TZ: time.zone is "CET-1CEST"; it must be an IANA time zone such as Europe/Rome`, warning)
}

func TestSettingsAndStoredZonesOverrideTZ(t *testing.T) {
	t.Setenv("TZ", "Asia/Tokyo")
	enterTempDir(t)
	require.NoError(t, os.WriteFile("c.yml", []byte("time: {zone: UTC}"), 0o600))
	store, err := storage.Open(storage.Config{Dir: "data/checkpoints"})
	require.NoError(t, err)
	defer store.Close()
	require.NoError(t, store.Save(&engine.Checkpoint{Position: stream.Position{Stream: "S"}, Fingerprint: config.Defaults().Fingerprint()}))
	for _, flag := range []string{"--time.zone=UTC", "--config.file=c.yml", "--storage.path=data"} {
		f := parse(t, AddStoredSettingFlags, flag)
		cfg, err := f.Config(nil)
		require.NoError(t, err)
		assert.Equal(t, "UTC", cfg.KPIs.Session.Location.String(), flag)
		assert.Contains(t, f.SuggestedFlags(cfg), "--time.zone=UTC", "a suggested command must not fall back to TZ")
	}
}
