package web

import (
	"context"
	"errors"
	"net"
)

// tlsHandshakeRecord is the first byte that a TLS client sends. No HTTP request starts with it.
const tlsHandshakeRecord = 0x16

// DetectTLS wraps the listener of a server from NewServer, so that the server can tell its
// RejectionHandler about clients that use TLS although the server does not. net/http closes such
// connections without calling a handler or logging an error.
func DetectTLS(l net.Listener) net.Listener { return tlsDetectingListener{l} }

type tlsDetectingListener struct{ net.Listener }

func (l tlsDetectingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &tlsDetectingConn{Conn: conn}, nil
}

// reportUnexpectedTLS returns an http.Server.ConnContext hook that turns on the detection. If the
// server uses TLS, the hook gets a *tls.Conn, so the detection stays off.
func reportUnexpectedTLS(onTLS func()) func(context.Context, net.Conn) context.Context {
	return func(ctx context.Context, conn net.Conn) context.Context {
		if plain, ok := conn.(*tlsDetectingConn); ok {
			plain.onTLS = onTLS
		}
		return ctx
	}
}

// tlsDetectingConn inspects the first byte that the server reads. It changes and delays no data.
type tlsDetectingConn struct {
	net.Conn
	onTLS func() // nil if the detection is off or the first byte has been read
}

func (c *tlsDetectingConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	if n > 0 && c.onTLS != nil {
		if p[0] == tlsHandshakeRecord {
			c.onTLS()
		}
		c.onTLS = nil
	}
	return n, err
}

// CloseWrite half-closes the connection. net/http needs it to deliver an error response to a client
// that is still sending its request.
func (c *tlsDetectingConn) CloseWrite() error {
	if conn, ok := c.Conn.(interface{ CloseWrite() error }); ok {
		return conn.CloseWrite()
	}
	return errors.ErrUnsupported
}
