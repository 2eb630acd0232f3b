package natstest

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// Process is a server in its own process. It keeps its address and storage across restarts.
type Process struct {
	*proctest.Process
	Address  string // host:port for clients
	StoreDir string

	t       testing.TB
	command func() *exec.Cmd
}

// StartProcess runs the program in the environment variable NATS_SERVER. It skips the test if the
// variable is empty.
func StartProcess(t testing.TB) *Process {
	t.Helper()
	program := proctest.Tool(t, "NATS_SERVER")
	p := &Process{t: t, Address: freeAddresses(t, 1)[0]}
	file := p.configFile("")
	p.command = func() *exec.Cmd { return exec.Command(program, "--config="+file) }
	p.Start()
	return p
}

// StartProcessCluster starts a cluster whose servers are named n0, n1 and so on. It runs the program in the environment variable
// NATS_SERVER or, if the variable is empty, the test binary. TestMain must call [RunIfRequested].
func StartProcessCluster(t testing.TB, size int) (servers []*Process) {
	t.Helper()
	addresses := freeAddresses(t, 2*size)
	peers := addresses[size:]
	routes := "nats://" + strings.Join(peers, ", nats://")
	for i := range size {
		p := &Process{t: t, Address: addresses[i]}
		file := p.configFile(fmt.Sprintf("server_name: n%d\ncluster {name: test, listen: %q, routes: [%s]}\n", i, peers[i], routes))
		p.command = func() *exec.Cmd { return serverCommand(t, file) }
		p.Start()
		servers = append(servers, p)
	}
	return servers
}

func serverCommand(t testing.TB, configFile string) *exec.Cmd {
	t.Helper()
	if os.Getenv("NATS_SERVER") == "" {
		return proctest.Self(configFileEnv + "=" + configFile)
	}
	return exec.Command(proctest.Tool(t, "NATS_SERVER"), "--config="+configFile)
}

// Start starts a server that has been stopped or killed, and waits until it accepts clients.
func (p *Process) Start() {
	p.t.Helper()
	p.Process = proctest.Start(p.t, p.command())
	p.Until("the NATS server accepts clients", func() bool { return strings.Contains(p.Err.String(), "Server is ready") })
}

// URL returns the address that clients connect to.
func (p *Process) URL() string { return "nats://" + p.Address }

func (p *Process) configFile(more string) string {
	p.t.Helper()
	file := filepath.Join(p.t.TempDir(), "nats.conf")
	p.StoreDir = p.t.TempDir()
	text := fmt.Appendf(nil, "listen: %q\njetstream {store_dir: %q}\n%s", p.Address, p.StoreDir, more)
	require.NoError(p.t, os.WriteFile(file, text, 0o600))
	return file
}

// freeAddresses returns n unused addresses. They have a separate loopback address, so that other
// servers cannot take a port while its process is down.
func freeAddresses(t testing.TB, n int) (addresses []string) {
	t.Helper()
	host := strings.Replace(proctest.Loopback(), "127.64.", "127.63.", 1)
	var listeners []net.Listener
	for range n {
		l, err := net.Listen("tcp", host+":0")
		require.NoError(t, err)
		listeners = append(listeners, l)
		addresses = append(addresses, l.Addr().String())
	}
	for _, l := range listeners {
		require.NoError(t, l.Close())
	}
	return addresses
}
