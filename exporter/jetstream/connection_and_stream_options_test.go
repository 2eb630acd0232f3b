package jetstream

import (
	"encoding/json"
	"errors"
	"log/slog"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/nats-io/nkeys"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// differing returns the names of the options that differ. Functions are compared only by whether
// they are nil.
func differing(a, b nats.Options) string {
	var names []string
	x, y := reflect.ValueOf(a), reflect.ValueOf(b)
	for i := range x.NumField() {
		same := reflect.DeepEqual(x.Field(i).Interface(), y.Field(i).Interface())
		if x.Field(i).Kind() == reflect.Func {
			same = x.Field(i).IsNil() == y.Field(i).IsNil()
		}
		if !same {
			names = append(names, x.Type().Field(i).Name)
		}
	}
	return strings.Join(names, " ")
}

func TestEachConfigFieldChangesOnlyItsOptions(t *testing.T) {
	t.Parallel()
	pair, err := nkeys.CreateUser()
	require.NoError(t, err)
	seed, err := pair.Seed()
	require.NoError(t, err)
	public, err := pair.PublicKey()
	require.NoError(t, err)
	account, err := nkeys.CreateAccount()
	require.NoError(t, err)
	token, err := jwt.NewUserClaims(public).Encode(account)
	require.NoError(t, err)
	credentials, err := jwt.FormatUserConfig(token, seed)
	require.NoError(t, err)
	by := newAuthority(t)
	ca, cert, key := writeFile(t, "ca", string(by.ca)), writeFile(t, "cert", string(by.cert)), writeFile(t, "key", string(by.key))
	secret, nkey := writeFile(t, "secret", "s3cret"), writeFile(t, "nkey", string(seed))

	plain, _, err := (&Config{URLs: []string{"127.0.0.1"}}).options()
	require.NoError(t, err)
	require.Equal(t, "Servers MaxReconnect ReconnectWait ReconnectJitter Timeout PingInterval ClosedCB DisconnectedErrCB ConnectedCB ReconnectedCB AsyncErrorCB "+
		"ReconnectErrCB ReconnectBufSize RetryOnFailedConnect IgnoreAuthErrorAbort", differing(nats.GetDefaultOptions(), plain))
	for want, change := range map[string]func(*Config){
		"Name":                                    func(c *Config) { c.Name = "exporter" },
		"InboxPrefix":                             func(c *Config) { c.InboxPrefix = "_INBOX_x" },
		"UserInfo IgnoreDiscoveredServers":        func(c *Config) { c.User, c.PasswordFile = "bob", secret },
		"UserInfo":                                func(c *Config) { c.User, c.PasswordFile, c.AllowPlaintext = "bob", secret, true },
		"TokenHandler IgnoreDiscoveredServers":    func(c *Config) { c.TokenFile = secret },
		"Nkey SignatureCB ReconnectToServerCB":    func(c *Config) { c.NKeyFile = nkey },
		"UserJWT SignatureCB":                     func(c *Config) { c.CredentialsFile = writeFile(t, "creds", string(credentials)) },
		"Secure TLSConfig RootCAsCB":              func(c *Config) { c.CAFile = ca },
		"Secure TLSConfig TLSCertCB":              func(c *Config) { c.CertFile, c.KeyFile = cert, key },
		"Secure TLSConfig TLSHandshakeFirst":      func(c *Config) { c.TLSFirst = true },
		"Servers Secure TLSConfig":                func(c *Config) { c.URLs = []string{"127.0.0.1", "tls://127.0.0.1"} },
		"Secure TLSConfig TokenHandler RootCAsCB": func(c *Config) { c.CAFile, c.TokenFile = ca, secret },
		"InProcessServer":                         func(c *Config) { c.Embedded = &embedded.Server{} },
	} {
		t.Run(want, func(t *testing.T) {
			c := Config{URLs: []string{"127.0.0.1"}}
			change(&c)
			opts, _, err := c.options()
			require.NoError(t, err, want)
			require.ElementsMatch(t, strings.Fields(want), strings.Fields(differing(plain, opts)))
		})
	}
}

func TestConnectionEventsReachLogAndObserver(t *testing.T) {
	t.Parallel()
	var log proctest.Output
	var w watcher
	c := Config{Logger: slog.New(slog.NewTextHandler(&log, nil)), Observer: w.observer()}
	var o nats.Options
	c.observe(&o)
	o.DisconnectedErrCB(nil, nil)
	require.Empty(t, log.String(), "a clean close is not logged")
	o.DisconnectedErrCB(nil, errors.New("broken pipe"))
	o.ReconnectErrCB(nil, errors.New("refused"))
	o.AsyncErrorCB(nil, nil, errors.New("slow consumer"))
	require.Equal(t, 2, w.get().lost)
	require.Equal(t, []error{errors.New("refused"), errors.New("slow consumer")}, w.get().failed)
	for _, wantText := range []string{`msg="disconnected from NATS" err="broken pipe"`, `msg="NATS connection error" err=refused`, `err="slow consumer"`} {
		require.Contains(t, log.String(), wantText)
	}
}

func TestAPISubjectsAndValidation(t *testing.T) {
	t.Parallel()
	for where, c := range map[string]struct {
		api     API
		request string
	}{
		"":                              {API{}, "$JS.API.STREAM.INFO.S"},
		" in domain hub":                {API{Domain: "hub"}, "$JS.hub.API.STREAM.INFO.S"},
		" with API prefix imported.API": {API{Prefix: "imported.API"}, "imported.API.STREAM.INFO.S"},
	} {
		t.Run(c.request, func(t *testing.T) {
			require.NoError(t, c.api.check())
			require.Equal(t, where, c.api.location())
			publish, subscribe := Permissions(c.api, "S", "")
			require.Equal(t, c.request, publish[0])
			begin := strings.TrimSuffix(c.request, "STREAM.INFO.S")
			for i, s := range []string{"CONSUMER.CREATE.S.>", "CONSUMER.MSG.NEXT.S.>", "CONSUMER.DELETE.S.>", "STREAM.MSG.GET.S"} {
				require.Equal(t, begin+s, publish[i+1])
			}
			require.Equal(t, []string{"_INBOX.>"}, subscribe)
		})
	}
	for wantText, api := range map[string]API{
		"--nats.jetstream-domain":                         {Domain: "a.b"},
		`--nats.jetstream-domain "*"`:                     {Domain: "*"},
		`invalid --nats.jetstream-prefix "a.>"`:           {Prefix: "a.>"},
		"--nats.jetstream-prefix cannot be used together": {Domain: "a", Prefix: "b"},
	} {
		t.Run(wantText, func(t *testing.T) {
			require.ErrorContains(t, api.check(), wantText)
		})
	}
}

// A new stream gets the settings that the manual recommends, except for the fields that are set in
// StreamSettings.
func TestStreamSettingsDefaultToRecommendations(t *testing.T) {
	t.Parallel()
	recommended := StreamSettings{Name: "S", Subjects: []string{"bot.events.>"}}.Config()
	b, err := json.Marshal(recommended)
	require.NoError(t, err)
	require.JSONEq(t, `{"name": "S", "description": "events of bots", "subjects": ["bot.events.>"], "retention": "limits", "discard": "old", "storage": "file",
		"num_replicas": 1, "max_age": 1900800000000000, "max_msgs": -1, "max_bytes": -1, "max_msg_size": 73728, "max_consumers": 0, "max_msgs_per_subject": 0,
		"duplicate_window": 120000000000, "deny_delete": true, "deny_purge": true, "allow_direct": true, "mirror_direct": false, "allow_atomic": true,
		"compression": "none", "consumer_limits": {}}`, string(b))
	given := StreamSettings{
		Name: "S", Description: "spans", Subjects: []string{"a", "b"}, Replicas: 5, MaxAge: time.Hour, MaxBytes: 7, MaxEventSize: 1 << 20, DuplicateWindow: time.Second,
	}.Config()
	var changed []string
	for _, e := range Edits(&recommended, &given) {
		changed = append(changed, e.Setting+" "+e.Is)
	}
	require.Equal(t, []string{
		`description "spans"`, "duplicate_window 1000000000", "max_age 3600000000000", "max_bytes 7", "max_msg_size 1056768", "num_replicas 5", `subjects ["a","b"]`,
	}, changed)
}

func TestFallbackReplacesOnlyRejectedSetting(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		refused      jetstream.ErrorCode
		byDefault    bool
		before, then StreamSettings
	}{
		{codeNotClustered, true, StreamSettings{Replicas: 3}, StreamSettings{Replicas: 1}},
		{codeNotClustered, true, StreamSettings{Replicas: 1}, StreamSettings{Replicas: 1}},
		{codeNotClustered, false, StreamSettings{Replicas: 3}, StreamSettings{Replicas: 3}},
		{codeMaxBytesRequired, true, StreamSettings{FallbackMaxBytes: 5, Replicas: 3}, StreamSettings{FallbackMaxBytes: 5, MaxBytes: 5, Replicas: 3}},
		{codeMaxBytesRequired, true, StreamSettings{FallbackMaxBytes: 5, MaxBytes: 2}, StreamSettings{FallbackMaxBytes: 5, MaxBytes: 2}},
		{codeMaxBytesRequired, true, StreamSettings{}, StreamSettings{}},
		{codeOverlap, true, StreamSettings{Subjects: []string{"a", "b"}, FallbackSubjects: []string{"c", "d"}}, StreamSettings{Subjects: []string{"c"}, FallbackSubjects: []string{"d"}}},
		{codeOverlap, true, StreamSettings{Subjects: []string{"a"}}, StreamSettings{Subjects: []string{"a"}}},
		{codeNoPeers, true, StreamSettings{Replicas: 3, FallbackMaxBytes: 5, FallbackSubjects: []string{"c"}}, StreamSettings{Replicas: 3, FallbackMaxBytes: 5, FallbackSubjects: []string{"c"}}},
	} {
		s := c.before
		yielded := s.applyFallback(c.refused, c.byDefault)
		require.Equal(t, c.then, s)
		require.Equal(t, !reflect.DeepEqual(c.before, c.then), yielded)
	}
}

func TestQuorumNeedsActiveMajority(t *testing.T) {
	t.Parallel()
	near, late, off := &jetstream.PeerInfo{Active: quorumSilence - 1}, &jetstream.PeerInfo{Active: quorumSilence}, &jetstream.PeerInfo{Offline: true}
	for _, c := range []struct {
		others []*jetstream.PeerInfo
		ok     bool
	}{
		{nil, true}, {[]*jetstream.PeerInfo{near}, true}, {[]*jetstream.PeerInfo{late}, false}, {[]*jetstream.PeerInfo{near, off}, true},
		{[]*jetstream.PeerInfo{late, off}, false}, {[]*jetstream.PeerInfo{near, near, late, off}, true}, {[]*jetstream.PeerInfo{near, late, late, off}, false},
	} {
		require.Equal(t, c.ok, hasQuorum(&jetstream.ClusterInfo{Leader: "a", Replicas: c.others}))
		require.False(t, hasQuorum(&jetstream.ClusterInfo{Replicas: c.others}))
	}
	require.True(t, hasQuorum(nil), "a single server")
}

func TestEveryAPIClientHasTheRequestTimeout(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	for _, a := range []API{{}, {Domain: "hub"}, {Prefix: "bots"}} {
		js, err := a.Client(nc)
		require.NoError(t, err)
		require.Equal(t, requestTimeout, js.Options().DefaultTimeout, a)
	}
}

func TestRepeatedConnectionErrorIsLoggedOncePerOutage(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	var w watcher
	var o nats.Options
	c := Config{Logger: slog.New(slog.NewTextHandler(&log, nil)), Observer: w.observer()}
	c.observe(&o)
	for range 2 {
		o.ReconnectErrCB(nil, nats.ErrNoServers)
		o.ReconnectErrCB(nil, nats.ErrNoServers)
		o.ReconnectedCB(nil)
	}
	require.Equal(t, 2, strings.Count(log.String(), "NATS connection error"))
	require.Len(t, w.failed, 4)
}
