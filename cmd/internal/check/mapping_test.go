package check

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
)

func TestOutputForAMapping(t *testing.T) {
	program := filepath.Join(t.TempDir(), "support.jq")
	require.NoError(t, os.WriteFile(program, []byte(`{bot: "shop", channel: "web", chat: .c, user: .c, time: .t}
		+ if   .e == "turn"   then {type: "message.user"}, {type: "message.bot", fallbak: true}
		  elif .e == "survey" then {type: "csat.submitted", score: .stars}
		  elif .e == "close"  then {type: "chat.endd"}
		  elif .e == "typing" then empty
		  else error("unknown event \(.e)") end`), 0o600))
	stored := time.Date(2026, 3, 9, 10, 0, 0, 0, time.UTC)
	var messages []embedded.Message
	var file string
	for _, m := range [][2]string{
		{"turn", `,"t":"2026-03-09 12:00:00"`}, {"typing", ""}, {"survey", `,"t":"2026-03-09 11:59:58","stars":"5"`},
		{"survey", `,"t":"soon","stars":"good"`}, {"close", ""}, {"new", ""}, {"turn", `,"t":`},
	} {
		data := fmt.Sprintf(`{"e":%q,"c":9007199254740993,"text":"secret"%s}`, m[0], m[1])
		messages = append(messages, embedded.Message{Subject: "support." + m[0], Stored: stored, Data: []byte(data)})
		file += data + "\n"
	}
	server := natstest.Embedded(t)
	require.NoError(t, server.Restore(t.Context(), jetstream.StreamConfig{Name: "SUPPORT", Subjects: []string{"support.>"}}, slices.Values(messages)))

	var out strings.Builder
	show := func(title, stdin, flags, pattern string) {
		fmt.Fprintf(&out, "== %s\n%s", title, transcript(t, stdin, flags+" --mapping.file="+program, pattern))
	}
	onStream := "--nats --nats.stream=SUPPORT --nats.url=" + server.URL()
	show("a stream", "", onStream, "")
	show("one subject in JSON", "", onStream+" --nats.subjects=support.turn --format=json", `"(messages|events|subject|failed|ignored|chat)"|ahead`)
	show("only ignored messages", "", onStream+" --nats.subjects=support.typing", "")
	show("a file", file, "-", `^(line|The mapping|   )`)
	show("a batch that the program does not split", `[{"e":"turn"}] [{"e":"turn"}]`, "-", "")
	show("a chat log", "timestamp,question,answer\n2026-03-09T10:00:00Z,hi,hello\n", "-", "mapping")
	show("retries without IDs", strings.Repeat(`{"e":"survey","stars":1,"c":1,"t":1773050400}`+"\n", 3), "-", "repetition")
	show("a repeated mistake", strings.Repeat(`{"e":"survey","stars":1,"c":{"id":1}}`+"\n", 5), "-", "object")
	fmt.Fprintf(&out, "== no mapping\n%s", transcript(t, "", onStream, ""))
	require.NoError(t, os.WriteFile(program, []byte(`$header["X-Type"] | split(".")`), 0o600))
	show("a header in uppercase, in a plain file", "{}", "-", "null|empty")
	require.NotContains(t, out.String(), "secret")
	golden.File(t, "testdata/mapping.txt", out.String())
}
