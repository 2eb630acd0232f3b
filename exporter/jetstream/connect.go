package jetstream

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
)

// InProcessServer is a NATS server that runs in this process.
type InProcessServer interface {
	nats.InProcessConnProvider
	URL() string
}

// Config configures a connection to NATS. Secrets are only accepted in files. The files are read
// again on every reconnect, so secrets can be rotated without a restart.
type Config struct {
	URLs     []string        // nats://, tls://, ws:// or wss://; without user and password
	Embedded InProcessServer // if set, connect to this in-process server instead of URLs

	Name string // connection name, shown in the server's monitoring
	// InboxPrefix is the prefix of reply subjects, such as _INBOX_exporter. Set it if other users
	// in the account may subscribe to the default prefix, _INBOX.
	InboxPrefix string

	User            string // requires PasswordFile
	PasswordFile    string // contains the password of User
	TokenFile       string // contains an authentication token
	NKeyFile        string // contains an NKey seed
	CredentialsFile string // contains a user JWT and its seed, in the format that nsc writes

	CAFile         string // PEM file with the CAs to trust instead of the system roots
	CertFile       string // PEM file with the client certificate
	KeyFile        string // PEM file with the client's private key
	TLSFirst       bool   // do the TLS handshake before the server's greeting, for servers with handshake_first
	AllowPlaintext bool   // allow sending a password or token to another host without TLS

	Logger   *slog.Logger // nil disables logging
	Observer Observer
}

// Observer holds optional callbacks for changes in the state of a connection. They must not block
// or use the connection. Failed may run concurrently with the other callbacks.
type Observer struct {
	Connected    func(server string) // called after the first connect and after every reconnect
	Disconnected func(error)         // called when the connection is lost; the error is nil after a clean close
	Failed       func(error)         // called when a connection attempt fails or the server reports an error, such as a denied permission
	Closed       func(error)         // called when the connection ends permanently, after Close or a protocol error
}

const (
	connectTimeout = 5 * time.Second
	reconnectWait  = 500 * time.Millisecond
	pingInterval   = 20 * time.Second
)

// Connect returns a connection that may not be established yet. It waits for the first attempt, at
// most 5 s per address, and then retries indefinitely in the background. An unreachable server is
// therefore not an error. Connect fails if the configuration is invalid or ctx is already done.
func Connect(ctx context.Context, c Config) (*nats.Conn, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	opts, a, err := c.options()
	if err != nil {
		return nil, err
	}
	nc, err := opts.Connect()
	if err != nil {
		return nil, fmt.Errorf("failed to connect to NATS: %w", err)
	}
	a.conn.Store(nc)
	return nc, nil
}

// options validates the configuration and converts it to options for the NATS client.
func (c *Config) options() (opts nats.Options, a *authenticator, err error) {
	if err := c.check(); err != nil {
		return opts, nil, err
	}
	opts = nats.GetDefaultOptions()
	opts.Servers = c.URLs
	opts.Name = c.Name
	opts.InboxPrefix = c.InboxPrefix
	opts.Timeout = connectTimeout
	opts.RetryOnFailedConnect = true
	opts.MaxReconnect = -1
	opts.IgnoreAuthErrorAbort = true // otherwise the client gives up if a credential rotation outlasts two attempts
	opts.ReconnectWait = reconnectWait
	opts.ReconnectJitter = reconnectWait / 2
	opts.ReconnectJitterTLS = 2 * reconnectWait
	opts.ReconnectBufSize = -1 // do not buffer requests while disconnected, because their callers will have given up
	opts.PingInterval = pingInterval
	if c.sendsSecret() && !c.requiresTLS() {
		// A local server could advertise remote servers, and the client would send them the secret
		// unencrypted.
		opts.IgnoreDiscoveredServers = !c.AllowPlaintext
	}
	if c.Embedded != nil {
		opts.InProcessServer = c.Embedded
	}
	c.observe(&opts)
	if err := c.configureTLS(&opts); err != nil {
		return opts, nil, err
	}
	a, err = c.authenticate(&opts)
	return opts, a, err
}

func (c *Config) check() error {
	if c.Embedded == nil && len(c.URLs) == 0 {
		return errors.New("missing NATS address: set --nats.url")
	}
	kinds := 0
	for _, f := range []string{c.PasswordFile, c.TokenFile, c.NKeyFile, c.CredentialsFile} {
		if f != "" {
			kinds++
		}
	}
	switch {
	case kinds > 1:
		return errors.New("conflicting NATS credentials: set only one of the password, token, NKey and credentials files")
	case (c.User == "") != (c.PasswordFile == ""):
		return errors.New("incomplete NATS credentials: set both --nats.user and --nats.password-file, or neither")
	case (c.CertFile == "") != (c.KeyFile == ""):
		return errors.New("incomplete NATS TLS settings: set both the client certificate and its key, or neither")
	}
	if c.InboxPrefix != "" && !literalSubject(c.InboxPrefix) {
		return fmt.Errorf("invalid NATS inbox prefix %q: expected a subject without wildcards, such as _INBOX_exporter", c.InboxPrefix)
	}
	for _, raw := range c.URLs {
		u, err := parseURL(raw)
		switch {
		case err != nil || u.Hostname() == "" ||
			!slices.Contains([]string{"nats", "tls", "ws", "wss"}, u.Scheme): // the error omits the address, which may contain a password
			return errors.New("invalid --nats.url: expected a comma-separated list of URLs such as nats://host:4222")
		case u.User != nil:
			return fmt.Errorf("invalid --nats.url: the URL for %s contains credentials; "+
				"pass them in a file instead, for example with --nats.password-file", u.Host)
		case c.sendsSecret() && !c.requiresTLS() && !c.AllowPlaintext && !isLoopback(u.Hostname()):
			return fmt.Errorf("the NATS password or token would be sent unencrypted to %s; "+
				"use a tls:// URL, or set --nats.allow-plaintext-credentials",
				u.Host)
		case strings.ContainsAny(u.Hostname(), ",;") && c.Logger != nil: // Only warn, because the other addresses may work.
			c.Logger.Warn("invalid host name in --nats.url; separate addresses with commas", "host", u.Host)
		}
	}
	return nil
}

// sendsSecret reports whether authentication transmits the secret itself. With NKeys and JWTs, the
// client only sends a signature.
func (c *Config) sendsSecret() bool { return c.PasswordFile != "" || c.TokenFile != "" }

// requiresTLS reports whether the client refuses to connect without TLS. With a plain nats://
// address, the server or an attacker in between decides whether TLS is used.
func (c *Config) requiresTLS() bool {
	if c.TLSFirst || c.CAFile != "" || c.CertFile != "" {
		return true
	}
	for _, raw := range c.URLs {
		// A single TLS address makes the client require TLS for all addresses.
		if u, err := parseURL(raw); err == nil && (u.Scheme == "tls" || u.Scheme == "wss") {
			return true
		}
	}
	return false
}

func (c *Config) observe(o *nats.Options) {
	log := c.Logger
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	var lastAttempt string // why the last attempt to connect failed; the client runs its callbacks one at a time
	onConnect := func(nc *nats.Conn) {
		lastAttempt = ""
		server := nc.ConnectedUrlRedacted()
		if c.Embedded != nil { // an in-process connection has no URL
			server = c.Embedded.URL()
		}
		log.Info("connected to NATS", "server", server, "version", nc.ConnectedServerVersion())
		if c.Observer.Connected != nil {
			c.Observer.Connected(server)
		}
	}
	onError := func(level slog.Level, err error) {
		log.Log(context.Background(), level, "NATS connection error", "err", err)
		if c.Observer.Failed != nil {
			c.Observer.Failed(err)
		}
	}
	o.ConnectedCB = onConnect
	o.ReconnectedCB = onConnect
	o.DisconnectedErrCB = func(_ *nats.Conn, err error) {
		if err == nil { // the client closed the connection itself
			log.Debug("disconnected from NATS")
		} else {
			log.Warn("disconnected from NATS", "err", err)
		}
		if c.Observer.Disconnected != nil {
			c.Observer.Disconnected(err)
		}
	}
	o.ReconnectErrCB = func(_ *nats.Conn, err error) {
		level := slog.LevelWarn
		if err.Error() == lastAttempt { // repetitions would bury the advice in the log
			level = slog.LevelDebug
		}
		lastAttempt = err.Error()
		onError(level, err)
	}
	o.AsyncErrorCB = func(_ *nats.Conn, _ *nats.Subscription, err error) {
		level := slog.LevelWarn
		if isDeniedListQuery(err) {
			level = slog.LevelDebug
		}
		onError(level, err)
	}
	o.ClosedCB = func(nc *nats.Conn) {
		err := nc.LastError()
		if err == nil {
			log.Info("closed connection to NATS")
		} else {
			log.Info("closed connection to NATS", "last_err", err)
		}
		if c.Observer.Closed != nil {
			c.Observer.Closed(err)
		}
	}
}

// Dial is like Connect, but waits up to 5 s for the connection to be established. It is meant for
// short-lived commands.
func Dial(ctx context.Context, c Config) (*nats.Conn, error) {
	nc, err := Connect(ctx, c)
	if err != nil {
		return nil, err
	}
	if err := waitConnected(ctx, nc, requestTimeout, nil); err != nil {
		nc.Close()
		return nil, err
	}
	return nc, nil
}

// waitConnected waits until nc is connected. It returns an error if the timeout expires, ctx is
// done or nc is closed.
func waitConnected(ctx context.Context, nc *nats.Conn, timeout time.Duration, failed *LastError) error {
	// Register the listener before checking the status, so that a connection established in between
	// is not missed.
	changed := nc.StatusChanged(nats.CONNECTED, nats.CLOSED)
	defer nc.RemoveStatusListener(changed)
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	for {
		switch {
		case nc.IsClosed():
			return nats.ErrConnectionClosed
		case nc.IsConnected():
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return ctx.Err()
		case <-timer.C:
			return notConnectedError(nc, failed)
		}
	}
}

// notConnectedError returns ErrNotConnected with the server addresses, the most recent connection
// error and a remedy. The addresses are safe to print because they cannot contain credentials. The
// LastError argument may be nil.
func notConnectedError(nc *nats.Conn, failed *LastError) error {
	err := fmt.Errorf("%w at %s", ErrNotConnected, strings.Join(nc.Servers(), ", "))
	last := cmp.Or(failed.Get(), nc.LastError())
	if last != nil {
		err = fmt.Errorf("%w: %w", err, last)
	}
	return fmt.Errorf("%w; %s", err, connectionRemedy(last))
}

// UnreachableRemedy tells the user what to check if no NATS server responds.
const UnreachableRemedy = "check that NATS (or the exporter that embeds it) is running and that --nats.url is correct"

// connectionRemedy returns advice for the cause of a failed connection. The cause may be nil.
func connectionRemedy(cause error) string {
	var op *net.OpError
	dialFailed := errors.As(cause, &op) && op.Op == "dial"
	if cause == nil || errors.Is(cause, nats.ErrNoServers) || dialFailed {
		return UnreachableRemedy
	}
	return "check --nats.url, the NATS credentials and the TLS flags"
}

// LastError stores the most recent connection error, so that later error messages can include it.
// The NATS client itself does not remember why it failed to connect.
type LastError struct{ err atomic.Pointer[error] }

// Set records err. Use it as the Observer.Failed callback.
func (l *LastError) Set(err error) { l.err.Store(&err) }

// Get returns the last error, or nil.
func (l *LastError) Get() error {
	if l == nil {
		return nil
	}
	if err := l.err.Load(); err != nil {
		return *err
	}
	return nil
}

// ErrNotConnected indicates that no server is connected. The client keeps retrying in the
// background.
var ErrNotConnected = errors.New("not connected to NATS")

// parseURL parses an address the way the NATS client does, with nats as the default scheme.
func parseURL(raw string) (*url.URL, error) {
	if !strings.Contains(raw, "://") {
		raw = "nats://" + raw
	}
	return url.Parse(raw)
}

func isLoopback(host string) bool {
	return host == "localhost" || net.ParseIP(host).IsLoopback()
}
