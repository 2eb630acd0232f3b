package check

import (
	"encoding/json/jsontext"
	"encoding/json/v2"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/input/eventfile"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// eventFilter selects the events that the check command reports. The zero value selects all events.
type eventFilter struct {
	bot, channel string
	span         timetext.TimeRange
	excluded     int // number of events that did not match
}

// matches reports whether a valid event is selected. The stored time is used if the event has no time, and is 0 if it is unknown.
func (f *eventFilter) matches(e *event.Event, stored int64) bool {
	if e.HasTime {
		stored = e.Time
	}
	return e.IsTick() || f.admit(differs(f.bot, e.Bot) || differs(f.channel, e.Channel) || f.isOutsideSpan(stored))
}

// mayMatch reports whether a rejected message is selected. It leaves a message out only if a readable value rules the message out.
func (f *eventFilter) mayMatch(m eventfile.Message) bool {
	if f.bot == "" && f.channel == "" && f.span == (timetext.TimeRange{}) {
		return true
	}
	type names struct {
		Bot     any `json:"bot"`
		Channel any `json:"channel"`
	}
	var loose struct {
		Time any            `json:"time"`
		Data jsontext.Value `json:"data"`
	}
	if !event.IsStructured(m.Header) {
		loose.Data = m.Payload
		for name, values := range m.Header {
			if strings.EqualFold(name, "ce-time") && len(values) > 0 {
				loose.Time = values[0]
			}
		}
	} else if json.Unmarshal(m.Payload, &loose) != nil {
		loose.Time = nil
		loose.Data = nil
	}
	var data names
	if json.Unmarshal(loose.Data, &data) != nil {
		data = names{}
	}
	text := func(v any) string {
		s, _ := v.(string)
		return strings.TrimSpace(s)
	}
	at := m.Stored
	if t, err := time.Parse(time.RFC3339, text(loose.Time)); err == nil && time.Unix(0, t.UnixNano()).Equal(t) {
		at = t.UnixNano()
	}
	// The decoder normalizes some names, so a name that differs only in case does not rule a message out.
	rulesOut := func(want string, have any) bool { return differs(strings.ToLower(want), strings.ToLower(text(have))) }
	return f.admit(rulesOut(f.bot, data.Bot) || rulesOut(f.channel, data.Channel) || f.isOutsideSpan(at))
}

func (f *eventFilter) admit(excluded bool) bool {
	if excluded {
		f.excluded++
	}
	return !excluded
}

func (f *eventFilter) isOutsideSpan(unixNano int64) bool {
	if unixNano == 0 {
		return false
	}
	at := time.Unix(0, unixNano)
	isTooLate := !f.span.To.IsZero() && !at.Before(f.span.To)
	return at.Before(f.span.From) || isTooLate
}

// differs reports whether both names are known and are not equal.
func differs(want, have string) bool { return want != "" && have != "" && want != have }
