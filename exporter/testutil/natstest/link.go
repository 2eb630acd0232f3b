package natstest

import (
	"io"
	"net"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

// link is a TCP proxy that can be cut. It drops connections until its target is set.
type link struct {
	listener net.Listener
	mu       sync.Mutex
	to       string
	off      bool
	conns    []net.Conn
}

func newLink(t testing.TB) *link {
	t.Helper()
	return newLinkWith(t, io.Copy)
}

// newLinkWith returns a link that forwards the data in both directions with the given function.
func newLinkWith(t testing.TB, forward func(to io.Writer, from io.Reader) (int64, error)) *link {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	l := &link{listener: listener}
	var wg sync.WaitGroup
	wg.Go(func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", l.target())
			if err != nil {
				_ = in.Close()
				continue
			}
			l.add(in, out)
			for _, pair := range [][2]net.Conn{{in, out}, {out, in}} {
				wg.Go(func() {
					_, _ = forward(pair[0], pair[1])
					_ = in.Close()
					_ = out.Close()
				})
			}
		}
	})
	t.Cleanup(func() {
		_ = listener.Close()
		l.cut(true)
		wg.Wait()
	})
	return l
}

func (l *link) setTarget(to string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.to = to
}

func (l *link) target() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.to
}

func (l *link) add(conns ...net.Conn) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.conns = append(l.conns, conns...)
	if l.off {
		l.drop()
	}
}

func (l *link) cut(off bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.off = off
	if off {
		l.drop()
	}
}

func (l *link) drop() {
	for _, c := range l.conns {
		_ = c.Close()
	}
	l.conns = nil
}
