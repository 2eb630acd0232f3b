package exporter

import (
	"github.com/bot-exporter/bot-exporter/exporter/config"
)

// Reload reads the configuration again and applies the settings that may change while the engine runs. It calls apply, for
// the settings outside the engine, once nothing can fail any more. After an error nothing has changed. later names the
// settings that hold from the next start on.
func (e *Engine) Reload(read func() (config.Config, error), apply func(config.Config)) (later string, err error) {
	e.reloading.Lock()
	defer e.reloading.Unlock()
	cfg, err := read()
	if err == nil {
		err = cfg.Validate()
	}
	e.metrics.setReloaded(err == nil)
	if err != nil {
		e.log.Error("cannot reload configuration; keeping the old one", "err", err)
		return "", err
	}
	e.checkpointer.setInterval(cfg.CheckpointInterval)
	apply(cfg)
	e.log.Info("reloaded configuration", "checkpoint_interval", cfg.CheckpointInterval)
	if later = cfg.WithLegacyDefaults(e.cfg.Former).ChangesFrom(e.cfg); later != "" {
		e.log.Warn("some settings can only change at a start: restart the exporter, and they hold from then on", "changes", later)
	}
	return later, nil
}
