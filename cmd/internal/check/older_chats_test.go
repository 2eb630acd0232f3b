package check

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/check/explain"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// sampleEvent is one message of a sample. Its fields are a list such as "bot channel".
type sampleEvent struct {
	minute             int
	chat, kind, fields string
}

const allNames = "bot channel user"

// dialog returns a chat with two turns. The arguments are the fields of its first message and of the other messages.
func dialog(minute int, chat, first, others string) []sampleEvent {
	return []sampleEvent{
		{minute, chat, "message.user", first}, {minute, chat, "message.bot", others},
		{minute + 1, chat, "message.user", others}, {minute + 1, chat, "message.bot", others},
	}
}

func namelessChats(minute, n int) (events []sampleEvent) {
	for i := range n {
		events = append(events, dialog(minute, fmt.Sprint("nameless", i), "", "")...)
	}
	return events
}

// sampleWith returns a valid chat for every ten minutes of a period, merged with further events.
func sampleWith(minutes int, others string, further []sampleEvent) string {
	events := slices.Clone(further)
	for minute := 0; minute < minutes; minute += 10 {
		events = append(events, dialog(minute, fmt.Sprint("valid", minute), allNames, others)...)
	}
	slices.SortStableFunc(events, func(a, b sampleEvent) int { return cmp.Compare(a.minute, b.minute) })
	var lines strings.Builder
	for _, e := range events {
		fmt.Fprintf(&lines, `{"type":%q,"chat":%q,"time":%d`, e.kind, e.chat, 1773050400+60*e.minute)
		values := map[string]string{"bot": `"shop"`, "channel": `"web"`, "user": `"user of ` + e.chat + `"`, "score": "5"}
		for name := range strings.FieldsSeq(e.fields) {
			fmt.Fprintf(&lines, ",%q:%s", name, values[name])
		}
		lines.WriteString("}\n")
	}
	return lines.String()
}

// requireTotals checks the numbers of rejected and skipped events, and the exit code, for all formats and with and without --strict.
func requireTotals(t *testing.T, stdin, args string, rejected, skipped int) {
	t.Helper()
	want := fmt.Sprintf(", %d rejected, 0 hints", rejected)
	if skipped > 0 {
		want += fmt.Sprintf("; left out %d events? of unknown chats", skipped)
	}
	want += fmt.Sprintf("\nexit code %d, error: <nil>\n$", min(rejected, 1))
	require.Regexp(t, want, transcript(t, stdin, args, ""))
	require.Regexp(t, want, transcript(t, stdin, args+" --strict", ""))
	require.Regexp(t, fmt.Sprintf(`(?s)"ok": ?%t.*%s`, rejected == 0, want), transcript(t, stdin, args+" --format=json", ""))
}

func TestChatThatLacksItsBotOrChannelFailsInAnySample(t *testing.T) {
	for _, c := range []struct {
		name, first, others string
		rejected            int
	}{
		{"no channel in any message", "bot user", "bot user", 4},
		{"no bot in any message", "channel user", "channel user", 4},
		{"no user in any message", "bot channel", "bot channel", 0}, // an anonymous chat
		{"no channel in the first message", "bot user", "", 4},
		{"no bot in the first message", "channel user", "", 4},
		{"no user in the first message", "bot channel", "", 0},
	} {
		validOthers := allNames
		if c.others == "" {
			validOthers = ""
		}
		for name, s := range map[string]struct {
			minutes, start int
			program        string
		}{
			"long": {120, 90, "."}, "short": {10, 5, "."}, "at the start": {120, 0, "."}, "without times": {120, 90, "del(.time)"},
		} {
			t.Run(c.name+"/"+name, func(t *testing.T) {
				sample := sampleWith(s.minutes, validOthers, dialog(s.start, "bad", c.first, c.others))
				requireTotals(t, sample, "- --mapping.file="+testutil.TempFile(t, "m.jq", s.program), c.rejected, 0)
			})
		}
	}
}

func TestOnlyChatsThatCanBeOlderThanTheInputAreExcused(t *testing.T) {
	var long []sampleEvent
	for minute := 5; minute < 120; minute += 20 {
		long = append(long, sampleEvent{minute, "old", "message.user", ""})
	}
	for name, c := range map[string]struct {
		events            []sampleEvent
		rejected, skipped int
	}{
		"a chat at the start":           {dialog(0, "old", "", ""), 0, 4},
		"three chats at the timeout":    {namelessChats(30, 3), 0, 12},
		"two chats after the timeout":   {namelessChats(31, 2), 0, 8},
		"three chats after the timeout": {namelessChats(31, 3), 0, 12},
		"an old chat and a new chat":    {append(dialog(0, "old", "", ""), dialog(60, "bad", "bot user", "")...), 4, 4},
		"a long chat":                   {long, 0, 6},
		"a late survey":                 {[]sampleEvent{{90, "old", "csat.offered", ""}, {95, "old", "csat.submitted", "score"}}, 0, 2},
		"a survey with an old time":     {append(dialog(5, "old", "", ""), sampleEvent{-600, "older", "csat.submitted", "score"}), 0, 5},
		"a late reminder":               {[]sampleEvent{{90, "old", "message.bot", ""}}, 0, 1},
		"a campaign without a channel":  {[]sampleEvent{{90, "bad", "message.bot", "bot user"}}, 1, 0},
		"a late human agent":            {[]sampleEvent{{90, "old", "message.operator", ""}, {91, "old", "message.user", ""}}, 0, 2},
		"a user answers an early reply": {
			[]sampleEvent{{20, "old", "message.bot", ""}, {45, "old", "message.user", ""}}, 0, 2,
		},
		"a reply names the bot and the channel": {
			[]sampleEvent{{20, "old", "message.bot", "bot channel"}, {45, "old", "message.user", ""}}, 0, 0,
		},
		"users come back after a timeout": {
			append(namelessChats(80, 3), sampleEvent{90, "valid0", "message.user", ""}), 0, 12,
		},
		"users come back much sooner than the chats appear": {
			append(namelessChats(80, 3), sampleEvent{35, "valid0", "message.user", ""}), 0, 12,
		},
	} {
		t.Run(name, func(t *testing.T) {
			requireTotals(t, sampleWith(120, "", c.events), "- --mapping.file="+testutil.TempFile(t, "m.jq", "."), c.rejected, c.skipped)
		})
	}
}

func TestChatThatContinuesAtAHelpDeskIsExcusedOnlyIfItCanBeOlder(t *testing.T) {
	args := "- --mapping.file=" + testutil.TempFile(t, "m.jq", ".")
	atDesk := []sampleEvent{{2, "old", "message.user", ""}, {3, "old", "message.operator", ""}, {4, "old", "message.user", ""}}
	requireTotals(t, sampleWith(10, allNames, atDesk), args, 0, 3)
	requireTotals(t, sampleWith(10, allNames, append(dialog(0, "old", "", ""), atDesk...)), args, 7, 0)

	var withoutBot []sampleEvent
	for _, chat := range []string{"a", "b", "c"} {
		withoutBot = append(withoutBot, sampleEvent{40, chat, "message.user", ""}, sampleEvent{41, chat, "message.operator", ""})
	}
	requireTotals(t, sampleWith(60, allNames, withoutBot), args, 6, 0)
}

func TestLateChatsFailOnlyIfTheyAreManyAndOlderChatsAreForgotten(t *testing.T) {
	args := "- --mapping.file=" + testutil.TempFile(t, "m.jq", ".")
	defaults := collectors.Defaults()
	retention := int(defaults.Session.OriginRetention().Minutes())
	for name, c := range map[string]struct{ validMinutes, start, chats, rejected, skipped int }{
		"after the timeout":    {600, 40, 4, 0, 16},
		"at the retention":     {600, retention, 4, 0, 16},
		"after the retention":  {600, retention + 1, 4, 16, 0},
		"three of many chats":  {600, retention + 1, 3, 0, 12},
		"three of a few chats": {120, retention + 1, 3, 12, 0},
		"two of a few chats":   {120, retention + 1, 2, 0, 8},
	} {
		t.Run(name, func(t *testing.T) {
			requireTotals(t, sampleWith(c.validMinutes, "", namelessChats(c.start, c.chats)), args, c.rejected, c.skipped)
		})
	}
}

func TestUsersWhoComeBackEarlyInALongInputAreExcused(t *testing.T) {
	const month = 30 * 24 * 60
	events := append(namelessChats(60, 3), dialog(month, "last", allNames, "")...)
	requireTotals(t, sampleWith(120, "", events), "- --mapping.file="+testutil.TempFile(t, "m.jq", "."), 0, 12)
}

func TestLateChatsWithOneMessageFailIfTheyLackAFieldOfTheOthers(t *testing.T) {
	var events []sampleEvent
	for i, fields := range []string{allNames, allNames, allNames, "bot user", "bot user", "bot user"} {
		chat := fmt.Sprint("chat", i)
		events = append(events, sampleEvent{20 * i, chat, "message.user", fields}, sampleEvent{20 * i, chat, "message.bot", ""})
	}
	requireTotals(t, sampleWith(0, "", events), "- --mapping.file="+testutil.TempFile(t, "m.jq", "."), 6, 0)
}

func TestSampleInWhichNoNewChatHasContinuedExcusesOldChats(t *testing.T) {
	events := append(namelessChats(0, 3), sampleEvent{0, "new", "message.user", allNames})
	requireTotals(t, sampleWith(0, "", events), "- --mapping.file="+testutil.TempFile(t, "m.jq", "."), 0, 12)
}

func TestLateChatsCauseAWarningUnlessPausesExplainThem(t *testing.T) {
	const warning = "chats begin with a user message that has nothing to inherit from"
	args := "- --mapping.file=" + testutil.TempFile(t, "m.jq", ".")
	events := append(namelessChats(40, 3), sampleEvent{90, "valid0", "message.user", ""})
	require.NotContains(t, transcript(t, sampleWith(120, "", events), args, ""), warning)
	events = append(events, dialog(50, "one too many", "", "")...)
	require.Contains(t, transcript(t, sampleWith(120, "", events), args, ""), "4 "+warning)
	require.Contains(t, transcript(t, sampleWith(120, "", namelessChats(40, 3)), args, ""), "3 "+warning)
}

func TestEarlierMessagesOfAStreamTellOldChatsFromRejectedChats(t *testing.T) {
	flags := " --mapping.file=" + testutil.TempFile(t, "m.jq", ".")
	// The last four messages are the second turn of one chat, and the first turn of a valid chat.
	end := []sampleEvent{{22, "last", "message.user", allNames}, {22, "last", "message.bot", ""}}
	valid := serveTeamStream(t, sampleWith(10, "", append(dialog(20, "old", allNames, ""), end...)))
	requireTotals(t, "", valid+flags+" --last=4", 0, 2)
	requireTotals(t, "", valid+flags, 0, 0)

	invalid := serveTeamStream(t, sampleWith(10, "", append(dialog(20, "bad", "bot user", ""), end...)))
	requireTotals(t, "", invalid+flags+" --last=2", 0, 0)
	requireTotals(t, "", invalid+flags+" --last=4", 2, 0)
	requireTotals(t, "", invalid+flags, 4, 0)
}

// The messages are passed in directly, because a server would store them all at the current time.
func TestChatsThatAreLateOnlyAmongTheEarlierMessagesCauseOnlyAWarning(t *testing.T) {
	program, err := mapping.Parse(".")
	require.NoError(t, err)
	read := func(sample string) *checker {
		kpis := collectors.Defaults()
		c := &checker{out: io.Discard, kpis: kpis, trial: newMappingTrial(program, config.Defaults().Events), explainer: explain.New(kpis)}
		for line := range strings.Lines(sample) {
			c.checkForeign(position{}, &stream.Message{Data: []byte(line)})
		}
		return c
	}
	last := namelessChats(115, 3)
	c := read(sampleWith(0, "", last))
	c.longer = read(sampleWith(120, "", last))

	c.rejectPending()

	require.Zero(t, c.rejected)
	warnings := strings.Join(c.trial.unknown.warnings(true, c.handoverSample()), "\n")
	require.Contains(t, warnings, "3 chats begin with a user message that has nothing to inherit from")
}

func TestRequestsThatPrecedeTheirChatsAreCounted(t *testing.T) {
	var events []sampleEvent
	for n := range 30 {
		chat := fmt.Sprint("early", n)
		events = append(events, sampleEvent{n + 1, chat, "handover.requested", ""})
		events = append(events, dialog(n+1, chat, allNames, "")...)
		events = append(events, sampleEvent{n + 3, chat, "message.operator", ""})
	}
	input := sampleWith(40, "", events)
	args := "- --mapping.file=" + testutil.TempFile(t, "m.jq", ".")
	requireTotals(t, input, args, 0, 0)
	out := transcript(t, input, args, "")
	require.Contains(t, out, "30 handover requests (30 accepted)")
	require.NotContains(t, out, "Possible problem")
}

func TestWholeStreamExcusesNoEventThatTheExporterRejects(t *testing.T) {
	flags := " --mapping.file=" + testutil.TempFile(t, "m.jq", ".")
	events := append(dialog(1, "old", "", ""), sampleEvent{5, "of the help desk", "handover.requested", ""})
	source := serveTeamStream(t, sampleWith(10, allNames, nil)+sampleWith(10, "", events))
	requireTotals(t, "", source+flags, 4, 1)
	requireTotals(t, "", source+flags+" --last=3", 2, 1)

	nc, err := nats.Connect(source[strings.LastIndex(source, "=")+1:])
	require.NoError(t, err)
	defer nc.Close()
	js, err := nc.JetStream()
	require.NoError(t, err)
	require.NoError(t, js.PurgeStream("TEAM", &nats.StreamPurgeRequest{Sequence: 2}, nats.Context(t.Context())))
	require.Contains(t, transcript(t, "", source+flags+" --last=3", ""), "left out", "the chat can have begun in a deleted message")

	// Neither the help desk's request nor the first chat, whose other messages are complete, can be rejected.
	for args, want := range map[string]string{
		"":               ", 0 to 4 rejected, 0 hints; left out 5 events of unknown chats\nexit code 0",
		" --last=3":      ", 0 to 2 rejected, 0 hints; left out 3 events of unknown chats\nexit code 0",
		" --format=json": `"possibly_rejected": ?4\b`,
	} {
		require.Regexp(t, want, transcript(t, "", source+flags+args, ""))
	}
}

func TestEventsBeforeTheStartOfMostChatsAreRejected(t *testing.T) {
	var events []sampleEvent
	for n := range 5 {
		chat := fmt.Sprint("early", n)
		events = append(events, sampleEvent{n + 2, chat, "message.user", ""}, sampleEvent{n + 2, chat, "chat.started", allNames})
	}
	events = append(events, dialog(1, "old", "", "")...)
	requireTotals(t, sampleWith(10, "", events), "- --mapping.file="+testutil.TempFile(t, "m.jq", "."), 5, 4)
}
