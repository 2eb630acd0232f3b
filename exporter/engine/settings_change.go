package engine

// applyPendingSettings switches from the checkpoint's settings to the configured settings, starting
// with the next message.
//
// It must not be called until the engine has replayed every message that earlier scrapes included.
// Replaying those messages with other settings could produce lower counters.
//
// After the switch, KPIs are withheld until a checkpoint has been written. Otherwise, a crash could
// make the switch happen again at a different message.
func (e *Engine) applyPendingSettings() {
	e.settingsPending = false
	e.settingsSaved = false
	description := e.cfg.ChangesFrom(e.active)
	e.activate(e.cfg.RecordChange(e.active, e.position.Seq))
	e.set = e.recorder.Reconfigure(e.cfg.KPIs)
	e.digests.reset()
	e.checkpointer.trigger()
	e.log.Info("applied changed settings; existing counts are kept", "changes", description, "from_message", e.position.Seq+1)
}

// awaitsCheckpoint reports whether changed settings or seeded baselines require a checkpoint even though
// no message has arrived.
func (e *Engine) awaitsCheckpoint() bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	baselinesWait := e.status.CaughtUp && e.set.BaselinesWithheld()
	return !e.settingsSaved || baselinesWait
}

// checkpointSaved is called after a checkpoint has been written. If KPIs were withheld only because
// a settings change had not been saved yet, and this checkpoint contains that change, the engine
// starts serving them. The same applies to seeded baselines.
func (e *Engine) checkpointSaved(cp *Checkpoint) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if cp.hasBaselines() {
		e.set.ServeBaselines()
	}
	if e.settingsSaved || cp.Fingerprint != e.fingerprint {
		return
	}
	e.settingsSaved = true
	if e.status.Phase == PhaseCatchingUp {
		e.updateCatchUp(e.status.Pending)
	}
}
