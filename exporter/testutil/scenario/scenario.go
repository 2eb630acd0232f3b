// Package scenario parses a compact notation for test events, with one event per line:
//
//	09:00:05 shop web c1 message.user "user":"ada","topic":"returns"
//
// The columns are the time, bot, channel, chat (- for none), event type and optional JSON fields. Every event passes through the
// real decoder, so a scenario cannot contain an invalid event. Only tests import this package.
package scenario

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Event is an event and the time at which it was stored, in Unix nanoseconds.
type Event struct {
	Stored int64
	event.Event
}

// Start is midnight on the first day of every scenario, a Monday.
var Start = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

// Read parses a scenario into events. If a line's time is earlier than the previous line's, it
// falls on the next day. A time written as 09:00:05/08:59:00 gives the stored time and then the
// event time. A bot written as shop/v2 is the bot "shop" with the CloudEvents source /shop/v2. A
// line with only a time advances stream time without an event.
func Read(t testing.TB, text string) (list []Event) {
	t.Helper()
	decoder := event.NewDecoder(event.Config{})
	day := Start
	last := Start
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if line == "" {
			continue
		}
		columns := strings.SplitN(line, " ", 6)
		stored, happened, late := strings.Cut(columns[0], "/")
		if !late {
			happened = stored
		}
		clock := func(text string) time.Time {
			at, err := time.Parse(time.TimeOnly, text)
			require.NoError(t, err, line)
			return day.Add(at.Sub(time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC)))
		}
		at := clock(stored)
		if at.Before(last) {
			day = day.AddDate(0, 0, 1)
			at = at.AddDate(0, 0, 1)
		}
		last = at
		e := Event{Stored: at.UnixNano()}
		if len(columns) > 1 {
			bot, _, _ := strings.Cut(columns[1], "/")
			data := `"bot":"` + bot + `","channel":"` + columns[2] + `"`
			if columns[3] != "-" {
				data += `,"chat":"` + columns[3] + `"`
			}
			if len(columns) > 5 {
				data += "," + columns[5]
			}
			require.NoError(t, decoder.Decode(nil, []byte(`{"specversion":"1.0","id":"`+strconv.Itoa(len(list))+`","source":"/`+columns[1]+
				`","type":"bot.`+columns[4]+`","time":"`+clock(happened).Format(time.RFC3339Nano)+`","data":{`+data+`}}`), &e.Event), line)
		}
		list = append(list, e)
	}
	return list
}

// Apply parses a scenario and applies its events to set.
func Apply(t testing.TB, set *collectors.Set, text string) {
	t.Helper()
	events := Read(t, text)
	for i := range events {
		set.Apply(events[i].Stored, &events[i].Event, nil)
	}
}
