package natstest

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"syscall"
	"testing"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// These environment variables make the test binary run as a NATS server.
const (
	configFileEnv = "NATSTEST_CONFIG_FILE" // path of a NATS configuration file
	embeddedEnv   = "NATSTEST_EMBEDDED"    // an embedded.Config as JSON
)

// EmbeddedCommand returns a command that runs the test binary as the exporter's embedded server. The
// process prints its URL when it is ready. TestMain must call [RunIfRequested].
func EmbeddedCommand(t testing.TB, c embedded.Config) *exec.Cmd {
	t.Helper()
	text, err := json.Marshal(c)
	require.NoError(t, err)
	return proctest.Self(embeddedEnv + "=" + string(text))
}

// RunIfRequested returns at once, unless this package started the process as a server. In that case,
// it runs the server until SIGTERM and then exits.
func RunIfRequested() {
	for variable, run := range map[string]func(context.Context, string) error{configFileEnv: runConfigFile, embeddedEnv: runEmbedded} {
		value := os.Getenv(variable)
		if value == "" {
			continue
		}
		ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
		err := run(ctx, value)
		stop()
		if err != nil {
			panic(err)
		}
		os.Exit(0)
	}
}

func runConfigFile(ctx context.Context, file string) error {
	o, err := server.ProcessConfigFile(file)
	if err != nil {
		return err
	}
	o.NoSigs = true
	s, err := server.NewServer(o)
	if err != nil {
		return err
	}
	s.ConfigureLogger()
	s.Start()
	<-ctx.Done()
	s.Shutdown()
	s.WaitForShutdown()
	return nil
}

func runEmbedded(ctx context.Context, config string) error {
	var c embedded.Config
	if err := json.Unmarshal([]byte(config), &c); err != nil {
		return err
	}
	s, err := embedded.Start(ctx, c)
	if err != nil {
		return err
	}
	fmt.Println(s.URL())
	<-ctx.Done()
	return s.Close()
}
