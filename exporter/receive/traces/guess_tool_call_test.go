package traces

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
)

func TestSpanNamedAfterItsToolIsAToolCall(t *testing.T) {
	for name, want := range map[string]int{
		"search": 1, "Tool: search": 1, "tools/call search": 1, "acme.tool.search": 1, "search.run": 1, "Running tool 'search'": 1,
		"acme.hook": 0, "acme.tool.execution": 0, "approve search": 0, "hook.search": 0, "search result": 0, "Tool: research": 0,
		"Tool: search for Ann": 0, "toolcall function mcp search": 1, "use search": 1, "calling search": 1,
		"execute executing execution search": 1, "invoke invocation search": 1,
	} {
		t.Run(name, func(t *testing.T) {
			var r pipeline
			spans := r.spans(shop, testSpan{"s/1", 0, 9, attrMap{"name": name, "tool.name": "search"}})
			r.translator().Translate(repack(t, spans), &r.memory, dedup.AlreadyStored)
			require.Len(t, r.events, want)
			require.Equal(t, want, strings.Count(strings.Join(r.events, " "), " tool=search "))
		})
	}
}

func TestNestedSpansNamedAfterOneToolAreOneCall(t *testing.T) {
	named := attrMap{"name": "Tool: search", "tool.name": "search"}
	marked := attrMap{"gen_ai.operation.name": "execute_tool", "gen_ai.tool.name": "search"}
	for _, pair := range [][2]attrMap{{named, named}, {named, marked}, {marked, named}} {
		var r pipeline
		r.send(shop, testSpan{"s/1", 0, 9, pair[0]}, testSpan{"s/2<1", 1, 8, pair[1]}, testSpan{"s/3<2", 2, 7, chats})
		require.Len(t, r.events, 2, "one tool call and the LLM call within it")
	}
}
