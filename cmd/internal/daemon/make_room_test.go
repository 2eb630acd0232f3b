package daemon

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestStartRemovesTheSizeLimitOfAnInterruptedDrop(t *testing.T) {
	d := parseEmbedded(t, t.TempDir())
	urls := make(chan string, 1)
	d.onBroker = func(server *embedded.Server) error {
		urls <- server.URL()
		settings := *d.source.Create
		settings.MaxBytes = blockSize
		settings.Metadata = map[string]string{"bot_exporter_own_max_bytes": "-1"}
		return server.Restore(t.Context(), settings.Config(), slices.Values([]embedded.Message{}))
	}
	d.start(t)
	_, js := connect(t, <-urls)
	proctest.Until(t, "the limit is removed", func() bool { return streamInfo(t, js, d.source.Stream).Config.MaxBytes == -1 }, nil)
}

func TestStreamShrinksOnlyIfThatMakesRoom(t *testing.T) {
	for name, c := range map[string]struct{ events, spans, want int64 }{ // in MB of 100
		"enough room":            {90, 0, 0},
		"nearly full":            {91, 0, 80},
		"other streams":          {61, 30, 50},
		"mostly other streams":   {10, 90, 8},
		"too few events to help": {8, 92, 0},
	} {
		u := embedded.Usage{Used: (c.events + c.spans) << 20, Limit: 100 << 20, Streams: map[string]int64{"EVENTS": c.events << 20}}
		assert.Equal(t, c.want<<20, sizeToKeep(u, "EVENTS"), name)
	}
	small := embedded.Usage{Used: 30 << 20, Limit: 30 << 20, Streams: map[string]int64{"EVENTS": 30 << 20}}
	assert.EqualValues(t, 22<<20, sizeToKeep(small, "EVENTS"), "a whole block is freed")
	assert.Zero(t, sizeToKeep(embedded.Usage{Full: true}, "EVENTS"), "the server is restarting")
}
