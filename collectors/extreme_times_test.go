package collectors

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// eventAt returns an event with a unique ID for bot "b". Its event time also serves as its stored
// time.
func eventAt(time, kind, chat, more string) []byte {
	lastEventAtID++
	return fmt.Appendf(nil, `{"specversion":"1.0","id":"%d","source":"s","type":"bot.%s","time":"%s","data":{"bot":"b","channel":"web","chat":"%s"%s}}`,
		lastEventAtID, kind, time, chat, more)
}

var lastEventAtID int

// The random streams never contain event times in the year 1 or 9999, so this test compares them
// with the reference implementation separately.
func TestExtremeEventTimesMatchReference(t *testing.T) {
	for name, list := range map[string][][]byte{
		"year 1, which is not clamped because it is also the stored time": {
			eventAt("2026-03-02T09:00:00Z", "message.user", "c", `,"user":"u"`),
			eventAt("0001-01-01T00:00:00Z", "element.clicked", "d", `,"user":"u","element":"link"`),
			eventAt("2026-03-02T09:00:01Z", "message.bot", "c", ``),
		},
		"year 9999": {
			eventAt("2026-03-02T09:00:00Z", "message.user", "c", `,"user":"u"`),
			eventAt("9999-12-31T23:59:59Z", "element.clicked", "d", `,"element":"link"`),
			eventAt("9999-12-31T23:59:59Z", "handover.requested", "d", ``),
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newReplayer(Defaults())
			f.applyAll(list)
			require.Zero(t, series(f.set, 0)[`bot_events_rejected_total{reason="malformed"}`])
			compare(t, reference.Compute(bytes.Join(list, []byte("\n")), optionsOf(Defaults())), series(f.set, f.set.Clock()))
		})
	}
}
