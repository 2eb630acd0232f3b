// Package config defines the settings of the exporter, reads the configuration file, and records the settings in a fingerprint.
package config

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/common/promslog"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
)

// Policy says what to do when the stream is not the one that the state was made from.
type Policy string

// Policies for a stream mismatch.
const (
	Resume Policy = "resume" // go on after the last message that stream and state have in common; if there is none, halt
	Halt   Policy = "halt"   // fold nothing, show no KPIs, and wait for a person
	Rebase Policy = "rebase" // as Resume, but if there is none, keep the totals and count the stream from its first message
	Reset  Policy = "reset"  // the same, but discard the state before
)

// Policies lists the policies.
func Policies() []string {
	return []string{string(Resume), string(Halt), string(Rebase), string(Reset)}
}

// Config configures an Engine.
type Config struct {
	KPIs       collectors.Config
	Events     event.Config
	KeyID      string // names the key in KPIs.Session.Key
	OnMismatch Policy
	Partition  partition.Partition // that the stream is
	Changes    []string            // how the settings changed while the state was made; checkpoints keep them
	Former     bool                // the state began when whatsapp was the only messenger, and keeps that default
	named      []string            // settings that the operator has set
	Warnings   []string            // values in the configuration file that are accepted but probably mistakes

	// A reload may change these.
	LogLevel           string        // lowest level to log
	CheckpointInterval time.Duration // longest time between two checkpoints while messages arrive

	CheckpointMessages uint64        // most messages between two checkpoints
	WatchInterval      time.Duration // between two checks that the stream is still the same
}

// Defaults returns the default configuration.
func Defaults() Config {
	return Config{
		KPIs:       collectors.Defaults(),
		Events:     event.Config{TypePrefix: event.DefaultTypePrefix, MaxSize: event.DefaultMaxSize},
		OnMismatch: Resume,

		LogLevel:           "info",
		CheckpointInterval: 30 * time.Second,
		CheckpointMessages: 5_000_000,
		WatchInterval:      14 * time.Second, // so that a recheck still falls within 15 s
	}
}

// Labels returns the labels that all series have beside their own: none, unless the stream is a partition.
func (c Config) Labels() map[string]string {
	if !c.Partition.Any() {
		return nil
	}
	return map[string]string{"partition": strconv.Itoa(c.Partition.Index)}
}

// minMaxBytes leaves room for an event with every field.
const minMaxBytes = 1024

// Validate returns an error for each setting that cannot work, joined. The text of each begins with the setting's name.
func (c Config) Validate() error {
	var errs []error
	wrong := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	if !slices.Contains(Policies(), string(c.OnMismatch)) {
		wrong("on-stream-mismatch is %q; it must be one of %v", c.OnMismatch, Policies())
	}
	if c.Events.TypePrefix == "" {
		wrong("events.type_prefix is empty; remove it to use the default")
	}
	if c.Events.MaxSize < minMaxBytes {
		wrong("events.max_bytes is %d; it must be at least %d, or some valid events do not fit", c.Events.MaxSize, minMaxBytes)
	}
	if c.CheckpointInterval <= 0 {
		wrong("checkpoint.interval is %s; it must be positive", c.CheckpointInterval)
	}
	if !slices.Contains(promslog.LevelFlagOptions, c.LogLevel) {
		wrong("log.level is %q; it must be one of %v", c.LogLevel, promslog.LevelFlagOptions)
	}
	if c.CheckpointMessages == 0 {
		wrong("CheckpointMessages is 0; it must be positive")
	}
	if c.WatchInterval <= 0 {
		wrong("WatchInterval is %s; it must be positive", c.WatchInterval)
	}
	return errors.Join(append(errs, c.KPIs.Validate())...)
}
