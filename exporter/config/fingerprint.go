package config

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/partition"
)

// Entries of a fingerprint that are no settings of the file.
const (
	partitionEntry = "partition"
	changesEntry   = "changes" // lines that say which settings changed, and from which message on
	formerEntry    = "former"  // there where the state keeps former defaults
)

// maxChanges limits how many changes a fingerprint remembers.
const maxChanges = 20

// CountingSettings returns everything that decides about the numbers, by name.
func (c Config) CountingSettings() map[string]string {
	m := map[string]string{}
	if c.Partition.Any() {
		m[partitionEntry] = c.Partition.String()
	}
	if len(c.Changes) > 0 {
		m[changesEntry] = strings.Join(c.Changes, "\n")
	}
	if c.Former {
		m[formerEntry] = "messengers"
	}
	for _, s := range settings {
		if !s.live {
			m[s.name] = s.of(&c).String()
		}
	}
	return m
}

// Fingerprint is equal for configurations that give the same numbers for the same stream. It leaves out the key, which
// has an id of its own.
func (c Config) Fingerprint() string {
	b, err := json.Marshal(c.CountingSettings())
	if err != nil {
		panic("BUG: settings cannot be encoded: " + err.Error())
	}
	return string(b)
}

// entriesOf returns the settings of a fingerprint by name; none where it was made by something else.
func entriesOf(fingerprint string) map[string]string {
	var entries map[string]string
	_ = json.Unmarshal([]byte(fingerprint), &entries)
	return entries
}

// ChangesOf returns the changes of settings that a fingerprint remembers, oldest first.
func ChangesOf(fingerprint string) []string {
	lines := entriesOf(fingerprint)[changesEntry]
	if lines == "" {
		return nil
	}
	return strings.Split(lines, "\n")
}

// PartitionOf returns the partition of a fingerprint, without its prefix.
func PartitionOf(fingerprint string) partition.Partition {
	p, _ := partition.Parse(entriesOf(fingerprint)[partitionEntry], "") // String wrote it; the empty text is no partition
	return p
}

// WithFingerprint returns c with the settings of a fingerprint. A setting that the fingerprint does not have, or that means nothing here,
// such as a time zone that is no more, keeps its value.
func (c Config) WithFingerprint(fingerprint string) Config {
	entries := entriesOf(fingerprint)
	c.KPIs.Session.IdleTimeouts = maps.Clone(c.KPIs.Session.IdleTimeouts)
	for _, s := range settings {
		if value, ok := entries[s.name]; ok && !s.live {
			s.of(&c).parse(value)
		}
	}
	c.Changes, c.Former = ChangesOf(fingerprint), isFormer(entries)
	return c
}

// ChangesFrom lists the settings that decide about the numbers and differ from another configuration, for people.
func (c Config) ChangesFrom(was Config) string {
	var list []string
	for _, s := range settings {
		if from, to := s.of(&was), s.of(&c); !s.live && from.String() != to.String() {
			list = append(list, fmt.Sprintf("%s: %s -> %s", s.name, from.yaml(), to.yaml()))
		}
	}
	return strings.Join(list, ", ")
}

// RecordChange returns the settings as they hold from a message on, and remembers what changed.
func (c Config) RecordChange(was Config, seq uint64) Config {
	c.Changes = append(slices.Clone(was.Changes), fmt.Sprintf("from message %d on: %s", seq+1, c.ChangesFrom(was)))
	c.Changes = c.Changes[max(0, len(c.Changes)-maxChanges):]
	return c
}
