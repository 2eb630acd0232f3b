package span

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"runtime"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// inBothEncodings decodes a span from protobuf and from JSON.
func inBothEncodings(t *testing.T, attrs attrMap, check func(t *testing.T, s *Span)) {
	t.Helper()
	request := spantest.Request(shop, chatCall(attrs))
	for name, body := range map[string][]byte{"protobuf": request, "JSON": spantest.AsJSON(t, request)} {
		t.Run(name, func(t *testing.T) {
			spans, err := ReadAll(body, name == "JSON")
			require.NoError(t, err)
			require.NotContains(t, string(Pack(spans)), "secret")
			check(t, repack(t, spans)[0])
		})
	}
}

func TestMessageSummaryDoesNotDependOnLength(t *testing.T) {
	const (
		user    = `{"role":"user","content":"secret"},`
		toolUse = `{"role":"assistant","tool_calls":[{"name":"übergabe"}]},{"role":"tool","content":%s}]`
	)
	text := `"` + strings.Repeat(`secret \"é\\\u00e9😀\n`, 10_000) + `"`
	rows := "[" + strings.Repeat(`{"id":1,"note":"secret"},`, 20_000) + "0]"
	flattened := attrMap{}
	for i := range 10 {
		flattened[fmt.Sprint("a.document.", i)] = strings.Repeat("secret", 10_000)
	}
	for name, c := range map[string]struct {
		messages string
		more     attrMap
		users    int
	}{
		"long system prompt": {`[{"role":"system","content":` + text + `},` + user + fmt.Sprintf(toolUse, "0"), nil, 1},
		"many messages":      {"[" + strings.Repeat(user, 20_000) + fmt.Sprintf(toolUse, "0"), nil, 20_000},
		"structured result":  {"[" + user + fmt.Sprintf(toolUse, rows), nil, 1},
		"indented":           {"[" + strings.Repeat(strings.Repeat(" ", 100)+user, 1000) + fmt.Sprintf(toolUse, "0"), nil, 1000},
		"request object":     {`{"system":` + text + `,"messages":[` + user + fmt.Sprintf(toolUse, "0") + "}", nil, 1},
		"after long fields":  {"[" + strings.Repeat(user, 100) + fmt.Sprintf(toolUse, "0"), flattened, 100},
	} {
		t.Run(name, func(t *testing.T) {
			inBothEncodings(t, spantest.Merged(c.more, attrMap{"gen_ai.input.messages": c.messages}), func(t *testing.T, s *Span) {
				t.Helper()
				require.Equal(t, RoleTool, s.LastRole())
				require.Equal(t, c.users, s.UserMessages())
				require.Equal(t, []string{"übergabe"}, s.toolNames(answeredToolsAttribute))
			})
		})
	}
}

func TestMembersAfterALongTextAreRead(t *testing.T) {
	long := strings.Repeat("secret ", 20_000)
	inBothEncodings(t, attrMap{
		"genkit:output":             `{"message":{"role":"model","content":[{"text":"` + long + `"},{"toolRequest":{"name":"a"}}]},"usage":{"inputTokens":7}}`,
		"llm.invocation_parameters": `{"tools":[` + strings.Repeat(`{"name":"secret"},`, 9000) + `0], "system":"` + long + `", "model":"m"}`,
		"metadata":                  `{"context":"` + long + `","conversation_id":"c"}`,
	}, func(t *testing.T, s *Span) {
		t.Helper()
		require.Equal(t, "7", s.attrs.text("genkit.usage.input"))
		require.Equal(t, []string{"a"}, s.toolNames(requestedToolsAttribute))
		require.Equal(t, "m", s.attrs.text("openinference.model"))
		require.Equal(t, "c", s.attrs.text(metadataConversation))
	})
}

func TestLongInvalidJSONKeepsTheRestOfItsSpan(t *testing.T) {
	inBothEncodings(t, attrMap{
		"gen_ai.input.messages": `[{"role":"user"},{"role":"assistant","content":"` + strings.Repeat("secret ", 20_000),
		"gen_ai.prompt":         "[INST] " + strings.Repeat("secret ", 20_000),
		"metadata":              `{"conversation_id":"c","context":"` + strings.Repeat("secret ", 20_000),
		"user.id":               "u",
	}, func(t *testing.T, s *Span) {
		t.Helper()
		require.Empty(t, s.LastRole())
		require.Equal(t, "c", s.attrs.text(metadataConversation))
		require.Equal(t, "u", s.attrs.text("user.id"))
	})
}

func TestRequestThatEndsWithinLongJSONIsRejected(t *testing.T) {
	messages := "[" + strings.Repeat(`{"role":"user"},`, 20_000) + "0]"
	request := spantest.Request(shop, chatCall(attrMap{"gen_ai.input.messages": messages}))
	for isJSON, body := range map[bool][]byte{false: request, true: spantest.AsJSON(t, request)} {
		_, err := ReadAll(body[:len(body)/2], isJSON)
		require.ErrorAs(t, err, new(MalformedError))
	}
}

func TestOutlineNeedsLittleMemory(t *testing.T) {
	const size = 4 << 20
	for name, c := range testutil.SampleMap(1, map[string]struct{ start, repeated, end string }{
		"text":       {`[{"content":"`, "x", `"}]`},
		"messages":   {`[`, `{"role":"user"},`, `0]`},
		"members":    {`{`, `"a":1,`, `"b":1}`},
		"role":       {`[{"role":[`, `1,`, `1]}]`},
		"whitespace": {`[`, " ", `]`},
		"number":     {`[`, "1", `]`},
	}) {
		in := strings.NewReader(c.start + strings.Repeat(c.repeated, size/len(c.repeated)) + c.end)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		short := outlineJSON(in, maxText)
		runtime.ReadMemStats(&after)
		require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(size/4), name)
		require.Less(t, len(short), maxText+100, name)
	}
}

// FuzzOutline checks that an outline has the same messages as its input, however that input arrives.
func FuzzOutline(f *testing.F) {
	for _, c := range messageFormats {
		f.Add(c.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if !mayBeJSON(text) || !json.Valid([]byte(text)) || len(text) > maxText {
			return
		}
		quoted, err := json.Marshal(text)
		require.NoError(t, err)
		truncator := newStringTruncator(iotest.OneByteReader(bytes.NewReader(quoted)), 1)
		defer truncator.release()
		truncator.outlines = true
		shortened, err := io.ReadAll(truncator)
		require.NoError(t, err)
		var short string
		require.NoError(t, json.Unmarshal(shortened, &short))

		want, got := scanMessages(text), scanMessages(short)
		require.Equal(t, want.lastRole, got.lastRole)
		require.Equal(t, want.userMessages, got.userMessages)
	})
}

func TestOutlineKeepsMembersAfterEscapesAndNestedValues(t *testing.T) {
	const members = `"a":"\",}\\","b":[{"c":1},2],"d":3}`
	require.Equal(t, `{"bot.messages":{},`+members, outlineJSON(strings.NewReader("{"+members), 100))
}
