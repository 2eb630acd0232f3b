package daemon

import (
	"context"
	"fmt"
	"log/slog"
	"strings"
	"time"

	systemd "github.com/coreos/go-systemd/v22/daemon"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// statusSource is the part of the engine whose state is reported to systemd.
type statusSource interface {
	Status() engine.Status
	Healthy() bool
}

const notifyInterval = time.Second

// notifySystemd reports readiness, status text and watchdog pings to systemd, if present, until ctx
// is canceled.
//
// The service is ready as soon as the web server listens. Waiting for the stream would block the
// machine's boot while NATS is down. Reading the status takes the lock that the engine holds while
// it applies events, so the watchdog detects a hung engine.
func notifySystemd(ctx context.Context, listening <-chan struct{}, eng statusSource, log *slog.Logger) {
	send := func(state ...string) bool {
		sent, err := systemd.SdNotify(false, strings.Join(state, "\n"))
		if err != nil {
			log.Warn("failed to notify systemd", "err", err)
		}
		return sent || err != nil
	}
	if !send("STATUS=starting") {
		return // The process does not run under systemd.
	}
	interval := notifyInterval
	watchdog, err := systemd.SdWatchdogEnabled(false)
	if err != nil {
		log.Warn("failed to read systemd watchdog settings", "err", err)
	}
	if watchdog > 0 {
		interval = min(interval, watchdog/2)
	}
	tick := time.NewTicker(interval)
	defer tick.Stop()
	lastText := ""
	for {
		status := eng.Status()
		var state []string
		if text := statusText(status); text != lastText {
			lastText = text
			state = append(state, "STATUS="+text)
		}
		if watchdog > 0 && eng.Healthy() {
			state = append(state, systemd.SdNotifyWatchdog)
		}
		if len(state) > 0 {
			send(state...)
		}
		select {
		case <-ctx.Done():
			send(systemd.SdNotifyStopping, "STATUS=stopping")
			return
		case <-listening:
			listening = nil
			send(systemd.SdNotifyReady)
		case <-tick.C:
		}
	}
}

// statusText returns one line for systemctl status.
func statusText(s engine.Status) string {
	switch ok, why := s.Ready(); {
	case ok:
		return fmt.Sprintf("following stream %s", s.Position.Stream)
	case s.Phase == engine.PhaseCatchingUp:
		return fmt.Sprintf("catching up: %s left", console.Plural(s.Remaining, "message"))
	default:
		return strings.ReplaceAll(why, "\n", "; ")
	}
}
