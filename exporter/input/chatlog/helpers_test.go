package chatlog

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
)

// parseFlags converts flags such as "column chat=id" and "role agent=bot" into options.
func parseFlags(t testing.TB, flags []string) (o Options) {
	t.Helper()
	for _, flag := range flags {
		name, value, _ := strings.Cut(flag, " ")
		if err := map[string]func(string) error{"column": o.SetColumn, "role": o.SetRole}[name](value); err != nil {
			t.Fatal(err)
		}
	}
	return o
}

func mustRead(t testing.TB, in io.Reader, o Options) *Log {
	t.Helper()
	log, err := Read(t.Context(), in, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = log.Close() })
	return log
}

// eventsOf returns the events of a log, after checking that they are sorted, have unique IDs and survive encoding and decoding.
func eventsOf(t testing.TB, log *Log) (events []event.Event) {
	t.Helper()
	decoder, ids := event.NewDecoder(event.Config{TypePrefix: "bot."}), map[string]bool{}
	err := log.Each(func(_ int, e *event.Event) error {
		var decoded event.Event
		err := decoder.Decode(nil, e.AppendJSON(nil, "bot."), &decoded)
		decoded.AwaitsOperator = e.AwaitsOperator // not part of the schema
		decoded.Untimed = e.Untimed
		switch {
		case err != nil:
			return fmt.Errorf("the event %+v is invalid: %w", e, err)
		case decoded != *e:
			return fmt.Errorf("the event changes when it is encoded and decoded:\n%s", cmp.Diff(*e, decoded))
		case ids[e.ID]:
			return fmt.Errorf("the event ID %s is not unique", e.ID)
		case len(events) > 0 && e.Time < events[len(events)-1].Time:
			return fmt.Errorf("event %s is earlier than the previous event", e.ID)
		}
		events, ids[e.ID] = append(events, *e), true
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if len(events) != log.Len() {
		t.Fatalf("Len() = %d, but there are %d events", log.Len(), len(events))
	}
	return events
}

// transcript describes the events with one line per chat. A line has the bot, channel and chat, and then each event with the seconds
// since the first event of the chat.
func transcript(events []event.Event) string {
	var order []string
	lines, starts := map[string]string{}, map[string]int64{}
	for _, e := range events {
		chat := e.Bot + "/" + e.Channel + "/" + e.Chat
		if lines[chat] == "" {
			order, lines[chat], starts[chat] = append(order, chat), strings.TrimPrefix(chat, "bot/web/")+":", e.Time
		}
		word := e.Kind.Sender().String()
		switch {
		case e.Kind == event.MessageUser && e.Input != event.InputText:
			word = fmt.Sprintf("user(%s,%s)", e.User, e.Input)
		case e.Kind == event.MessageUser:
			word = fmt.Sprintf("user(%s)", e.User)
		case e.Fallback:
			word = "fallback"
		case e.Kind == event.HandoverRequested:
			word = "handover"
		case e.Kind == event.FeedbackGiven:
			word = e.Rating.String()
		case e.Kind == event.CSATSubmitted:
			word = fmt.Sprintf("csat(%d/%d)", e.Score, e.Scale)
		}
		if e.Topic != "" {
			word += "#" + e.Topic
		}
		lines[chat] += fmt.Sprintf(" %s@%g", word, time.Duration(e.Time-starts[chat]).Seconds())
	}
	var b strings.Builder
	for _, chat := range order {
		b.WriteString(lines[chat] + "\n")
	}
	return b.String()
}

// metricsOf counts the events, closes every chat, and returns the metrics in the text format.
func metricsOf(t testing.TB, events []event.Event) string {
	t.Helper()
	set := collectors.New(collectors.Defaults())
	for i := range events {
		set.Apply(events[i].Time, &events[i], nil)
	}
	for range 2 {
		set.Apply(set.Clock()+int64(23*time.Hour), &event.Event{}, nil)
	}
	var b strings.Builder
	if err := expose.NewSnapshot(set, set.Clock()).Render(&b, expose.Options{Format: expose.Formats()[0]}); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// timedRows returns rows with the columns time and role. The arguments alternate between seconds since 10:00 and roles.
func timedRows(cells ...any) string {
	var rows strings.Builder
	for i := 0; i < len(cells); i += 2 {
		fmt.Fprintf(&rows, "%d,%s\n", 1740823200+cells[i].(int), cells[i+1])
	}
	return rows.String()
}

// withChatIDs builds a table in which each result of timedRows is a chat.
func withChatIDs(chats []string) string {
	var table strings.Builder
	table.WriteString("chat,time,role\n")
	for i, chat := range chats {
		for row := range strings.Lines(chat) {
			fmt.Fprintf(&table, "c%d,%s", i, row)
		}
	}
	return table.String()
}
