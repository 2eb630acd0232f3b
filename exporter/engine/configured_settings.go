package engine

import "github.com/bot-exporter/bot-exporter/exporter/config"

// ConfiguredSettings returns the settings with which the engine counts new messages. They include the
// defaults that it keeps from an older release. A reload does not change them, because the settings
// that affect counting need a restart.
func (e *Engine) ConfiguredSettings() config.Config { return e.cfg }
