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

// moment is a stored time: so many seconds after a Sunday noon.
func moment(seconds float64) time.Time {
	return time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC).Add(time.Duration(seconds * float64(time.Second)))
}

var lastID int

// on writes an event of bot b, chat c and a channel, stored after so many seconds and without a time of its own.
// More is members of data.
func on(channel string, seconds float64, kind, more string) string {
	lastID++
	if more != "" {
		more = "," + more
	}
	return fmt.Sprintf(
		`{"specversion":"1.0","id":"%d","source":"s","type":"bot.%s","storedtime":"%s","data":{"bot":"b","channel":"%s","chat":"c"%s}}`,
		lastID, kind, moment(seconds).Format(time.RFC3339Nano), channel, more)
}

func ev(seconds float64, kind, more string) string { return on("web", seconds, kind, more) }

func userSays(seconds float64, user string) string {
	return ev(seconds, "message.user", `"user":"`+user+`"`)
}

// withTime gives an event a time of its own.
func withTime(seconds float64, line string) string {
	return `{"time":"` + moment(seconds).Format(time.RFC3339Nano) + `",` + line[1:]
}

// foldLines folds events, and compares with the reference on the way. Nil settings are the defaults.
func foldLines(t *testing.T, set func(*Config), events ...string) map[string]float64 {
	t.Helper()
	cfg := Defaults()
	if set != nil {
		set(&cfg)
	}
	ndjson := []byte(strings.Join(events, "\n"))
	f := newFolder(cfg)
	f.foldAll(lines(ndjson))
	got := series(f.set, f.set.Clock())
	compare(t, reference.Fold(ndjson, optionsOf(cfg)), maps.Clone(got))
	return got
}

// nonZero lists what is not zero of the metrics named, buckets of histograms apart, leaving out bot="b" and channel="web".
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

// in moves an event to another chat.
func in(chat, line string) string {
	return strings.Replace(line, `"chat":"c"`, `"chat":"`+chat+`"`, 1)
}

func storedAgain(line string, old, now time.Time) string {
	return strings.Replace(line, `"storedtime":"`+old.Format(time.RFC3339Nano), `"storedtime":"`+now.Format(time.RFC3339Nano), 1)
}

// assertSeries compares series, written as nonZero writes them.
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

func TestIdleClosing(t *testing.T) {
	other := func(seconds float64) string {
		return `{"storedtime":"` + moment(seconds).Format(time.RFC3339Nano) + `"}`
	}
	closedWeb := []string{`bot_chats_ended_total{reason="idle"} 1`}
	closedWhatsapp := []string{`bot_chats_ended_total{channel="whatsapp",reason="idle"} 1`}
	tests := map[string]struct {
		lines []string
		want  []string
	}{
		"a moment before":            {[]string{userSays(0, "u"), other(1799.999)}, []string{}},
		"at the timeout":             {[]string{userSays(0, "u"), other(1800)}, closedWeb},
		"feedback is no activity":    {[]string{userSays(0, "u"), ev(60, "feedback.given", `"message":"m","rating":"neutral"`), other(1800)}, closedWeb},
		"acceptance is activity":     {[]string{userSays(0, "u"), ev(60, "handover.accepted", ""), other(1800)}, []string{}},
		"a run's end is activity":    {[]string{userSays(0, "u"), ev(60, "agent.finished", `"agent":{"id":"a"},"result":"success"`), other(1800)}, []string{}},
		"a late one arrived":         {[]string{userSays(0, "u"), withTime(-60, userSays(10, "u")), other(1809.999)}, []string{}},
		"timeout after it arrived":   {[]string{userSays(0, "u"), withTime(-60, userSays(10, "u")), other(1810)}, closedWeb},
		"an early one":               {[]string{withTime(60, userSays(0, "u")), other(1859.999)}, []string{}},
		"timeout after its time":     {[]string{withTime(60, userSays(0, "u")), other(1860)}, closedWeb},
		"late":                       {[]string{withTime(-7200, userSays(0, "u")), other(1799.999)}, []string{}},
		"a session apart in a burst": {[]string{withTime(-7200, userSays(0, "u")), withTime(-5400, userSays(0, "u"))}, closedWeb},
		"the same session":           {[]string{withTime(-7200, userSays(0, "u")), withTime(-5400.001, userSays(0, "u"))}, []string{}},
		"a vote of later":            {[]string{withTime(-7200, userSays(0, "u")), withTime(0, ev(0, "csat.submitted", `"score":5`))}, closedWeb},
		"an end of later":            {[]string{withTime(-7200, userSays(0, "u")), withTime(0, ev(0, "chat.ended", ``))}, closedWeb},
		"custom closes nothing":      {[]string{withTime(-7200, userSays(0, "u")), withTime(0, ev(0, "custom", `"event":"e"`))}, []string{}},
		"4 h for a takeover":         {[]string{userSays(0, "u"), ev(0, "handover.requested", ""), other(14399.999)}, []string{}},
		"and no more":                {[]string{userSays(0, "u"), ev(0, "handover.requested", ""), other(14400)}, closedWeb},
		"none for a ticket":          {[]string{userSays(0, "u"), ev(0, "handover.requested", `"via":"ticket"`), other(1800)}, closedWeb},
		"late, but none came since":  {[]string{withTime(-7200, userSays(0, "u"))}, []string{}},
		"clock does not go back":     {[]string{other(1800), withTime(0, userSays(0, "u")), other(-100), other(3599)}, []string{}},
		"whatsapp after a day":       {[]string{on("whatsapp", 0, "message.user", `"user":"u"`), other(86400)}, closedWhatsapp},
		"whatsapp not by the bot":    {[]string{on("whatsapp", 0, "message.user", `"user":"u"`), on("whatsapp", 9, "message.bot", ""), other(86400)}, closedWhatsapp},
		"whatsapp by requests":       {[]string{on("whatsapp", 0, "message.user", `"user":"u"`), on("whatsapp", 9, "handover.requested", ""), other(86400)}, []string{}},
		"whatsapp by clicks":         {[]string{on("whatsapp", 0, "message.user", `"user":"u"`), on("whatsapp", 9, "element.clicked", `"element":"link"`), other(86400)}, []string{}},
		"the chat reopens":           {[]string{userSays(0, "u"), userSays(1800, "u"), other(3600)}, []string{`bot_chats_ended_total{reason="idle"} 2`}},
		"starting again is activity": {[]string{userSays(0, "u"), ev(60, "chat.started", `"user":"v","device":"d"`), other(1800)}, []string{}},
		"rejected events move clock": {[]string{userSays(0, "u"), ev(1800, "nonsense", "")}, closedWeb},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			assert.Equal(t, test.want, nonZero(foldLines(t, nil, test.lines...), "bot_chats_ended_total"))
		})
	}
}

func TestOutcomes(t *testing.T) {
	start, end := ev(0, "chat.started", `"user":"u"`), ev(9, "chat.ended", "")
	bot, fallback, says := ev(2, "message.bot", ""), ev(3, "message.bot", `"fallback":true`), userSays(1, "u")
	again := userSays(4, "u")
	resolved := ev(9, "chat.ended", `"resolved":true`)
	tests := map[string]struct {
		lines []string
		want  string
	}{
		"asked":                     {[]string{ev(1, "handover.requested", `"via":"ticket"`), resolved}, "escalated"},
		"operator wrote":            {[]string{says, ev(4, "message.operator", ""), resolved}, "escalated"},
		"operator took over":        {[]string{says, ev(4, "handover.accepted", ""), resolved}, "escalated"},
		"operator wrote to nobody":  {[]string{start, ev(4, "message.operator", ""), end}, "escalated"},
		"silent":                    {[]string{start, fallback, end}, "unengaged"},
		"silent, resolved":          {[]string{start, resolved}, "unengaged"},
		"resolved":                  {[]string{says, fallback, resolved}, "resolved"},
		"unanswered":                {[]string{says, bot, again, end}, "abandoned"},
		"fallback, then an answer":  {[]string{says, fallback, again, bot, ev(9, "chat.ended", `"resolved":false`)}, "contained"},
		"fallback, then buttons":    {[]string{says, fallback, bot, end}, "abandoned"},
		"buttons, then fallback":    {[]string{says, bot, fallback, end}, "abandoned"},
		"a click between":           {[]string{says, fallback, ev(4, "element.clicked", `"element":"link"`), bot, end}, "contained"},
		"an echo between":           {[]string{says, fallback, ev(4, "message.user", `"user":"u","input":"button"`), bot, end}, "contained"},
		"proactive answers nothing": {[]string{says, ev(4, "message.bot", `"proactive":true`), end}, "abandoned"},
		"proactive is no fallback":  {[]string{says, bot, ev(4, "message.bot", `"proactive":true,"fallback":true`), end}, "contained"},
		"proactive ends no run":     {[]string{says, fallback, ev(4, "message.bot", `"proactive":true`), bot, end}, "abandoned"},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			got := nonZero(foldLines(t, nil, test.lines...), "bot_chats_outcome_total")
			assert.Equal(t, []string{`bot_chats_outcome_total{outcome="` + test.want + `"} 1`}, got)
		})
	}
}
