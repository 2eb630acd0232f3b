package analysistest

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	natsjs "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// SimulatedEnd is the end of the simulated streams, which begin five days earlier.
var SimulatedEnd = time.Date(2026, 3, 13, 15, 0, 0, 0, time.UTC)

// StoreSimulated starts a NATS server with the permissions of deploy/nats/users.conf, and stores five
// days of simulated events. It returns the connection with which the exporter's user reads them.
func StoreSimulated(t *testing.T, cfg simulate.Config, changes ...func(time.Time, *event.Event)) jetstream.Config {
	t.Helper()
	testutil.Slow(t)
	for _, user := range []string{"EXPORTER", "BOT", "ADMIN"} {
		t.Setenv("NATS_"+user+"_PASSWORD", "secret")
	}
	opts, err := server.ProcessConfigFile(projectFile(t, "deploy/nats/users.conf"))
	require.NoError(t, err)
	opts.JetStream = true
	broker := natstest.StartWithOptions(t, opts)

	cfg.Seed, cfg.Start, cfg.ChatsPerHour, cfg.Flat, cfg.Punctual = 1, SimulatedEnd.AddDate(0, 0, -5), 40, true, true
	stream := natsjs.StreamConfig{Name: streamName, Subjects: []string{subjects}, MaxConsumers: 1}
	require.NoError(t, broker.Restore(t.Context(), stream, func(yield func(embedded.Message) bool) {
		for at, e := range simulate.New(cfg).Until(SimulatedEnd) {
			for _, change := range changes {
				change(at, e)
			}
			if !yield(embedded.Message{Subject: simulate.Subject(e.Bot, e.Channel), Stored: at, Data: e.AppendJSON(nil, "")}) {
				return
			}
		}
	}))
	password := testutil.TempFile(t, "password", "secret")
	return jetstream.Config{URLs: []string{broker.URL()}, User: "exporter", PasswordFile: password, InboxPrefix: "_INBOX_exporter"}
}

// projectFile returns the path of a file of the project, whichever package the test is in.
func projectFile(t *testing.T, name string) string {
	t.Helper()
	dir, err := os.Getwd()
	require.NoError(t, err)
	for {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return filepath.Join(dir, name)
		}
		require.NotEqual(t, dir, filepath.Dir(dir), "the test must run inside the project")
		dir = filepath.Dir(dir)
	}
}
