package traces

import (
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/receivetest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestFullDeduplicatorNeedsLittleMemory(t *testing.T) {
	testutil.Slow(t)
	const rememberedPerRequest = 60
	translator, memory := Translator{Emit: func(*Step, *event.Event, []byte) {}}, &Memory{}
	before := liveHeap()
	for n := range 2 * maxRemembered / rememberedPerRequest {
		spans, err := readSpans(receivetest.SpanLoad{Turns: 10}.Request(n), false)
		require.NoError(t, err)
		translator.Translate(spans, memory, alreadyStored)
	}
	require.Less(t, liveHeap()-before, int64(20<<20))
	runtime.KeepAlive(memory)
}
