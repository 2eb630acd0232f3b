package web

import (
	"net"
	"net/http"
	"sync"
	"time"
)

// maxConnections limits the number of open HTTP connections. Under the common limit of 1,024 file
// descriptors, it leaves enough for checkpoints and the broker.
const maxConnections = 512

// connLimiter closes the longest-idle connection when more than maxConnections are open. Otherwise,
// clients that keep connections open could exhaust the file descriptors and make checkpoints fail.
type connLimiter struct {
	mu   sync.Mutex
	open int
	idle map[net.Conn]time.Time // time at which each connection became idle
}

// onStateChange is the http.Server.ConnState hook.
func (c *connLimiter) onStateChange(conn net.Conn, state http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.idle, conn)
	switch state {
	case http.StateActive:
	case http.StateNew, http.StateIdle:
		if state == http.StateNew {
			c.open++
		}
		c.idle[conn] = time.Now()
		if c.open > maxConnections {
			oldest := conn
			for other, since := range c.idle {
				if since.Before(c.idle[oldest]) {
					oldest = other
				}
			}
			_ = oldest.Close() // the server will call this hook again with StateClosed
		}
	case http.StateClosed, http.StateHijacked:
		c.open--
	}
}
