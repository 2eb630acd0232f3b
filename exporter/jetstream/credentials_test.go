package jetstream

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The server's credentials are rotated first, so the client is rejected several times. Once the
// client's credentials file is updated too, the client must reconnect without a restart.
func TestRotatedCredentialsAreReloaded(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	seed := func() (seed, public string) {
		pair, err := nkeys.CreateUser()
		require.NoError(t, err)
		s, err := pair.Seed()
		require.NoError(t, err)
		p, err := pair.PublicKey()
		require.NoError(t, err)
		return string(s), p
	}
	seed1, public1 := seed()
	seed2, public2 := seed()
	for name, c := range map[string]struct {
		server [2]string
		secret [2]string
		config func(file string) Config
	}{
		"password": {
			[2]string{"authorization { user: bob, password: first }", "authorization { user: bob, password: \"#second\" }"},
			[2]string{"# of bob\nfirst\n", "\uFEFF#second \r\n"}, // with a BOM and CRLF, as Windows saves it
			func(f string) Config { return Config{User: "bob", PasswordFile: f} },
		},
		"token": {
			[2]string{"authorization { token: first }", "authorization { token: second }"},
			[2]string{"first", "\uFEFF# new\r\n\r\nsecond\r\n"},
			func(f string) Config { return Config{TokenFile: f} },
		},
		"NKey": {
			[2]string{
				fmt.Sprintf("authorization { users: [ { nkey: %s } ] }", public1),
				fmt.Sprintf("authorization { users: [ { nkey: %s } ] }", public2),
			},
			[2]string{seed1, "\uFEFF" + seed2 + "\r\n"},
			func(f string) Config { return Config{NKeyFile: f} },
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := natstest.StartWithConfig(t, c.server[0])
			secret := writeFile(t, "secret", c.secret[0])
			var w watcher
			config := c.config(secret)
			config.URLs, config.Observer = []string{n.URL()}, w.observer()
			nc := dial(t, config)
			create(t, nc)
			publish(t, nc, 0, 10)
			r := newReader(t, nc)
			r.readUntil(10)

			n.Reload(c.server[1])
			rejections := func() int {
				n := 0
				for _, err := range w.get().failed {
					if errors.Is(err, nats.ErrAuthorization) {
						n++
					}
				}
				return n
			}
			// Wait for three rejections, because a NATS client with default options would give up
			// after two.
			require.Eventually(t, func() bool { return rejections() >= 3 }, testTimeout, pollInterval, "%v", w.get().failed)
			require.NoError(t, os.Remove(secret))
			require.Eventually(t, func() bool { return slices.ContainsFunc(w.get().failed, isNotExist) }, testTimeout, pollInterval)
			writeFile(t, secret, c.secret[1])
			waitReachable(t, nc)
			publish(t, nc, 10, 10)
			r.readUntil(20)
			r.requireBodies(0, 20)
			for _, err := range w.get().failed {
				require.NotContains(t, err.Error(), c.secret[1][:5])
			}
		})
	}
}

// The server's CA and certificates are rotated first, so neither side accepts the other. Once the
// client's files are updated too, the client must reconnect without a restart.
func TestRotatedCertificatesAreReloaded(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	old, next := newAuthority(t), newAuthority(t)
	n := natstest.StartWithConfig(t, old.config)
	dir := t.TempDir()
	old.install(t, dir)
	path := func(name string) string { return filepath.Join(dir, name) }
	nc := dial(t, Config{
		URLs:   []string{strings.Replace(n.URL(), "nats://", "tls://", 1)},
		CAFile: path("ca.pem"), CertFile: path("cert.pem"), KeyFile: path("key.pem"),
	})
	create(t, nc)
	publish(t, nc, 0, 10)
	r := newReader(t, nc)
	r.readUntil(10)

	n.Reload(next.config) // existing connections stay open
	require.NoError(t, nc.ForceReconnect())
	requireRejected := func(part string) {
		t.Helper()
		require.Eventually(t, func() bool {
			err := nc.LastError()
			return err != nil && strings.Contains(err.Error(), part)
		}, testTimeout, pollInterval, part)
		require.False(t, nc.IsConnected())
	}
	requireRejected("unknown authority")
	writeFile(t, path("ca.pem"), "\uFEFF"+string(next.ca))
	requireRejected("remote error")
	next.install(t, dir)
	waitReachable(t, nc)
	publish(t, nc, 10, 10)
	r.readUntil(20)
	r.requireBodies(0, 20)
}

// authority is a CA with one certificate that both the server and the client use.
type authority struct {
	ca, cert, key []byte // PEM
	config        string // server configuration that requires a client certificate
}

func newAuthority(t *testing.T) *authority {
	t.Helper()
	newKey := func() *ecdsa.PrivateKey {
		key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		require.NoError(t, err)
		return key
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	signer := newKey()
	sign := func(c *x509.Certificate, public any) []byte {
		der, err := x509.CreateCertificate(rand.Reader, c, template, public, signer)
		require.NoError(t, err)
		return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})
	}
	party := newKey()
	der, err := x509.MarshalPKCS8PrivateKey(party)
	require.NoError(t, err)
	a := &authority{ca: sign(template, signer.Public()), key: pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der})}
	a.cert = sign(&x509.Certificate{
		SerialNumber: big.NewInt(2), NotBefore: template.NotBefore, NotAfter: template.NotAfter,
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		IPAddresses: []net.IP{net.ParseIP(proctest.Loopback())},
	}, party.Public())
	dir := t.TempDir()
	a.install(t, dir)
	a.config = fmt.Sprintf("tls { ca_file: %q, cert_file: %q, key_file: %q, verify: true }",
		filepath.Join(dir, "ca.pem"), filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem"))
	return a
}

func (a *authority) install(t *testing.T, dir string) {
	t.Helper()
	for name, text := range map[string][]byte{"ca.pem": a.ca, "cert.pem": a.cert, "key.pem": a.key} {
		writeFile(t, filepath.Join(dir, name), string(text))
	}
}

func isNotExist(err error) bool { return errors.Is(err, os.ErrNotExist) }

// jwtSetup is a NATS operator with one account.
type jwtSetup struct {
	config      string                         // server configuration
	credentials func(expires time.Time) string // returns the credentials file of a new user
}

// newOperator sets up an operator and an account as nsc would. The function limit sets the account's limits.
func newOperator(t *testing.T, limit func(*jwt.AccountClaims)) jwtSetup {
	t.Helper()
	pair := func(prefix nkeys.PrefixByte) (nkeys.KeyPair, string) {
		p, err := nkeys.CreatePair(prefix)
		require.NoError(t, err)
		public, err := p.PublicKey()
		require.NoError(t, err)
		return p, public
	}
	encode := func(c jwt.Claims, by nkeys.KeyPair) string {
		s, err := c.Encode(by)
		require.NoError(t, err)
		return s
	}
	operator, operatorPublic := pair(nkeys.PrefixByteOperator)
	_, systemPublic := pair(nkeys.PrefixByteAccount)
	account, accountPublic := pair(nkeys.PrefixByteAccount)
	oc := jwt.NewOperatorClaims(operatorPublic)
	oc.SystemAccount = systemPublic
	ac := jwt.NewAccountClaims(accountPublic)
	limit(ac)
	credentials := func(expires time.Time) string {
		user, public := pair(nkeys.PrefixByteUser)
		uc := jwt.NewUserClaims(public)
		if !expires.IsZero() {
			uc.Expires = expires.Unix()
		}
		s, err := user.Seed()
		require.NoError(t, err)
		b, err := jwt.FormatUserConfig(encode(uc, account), s)
		require.NoError(t, err)
		return string(b)
	}
	config := fmt.Sprintf("operator: %s\nsystem_account: %s\nresolver: MEMORY\nresolver_preload { %s: %s, %s: %s }",
		encode(oc, operator), systemPublic,
		systemPublic, encode(jwt.NewAccountClaims(systemPublic), operator), accountPublic, encode(ac, operator))
	return jwtSetup{config, credentials}
}

func TestExpiredJWTIsReplacedFromFile(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	o := newOperator(t, func(c *jwt.AccountClaims) {
		c.Limits.JetStreamLimits = jwt.JetStreamLimits{MemoryStorage: -1, DiskStorage: -1, Streams: -1, Consumer: -1}
	})
	n := natstest.StartWithConfig(t, o.config)
	other := dial(t, Config{URLs: []string{n.URL()}, CredentialsFile: writeFile(t, "other.creds", o.credentials(time.Time{}))})
	create(t, other)
	publish(t, other, 0, 10)
	var w *watcher
	var nc *nats.Conn
	var file string
	for lifetime := 2 * time.Second; ; lifetime *= 2 { // On a busy machine, the JWT can expire before the client connects.
		w = new(watcher)
		file = writeFile(t, "exporter.creds", o.credentials(time.Now().Add(lifetime)))
		var err error
		nc, err = Connect(t.Context(), Config{URLs: []string{n.URL()}, CredentialsFile: file, Observer: w.observer()})
		require.NoError(t, err)
		t.Cleanup(nc.Close)
		if nc.IsConnected() {
			break
		}
		nc.Close()
		require.Less(t, lifetime, testTimeout, "%v", w.get().failed)
	}
	writeFile(t, file, "\uFEFF"+strings.ReplaceAll(o.credentials(time.Time{}), "\n", "\r\n"))
	r := newReader(t, nc)
	r.readUntil(10)
	require.Eventually(t, func() bool { return w.get().connected == 2 }, testTimeout, pollInterval)
	publish(t, nc, 10, 10)
	r.readUntil(20)
	r.requireBodies(0, 20)
	require.True(t, slices.ContainsFunc(w.get().failed, func(err error) bool { return errors.Is(err, nats.ErrAuthExpired) }), "%v", w.get().failed)
}

// The reader has exactly the documented permissions, and must survive a server restart and a
// deleted consumer.
func TestDocumentedPermissionsSuffice(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	const inbox = "_INBOX_exporter"
	all, subscribe := Permissions(API{}, streamName, inbox)
	fewest := slices.DeleteFunc(slices.Clone(all), func(s string) bool { return s == "$JS.API.STREAM.MSG.GET."+streamName })
	require.Len(t, fewest, len(all)-1)
	users := ""
	for name, publish := range map[string][]string{"all": all, "fewest": fewest} {
		users += fmt.Sprintf("{ user: %s, password: secret, permissions { publish: { allow: [%s] }, subscribe: { allow: [%s] } } }\n",
			name, quoted(publish), quoted(subscribe))
	}
	n := natstest.StartWithConfig(t, "authorization { users: [ { user: admin, password: secret }\n"+users+"] }")
	secret := writeFile(t, "secret", "secret")
	connect := func(user string) (*nats.Conn, *watcher) {
		var w watcher
		return dial(t, Config{URLs: []string{n.URL()}, User: user, PasswordFile: secret, InboxPrefix: inbox, Observer: w.observer()}), &w
	}
	admin, _ := connect("admin")
	s := create(t, admin)
	stored := uint64(0)
	store := func(k int) {
		publish(t, admin, int(stored), k)
		stored += uint64(k)
	}
	store(10)
	nc, w := connect("all")
	r := newReader(t, nc)
	r.readUntil(stored)
	store(10)
	r.readUntil(stored)
	require.NoError(t, s.DeleteConsumer(t.Context(), r.source.pull.consumer))
	store(10)
	r.readUntil(stored)
	n.Restart()
	waitReachable(t, admin)
	waitReachable(t, nc)
	store(10)
	r.readUntil(stored)
	_, err := r.source.Check(t.Context(), r.at)
	require.NoError(t, err)
	report, err := r.source.inspect(t.Context(), r.at)
	require.NoError(t, err)
	require.NotEmpty(t, report.Advice)
	require.NoError(t, r.source.Close())
	require.Empty(t, slices.DeleteFunc(w.get().failed, func(err error) bool { return !errors.Is(err, nats.ErrPermissionViolation) }))
	require.Len(t, r.seqs, int(stored))

	// Delete the last counted message.
	require.NoError(t, s.DeleteMsg(t.Context(), stored))
	store(10)
	require.NoError(t, r.open(t.Context()))
	require.True(t, r.info.LastAppliedMissing)

	nc, _ = connect("fewest")
	denied := newSource(t, nc)
	denied.timing.request = time.Second
	requireErrorEventually(t, "is allowed to publish to $JS.API.STREAM.MSG.GET.EV", func() error { return errorOf(denied.Open(t.Context(), r.at)) })
}

func TestPermissionViolationIsReportedInsteadOfTimeout(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	n := natstest.StartWithConfig(t, `authorization { users: [ { user: admin, password: secret },
		{ user: deaf, password: secret, permissions { publish: [">"], subscribe: ["other.>"] } },
		{ user: mute, password: secret, permissions { publish: ["other.>"], subscribe: [">"] } } ] }`)
	secret := writeFile(t, "secret", "secret")
	connect := func(user string) *nats.Conn {
		return dial(t, Config{URLs: []string{n.URL()}, User: user, PasswordFile: secret})
	}
	create(t, connect("admin"))
	for user, wantText := range map[string]string{"deaf": `Subscription to "_INBOX.`, "mute": `Publish to "$JS.API.STREAM.INFO.EV"`} {
		t.Run(user, func(t *testing.T) {
			source := newSource(t, connect(user))
			source.timing.request = shortTimeout
			require.EventuallyWithT(t, func(c *assert.CollectT) { // under load, the violation may arrive after the first request has timed out
				_, err := source.Open(t.Context(), stream.Position{})
				require.ErrorContains(c, err, "lacks a required permission: nats: permissions violation: Permissions Violation for "+wantText)
				require.NotContains(c, err.Error(), "deadline")
			}, testTimeout, pollInterval)
		})
	}
}

func quoted(subjects []string) string {
	return `"` + strings.Join(subjects, `", "`) + `"`
}

func TestNKeyIsReadAgainBeforeAReconnect(t *testing.T) {
	t.Parallel()
	newKey := func(kind nkeys.PrefixByte) (public, seed string) {
		pair, err := nkeys.CreatePair(kind)
		require.NoError(t, err)
		public, err = pair.PublicKey()
		require.NoError(t, err)
		raw, err := pair.Seed()
		require.NoError(t, err)
		return public, string(raw)
	}
	public, seed := newKey(nkeys.PrefixByteUser)
	n := natstest.Start(t, func(o *server.Options) { o.Nkeys = []*server.NkeyUser{{Nkey: public}} })
	file := writeFile(t, "seed", seed)
	nc, err := Dial(t.Context(), Config{URLs: []string{n.URL()}, NKeyFile: file})
	require.NoError(t, err)
	nc.Close()

	public, seed = newKey(nkeys.PrefixByteUser)
	_, accountSeed := newKey(nkeys.PrefixByteAccount)
	for _, content := range []string{seed, accountSeed} { // an unusable seed leaves the key unchanged
		writeFile(t, file, content)
		nc.Opts.ReconnectToServerCB(nil, nats.ServerInfo{})
		require.Equal(t, public, nc.Opts.Nkey)
	}
	require.EqualError(t, errorOf(signer(file)(nil)), "invalid NATS NKey in "+file+": expected a user seed, which starts with SU")
	require.ErrorIs(t, errorOf(signer(file+"x")(nil)), os.ErrNotExist)
}

func TestTokenIsReadForEveryAttempt(t *testing.T) {
	t.Parallel()
	var failed LastError
	c := Config{URLs: []string{"localhost"}, TokenFile: writeFile(t, "token", "first"), Observer: Observer{Failed: failed.Set}}
	opts, _, err := c.options()
	require.NoError(t, err)
	for content, want := range map[string]string{"# comment\n\nsecond\n": "second", "#third": "#third"} {
		writeFile(t, c.TokenFile, content)
		require.Equal(t, want, opts.TokenHandler())
	}
	require.NoError(t, os.Remove(c.TokenFile))
	require.Empty(t, opts.TokenHandler())
	require.ErrorIs(t, failed.Get(), os.ErrNotExist)
}
