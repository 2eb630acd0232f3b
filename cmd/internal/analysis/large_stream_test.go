package analysis

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/input"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

// simulatedEnd is the end of the simulated streams, which begin five days earlier.
var simulatedEnd = time.Date(2026, 3, 13, 15, 0, 0, 0, time.UTC)

// storeSimulated starts a NATS server with the permissions of deploy/nats/users.conf, and stores five
// days of simulated events. It returns the flags with which the exporter's user reads them.
func storeSimulated(t *testing.T, cfg simulate.Config, changes ...func(time.Time, *event.Event)) (flags []string) {
	t.Helper()
	testutil.Slow(t)
	for _, user := range []string{"EXPORTER", "BOT", "ADMIN"} {
		t.Setenv("NATS_"+user+"_PASSWORD", "secret")
	}
	opts, err := server.ProcessConfigFile("../../../deploy/nats/users.conf")
	require.NoError(t, err)
	opts.JetStream = true
	broker := natstest.StartWithOptions(t, opts)

	cfg.Seed, cfg.Start, cfg.ChatsPerHour, cfg.Flat, cfg.Punctual = 1, simulatedEnd.AddDate(0, 0, -5), 40, true, true
	stream := jetstream.StreamConfig{Name: "BOT_EVENTS", Subjects: []string{"bot.events.>"}, MaxConsumers: 1}
	require.NoError(t, broker.Restore(t.Context(), stream, func(yield func(embedded.Message) bool) {
		for at, e := range simulate.New(cfg).Until(simulatedEnd) {
			for _, change := range changes {
				change(at, e)
			}
			if !yield(embedded.Message{Subject: simulate.Subject(e.Bot, e.Channel), Stored: at, Data: e.AppendJSON(nil, "")}) {
				return
			}
		}
	}))
	password := testutil.TempFile(t, "password", "secret")
	return []string{
		"--nats.url=" + broker.URL(), "--nats.user=exporter", "--nats.password-file=" + password, "--nats.inbox-prefix=_INBOX_exporter",
	}
}

// newInput returns the input that the flags select.
func newInput(t *testing.T, args ...string) *input.Events {
	t.Helper()
	app := kingpin.New("test", "")
	flags := input.AddFlags(app.Command("read", ""), "warn", cli.AnalysisCommand{})
	_, err := app.Parse(append([]string{"read"}, args...))
	require.NoError(t, err)
	in, err := flags.NewEvents(cli.Stdio{Err: io.Discard}, "test")
	require.NoError(t, err)
	return in
}

// inputWithBudget is like newInput, but a stream is large above the given size.
func inputWithBudget(t *testing.T, budget uint64, args ...string) *input.Events {
	t.Helper()
	in := newInput(t, args...)
	in.Budget = budget
	return in
}

func runWhy(t *testing.T, args ...string) (string, error) {
	t.Helper()
	app := kingpin.New("test", "")
	name, run := WhyCommand(app)
	_, err := app.Parse(append([]string{name}, args...))
	require.NoError(t, err)
	var out strings.Builder
	_, err = run(t.Context(), cli.Stdio{Out: &out, Err: io.Discard})
	return out.String(), err
}
