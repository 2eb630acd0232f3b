package span

import (
	"fmt"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
)

func TestSizeIsCloseToTheHeapUsage(t *testing.T) {
	copies := 2000
	if testing.Short() {
		copies = 500
	}
	long := strings.Repeat("x", 5000)
	list := func(name, item string) string {
		return fmt.Sprintf(`%q: [%s%s]`, name, strings.Repeat(item+",", 7), item)
	}
	for name, c := range map[string]struct{ resource, fields string }{
		"plain span":     {fields: `"name": "GET /"`},
		"LLM call":       {fields: spantest.JSONAttributes("gen_ai.operation.name", "chat", "gen_ai.request.model", "gpt-5", "session.id", "c")},
		"long name":      {fields: `"name": "` + long + `", ` + spantest.JSONAttributes("openinference.span.kind", "TOOL")},
		"long key":       {fields: spantest.JSONAttributes(long+".evaluation.name", "tone")},
		"events":         {fields: list("events", "{"+spantest.JSONAttributes("evaluation.name", "tone", "evaluation.label", long[:300])+"}")},
		"links":          {fields: list("links", `{"traceId": "0af7651916cd43dd8448eb211c80319c", "spanId": "0000000000000002"}`)},
		"large resource": {resource: spantest.JSONAttributes("host.name", long), fields: `"name": "GET /"`},
	} {
		t.Run(name, func(t *testing.T) {
			spans, err := ReadAll(spantest.JSONRequest(c.resource, "scope", c.fields), true)
			require.NoError(t, err)
			packed, kept := Pack(spans), make([]*Span, copies)
			before, estimate := spantest.LiveHeap(), int64(0)
			for i := range kept {
				spans, err = Unpack(packed)
				require.NoError(t, err)
				kept[i] = spans[0]
				estimate += kept[i].Size()
			}
			require.InEpsilon(t, spantest.LiveHeap()-before, estimate, 0.2)
			runtime.KeepAlive(kept)
		})
	}
}

func TestSizeIncludesOnlyTheNamesThatAreNotShared(t *testing.T) {
	sizeOf := func(name string) int {
		sel := attributeSelector{Decoder: &Decoder{}}
		var a attribute
		require.True(t, sel.selectName(&a, []byte(name)).keep, name)
		return attributes{a}.size()
	}
	const ownName = "judge.evaluation.name"
	require.Equal(t, allocated(len(ownName)), sizeOf(ownName)-sizeOf("gen_ai.request.model"))
}
