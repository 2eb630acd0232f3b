package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
)

// SettingFlags are the file of all settings, and flags for some of them.
type SettingFlags struct {
	File   *string
	Values map[string]*string // by the name of the setting; empty for its default
	state  *string            // where an exporter keeps its state, by whose settings to count; may be nil
}

func AddConfigFlag(c FlagSet) *string {
	return c.Flag("config.file", "YAML file of settings; check-config prints them all. It overrides flags. Without it, flags and defaults "+
		"apply.").String()
}

func AddSettingFlags(c FlagSet) *SettingFlags {
	return &SettingFlags{
		File: AddConfigFlag(c),
		Values: map[string]*string{
			"time.zone": c.Flag("time.zone", config.Help("time.zone")).PlaceHolder("UTC").String(),
		},
	}
}

// AddStoredSettingFlags is for commands that count what an exporter has counted.
func AddStoredSettingFlags(c FlagSet) *SettingFlags {
	f := AddSettingFlags(c)
	f.state = c.Flag("storage.path", "Directory of the exporter's state. Events count by the settings that it has, unless a flag or the "+
		"file has another.").PlaceHolder("DIR").String()
	return f
}

// AddRuntimeFlags adds what has no bearing on the numbers.
func (f *SettingFlags) AddRuntimeFlags(c FlagSet, logs *LogFlags) {
	f.Values["log.level"] = logs.Level
	f.Values["checkpoint.interval"] = c.Flag("checkpoint.interval", config.Help("checkpoint.interval")).Default("30s").String()
}

// Config returns every setting: what flags say, and then what the file says. It reports the file's warnings.
func (f *SettingFlags) Config(warn WarnFunc) (config.Config, error) {
	cfg := config.Defaults()
	for name, value := range f.Values {
		if *value == "" {
			continue
		}
		if err := cfg.Set(name, *value); err != nil && cfg.Set(name, meaning(*value)) != nil {
			return cfg, fmt.Errorf("--%w", err)
		}
	}
	if *f.File != "" {
		err := cfg.LoadFile(*f.File)
		for _, text := range cfg.Warnings {
			warn(*f.File + ": " + text)
		}
		if err != nil {
			return cfg, err
		}
	}
	if f.state != nil && *f.state != "" {
		by, err := fingerprintIn(*f.state)
		switch {
		case err == nil:
			cfg = cfg.By(by)
		case !Inherited("BOT_EXPORTER_STORAGE_PATH", *f.state): // which images set, whether there is a state or not
			return cfg, fmt.Errorf("--storage.path=%s: %w", *f.state, err)
		}
	}
	return cfg, cfg.Validate()
}

// fingerprintIn returns that of the newest checkpoint of an exporter.
func fingerprintIn(state string) (string, error) {
	paths, err := storage.List(CheckpointDir(state))
	if err == nil && len(paths) == 0 {
		err = exporter.ErrNoCheckpoint
	}
	if err != nil {
		return "", err
	}
	info, err := storage.Inspect(paths[0])
	return info.Header.Fingerprint, err
}

// WarnIfTZIgnored says that TZ, by which containers get their time zone, does not decide days and hours, where nothing else was set.
func (f *SettingFlags) WarnIfTZIgnored(cfg config.Config, warn WarnFunc) {
	tz, now := os.Getenv("TZ"), time.Now()
	if tz == "" || *f.Values["time.zone"] != "" || cfg.KPIs.Session.Location != time.UTC {
		return
	}
	for _, t := range []time.Time{now, now.AddDate(0, 6, 0)} { // summer and winter
		if _, offset := t.Local().Zone(); offset != 0 {
			warn(fmt.Sprintf("TZ=%s does not affect the KPIs: their days and hours are those of UTC, unless --time.zone says otherwise", tz))
			return
		}
	}
}

// CheckpointDir is where checkpoints and the key of the pseudonyms are, below --storage.path.
func CheckpointDir(path string) string { return filepath.Join(path, "checkpoints") }
