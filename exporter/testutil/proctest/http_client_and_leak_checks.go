package proctest

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"sync/atomic"
	"testing"
	"time"
)

// Server is a process that serves HTTP.
type Server struct {
	*Process
	Address string // host:port

	lastSeen atomic.Pointer[string]
}

// Address matches the log line in which the exporter or Prometheus announces its listen address.
var Address = regexp.MustCompile(`msg="Listening on" (?:component=web )?address=(\S+)`)

// Listening waits until the process logs its listen address, and returns it as a Server.
func Listening(p *Process) *Server {
	p.t.Helper()
	return &Server{Process: p, Address: p.Find(Address)}
}

// URL returns the server's base URL without a trailing slash.
func (s *Server) URL() string { return "http://" + s.Address }

// client has a timeout, so that a polling test can retry a request that hangs.
var client = &http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true}}

// Get requests a path and returns the response. If the request fails, status is 0 and body is the
// error message.
func (s *Server) Get(path string) (status int, body string) {
	req, err := http.NewRequestWithContext(context.Background(), http.MethodGet, s.URL()+path, http.NoBody)
	if err != nil {
		return 0, err.Error()
	}
	status, body = Do(client, req)
	s.Saw("GET %s: status %d, %d bytes: %s", path, status, len(body), body[:min(len(body), 300)])
	return status, body
}

// Do sends a request and returns the response. If the request fails, status is 0 and body is the
// error message.
func Do(client *http.Client, req *http.Request) (status int, body string) {
	resp, err := client.Do(req)
	if err != nil {
		return 0, err.Error()
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(resp.Body)
	if err != nil {
		return 0, err.Error()
	}
	return resp.StatusCode, string(b)
}

// Drain downloads a path over a new connection, discards the body and returns its size. The other
// arguments set the Accept header and request gzip compression.
func (s *Server) Drain(path, accept string, gzip bool) (size int64, err error) {
	req, err := http.NewRequestWithContext(context.Background(), http.MethodGet, s.URL()+path, http.NoBody)
	if err != nil {
		return 0, err
	}
	req.Header.Set("Accept", accept)
	if gzip {
		req.Header.Set("Accept-Encoding", "gzip")
	}
	resp, err := (&http.Client{Timeout: Timeout, Transport: &http.Transport{DisableKeepAlives: true, DisableCompression: true}}).Do(req)
	if err != nil {
		return 0, err
	}
	defer resp.Body.Close()
	size, err = io.Copy(io.Discard, resp.Body)
	if err == nil && resp.StatusCode != http.StatusOK {
		err = fmt.Errorf("status %d", resp.StatusCode)
	}
	return size, err
}

// Saw records the test's latest observation, which Until prints if it fails.
func (s *Server) Saw(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	s.lastSeen.Store(&text)
}

// Until waits until ok returns true. It fails the test if the process exits first.
func (s *Server) Until(what string, ok func() bool) {
	s.t.Helper()
	s.until(what, ok, func() string {
		text := "nothing"
		if describe := s.lastSeen.Load(); describe != nil {
			text = *describe
		}
		return text + "\n" + s.Process.String()
	})
}

// Ready waits until /-/ready returns 200.
func (s *Server) Ready() {
	s.t.Helper()
	s.Until("server is ready", func() bool { status, _ := s.Get("/-/ready"); return status == http.StatusOK })
}

// Plain starts a proxy for the exporter at address and returns the proxy's address. The proxy
// removes the header that identifies Prometheus, so the exporter responds as it would to curl and
// shows the values of new counters immediately. The proxy stops when the test ends.
func Plain(t testing.TB, address string) string {
	t.Helper()
	to := &url.URL{Scheme: "http", Host: address}
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(to); r.Out.Header.Del("X-Prometheus-Scrape-Timeout-Seconds") },
		Transport: &http.Transport{DisableKeepAlives: true, DisableCompression: true},
		ErrorLog:  log.New(io.Discard, "", 0), // some tests stop the exporter on purpose, so do not log proxy errors
	})
	t.Cleanup(proxy.Close)
	return proxy.Listener.Addr().String()
}

// Pipes is a listener for servers inside a testing/synctest bubble. A test connects by sending one
// end of a net.Pipe on the channel.
type Pipes chan net.Conn

// Accept implements net.Listener.
func (p Pipes) Accept() (net.Conn, error) {
	if c, ok := <-p; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

// Close implements net.Listener.
func (p Pipes) Close() error { close(p); return nil }

// Addr implements net.Listener.
func (p Pipes) Addr() net.Addr { return &net.TCPAddr{} }

// OpenFiles returns how many files and connections this process has open.
func OpenFiles(t testing.TB) int {
	t.Helper()
	list, err := os.ReadDir("/proc/self/fd")
	if err != nil {
		t.Skip(err)
	}
	return len(list)
}

// CheckLeaks detects resource leaks. It calls usage() to record the initial counts of resources,
// such as open files and goroutines. The returned function waits until no count exceeds its initial
// value, and fails the test on timeout.
func CheckLeaks(t testing.TB, usage func() []int) func() {
	before := usage()
	return func() {
		t.Helper()
		var now []int
		Until(t, "all resources are released", func() bool {
			now = usage()
			for i, n := range now {
				if n > before[i] {
					return false
				}
			}
			return true
		}, func() string { return fmt.Sprintf("%v, and %v before", now, before) })
	}
}
