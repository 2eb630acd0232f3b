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

	seen atomic.Pointer[string]
}

// Address is how the exporter and Prometheus log the address of their pages.
var Address = regexp.MustCompile(`msg="Listening on" (?:component=web )?address=(\S+)`)

// Listening waits until a program has logged the address that it listens on.
func Listening(p *Process) *Server {
	p.t.Helper()
	return &Server{Process: p, Address: p.Find(Address)}
}

// URL is that of the web server, without a slash at its end.
func (s *Server) URL() string { return "http://" + s.Address }

// client does not wait for ever: a server that hangs is asked again until patience ends.
var client = &http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: 64, DisableCompression: true}}

// Get reads a page; status is 0, and body says why, when nobody answers.
func (s *Server) Get(path string) (status int, body string) {
	req, err := http.NewRequestWithContext(context.Background(), http.MethodGet, s.URL()+path, http.NoBody)
	if err != nil {
		return 0, err.Error()
	}
	status, body = Do(client, req)
	s.Saw("GET %s: status %d, %d bytes: %s", path, status, len(body), body[:min(len(body), 300)])
	return status, body
}

// Do sends a request; status is 0, and body says why, when nobody answers.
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

// Drain reads a page to its end on a connection of its own, and returns its size. It accepts one format, and gzip if told to.
func (s *Server) Drain(path, accept string, gzip bool) (size int64, err error) {
	req, err := http.NewRequestWithContext(context.Background(), http.MethodGet, s.URL()+path, http.NoBody)
	if err != nil {
		return 0, err
	}
	req.Header.Set("Accept", accept)
	if gzip {
		req.Header.Set("Accept-Encoding", "gzip")
	}
	resp, err := (&http.Client{Timeout: Patience, Transport: &http.Transport{DisableKeepAlives: true, DisableCompression: true}}).Do(req)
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

// Saw keeps what a test looked at, for the message of a wait that fails.
func (s *Server) Saw(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	s.seen.Store(&text)
}

// Until waits until ok reports true while the process runs.
func (s *Server) Until(what string, ok func() bool) {
	s.t.Helper()
	s.until(what, ok, func() string {
		text := "nothing"
		if seen := s.seen.Load(); seen != nil {
			text = *seen
		}
		return text + "\n" + s.Process.String()
	})
}

// Ready waits until the server says that it is.
func (s *Server) Ready() {
	s.t.Helper()
	s.Until("server is ready", func() bool { status, _ := s.Get("/-/ready"); return status == http.StatusOK })
}

// Plain returns the address of a proxy that asks an exporter at an address as curl would, so that new counters have their
// numbers at once. It ends with the test.
func Plain(t testing.TB, address string) string {
	t.Helper()
	to := &url.URL{Scheme: "http", Host: address}
	proxy := httptest.NewServer(&httputil.ReverseProxy{
		Rewrite:   func(r *httputil.ProxyRequest) { r.SetURL(to); r.Out.Header.Del("X-Prometheus-Scrape-Timeout-Seconds") },
		Transport: &http.Transport{DisableKeepAlives: true, DisableCompression: true},
		ErrorLog:  log.New(io.Discard, "", 0), // an exporter that is down is part of some tests
	})
	t.Cleanup(proxy.Close)
	return proxy.Listener.Addr().String()
}

// Pipes is a listener whose connections a test makes with net.Pipe, for servers in a bubble of testing/synctest.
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

// GivenBack notes what is held, such as open files and goroutines, and returns a function that waits until it is no more than that.
func GivenBack(t testing.TB, held func() []int) func() {
	before := held()
	return func() {
		t.Helper()
		var now []int
		Until(t, "all is given back", func() bool {
			now = held()
			for i, n := range now {
				if n > before[i] {
					return false
				}
			}
			return true
		}, func() string { return fmt.Sprintf("%v, and %v before", now, before) })
	}
}
