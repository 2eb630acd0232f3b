package storage

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// ExtendHistory continues a history that was loaded from dir up to the given time, as a running exporter does. The caller
// asserts that the stream has no message between the history's checkpoint and that time. The rolling counts of users fall
// even without messages, so ExtendHistory needs memory for the whole state.
func ExtendHistory(h *History, dir string, until time.Time) error {
	paths, err := List(dir)
	if err != nil {
		return err
	}
	if len(paths) == 0 {
		return engine.ErrNoCheckpoint
	}
	cp, err := load(OS, paths[0])
	if err != nil {
		return err
	}
	section := slices.IndexFunc(cp.Raw, func(s collectors.RawSection) bool { return s.Name == history.SectionName })
	if section < 0 {
		return ErrNoHistory
	}
	cfg := config.Defaults().WithFingerprint(cp.Fingerprint).KPIs
	set := collectors.New(cfg)
	if err := set.Restore(cp.Raw); err != nil {
		return err
	}
	recorder, err := history.Restore(cp.Raw[section], set, cfg.Session.Location)
	if err != nil {
		return err
	}
	stored, err := ListHistory(dir)
	if err != nil {
		return err
	}
	h.Files = history.JoinUntil(stored, recorder.Unstored(until.UnixNano()), until)
	return nil
}
