package analysis

import (
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/commandtest"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestCommandsNameAMissingStreamOrMapping(t *testing.T) {
	server := natstest.Embedded(t)
	for name, subjects := range map[string][]string{"SUPPORT": {"support.turn"}, "SHARED": {"orders", "bot.events.>"}} {
		messages := []embedded.Message{{Subject: subjects[0], Stored: december(1, 8, 0), Data: []byte(`{"c":1}`)}}
		require.NoError(t, server.Restore(t.Context(), jetstream.StreamConfig{Name: name, Subjects: subjects}, slices.Values(messages)))
	}
	run := func(line string) string {
		return commandtest.RunLine(t, commands[strings.Fields(line)[0]], line+" --nats.url="+server.URL())
	}
	const backfill = "backfill --label=job=a --label=instance=b --dry-run"
	for _, command := range []string{backfill, "chats", "report", "verdict --too-few=wait", "why Fallback+rate"} {
		t.Run(command, func(t *testing.T) {
			assert.Regexp(t, `exit code 1: stream does not exist: BOT_EVENTS; name your stream with --nats.stream .*--mapping.file`, run(command))
			assert.Regexp(t, `exit code 1: stream SUPPORT does not store the subjects bot.events.>; .*--mapping.file`, run(command+" --nats.stream=SUPPORT"))
			assert.Regexp(t, `exit code 1: stream SUPPORT has no valid events; .*--mapping.file`, run(command+" --nats.stream=SUPPORT --nats.subjects=>"))
		})
	}
	t.Run("a stream that may yet get events is no error", func(t *testing.T) {
		output := run(backfill + " --nats.stream=SHARED")
		assert.Regexp(t, `found no events among the stream's messages; .*--mapping.file`, output)
		assert.NotContains(t, output, "exit code")
	})
}

func TestDataDirectoryProvidesTheStreamOfItsMapping(t *testing.T) {
	program, err := mapping.Parse(".")
	require.NoError(t, err)
	for name, c := range map[string]struct {
		program     *mapping.Program
		flags, want string
	}{
		"no flags":       {program, "", "SUPPORT support.>"},
		"other subjects": {program, "--nats.subjects=desk.>", "SUPPORT desk.>"},
		"other stream":   {program, "--nats.stream=BOT_EVENTS", "BOT_EVENTS "},
		"no mapping":     {nil, "", "BOT_EVENTS bot.events.>"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			store, err := storage.Open(storage.Config{Dir: cli.CheckpointDir(dir)})
			require.NoError(t, err)
			defer store.Close()
			cfg := config.Defaults()
			cfg.Mapping = c.program
			position := stream.Position{Stream: "SUPPORT", Subjects: []string{"support.>"}}
			require.NoError(t, store.Save(&engine.Checkpoint{Position: position, Fingerprint: cfg.Fingerprint()}))

			source := commandtest.NewInput(t, append(strings.Fields(c.flags), "--storage.path="+dir)...).Stream
			require.Equal(t, c.want, source.Stream+" "+strings.Join(source.Subjects, ","))
		})
	}
}
