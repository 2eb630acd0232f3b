package receive

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

func TestBatchWithoutTimesKeepsItsOrderButHasNoMeasurableDurations(t *testing.T) {
	const template = `{"specversion":"1.0","id":"%s","source":"/b","type":"bot.custom","data":{"bot":"shop","channel":"web","event":"paid"}}`
	r := newReceiver(t, Config{})
	require.Equal(t, http.StatusAccepted, r.post("/", "["+fmt.Sprintf(template, "a")+","+fmt.Sprintf(template, "b")+"]").Code)
	var events [2]event.Event
	for i, m := range r.Stored() {
		require.NoError(t, event.NewDecoder(event.Config{}).Decode(m.Header, m.Data, &events[i]))
	}
	require.EqualValues(t, 1, events[1].Time-events[0].Time)
}

// The receiver sets only the missing time, and must leave all other fields of the event unchanged.
func TestEventWithoutTimeGetsArrivalTime(t *testing.T) {
	data := customEvent[strings.Index(customEvent, `{"bot"`) : len(customEvent)-1]
	bare := strings.Replace(customEvent, `"time":"2026-12-24T09:00:00Z",`, "", 1)
	require.NotEqual(t, customEvent, bare)
	binary := []string{"Content-Type", "application/json", "Ce-Specversion", "1.0", "Ce-Id", "1", "Ce-Source", "/b", "Ce-Type", "bot.custom"}
	full := strings.Replace(bare, "{", `{"note":"`+strings.Repeat("x", event.DefaultMaxSize-len(bare)-len(`"note":"",`))+`",`, 1)
	for name, c := range map[string]struct {
		body   string
		header []string
	}{
		"structured":        {body: bare},
		"null":              {body: strings.Replace(customEvent, `"time":"2026-12-24T09:00:00Z"`, `"t\u0069me" : null`, 1)},
		"binary":            {body: data, header: binary},
		"batch":             {body: "[" + bare + "]"},
		"at the size limit": {body: full},
	} {
		t.Run(name, func(t *testing.T) {
			r := newReceiver(t, Config{})
			before := time.Now().UnixNano()
			require.Equal(t, http.StatusAccepted, r.post("/", c.body, c.header...).Code)
			after := time.Now().UnixNano()
			var e, want event.Event
			decoder := event.NewDecoder(event.Config{})
			stored := r.Stored()
			require.Len(t, stored, 1)
			require.NoError(t, decoder.Decode(stored[0].Header, stored[0].Data, &e))
			require.NoError(t, event.NewDecoder(event.Config{}).Decode(nil, []byte(customEvent), &want))
			want.Time = e.Time
			require.GreaterOrEqual(t, e.Time, before)
			require.LessOrEqual(t, e.Time, after)
			require.Equal(t, want, e)
		})
	}
}
