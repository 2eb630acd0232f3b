package exporter

// change lets the configured settings hold from the next message on, where the state was made with others. It comes once all
// messages that a page showed are folded: by other settings these might give lower counters. Nothing is shown before a
// checkpoint says which message that was, since it must be the same one after a crash.
func (e *Engine) change() {
	e.changing, e.kept = false, false
	changes := e.cfg.ChangesFrom(e.counting)
	e.countBy(e.cfg.RecordChange(e.counting, e.position.Seq))
	e.set = e.set.With(e.cfg.KPIs)
	e.digests.reset()
	e.checkpointer.trigger()
	e.log.Info("settings changed; what was counted stays", "changes", changes, "from_message", e.position.Seq+1)
}

// mustSave reports whether a checkpoint is needed though no message came.
func (e *Engine) mustSave() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	return !e.kept
}

// saved says that a checkpoint is written.
func (e *Engine) saved(cp *Checkpoint) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.kept || cp.Fingerprint != e.fingerprint {
		return
	}
	if e.kept = true; e.status.Phase == PhaseCatchingUp {
		e.advance(e.status.Pending)
	}
}
