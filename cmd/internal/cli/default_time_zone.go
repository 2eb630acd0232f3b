package cli

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// KeepZoneOf makes the time zone of an existing data directory the default, so that TZ cannot move the days of its history.
func (f *SettingFlags) KeepZoneOf(storagePath string) {
	// The engine reports a checkpoint that cannot be read.
	if stored, err := storage.LoadHeader(CheckpointDir(storagePath)); err == nil {
		f.keptZone = config.Defaults().WithFingerprint(stored.Fingerprint).KPIs.Session.Location.String()
	}
}

// HasZone reports whether the user has chosen the time zone of cfg, either directly or with --storage.path.
func (f *SettingFlags) HasZone(cfg config.Config) bool {
	return cfg.IsExplicit("time.zone") || f.stored.Fingerprint != ""
}

// zoneFromTZ returns the name of the time zone in the variable TZ, which can also hold a path such as :/etc/localtime.
func zoneFromTZ() string {
	name := strings.TrimPrefix(os.Getenv("TZ"), ":")
	if filepath.IsAbs(name) {
		if target, err := os.Readlink(name); err == nil && !strings.Contains(name, "zoneinfo/") {
			name = target
		}
		if _, rest, found := strings.Cut(name, "zoneinfo/"); found {
			name = rest
		}
	}
	if name == "" || name == "Etc/UTC" || name == "UTC0" {
		return "UTC"
	}
	return name
}
