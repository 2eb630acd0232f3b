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
// to it. Meanwhile, it fails readiness probes.
type lingeringReceiver struct {
	*receive.Receiver
	stopping context.Context // canceled by the stop signal
	probed   atomic.Bool     // whether /-/ready was ever requested, which suggests a load balancer
	requests chan struct{}   // signals each request that arrives after the stop signal
}

func (l *lingeringReceiver) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ready := r.URL.Path == "/-/ready"
	if ready {
		l.probed.Store(true)
	}
	if l.stopping.Err() != nil {
		w.Header().Set("Connection", "close") // Make the client reconnect, so that it reaches another receiver.
		if ready {
			http.Error(w, "not ready: ending", http.StatusServiceUnavailable)
			return
		}
		select {
		case l.requests <- struct{}{}:
		default:
		}
	}
	l.Receiver.ServeHTTP(w, r)
}

// wait blocks until no request has arrived for lingerTime, but no longer than maxLinger. It returns
// immediately if /-/ready was never probed, as when the receiver runs in a terminal.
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
