package main

import (
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestStatusPageHealthAndCheckSayThatAllEventsAreRejected(t *testing.T) {
	testutil.Slow(t)
	url, nc := startBroker(t)
	own := &nats.Msg{Subject: "bot.events.shop", Data: []byte(`{"what":"asked"}`)}
	broken := &nats.Msg{Subject: "bot.events.shop", Data: []byte(`{`)}
	tick := &nats.Msg{Subject: "bot.events.tick", Header: nats.Header{event.TickHeader: {"1"}}}
	for _, m := range []*nats.Msg{broken, own, own, tick} {
		_, err := nc.RequestMsg(m, proctest.Timeout)
		require.NoError(t, err)
	}
	d := startServe(t, "--nats.url="+url, "--storage.path="+t.TempDir())
	d.waitForSequence(4)

	_, page := d.Get("/")
	assert.Contains(t, page, "<h2>Problems</h2>\n"+`<p><span class="bad">All recent events were rejected:</span> `+engine.AllRejectedRemedy(false))
	assert.NotContains(t, page, `class="good"`)

	code, stdout, stderr := runCommand(t, "", "health", d.URL())
	assert.Zero(t, code)
	assert.Equal(t, "ready\n", stdout)
	assert.Equal(t, "bot-exporter: warning: all recent events were rejected: "+engine.AllRejectedRemedy(false)+"\n", stderr)

	code, _, stderr = runCommand(t, "", "check", "--nats", "--nats.url="+url)
	assert.Equal(t, 1, code)
	assert.Equal(t, "all events were rejected (1 malformed, 2 not_cloudevent): "+engine.AllRejectedRemedy(false)+
		"\n3 events, 3 rejected, 0 hints\n", stderr)
}
