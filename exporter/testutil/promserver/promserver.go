// Package promserver runs a real Prometheus server for tests. It is separate from package promtest,
// so that its users need not link the query engine.
package promserver

import (
	"cmp"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// Options configures a server. All fields are optional.
type Options struct {
	Program    string // defaults to the environment variable PROMETHEUS, without which the test is skipped
	Config     string // text of the configuration file
	ConfigFile string // an existing configuration file to use instead of Config
	DataDir    string // defaults to an empty directory
	Address    string // defaults to a free port on 127.0.0.1
	Flags      []string
}

// Start runs Prometheus until the test ends, and waits until it is ready.
func Start(t testing.TB, o Options) *proctest.Server {
	t.Helper()
	if o.Program == "" {
		o.Program = proctest.Tool(t, "PROMETHEUS")
	}
	dir := t.TempDir()
	if o.ConfigFile == "" {
		o.ConfigFile = filepath.Join(dir, "prometheus.yml")
		require.NoError(t, os.WriteFile(o.ConfigFile, []byte(o.Config), 0o600))
	}
	args := append([]string{
		"--config.file=" + o.ConfigFile,
		"--storage.tsdb.path=" + cmp.Or(o.DataDir, filepath.Join(dir, "data")),
		"--web.listen-address=" + cmp.Or(o.Address, "127.0.0.1:0"),
	}, o.Flags...)
	cmd := exec.Command(o.Program, args...)
	if _, isBenchmark := t.(*testing.B); !isBenchmark {
		cmd.Env = append(os.Environ(), "GOGC=400") // The default of 75 makes queries on the tests' small heaps expensive.
	}
	s := proctest.Listening(proctest.Start(t, cmd))
	s.Ready()
	return s
}
