package engine

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// spelledMessages returns a message for each character: v is a valid event, t a test event, x an invalid event, and a dot is a tick.
func spelledMessages(spelling string) (messages []stream.Message) {
	const valid = `{"specversion":"1.0","id":"%d","source":"/a","type":"bot.message.user",` +
		`"data":{"bot":"shop","channel":"web","chat":"c-1","user":"u-1"%s}}`
	for i, c := range spelling {
		m := stream.Message{Seq: uint64(i + 1), Time: time.Unix(1_800_000_000+int64(i), 0).UnixNano()}
		switch c {
		case 'v':
			m.Data = fmt.Appendf(nil, valid, i, "")
		case 't':
			m.Data = fmt.Appendf(nil, valid, i, `,"env":"test"`)
		case 'x':
			m.Data = []byte(`{"what":"asked"}`)
		case '.':
			m.Header = map[string][]string{event.TickHeader: {"1"}}
		}
		messages = append(messages, m)
	}
	return messages
}

func TestEngineReportsThatAllEventsAreRejected(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		name, messages    string
		want, wantRestart bool
	}{
		{"only ticks", "...", false, false},
		{"first event is invalid", ".x.", true, true},
		{"stray mistakes", "v" + strings.Repeat("x.", 20), false, false},
		{"test events are valid", "tx", false, false},
		{"format has changed", "v" + strings.Repeat("x.", 21), true, false},
		{"format was corrected", strings.Repeat("x", 30) + "vx", false, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			b := newBroker(spelledMessages(c.messages))
			b.batch = 1
			store := &memoryStore{}
			for _, want := range []bool{c.want, c.wantRestart} {
				r := run(t, testConfig(), b, store)
				r.waitLive(uint64(len(c.messages)))
				assert.Equal(t, want, r.Status().AllRejected)
				assert.Equal(t, want, strings.Contains(r.log.String(), AllRejectedRemedy(false)))
				require.NoError(t, r.close())
			}
		})
	}
}

func TestEachRunOfRejectionsIsLoggedOnce(t *testing.T) {
	t.Parallel()
	b := newBroker(nil)
	r := run(t, testConfig(), b, &memoryStore{})
	for _, m := range spelledMessages("x.xv" + strings.Repeat("x", 25)) {
		b.publish(m)
		r.waitLive(m.Seq)
	}
	assert.Equal(t, 2, strings.Count(r.log.String(), AllRejectedRemedy(false)))
}
