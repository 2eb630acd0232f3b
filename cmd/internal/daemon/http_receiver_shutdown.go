package daemon

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/receive"
)

const (
	// lingerTime is how long a stopping receiver must be idle before it closes its listeners.
	// Kubernetes and load balancers keep routing requests to it for a moment after the stop signal.
	lingerTime = 5 * time.Second
	// maxLinger is how long a stopping receiver keeps its listeners open at most, even if requests
	// keep arriving.
	maxLinger = 10 * time.Second
)

// lingeringReceiver keeps accepting events after the stop signal, for clients that are still routed
// to it. Meanwhile, the receiver fails readiness probes.
type lingeringReceiver struct {
	*receive.Receiver
	stopping context.Context // canceled by the stop signal
	probed   atomic.Bool     // whether a readiness probe ever arrived, which suggests a load balancer
	requests chan struct{}   // signals each request other than a probe that arrives after the stop signal
}

func (l *lingeringReceiver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	isProbe := receive.IsReadinessProbe(r)
	if isProbe {
		l.probed.Store(true)
	}
	stopping := l.stopping.Err() != nil
	if stopping {
		w.Header().Set("Connection", "close") // Make the client reconnect, so that it reaches another receiver.
	}
	if stopping && !isProbe {
		select {
		case l.requests <- struct{}{}:
		default:
		}
	}
	l.Receiver.ServeHTTP(w, r)
}

// wait blocks until no request has arrived for lingerTime, but no longer than maxLinger. It returns
// immediately if no readiness probe ever arrived, as when the receiver runs in a terminal.
func (l *lingeringReceiver) wait() {
	if !l.probed.Load() {
		return
	}
	for deadline := time.After(maxLinger); ; {
		select {
		case <-l.requests:
		case <-time.After(lingerTime):
			return
		case <-deadline:
			return
		}
	}
}
