package jetstream

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestCreatingAStreamIsSuggestedOnlyForReservedSubjects(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	for subjects, reserved := range map[string]bool{
		"bot.events.>": true, "bot.events.shop.* bot.events.bank.>": true, "bot.p.3.>": true,
		"help.>": false, "bot.>": false, "bot.*.shop": false, "bot.events": false, ">": false, "bot.events.> help.ask": false,
	} {
		t.Run(subjects, func(t *testing.T) {
			_, err := newSource(t, nc, strings.Fields(subjects)...).Open(t.Context(), stream.Position{})
			require.ErrorIs(t, err, stream.ErrNoStream)
			assert.Equal(t, reserved, strings.Contains(err.Error(), "--nats.create-stream"), err)
			assert.Equal(t, !reserved, strings.Contains(err.Error(), stream.MappingAdvice), err)
		})
	}
}
