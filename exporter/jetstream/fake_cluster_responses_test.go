package jetstream

import (
	"cmp"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

var (
	fakeCreated = time.Date(2026, 11, 1, 12, 0, 0, 1, time.UTC)
	fakeStored  = time.Date(2026, 11, 2, 12, 0, 0, 17, time.UTC)
)

// fakeInfo returns a leader's STREAM.INFO response for a stream with three replicas and the given
// last sequence number. Any further arguments are old and new substrings to replace in the JSON.
func fakeInfo(last int, change ...string) string {
	s := fmt.Sprintf(`{"config":{"name":"EV","num_replicas":3,"allow_direct":true},"created":%q,"state":{"first_seq":1,"last_seq":%d},
		"cluster":{"leader":"a","replicas":[{"name":"b","current":true,"active":100000000},{"name":"c","current":true,"active":100000000}]}}`,
		fakeCreated.Format(time.RFC3339Nano), last)
	return strings.NewReplacer(change...).Replace(s)
}

func fakeMessage(body string) string {
	return fmt.Sprintf(`{"message":{"seq":10,"time":%q,"data":%q}}`,
		fakeStored.Format(time.RFC3339Nano), base64.StdEncoding.EncodeToString([]byte(body)))
}

// The test uses fake server responses to simulate cluster states that cannot be forced on real
// servers. Each test case lists successive responses to STREAM.INFO and STREAM.MSG.GET
// requests. The last response in a list is repeated. An empty response means that the server does
// not reply.
func TestCheckInterpretsClusterResponses(t *testing.T) {
	t.Parallel()
	const notFound = `{"error":{"code":404,"err_code":10037,"description":"no message found"}}`
	same := []string{fakeMessage("ten")}
	for name, c := range map[string]struct {
		infos   []string
		leader  []string
		want    error
		field   string // field of the expected mismatch
		gone    bool
		wantErr string
		slow    bool          // waits for a real timeout
		request time.Duration // replaces timing.request
	}{
		"unchanged":                        {infos: []string{fakeInfo(20)}, leader: same},
		"new leader lags":                  {slow: true, infos: []string{fakeInfo(8), fakeInfo(9), fakeInfo(10)}, leader: same},
		"new leader stays behind":          {slow: true, infos: []string{fakeInfo(9)}, field: "last_sequence"},
		"single replica is behind":         {infos: []string{fakeInfo(9, `"num_replicas":3`, `"num_replicas":1`), fakeInfo(20)}, field: "last_sequence"},
		"first answer is lost":             {slow: true, request: 20 * time.Second, infos: []string{"", fakeInfo(20)}, leader: same},
		"no answer":                        {slow: true, request: shortTimeout, infos: []string{""}, wantErr: "failed to get information about stream EV: context deadline exceeded"},
		"no leader":                        {infos: []string{fakeInfo(20, `"leader":"a",`, "")}, want: ErrNoLeader},
		"leader is alone":                  {infos: []string{fakeInfo(20, "100000000", "7000000000")}, want: ErrNoLeader},
		"both followers are offline":       {infos: []string{fakeInfo(20, `"current":true`, `"offline":true`)}, want: ErrNoLeader},
		"one follower is offline":          {infos: []string{fakeInfo(20, `"name":"b",`, `"name":"b","offline":true,`)}, leader: same},
		"no such stream":                   {infos: []string{`{"error":{"code":404,"err_code":10059,"description":"stream not found"}}`}, want: stream.ErrNoStream},
		"other payload":                    {infos: []string{fakeInfo(20)}, leader: []string{fakeMessage("TEN")}, field: "anchor"},
		"deleted":                          {infos: []string{fakeInfo(20)}, leader: []string{notFound}, gone: true},
		"dropped by the limits":            {infos: []string{fakeInfo(20, `"first_seq":1`, `"first_seq":11`)}, gone: true},
		"leader does not answer":           {slow: true, request: shortTimeout, infos: []string{fakeInfo(20)}, wantErr: "is allowed to publish to"},
		"leader returns an error":          {infos: []string{fakeInfo(20)}, leader: []string{`{"error":{"code":503,"err_code":10008,"description":"unavailable"}}`}, wantErr: "unavailable"},
		"leader sends an invalid response": {infos: []string{fakeInfo(20)}, leader: []string{`{}`}, wantErr: "invalid"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.slow {
				testutil.Slow(t)
			}
			t.Parallel()
			nc := client(t, natstest.Start(t, func(o *server.Options) { o.JetStream = false }))
			var infos, leader []*nats.Msg
			for _, s := range c.infos {
				infos = append(infos, &nats.Msg{Data: []byte(s)})
			}
			for _, s := range c.leader {
				leader = append(leader, &nats.Msg{Data: []byte(s)})
			}
			respondWith(t, nc, "$JS.API.STREAM.INFO.EV", infos)
			respondWith(t, nc, "$JS.API.STREAM.MSG.GET.EV", leader)
			s := newSource(t, nc)
			s.timing.outage = 0 // disable retries
			s.timing.request = cmp.Or(c.request, s.timing.request)
			if name == "new leader stays behind" {
				s.timing.settle = shortTimeout
			}
			ten := &stream.Message{Seq: 10, Time: fakeStored.UnixNano(), Data: []byte("ten")}
			at := stream.Position{Stream: streamName, Created: fakeCreated, Applied: stream.NewApplied(ten, 1)}
			info, err := s.Check(t.Context(), at)
			switch {
			case c.field != "":
				var m *stream.Mismatch
				require.ErrorAs(t, err, &m)
				require.Equal(t, c.field, m.Field)
			case c.want != nil:
				require.ErrorIs(t, err, c.want)
			case c.wantErr != "":
				require.False(t, errors.As(err, new(*stream.Mismatch)))
				if c.request == 0 {
					require.ErrorContains(t, err, c.wantErr)
					return
				}
				requireErrorEventually(t, c.wantErr, func() error {
					_, err := s.Check(t.Context(), at)
					return err
				})
			default:
				require.NoError(t, err)
				require.Equal(t, c.gone, info.LastAppliedMissing)
			}
		})
	}
}

func respondWith(t *testing.T, nc *nats.Conn, subject string, answers []*nats.Msg) {
	t.Helper()
	answers = slices.Clone(answers)
	_, err := nc.Subscribe(subject, func(m *nats.Msg) {
		if len(answers) == 0 {
			return
		}
		a := *answers[0]
		if len(answers) > 1 {
			answers = answers[1:]
		}
		if a.Subject = m.Reply; len(a.Data)+len(a.Header) > 0 {
			nc.PublishMsg(&a)
		}
	})
	require.NoError(t, err)
	require.NoError(t, nc.Flush())
}

// The client first connects to a server without JetStream. When its requests keep failing, it must
// switch to the second server, which has the stream.
func TestClientSwitchesAwayFromFailingServer(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	deaf := natstest.Start(t, func(o *server.Options) { o.JetStream = false })
	good := natstest.Start(t)
	create(t, client(t, good))
	connect := func() (*nats.Conn, *watcher) {
		var w watcher
		c := Config{URLs: []string{deaf.URL()}, Observer: w.observer()}
		nc := dial(t, c)
		require.NoError(t, nc.SetServerPool([]string{deaf.URL(), good.URL()}))
		return nc, &w
	}
	for name, ask := range map[string]func(r *reader) error{
		"by opening":  func(r *reader) error { return r.open(t.Context()) },
		"by checking": func(r *reader) error { _, err := r.source.Check(t.Context(), r.at); return err },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			nc, _ := connect()
			r := newReader(t, nc)
			r.source.timing.outage, r.source.timing.settle = time.Second, time.Second
			require.ErrorIs(t, ask(r), nats.ErrNoResponders)
			require.Eventually(t, func() bool { return ask(r) == nil }, testTimeout, pollInterval)
			require.Equal(t, good.URL(), nc.ConnectedUrl())
		})
	}
	t.Run("not while messages arrive", func(t *testing.T) {
		t.Parallel()
		nc, w := connect()
		s := newSource(t, nc)
		s.timing.outage = 100 * time.Millisecond
		ctx, cancel := context.WithTimeout(t.Context(), 5*s.timing.outage)
		defer cancel()
		for ctx.Err() == nil {
			s.outage.received.Add(1) // simulate messages arriving through Next
			_, err := s.check(ctx, stream.Position{})
			require.Error(t, s.outage.record(err, s.timing.outage))
		}
		require.Zero(t, w.get().lost)
	})
}
