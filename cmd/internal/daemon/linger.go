package daemon

import (
	"context"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/receive"
)

const (
	// lingerTime is how long nobody must have sent anything. Clusters and load balancers send to a receiver for a moment after it was
	// told to end.
	lingerTime = 5 * time.Second
	maxLinger  = 10 * time.Second
)

// lingering is a receiver that goes on taking events after it was told to end, for those who have not heard of it yet.
type lingering struct {
	*receive.Receiver
	told  context.Context // ends when the receiver should
	asked atomic.Bool     // by /-/ready, as who decides where to send does
	came  chan struct{}   // one for each request since it was told
}

func (l *lingering) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	ready := r.URL.Path == "/-/ready"
	if ready {
		l.asked.Store(true)
	}
	if l.told.Err() != nil {
		w.Header().Set("Connection", "close") // the next request on it would come here, too
		if ready {
			http.Error(w, "not ready: ending", http.StatusServiceUnavailable)
			return
		}
		select {
		case l.came <- struct{}{}:
		default:
		}
	}
	l.Receiver.ServeHTTP(w, r)
}

// wait returns once nobody sends any more. Where nobody asked for /-/ready, as at a terminal, that is at once.
func (l *lingering) wait() {
	if !l.asked.Load() {
		return
	}
	for most := time.After(maxLinger); ; {
		select {
		case <-l.came:
		case <-time.After(lingerTime):
			return
		case <-most:
			return
		}
	}
}
