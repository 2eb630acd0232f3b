package web

import (
	"net"
	"net/http"
	"strings"
	"sync"
	"time"
)

const (
	maxScrapers        = 256             // maximum number of scraper connections to remember
	restartGracePeriod = 2 * time.Minute // time after startup within which existing scrapers are expected to reconnect
)

// scraperTracker records the last snapshot that each scraper received. A series created after that
// snapshot is first exposed to the scraper as 0, so that Prometheus sees its initial increase. A
// scraper that may already have seen the series gets the real value, because a counter must never
// decrease.
//
// Scrapers are identified by connection, because several can share an IP address. A new connection,
// for example after a failed scrape, resumes from the newest snapshot sent to its address. All
// proxied requests count as one scraper, because a proxy can use any of its connections.
type scraperTracker struct {
	started time.Time
	mu      sync.Mutex
	last    map[string]lastScrape // keyed by scraperID
}

// lastScrape records the number of the last snapshot that a scraper received, and when it did so.
type lastScrape struct {
	snapshot uint64
	at       time.Time
}

func newScraperTracker() *scraperTracker {
	return &scraperTracker{started: time.Now(), last: map[string]lastScrape{}}
}

// scraperID returns the remote address and port of a request, or "proxy" if the request came
// through a proxy.
func scraperID(r *http.Request) string {
	for name := range r.Header {
		if strings.HasPrefix(name, "X-Forwarded-") || name == "Forwarded" || name == "Via" {
			return "proxy"
		}
	}
	return r.RemoteAddr
}

// since returns the number of the first snapshot that the scraper has not seen. Series that first
// appeared in that snapshot or later are new to the scraper, and are sent with the value 0.
//
// For an unknown scraper, the result is 0, which means that no series counts as new. Otherwise, the
// scraper would record days of accumulated counts as one sudden increase. A scraper that arrives
// soon after startup counts as known, because it was probably scraping before the restart.
func (s *scraperTracker) since(remote string) uint64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	// Use this connection's record only if it is recent. After idleTimeout, the server has closed
	// the connection, and another client may be using the same port.
	if last := s.last[remote]; time.Since(last.at) < idleTimeout {
		return last.snapshot + 1
	}
	var newest uint64
	known := time.Since(s.started) < restartGracePeriod
	for other, last := range s.last {
		if host(other) == host(remote) {
			newest = max(newest, last.snapshot)
			known = true
		}
	}
	if !known {
		return 0
	}
	return newest + 1
}

// record notes that a scraper received a complete response from the given snapshot.
func (s *scraperTracker) record(remote string, snapshot uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.last[remote] = lastScrape{max(s.last[remote].snapshot, snapshot), time.Now()}
	if len(s.last) <= maxScrapers {
		return
	}
	oldest := remote
	for other, last := range s.last {
		if last.snapshot < s.last[oldest].snapshot {
			oldest = other
		}
	}
	delete(s.last, oldest)
}

func host(remote string) string {
	if h, _, err := net.SplitHostPort(remote); err == nil {
		return h
	}
	return remote
}
