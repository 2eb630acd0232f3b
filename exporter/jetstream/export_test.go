package jetstream

import (
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// AtLeafNode returns connections to a hub and its leaf node, which have separate JetStream domains.
// It is exported for the external test package.
func AtLeafNode(t *testing.T) (hub, leaf *nats.Conn) {
	t.Helper()
	return atLeafNode(t)
}

// LoseQuorum starts a cluster with a stream. It returns a connection to one server and a function
// that stops the other two.
func LoseQuorum(t *testing.T) (nc *nats.Conn, lose func()) {
	t.Helper()
	c := clusterWithStream(t)
	leader := c.Named(c.healthy())
	var last *natstest.Server // a follower, which cannot elect a leader on its own
	for _, n := range c.Servers {
		if n != leader {
			last = n
		}
	}
	return dial(t, Config{URLs: []string{last.URL()}}), func() {
		for _, n := range c.Servers {
			if n != last {
				require.NoError(t, n.Close())
			}
		}
	}
}
