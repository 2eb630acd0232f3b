package cli

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// SettingFlags are --config.file and the flags that set individual settings.
type SettingFlags struct {
	File   *string
	Values map[string]*string // flag values by setting name; an empty value keeps the default
	// storagePath is the value of --storage.path, or nil if the command lacks that flag. If a path
	// is given, settings are also read from its newest checkpoint.
	storagePath *string
	mappingFile string
	// MappingOnCommandLine is false if there is no mapping, or if it comes from the environment or a checkpoint.
	MappingOnCommandLine bool
	stored               engine.Checkpoint // the header of the checkpoint that Config has read, if any
	keptZone             string            // see KeepZoneOf
}

// AddConfigFlag adds --config.file.
func AddConfigFlag(c FlagSet) *string {
	return c.Flag("config.file", "Configuration file in YAML format. Settings in the file take precedence over flags. Run check-config "+
		"to list all settings.").PlaceHolder("FILE").String()
}

// AddSettingFlags adds --config.file and --time.zone.
func AddSettingFlags(c FlagSet) *SettingFlags {
	return &SettingFlags{
		File: AddConfigFlag(c),
		Values: map[string]*string{
			"time.zone": c.Flag("time.zone", config.Help("time.zone")).PlaceHolder("UTC").String(),
		},
	}
}

// AddStoredSettingFlags is like [AddSettingFlags], but also adds --mapping.file and --storage.path.
// With the latter, a command uses the settings stored in an exporter's checkpoint, so that it produces
// the same metrics as the exporter.
func AddStoredSettingFlags(c FlagSet) *SettingFlags {
	f := AddSettingFlags(c)
	f.AddMappingFlag(c)
	f.storagePath = c.Flag("storage.path",
		"Data directory of an exporter. If set, events are counted with the settings stored in the exporter's newest checkpoint. Flags "+
			"and the configuration file override the stored settings.").PlaceHolder("DIR").String()
	return f
}

// AddMappingFlag adds --mapping.file.
func (f *SettingFlags) AddMappingFlag(c FlagSet) {
	c.Flag("mapping.file", "File with a jq program that translates your bots' own JSON messages into events. See "+stream.MappingGuide+".").
		PlaceHolder("FILE").IsSetByUser(&f.MappingOnCommandLine).StringVar(&f.mappingFile)
}

// StoragePath returns the value of --storage.path, which [AddStoredSettingFlags] must have added.
func (f *SettingFlags) StoragePath() string { return *f.storagePath }

// AddRuntimeFlags adds the settings that do not affect the metrics: the log level and the
// checkpoint interval.
func (f *SettingFlags) AddRuntimeFlags(c FlagSet, logs *LogFlags) {
	f.Values["log.level"] = logs.Level
	f.Values["checkpoint.interval"] = c.Flag("checkpoint.interval", config.Help("checkpoint.interval")).Default("2m").String()
}

// Config returns the effective configuration. The configuration file overrides the flags, which
// override the defaults. Warnings about the file are passed to warn.
func (f *SettingFlags) Config(warn WarnFunc) (config.Config, error) {
	cfg := config.Defaults()
	for name, value := range f.Values {
		if *value == "" {
			continue
		}
		if err := cfg.Set(name, *value); err != nil && cfg.Set(name, normalizeValue(*value)) != nil {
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
	if f.mappingFile != "" {
		var err error
		if cfg.Mapping, err = mapping.Load(f.mappingFile); err != nil {
			return cfg, err
		}
	}
	if f.storagePath != nil && *f.storagePath != "" {
		stored, err := storage.LoadHeader(CheckpointDir(*f.storagePath))
		switch {
		case err == nil:
			f.stored = *stored
			cfg = cfg.InheritFrom(stored.Fingerprint)
		case Inherited("BOT_EXPORTER_STORAGE_PATH", *f.storagePath): // Container images set the variable even if there is no state.
		case errors.Is(err, engine.ErrNoCheckpoint): // The status page suggests the flag as soon as the exporter has started.
			warn(fmt.Sprintf("--storage.path=%s is ignored, because the exporter has not written a checkpoint yet", *f.storagePath))
		default:
			return cfg, fmt.Errorf("--storage.path=%s: %w", *f.storagePath, err)
		}
	}
	if f.stored.Fingerprint == "" {
		if err := cfg.SetDefault("time.zone", cmp.Or(f.keptZone, zoneFromTZ())); err != nil {
			warn("ignoring the variable TZ: " + err.Error())
		}
	}
	return cfg, cfg.Validate()
}

// CheckpointDir returns the directory under --storage.path that holds the checkpoints and the
// pseudonymization key.
func CheckpointDir(path string) string { return filepath.Join(path, "checkpoints") }
