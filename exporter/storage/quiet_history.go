package storage

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
)

// Pause is the time after a checkpoint in which the stream has no message.
type Pause struct {
	End time.Time
	// ClockEnd is how far an exporter advances its clock, in Unix nanoseconds. It is before End while a message may still arrive.
	ClockEnd int64
}

// ExtendHistory continues a history that was loaded from dir over a pause, as a running exporter does. Chats time out and the rolling
// counts of users fall even without messages, so ExtendHistory needs memory for the whole state.
func ExtendHistory(h *History, dir string, pause Pause) error {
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
	set.AdvanceTo(pause.ClockEnd)
	h.Files = history.JoinUntil(stored, recorder.Unstored(pause.End.UnixNano()), pause.End)
	return nil
}
