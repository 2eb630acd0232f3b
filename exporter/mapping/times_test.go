package mapping

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// decoderIn returns a Decoder for messages that are lists of times.
func decoderIn(t *testing.T, zone string) *Decoder {
	t.Helper()
	location, err := time.LoadLocation(zone)
	require.NoError(t, err)
	return NewDecoder(parseProgram(t, `.[] | `+chat+`{type: "message.user", time: .}`), event.Config{Zone: location})
}

// utcTimes returns the times of a message's events, separated by spaces.
func utcTimes(t *testing.T, d *Decoder, m *stream.Message) string {
	t.Helper()
	var text string
	for _, r := range d.Decode(m) {
		require.Nil(t, r.Reject)
		text += time.Unix(0, r.Event.Time).UTC().Format(" 15:04:05.9")
	}
	return text[1:]
}

func TestStoredTimeDecidesTheZoneOfATimeWithoutOne(t *testing.T) {
	const newYork, berlin, noon = "America/New_York", "Europe/Berlin", "2026-12-21 12:00:00"
	for name, c := range map[string]struct{ zone, stored, times, want string }{
		"local in the west":    {newYork, noon, `"2026-12-21 06:59:58.5"`, "11:59:58.5"},
		"UTC in the west":      {newYork, noon, `"2026-12-21 11:59:58"`, "11:59:58"},
		"local in the east":    {berlin, noon, `"2026-12-21T12:59:58"`, "11:59:58"},
		"UTC in the east":      {berlin, noon, `"2026-12-21T11:59:58"`, "11:59:58"},
		"half an hour's zone":  {"Asia/Kolkata", noon, `"2026-12-21 17:29:58"`, "11:59:58"},
		"summer":               {berlin, "2026-07-01 12:00:00", `"2026-07-01 13:59:58"`, "11:59:58"},
		"fast clock":           {newYork, noon, `"2026-12-21 07:20:00"`, "12:20:00"},
		"UTC and hours late":   {newYork, noon, `"2026-12-21 08:00:00"`, "08:00:00"},
		"local and hours late": {"Asia/Tokyo", noon, `"2026-12-21 14:00:00"`, "05:00:00"},
		"given zones": {
			newYork, noon, `"2026-12-21T07:00:00Z", "2026-12-21 07:00:00 UTC", "2026-12-21T07:00:00+00:00", 1797836400, "2026-12-21 07:00:00"`,
			"07:00:00 07:00:00 07:00:00 07:00:00 12:00:00",
		},
		"the zone's abbreviation":  {"Asia/Kolkata", noon, `"2026-12-21 17:30:00 IST"`, "12:00:00"},
		"long transcript in UTC":   {newYork, noon, `"2026-12-21 06:00:00", "2026-12-21 11:50:00"`, "06:00:00 11:50:00"},
		"long local transcript":    {berlin, noon, `"2026-12-21 10:00:00", "2026-12-21 12:50:00"`, "09:00:00 11:50:00"},
		"newest turn first":        {berlin, noon, `"2026-12-21 12:50:00", "2026-12-21 10:00:00"`, "11:50:00 09:00:00"},
		"repeated hour, first":     {newYork, "2026-11-01 05:30:01", `"2026-11-01 01:30:00"`, "05:30:00"},
		"repeated hour, second":    {newYork, "2026-11-01 06:30:01", `"2026-11-01 01:30:00"`, "06:30:00"},
		"repeated hour, east":      {berlin, "2026-10-25 01:30:01", `"2026-10-25 02:30:00"`, "01:30:00"},
		"UTC in the repeated hour": {berlin, "2026-10-25 02:30:01", `"2026-10-25 02:30:00"`, "02:30:00"},
		"UTC in the skipped hour":  {berlin, "2026-03-29 02:30:01", `"2026-03-29 02:30:00"`, "02:30:00"},
	} {
		t.Run(name, func(t *testing.T) {
			stored, err := time.Parse(time.DateTime, c.stored)
			require.NoError(t, err)
			d := decoderIn(t, c.zone)
			assert.Equal(t, c.want, utcTimes(t, d, &stream.Message{Time: stored.UnixNano(), Data: []byte("[" + c.times + "]")}))
			assert.Empty(t, d.ZoneWarnings())
		})
	}
}

func TestWithoutAStoredTimeUTCIsAssumedAndReportedIfTheZoneDiffers(t *testing.T) {
	for _, c := range []struct {
		zone, time string
		warnings   int
	}{
		{"Europe/Berlin", "2026-12-21 09:00", 1},
		{"Europe/Berlin", "2026-12-21 09:00Z", 0},
		{"Europe/London", "2026-12-21 09:00", 0},
		{"UTC", "2026-12-21 09:00", 0},
	} {
		t.Run(c.zone+" "+c.time, func(t *testing.T) {
			d := decoderIn(t, c.zone)
			assert.Equal(t, "09:00:00", utcTimes(t, d, &stream.Message{Data: []byte(`["` + c.time + `"]`)}))
			assert.Len(t, d.ZoneWarnings(), c.warnings)
		})
	}
}

func TestLateMessagesFollowTheZoneOfPromptMessages(t *testing.T) {
	const berlin, newYork = "Europe/Berlin", "America/New_York"
	type message struct {
		kind        string // a transcript has two messages of an agent
		isUTC       bool
		minutesLate time.Duration
	}
	local, utc := message{kind: "message.user"}, message{kind: "message.user", isUTC: true}
	desk := message{kind: "handover.accepted", isUTC: true}
	for name, c := range map[string]struct {
		zone     string
		messages []message
	}{
		"transcript after the zone's offset": {berlin, []message{local, {"transcript", false, 60}, {"transcript", false, 300}}},
		"first transcript":                   {berlin, []message{{"transcript", false, 32}}},
		"hourly export":                      {berlin, []message{local, {"handover.accepted", false, 10}, {"handover.accepted", false, 60}}},
		"backlog":                            {berlin, []message{local, {"handover.accepted", false, 70}, {"handover.accepted", false, 60}}},
		"late UTC in the east":               {berlin, []message{utc, {"transcript", true, 60}, {"message.user", true, 200}}},
		"late UTC in the west":               {newYork, []message{utc, {"transcript", true, 300}, {"message.user", true, 400}}},
		"late local times in the west":       {newYork, []message{local, {"transcript", false, 300}}},
		"a help desk in UTC is late once":    {berlin, []message{local, local, local, desk, desk, {desk.kind, true, 10}, desk, local}},
		"two prompt services":                {berlin, []message{local, local, local, utc, local, utc}},
	} {
		t.Run(name, func(t *testing.T) {
			zone, err := time.LoadLocation(c.zone)
			require.NoError(t, err)
			d := NewDecoder(parseProgram(t, `.[] | `+chat+`{type, time}`), event.Config{Zone: zone})
			set := collectors.New(collectors.Defaults())
			stored := time.Date(2026, 12, 21, 12, 0, 0, 0, time.UTC)
			for i, m := range c.messages {
				happened := stored.Add(-m.minutesLate * time.Minute)
				written := happened.In(zone)
				if m.isUTC {
					written = happened
				}
				data := fmt.Sprintf(`{"type": %q, "time": %q}`, m.kind, written.Format(time.DateTime))
				if m.kind == "transcript" {
					data = strings.ReplaceAll(data+","+data, "transcript", "message.operator")
				}
				for _, r := range d.Decode(&stream.Message{Time: stored.UnixNano(), Data: []byte("[" + data + "]")}) {
					set.Apply(stored.UnixNano(), &r.Event, r.Reject)
					assert.Equal(t, happened, time.Unix(0, r.Event.Time).UTC(), "message %d", i)
				}
				set = set.Reconfigure(collectors.Defaults()) // saves and loads the state
			}
		})
	}
}
