package jetstream

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
)

// authenticator rereads the credential files on every connection attempt.
type authenticator struct {
	conn   atomic.Pointer[nats.Conn]
	failed func(error)
}

// authenticate adds the credentials to o. It reads the files once up front, so that a wrong path
// fails at startup instead of causing endless authentication failures.
func (c *Config) authenticate(o *nats.Options) (*authenticator, error) {
	a := &authenticator{failed: func(err error) {
		if o.AsyncErrorCB != nil {
			o.AsyncErrorCB(nil, nil, err)
		}
	}}
	switch {
	case c.PasswordFile != "":
		if _, err := readPassword(c.PasswordFile); err != nil {
			return nil, err
		}
		o.UserInfo = func() (user, password string) { return c.User, a.secret(c.PasswordFile) }
	case c.TokenFile != "":
		if _, err := readPassword(c.TokenFile); err != nil {
			return nil, err
		}
		o.TokenHandler = func() string { return a.secret(c.TokenFile) }
	case c.CredentialsFile != "":
		jwt := func() (string, error) {
			text, err := readSecret(c.CredentialsFile)
			if err != nil {
				return "", err
			}
			return nkeys.ParseDecoratedJWT([]byte(text))
		}
		if err := nats.UserJWT(jwt, signer(c.CredentialsFile))(o); err != nil {
			return nil, err
		}
	case c.NKeyFile != "":
		if err := a.nkey(o, c.NKeyFile); err != nil {
			return nil, err
		}
	}
	return a, nil
}

// secret reads a password or token during a connection attempt. If the file is unreadable, it
// reports the error and returns an empty secret. The server then rejects the attempt, and the
// client retries.
func (a *authenticator) secret(file string) string {
	s, err := readPassword(file)
	if err != nil {
		a.failed(err)
	}
	return s
}

// nkey configures NKey authentication. The client requests a new signature on every connection
// attempt but keeps the initial public key. Rotating the seed changes the public key, so a
// reconnect callback updates it.
func (a *authenticator) nkey(o *nats.Options, file string) error {
	public, _, err := signNonce(file, nil)
	if err != nil {
		return err
	}
	if err := nats.Nkey(public, signer(file))(o); err != nil {
		return err
	}
	o.ReconnectToServerCB = func([]nats.Server, nats.ServerInfo) (*nats.Server, time.Duration) {
		// Changing nc.Opts.Nkey here is not a data race. The NATS client holds its lock during this
		// callback, and reads the key right afterwards.
		if nc := a.conn.Load(); nc != nil {
			if public, _, err := signNonce(file, nil); err == nil {
				nc.Opts.Nkey = public
			}
		}
		return nil, 0 // let the client choose the server
	}
	return nil
}

func signer(file string) nats.SignatureHandler {
	return func(nonce []byte) ([]byte, error) {
		_, sig, err := signNonce(file, nonce)
		return sig, err
	}
}

func signNonce(file string, nonce []byte) (public string, sig []byte, err error) {
	seed, err := textinput.ReadSecret(file)
	if err != nil {
		return "", nil, fmt.Errorf("failed to read NATS NKey: %w", err)
	}
	defer clear(seed)
	// The errors below must not reveal the seed.
	pair, err := nkeys.ParseDecoratedNKey(seed)
	if err != nil {
		return "", nil, fmt.Errorf("invalid NATS NKey in %s: expected an NKey seed", file)
	}
	defer pair.Wipe()
	public, err = pair.PublicKey()
	if err != nil || !nkeys.IsValidPublicUserKey(public) {
		return "", nil, fmt.Errorf("invalid NATS NKey in %s: expected a user seed, which starts with SU", file)
	}
	sig, err = pair.Sign(nonce)
	return public, sig, err
}

// readPassword returns the password or token in a file, ignoring comment lines that start with #.
// If the file has no other lines, its whole content is returned, so the secret itself may start
// with #.
func readPassword(file string) (string, error) {
	text, err := readSecret(file)
	rest := slices.DeleteFunc(strings.Split(text, "\n"), func(line string) bool { return strings.HasPrefix(line, "#") })
	if len(rest) == 0 {
		return text, err
	}
	return strings.TrimFunc(strings.Join(rest, "\n"), textinput.Invisible), err
}

// readSecret returns the content of a file. An empty file is an error.
func readSecret(file string) (string, error) {
	b, err := textinput.ReadSecret(file)
	if err != nil {
		return "", fmt.Errorf("failed to read NATS credentials: %w", err)
	}
	if len(b) == 0 {
		return "", fmt.Errorf("failed to read NATS credentials: %s is empty", file)
	}
	return string(b), nil
}

// configureTLS adds the TLS settings to o. Like credentials, certificates are reread on every
// connection attempt.
func (c *Config) configureTLS(o *nats.Options) error {
	if !c.requiresTLS() {
		return nil
	}
	o.Secure = true
	o.TLSHandshakeFirst = c.TLSFirst
	o.TLSConfig = &tls.Config{MinVersion: tls.VersionTLS12}
	if c.CAFile != "" {
		o.RootCAsCB = func() (*x509.CertPool, error) {
			pem, err := textinput.ReadSecret(c.CAFile)
			if err != nil {
				return nil, fmt.Errorf("failed to read NATS CA certificate: %w", err)
			}
			pool := x509.NewCertPool()
			if !pool.AppendCertsFromPEM(pem) {
				return nil, fmt.Errorf("failed to read NATS CA certificate: %s contains no PEM certificate", c.CAFile)
			}
			return pool, nil
		}
		if _, err := o.RootCAsCB(); err != nil {
			return err
		}
	}
	if c.CertFile != "" {
		o.TLSCertCB = func() (tls.Certificate, error) {
			chain, err := textinput.ReadSecret(c.CertFile)
			key, keyErr := textinput.ReadSecret(c.KeyFile)
			if err = errors.Join(err, keyErr); err != nil {
				return tls.Certificate{}, fmt.Errorf("failed to read NATS client certificate: %w", err)
			}
			cert, err := tls.X509KeyPair(chain, key)
			if err != nil {
				return cert, fmt.Errorf("failed to read NATS client certificate: %w", err)
			}
			return cert, nil
		}
		if _, err := o.TLSCertCB(); err != nil {
			return err
		}
	}
	return nil
}
