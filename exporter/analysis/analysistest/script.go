package analysistest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// Script builds a file of events for a command.
type Script struct {
	strings.Builder
	chats int
	// Attributes holds further CloudEvents attributes for the method Event, each followed by a comma.
	Attributes string
	// IsSorted makes the method Event add a stored time, which spares the commands from sorting the file.
	IsSorted bool
}

// ScriptStart is the start of the first day of the scripts.
var ScriptStart = time.Date(2025, 12, 1, 0, 0, 0, 0, time.UTC)

// Add writes a chat whose events are one second apart. A step is an event type without its prefix, "fallback", or "invalid".
func (s *Script) Add(at time.Time, bot string, steps ...string) {
	s.chats++
	for i, step := range steps {
		stamp, fields := at.Add(time.Duration(i)*time.Second).Format(time.RFC3339), ""
		switch step {
		case "fallback":
			step, fields = "message.bot", `,"fallback":true`
		case "invalid":
			step, stamp = "handover.requested", strings.Replace(stamp, "T", " at ", 1)
		}
		fmt.Fprintf(s, `{"specversion":"1.0","id":"%d-%d","source":"/b","type":"bot.%s","time":%q,`+
			`"data":{"bot":%q,"channel":"web","chat":"c%[1]d","user":"u%[1]d"%[6]s}}`+"\n", s.chats, i, step, stamp, bot, fields)
	}
}

// Event writes an event of a chat on the bot "shop". The fields start with a comma.
func (s *Script) Event(at time.Time, chat, user, kind, fields string) {
	s.chats++
	stamp := at.Format(time.RFC3339)
	stored := ""
	if s.IsSorted {
		stored = `,"storedtime":"` + stamp + `"`
	}
	fmt.Fprintf(s, `{"specversion":"1.0","id":"%d","source":"/b","type":"bot.%s","time":%q,%s`+
		`"data":{"bot":"shop","channel":"web","chat":%q,"user":%q%s}%s}`+"\n",
		s.chats, kind, stamp, s.Attributes, chat, user, fields, stored)
}

// TenantScript returns two days of chats of n tenants with different failure rates. From 12:00 on the second day, most chats of
// "tenant 7" have the given fault. Only chat.ended names the segment, and it arrives after the short idle timeout of the commands.
func TenantScript(n int, fault string) *Script {
	s, rng := &Script{IsSorted: true}, rand.New(rand.NewPCG(1, 2))
	const total = 4000
	for i := range total {
		at, id, tenant := ScriptStart.Add(48*time.Hour/total*time.Duration(i)), fmt.Sprint("c", i), rng.IntN(n)
		fails := func(kind string) bool {
			return rng.Float64() < 0.04+0.02*float64(tenant%8) || kind == fault && tenant == 7 && i >= total*3/4 && rng.Float64() < 0.8
		}
		s.Event(at, id, id, "message.user", "")
		s.Event(at, id, id, "tool.called", `,"tool":"crm"`+map[bool]string{true: `,"error":"503"`}[fails("tool")])
		if !fails("silence") {
			s.Event(at.Add(time.Second), id, id, "message.bot", "")
		}
		if fails("handover") {
			s.Event(at.Add(2*time.Second), id, id, "handover.requested", `,"via":"takeover"`)
		}
		s.Event(at.Add(20*time.Minute), id, id, "chat.ended", fmt.Sprintf(`,"segment":"tenant %d"`, tenant))
	}
	lines := slices.Collect(strings.Lines(s.String()))
	storedTime := func(line string) string { return line[strings.LastIndexByte(line, ','):] }
	slices.SortStableFunc(lines, func(a, b string) int { return strings.Compare(storedTime(a), storedTime(b)) })
	s.Reset()
	s.WriteString(strings.Join(lines, ""))
	return s
}
