package receive

import (
	"maps"
	"net/http"
	"sync"
)

// rejectedReads counts the rejected GET and HEAD requests by reason. They come from browsers and probes, and carry no events.
type rejectedReads struct {
	mu     sync.Mutex
	counts map[string]float64
}

func (c *rejectedReads) observe(r *http.Request, reason string) {
	if r.Method != http.MethodGet && r.Method != http.MethodHead {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.counts[reason]++
}

// RejectedReads returns how many of the requests in the metric of rejections were GET or HEAD requests, by reason.
func (r *Receiver) RejectedReads() map[string]float64 {
	c := &r.server.rejectedReads
	c.mu.Lock()
	defer c.mu.Unlock()
	return maps.Clone(c.counts)
}
