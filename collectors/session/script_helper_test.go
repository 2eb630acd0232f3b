package session

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

var scriptEvents = map[string]event.Event{
	"open":         {Kind: event.ChatStarted, User: "ada"},
	"open-unnamed": {Kind: event.ChatStarted, Mapped: true},
	"ask-unnamed":  {Kind: event.MessageUser, Mapped: true},
	"log-in":       {Kind: event.ElementClicked, User: "ada", Mapped: true},
	"ask":          {Kind: event.MessageUser, User: "ada"},
	"bob-asks":     {Kind: event.MessageUser, User: "bob"},
	"ask-on-phone": {Kind: event.MessageUser, User: "ada", Device: "mobile", Browser: "safari"},
	"answer":       {Kind: event.MessageBot},
	"call":         {Kind: event.LLMCalled},
	"handover":     {Kind: event.HandoverRequested, User: "ada"},
	"ticket":       {Kind: event.HandoverRequested, User: "ada", Via: event.ViaTicket},
	"agent":        {Kind: event.MessageOperator},
	"end":          {Kind: event.ChatEnded},
	"resolve":      {Kind: event.ChatEnded, Resolved: true},
	"up":           {Kind: event.FeedbackGiven, Message: "1", Rating: event.Positive},
	"down":         {Kind: event.FeedbackGiven, Message: "1", Rating: event.Negative},
	"withdraw":     {Kind: event.FeedbackGiven, Message: "1", Rating: event.Withdrawn},
	"other-up":     {Kind: event.FeedbackGiven, Message: "2", Rating: event.Positive},
	"csat2":        {Kind: event.CSATSubmitted, Score: 2},
	"csat3":        {Kind: event.CSATSubmitted, Score: 3},
}

// scriptCase is a sequence of events, and what a test expects to see in their facts. The script starts on 2 March 2026 at 09:00 UTC.
// Each word is a pause such as 5m, the ID of the chat for the following events such as B:, or a key of scriptEvents. An event gets a
// segment with a suffix such as /acme, and an earlier time with a suffix such as ~5m.
type scriptCase struct{ script, want string }

// checkScripts runs each case twice, the second time with a restart in each pause.
func checkScripts(t *testing.T, cfg Config, describe func(*Fact) []string, cases map[string]scriptCase) {
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			for _, restarts := range []bool{false, true} {
				require.Equal(t, c.want, strings.Join(runScript(t, cfg, c.script, restarts, describe), ", "), "restarts=%t", restarts)
			}
		})
	}
}

func runScript(t *testing.T, cfg Config, script string, restarts bool, describe func(*Fact) []string) (seen []string) {
	l := contactLog{state: New(cfg, metric.NewPairs(10, 10))}
	at := minuteAt(0)
	l.state.Advance(at)
	l.state.Apply(&event.Event{Kind: event.LLMCalled, Bot: "bank", Channel: "app"}, at) // so that the script's events have pair 1
	chat := "A:"
	for word := range strings.FieldsSeq(script) {
		pause, err := time.ParseDuration(word)
		switch {
		case err == nil:
			at += int64(pause)
			if f := l.state.Advance(at); f != nil {
				seen = append(seen, describe(f)...)
			}
			if restarts {
				l.restart(t, "")
			}
		case strings.HasSuffix(word, ":"):
			chat = word
		default:
			word, age, isLate := strings.Cut(word, "~")
			name, segment, _ := strings.Cut(word, "/")
			e, ok := scriptEvents[name]
			require.True(t, ok, "unknown event %s", name)
			e.Bot = "shop"
			e.Channel = "kiosk"
			e.Chat = chat
			e.Segment = segment
			if isLate {
				delay, err := time.ParseDuration(age)
				require.NoError(t, err)
				e.Time = at - int64(delay)
				e.HasTime = true
			}
			seen = append(seen, describe(l.state.Apply(&e, at))...)
		}
	}
	return seen
}
