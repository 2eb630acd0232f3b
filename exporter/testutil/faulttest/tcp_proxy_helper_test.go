package faulttest

import (
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// proxy forwards TCP connections to a NATS server. A test can cut the connections or stall the data
// from the server.
type proxy struct {
	listener net.Listener
	target   string

	// holdAfter is the number of bytes that a connection forwards from the server before it stalls.
	// 0 disables stalling.
	holdAfter int64
	held      atomic.Bool   // whether any connection has stalled
	released  chan struct{} // closed by the release function to resume stalled connections
	release   func()

	mu    sync.Mutex
	isCut bool
	conns []net.Conn
}

func startProxy(t *testing.T, target string, holdAfter int64) *proxy {
	t.Helper()
	listener, err := net.Listen("tcp", proctest.Loopback()+":0")
	require.NoError(t, err)
	p := &proxy{listener: listener, target: target, holdAfter: holdAfter, released: make(chan struct{})}
	p.release = sync.OnceFunc(func() { close(p.released) })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go p.forward(client)
		}
	}()
	t.Cleanup(func() {
		listener.Close()
		p.cut(true)
		p.release()
	})
	return p
}

func (p *proxy) address() string { return p.listener.Addr().String() }

func (p *proxy) forward(client net.Conn) {
	defer client.Close()
	server, err := net.Dial("tcp", p.target)
	if err != nil {
		return
	}
	defer server.Close()
	p.mu.Lock()
	isCut := p.isCut
	p.conns = append(p.conns, client, server)
	p.mu.Unlock()
	if isCut {
		return
	}
	go func() {
		_, _ = io.Copy(server, client)
		server.Close()
	}()
	if p.holdAfter > 0 {
		if _, err := io.CopyN(client, server, p.holdAfter); err != nil {
			return
		}
		p.held.Store(true)
		<-p.released
	}
	_, _ = io.Copy(client, server)
}

// cut closes all connections and sets whether new connections are rejected.
func (p *proxy) cut(isCut bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.isCut = isCut
	for _, c := range p.conns {
		c.Close()
	}
	p.conns = nil
}
