package collectors

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// moment returns the time that is the given number of seconds after noon on a fixed Sunday.
func moment(seconds float64) time.Time {
	return time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC).Add(time.Duration(seconds * float64(time.Second)))
}

var lastID int

// evOn returns a JSON event for bot "b" and chat "c" on the given channel. It is stored at
// moment(seconds) and has no event time. The last argument is JSON text with extra fields for the
// data object, such as `"user":"u"`.
func evOn(channel string, seconds float64, kind, more string) string {
	lastID++
	if more != "" {
		more = "," + more
	}
	return fmt.Sprintf(
		`{"specversion":"1.0","id":"%d","source":"s","type":"bot.%s","storedtime":"%s","data":{"bot":"b","channel":"%s","chat":"c"%s}}`,
		lastID, kind, moment(seconds).Format(time.RFC3339Nano), channel, more)
}

func ev(seconds float64, kind, more string) string { return evOn("web", seconds, kind, more) }

func userSays(seconds float64, user string) string {
	return ev(seconds, "message.user", `"user":"`+user+`"`)
}

// withTime adds the event time moment(seconds) to an event.
func withTime(seconds float64, line string) string {
	return `{"time":"` + moment(seconds).Format(time.RFC3339Nano) + `",` + line[1:]
}

// applyAndCompare applies events, checks the result against the reference implementation, and
// returns the series. If the set function is not nil, it is called first to change the default
// settings.
func applyAndCompare(t *testing.T, set func(*Config), events ...string) map[string]float64 {
	t.Helper()
	cfg := Defaults()
	if set != nil {
		set(&cfg)
	}
	ndjson := []byte(strings.Join(events, "\n"))
	f := newReplayer(cfg)
	f.applyAll(lines(ndjson))
	got := series(f.set, f.set.Clock())
	compare(t, reference.Compute(ndjson, optionsOf(cfg)), maps.Clone(got))
	return got
}

// nonZero lists the non-zero series of the given metrics. It omits histogram buckets and the labels
// bot="b" and channel="web".
func nonZero(got map[string]float64, metrics ...string) []string {
	found := []string{}
	for _, k := range slices.Sorted(maps.Keys(got)) {
		name, rest, _ := strings.Cut(k, "{")
		for _, suffix := range []string{"_sum", "_count"} {
			if base := strings.TrimSuffix(name, suffix); slices.Contains(metrics, base) {
				name = base
			}
		}
		if !slices.Contains(metrics, name) || got[k] == 0 {
			continue
		}
		short := strings.NewReplacer(`bot="b",`, "", `channel="web",`, "", `,channel="web"`, "", `channel="web"`, "").Replace(rest)
		shown := strings.TrimSuffix(k, rest) + short
		found = append(found, fmt.Sprintf("%s %v", strings.TrimSuffix(shown, "{}"), got[k]))
	}
	return found
}

// inChat replaces the default chat ID "c" in a JSON event with the given ID.
func inChat(chat, line string) string {
	return strings.Replace(line, `"chat":"c"`, `"chat":"`+chat+`"`, 1)
}

// assertSeries checks that got contains the wanted series, which use the format of nonZero. A
// wanted value of 0 also matches a missing series.
func assertSeries(t *testing.T, got map[string]float64, want []string) {
	t.Helper()
	shown := map[string]bool{}
	metrics := []string{}
	for k := range got {
		name, _, _ := strings.Cut(k, "{")
		metrics = append(metrics, name)
	}
	for _, line := range nonZero(got, metrics...) {
		shown[line] = true
	}
	for _, line := range want {
		series, isZero := strings.CutSuffix(line, " 0")
		if !isZero {
			assert.True(t, shown[line], "want %s", line)
			continue
		}
		for line := range shown {
			assert.False(t, strings.HasPrefix(line, series+" "), "%s, want 0", line)
		}
	}
}

func TestIdleChatsCloseAtTimeout(t *testing.T) {
	other := func(seconds float64) string {
		return `{"storedtime":"` + moment(seconds).Format(time.RFC3339Nano) + `"}`
	}
	closedWeb := []string{`bot_chats_ended_total{reason="idle"} 1`}
	closedWhatsapp := []string{`bot_chats_ended_total{channel="whatsapp",reason="idle"} 1`}
	tests := map[string]struct {
		lines []string
		want  []string
	}{
		"just before the timeout":                       {[]string{userSays(0, "u"), other(1799.999)}, []string{}},
		"at the timeout":                                {[]string{userSays(0, "u"), other(1800)}, closedWeb},
		"feedback is not activity":                      {[]string{userSays(0, "u"), ev(60, "feedback.given", `"message":"m","rating":"neutral"`), other(1800)}, closedWeb},
		"acceptance is activity":                        {[]string{userSays(0, "u"), ev(60, "handover.accepted", ""), other(1800)}, []string{}},
		"agent.finished is activity":                    {[]string{userSays(0, "u"), ev(60, "agent.finished", `"agent":{"id":"a"},"result":"success"`), other(1800)}, []string{}},
		"late event extends the chat":                   {[]string{userSays(0, "u"), withTime(-60, userSays(10, "u")), other(1809.999)}, []string{}},
		"timeout counts from the late event's arrival":  {[]string{userSays(0, "u"), withTime(-60, userSays(10, "u")), other(1810)}, closedWeb},
		"future event time extends the chat":            {[]string{withTime(60, userSays(0, "u")), other(1859.999)}, []string{}},
		"timeout counts from the future event time":     {[]string{withTime(60, userSays(0, "u")), other(1860)}, closedWeb},
		"late first event":                              {[]string{withTime(-7200, userSays(0, "u")), other(1799.999)}, []string{}},
		"burst with events one timeout apart":           {[]string{withTime(-7200, userSays(0, "u")), withTime(-5400, userSays(0, "u"))}, closedWeb},
		"burst with events within the timeout":          {[]string{withTime(-7200, userSays(0, "u")), withTime(-5400.001, userSays(0, "u"))}, []string{}},
		"much later CSAT rating closes the chat":        {[]string{withTime(-7200, userSays(0, "u")), withTime(0, ev(0, "csat.submitted", `"score":5`))}, closedWeb},
		"much later chat.ended closes the chat as idle": {[]string{withTime(-7200, userSays(0, "u")), withTime(0, ev(0, "chat.ended", ``))}, closedWeb},
		"custom closes nothing":                         {[]string{withTime(-7200, userSays(0, "u")), withTime(0, ev(0, "custom", `"event":"e"`))}, []string{}},
		"takeover request extends the timeout":          {[]string{userSays(0, "u"), ev(0, "handover.requested", ""), other(14399.999)}, []string{}},
		"takeover timeout ends after 4 h":               {[]string{userSays(0, "u"), ev(0, "handover.requested", ""), other(14400)}, closedWeb},
		"ticket does not extend the timeout":            {[]string{userSays(0, "u"), ev(0, "handover.requested", `"via":"ticket"`), other(1800)}, closedWeb},
		"late event without a successor":                {[]string{withTime(-7200, userSays(0, "u"))}, []string{}},
		"stream time does not go back":                  {[]string{other(1800), withTime(0, userSays(0, "u")), other(-100), other(3599)}, []string{}},
		"whatsapp after a day":                          {[]string{evOn("whatsapp", 0, "message.user", `"user":"u"`), other(86400)}, closedWhatsapp},
		"whatsapp is not extended by the bot":           {[]string{evOn("whatsapp", 0, "message.user", `"user":"u"`), evOn("whatsapp", 9, "message.bot", ""), other(86400)}, closedWhatsapp},
		"whatsapp is extended by requests":              {[]string{evOn("whatsapp", 0, "message.user", `"user":"u"`), evOn("whatsapp", 9, "handover.requested", ""), other(86400)}, []string{}},
		"whatsapp is extended by clicks":                {[]string{evOn("whatsapp", 0, "message.user", `"user":"u"`), evOn("whatsapp", 9, "element.clicked", `"element":"link"`), other(86400)}, []string{}},
		"the chat reopens":                              {[]string{userSays(0, "u"), userSays(1800, "u"), other(3600)}, []string{`bot_chats_ended_total{reason="idle"} 2`}},
		"starting again is activity":                    {[]string{userSays(0, "u"), ev(60, "chat.started", `"user":"v","device":"d"`), other(1800)}, []string{}},
		"rejected events advance stream time":           {[]string{userSays(0, "u"), ev(1800, "nonsense", "")}, closedWeb},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, test.want, nonZero(applyAndCompare(t, nil, test.lines...), "bot_chats_ended_total"))
		})
	}
}

func TestChatOutcomeIsClassified(t *testing.T) {
	start, end := ev(0, "chat.started", `"user":"u"`), ev(9, "chat.ended", "")
	bot, fallback, says := ev(2, "message.bot", ""), ev(3, "message.bot", `"fallback":true`), userSays(1, "u")
	again := userSays(4, "u")
	resolved := ev(9, "chat.ended", `"resolved":true`)
	tests := map[string]struct {
		lines []string
		want  string
	}{
		"ticket requested":                       {[]string{ev(1, "handover.requested", `"via":"ticket"`), resolved}, "escalated"},
		"human agent wrote":                      {[]string{says, ev(4, "message.operator", ""), resolved}, "escalated"},
		"human agent took over":                  {[]string{says, ev(4, "handover.accepted", ""), resolved}, "escalated"},
		"human agent wrote to a silent user":     {[]string{start, ev(4, "message.operator", ""), end}, "escalated"},
		"silent":                                 {[]string{start, fallback, end}, "unengaged"},
		"silent, resolved":                       {[]string{start, resolved}, "unengaged"},
		"resolved":                               {[]string{says, fallback, resolved}, "resolved"},
		"unanswered":                             {[]string{says, bot, again, end}, "abandoned"},
		"fallback, then an answer":               {[]string{says, fallback, again, bot, ev(9, "chat.ended", `"resolved":false`)}, "contained"},
		"fallback, then buttons":                 {[]string{says, fallback, bot, end}, "abandoned"},
		"buttons, then fallback":                 {[]string{says, bot, fallback, end}, "abandoned"},
		"click after a fallback":                 {[]string{says, fallback, ev(4, "element.clicked", `"element":"link"`), bot, end}, "contained"},
		"button message after a fallback":        {[]string{says, fallback, ev(4, "message.user", `"user":"u","input":"button"`), bot, end}, "contained"},
		"proactive message is not an answer":     {[]string{says, ev(4, "message.bot", `"proactive":true`), end}, "abandoned"},
		"proactive message is not a fallback":    {[]string{says, bot, ev(4, "message.bot", `"proactive":true,"fallback":true`), end}, "contained"},
		"proactive message does not end a reply": {[]string{says, fallback, ev(4, "message.bot", `"proactive":true`), bot, end}, "abandoned"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got := nonZero(applyAndCompare(t, nil, test.lines...), "bot_chats_outcome_total")
			assert.Equal(t, []string{`bot_chats_outcome_total{outcome="` + test.want + `"} 1`}, got)
		})
	}
}
