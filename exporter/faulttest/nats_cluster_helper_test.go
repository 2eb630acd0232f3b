package faulttest

import (
	"context"
	"fmt"
	"net"
	"os/signal"
	"strings"
	"syscall"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// clusterNodeEnv is the environment variable that makes the test binary run as a node of a NATS
// cluster. Its value is the path of the node's configuration file.
const clusterNodeEnv = "FAULTS_CLUSTER_NODE"

func runClusterNode(config string) {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	opts, err := server.ProcessConfigFile(config)
	if err != nil {
		panic(err)
	}
	opts.NoSigs = true
	s, err := server.NewServer(opts)
	if err != nil {
		panic(err)
	}
	s.ConfigureLogger()
	s.Start()
	<-ctx.Done()
	s.Shutdown()
	s.WaitForShutdown()
}

// clusterNode is a member of a NATS cluster that runs in its own process. It keeps its addresses
// across restarts.
type clusterNode struct {
	*proctest.Process
	address, config string
}

func (n *clusterNode) start(t *testing.T) {
	t.Helper()
	n.Process = proctest.Start(t, proctest.Self(clusterNodeEnv+"="+n.config))
	n.Until("the server accepts clients", func() bool { return strings.Contains(n.Err.String(), "Server is ready") })
}

// startCluster starts three servers with JetStream.
func startCluster(t *testing.T) (nodes []*clusterNode) {
	t.Helper()
	// Use a separate loopback address, so that other tests cannot take a server's port while that
	// server is down.
	host := strings.Replace(proctest.Loopback(), "127.64.", "127.63.", 1)
	var listeners []net.Listener
	for range 6 {
		l, err := net.Listen("tcp", host+":0")
		require.NoError(t, err)
		listeners = append(listeners, l)
	}
	var routes []string
	for _, l := range listeners[3:] {
		routes = append(routes, "nats://"+l.Addr().String())
	}
	for i, l := range listeners[:3] {
		nodes = append(nodes, &clusterNode{address: l.Addr().String(), config: writeTempFile(t, "nats.conf", fmt.Sprintf(
			"server_name: n%d\nlisten: %q\njetstream {store_dir: %q}\ncluster {name: test, listen: %q, routes: [%s]}\n",
			i, l.Addr(), t.TempDir(), listeners[3+i].Addr(), strings.Join(routes, ", ")))})
	}
	for _, l := range listeners {
		require.NoError(t, l.Close())
	}
	for _, n := range nodes {
		n.start(t)
	}
	return nodes
}
