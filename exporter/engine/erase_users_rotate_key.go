package engine

import (
	"bytes"
	"errors"
	"fmt"
	"iter"
	"runtime"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/config"
)

// GenerationStore is a Store that also gives access to older checkpoints.
type GenerationStore interface {
	Store
	// Older yields the checkpoints that precede the checkpoint returned by Load, newest first. It
	// yields an error for each checkpoint that cannot be read.
	Older() iter.Seq2[*Checkpoint, error]
	// RemoveOlder removes all checkpoints except the newest. It returns an error if any of them
	// cannot be removed.
	RemoveOlder() error
}

// UserRef identifies a user by the values that appear in events.
type UserRef struct {
	Bot      string
	Channels []string // if empty, all known channels are searched
	User     string
	Found    bool // set by Erase if the user was found in a checkpoint
}

// ErrUnknownChannels means that Erase could not search every channel for a user. The state stores
// only as many channel names as the limits.channels setting allows.
var ErrUnknownChannels = errors.New(
	"cannot search all channels: there are more channels than limits.channels allows, so some channel names were not stored; " +
		"specify the channels to search")

// Erase removes users from the newest checkpoint, and keeps the totals. The store must not be in
// use by an engine. Erase writes a new checkpoint at the same position and removes the older
// checkpoints. If no checkpoint contains any of the users, nothing changes.
//
// The begin callback is called before the first change. If it returns an error, Erase changes
// nothing.
func Erase(cfg config.Config, store GenerationStore, users []UserRef, begin func() error) (session.Erased, error) {
	set, cp, err := loadNewest(cfg, store)
	if err != nil {
		return session.Erased{}, err
	}
	before := readCounters(set)
	unknownNameErr := checkNamesKnown(set, users)
	erased, unnamedErr := eraseFrom(set, users)
	if erased.Any() {
		if err := begin(); err != nil {
			return session.Erased{}, err
		}
		return erased, errors.Join(rewrite(cfg, store, cp, set, before), unnamedErr)
	}
	var readErr error
	for old, err := range store.Older() { // an earlier attempt may have failed to remove the older checkpoints
		if err == nil {
			set, err = openCheckpoint(cfg, old)
		}
		if err != nil {
			readErr = errors.Join(readErr, fmt.Errorf("cannot search an older checkpoint: %w", err))
			continue
		}
		erased, _ = eraseFrom(set, users)
		if erased.Any() {
			if err := begin(); err != nil {
				return session.Erased{}, err
			}
			return erased, errors.Join(store.RemoveOlder(), unnamedErr)
		}
	}
	return erased, errors.Join(readErr, unnamedErr, unknownNameErr)
}

func eraseFrom(set *collectors.Set, users []UserRef) (erased session.Erased, unnamedErr error) {
	seen, all := set.Channels()
	erase := set.Eraser()
	for i, p := range users {
		channels := p.Channels
		if len(channels) == 0 {
			channels = seen
			if !all {
				unnamedErr = ErrUnknownChannels
			}
		}
		e := erase(p.Bot, channels, p.User)
		users[i].Found = e.Any()
		erased.Add(e)
	}
	return erased, unnamedErr
}

// checkNamesKnown catches misspelled names. It returns an error if one of the given users has a bot
// or channel that has never appeared in an event. It skips the check for bots or channels if their
// limit was exceeded, because the state then lacks some names.
func checkNamesKnown(set *collectors.Set, users []UserRef) error {
	bots, allBots := set.Bots()
	channels, allChannels := set.Channels()
	missing := func(what, name string, seen []string, all bool) error {
		if !all || slices.Contains(seen, event.Normalize(name)) || slices.Contains(seen, name) {
			return nil
		}
		return fmt.Errorf("unknown %s %q: the counted events contain only these names: %s", what, name, strings.Join(seen, ", "))
	}
	for _, p := range users {
		if err := missing("bot", p.Bot, bots, allBots); err != nil {
			return err
		}
		for _, c := range p.Channels {
			if err := missing("channel", c, channels, allChannels); err != nil {
				return err
			}
		}
	}
	return nil
}

// Rekey switches the newest checkpoint to a new pseudonymization key, and keeps the totals. The
// store must not be in use by an engine, and the old key is not needed. Rekey discards all
// pseudonyms, writes a new checkpoint at the same position and removes the older checkpoints.
//
// The next callback supplies the new key and may overwrite the stored key. Rekey therefore calls it
// only after the checkpoint has been restored successfully.
func Rekey(cfg config.Config, store GenerationStore, next func() (key [16]byte, id string, err error)) (id string, err error) {
	cp, err := store.Load()
	if err != nil {
		return "", fmt.Errorf("failed to load checkpoint: %w", err)
	}
	cfg.KeyID = cp.KeyID
	set, err := openCheckpoint(cfg, cp)
	if err != nil {
		return "", err
	}
	key, id, err := next()
	if err != nil {
		return "", err
	}
	if id == cp.KeyID {
		for old, err := range store.Older() { // an earlier attempt may have failed to remove the older checkpoints
			if err != nil || old.KeyID != id {
				return id, store.RemoveOlder()
			}
		}
		return "", fmt.Errorf("the checkpoint already uses pseudonymization key %s; provide a different key", id)
	}
	before := readCounters(set)
	set.Rekey(key)
	noteForgottenUsers(cp, set, cfg)
	cfg.KeyID = id
	cp.KeyID = id
	return id, rewrite(cfg, store, cp, set, before)
}

// noteForgottenUsers records in the checkpoint's report history that the set no longer recognizes its users.
func noteForgottenUsers(cp *Checkpoint, set *collectors.Set, cfg config.Config) {
	section, ok := cp.historySection()
	if !ok {
		return
	}
	recorder, err := cp.restoreHistory(set, cfg.KPIs.Session.Location)
	if err != nil { // the exporter reports the damage when it starts
		return
	}
	recorder.UsersForgotten()
	w := codec.NewWriter(nil)
	saved := recorder.Section()
	saved.Write(w)
	cp.Raw = []collectors.RawSection{{Name: section.Name, Version: saved.Version, Data: w.Bytes()}}
}

// rewrite checks that no counter has changed, saves the modified state as a new checkpoint at the
// same position, reads it back, and then removes the older checkpoints.
func rewrite(cfg config.Config, store GenerationStore, cp *Checkpoint, set *collectors.Set, before *counterSnapshot) error {
	after := readCounters(set)
	if err := errors.Join(after.decreased(before), before.decreased(after)); err != nil {
		return err
	}
	cp.Sections = set.Sections()
	if s, ok := cp.historySection(); ok {
		cp.Sections = append(cp.Sections, codec.Section{Name: s.Name, Version: s.Version, Write: func(w *codec.Writer) { w.Raw(s.Data) }})
	}
	if err := store.Save(cp); err != nil {
		return err
	}
	cp.Sections = nil
	runtime.GC() // there may not be enough memory for two copies of the state
	if _, _, err := loadNewest(cfg, store); err != nil {
		return fmt.Errorf("the new checkpoint could not be verified, so the older checkpoints were kept: %w", err)
	}
	return store.RemoveOlder()
}

// loadNewest returns the state of the newest checkpoint.
func loadNewest(c config.Config, store Store) (*collectors.Set, *Checkpoint, error) {
	cp, err := store.Load()
	if err != nil {
		return nil, nil, fmt.Errorf("failed to load checkpoint: %w", err)
	}
	set, err := openCheckpoint(c, cp)
	return set, cp, err
}

// openCheckpoint restores the state of a checkpoint. It accepts any settings and partition, but the
// pseudonymization key must match.
func openCheckpoint(c config.Config, cp *Checkpoint) (*collectors.Set, error) {
	c.Partition = config.PartitionOf(cp.Fingerprint)
	set, _, err := cp.restoreState(c)
	// Free the encoded sections, which are as large as the state. The report history has no pseudonyms, so it stays as it is.
	section, hasHistory := cp.historySection()
	cp.Raw = nil
	if hasHistory {
		section.Data = bytes.Clone(section.Data)
		cp.Raw = []collectors.RawSection{section}
	}
	return set, err
}
