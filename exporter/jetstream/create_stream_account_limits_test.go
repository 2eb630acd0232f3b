package jetstream

import (
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// limitedAccount configures an account that has room for one replica of 500 MiB, but not for three.
const limitedAccount = `accounts { BOTS { users: [{user: bots, password: unused}], jetstream: {max_file: 1GB, max_bytes_required: true} } }
	no_auth_user: bots
`

var halfTheAccount = StreamSettings{Name: streamName, Subjects: []string{"bot.events.>"}, MaxBytes: 500 << 20}

func requireCreatedWithOneReplica(t *testing.T, nc *nats.Conn, s StreamSettings) {
	t.Helper()
	created, err := EnsureStream(t.Context(), nc, s)
	require.NoError(t, err)
	require.True(t, created)
	handle, err := api(t, nc).Stream(t.Context(), s.Name)
	require.NoError(t, err)
	config := handle.CachedInfo().Config
	require.Equal(t, 1, config.Replicas)
	require.EqualValues(t, 500<<20, config.MaxBytes)
	require.Equal(t, s.Subjects, config.Subjects)
	require.Nil(t, config.Placement)
}

func TestStreamsThatFitTheAccountAreCreated(t *testing.T) {
	t.Parallel()
	for name, config := range map[string]string{
		"single server": "",
		// Such a server reports a cluster name, although it has no cluster.
		"leaf node": `server_name: leaf, leafnodes { remotes: [{url: "nats-leaf://127.0.0.1:1", account: BOTS}] }`,
	} {
		t.Run(name, func(t *testing.T) {
			n := natstest.StartWithConfig(t, limitedAccount+config)
			nc := client(t, n)
			requireCreatedWithOneReplica(t, nc, halfTheAccount)
			requireCreatedWithOneReplica(t, nc, StreamSettings{Name: "SPANS", Subjects: []string{"spans.>"}, FallbackMaxBytes: 500 << 20})

			_, err := EnsureStream(t.Context(), nc, StreamSettings{Name: "THIRD", Subjects: []string{"third"}, MaxBytes: 500 << 20})
			require.ErrorContains(t, err, "no room for num_replicas=1 and max_bytes=524288000; raise the storage limit")
		})
	}
}

func TestStreamIsCreatedIfTheAccountHasOnlyATierForOneReplica(t *testing.T) {
	t.Parallel()
	o := newOperator(t, func(c *jwt.AccountClaims) {
		c.Limits.JetStreamTieredLimits = jwt.JetStreamTieredLimits{"R1": {DiskStorage: 1 << 30, Streams: -1, Consumer: -1}}
	})
	n := natstest.StartWithConfig(t, o.config)
	nc := dial(t, Config{URLs: []string{n.URL()}, CredentialsFile: writeFile(t, "user.creds", o.credentials(time.Time{}))})

	requireCreatedWithOneReplica(t, nc, halfTheAccount)
}

func TestClusterWithoutRoomForThreeReplicasGetsNoStream(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	c := clusterWithStream(t)
	for _, n := range c.Servers {
		limits := map[string]server.JetStreamAccountLimits{"": {MaxMemory: -1, MaxStore: 1 << 30, MaxStreams: -1, MaxConsumers: -1}}
		require.NoError(t, n.NATS().GlobalAccount().UpdateJetStreamLimits(limits))
	}
	settings := StreamSettings{Name: "LARGE", Subjects: []string{"large"}, MaxBytes: 500 << 20}

	requireErrorEventually(t, "no room for num_replicas=3", func() error {
		_, err := EnsureStream(oneAttempt(t), c.nc, settings)
		return err
	})

	requireErrorEventually(t, jetstream.ErrStreamNotFound.Error(), func() error {
		_, err := api(t, c.nc).Stream(oneAttempt(t), settings.Name)
		return err
	})
}
