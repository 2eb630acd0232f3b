package rows

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestJSONInAMessageCellIsUnpacked(t *testing.T) {
	for name, c := range map[string]struct{ cell, want string }{
		"text":           {`{"type":"human","content":"q"}`, "c¦¦human¦q"},
		"data":           {`{"type":"ai","data":{"content":"a"}}`, "c¦¦ai¦"},
		"plain text":     {`hello`, "c¦hello¦¦"},
		"no author":      {`{"content":"q"}`, `c¦{"content":"q"}¦¦`},
		"no content":     {`{"type":"human"}`, `c¦{"type":"human"}¦¦`},
		"truncated JSON": {`{"type":"human","content":"q"`, `c¦{"type":"human","content":"q"¦¦`},
	} {
		t.Run(name, func(t *testing.T) {
			text := "chat,Message,time\nc,\"" + strings.ReplaceAll(c.cell, `"`, `""`) + "\",2026-01-05 09:00\n"
			require.Equal(t, []string{c.want}, mustRead(t, text, "chat", "Message", "Message.type", "Message.content").rows)
		})
	}
}

func TestTranscriptCellsGiveOneRowPerMessage(t *testing.T) {
	const text = `ChatTranscript,chat,time
Bot says: Hi;User says: a; b; Agent says: c;,x,2026-01-05 09:00
empty,y,2026-01-05 10:00
Copilot says: Hi,z,2026-01-05 11:00
`
	all := mustRead(t, text, "chat", "ChatTranscript", "position", "role", "text")
	require.Equal(t, []string{"x¦¦1¦Bot¦Hi", "x¦¦2¦User¦a; b", "x¦¦3¦Agent¦c", "y¦empty¦¦¦", "z¦¦1¦Copilot¦Hi"}, all.rows)
	require.Equal(t, []int{2, 2, 2, 3, 4}, all.lines)
}

func TestCellsAreNotUnpackedBesideAnAuthorOrAnAnswer(t *testing.T) {
	for _, column := range []string{"role", "answer"} {
		all := mustRead(t, "time,transcript,"+column+"\n2026-01-05 09:00,User says: q,x\n")
		require.Equal(t, []string{"2026-01-05 09:00¦User says: q¦x"}, all.rows, column)
	}
}
