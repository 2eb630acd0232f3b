package traces

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// wrote returns the attributes of a successful LLM call.
func wrote(model string, tokens int) attrMap {
	return attrMap{"gen_ai.request.model": model, "gen_ai.usage.output_tokens": tokens}
}

// refused returns the attributes of a failed LLM call.
func refused(model string) attrMap {
	return attrMap{"gen_ai.request.model": model, "error": "RateLimitError"}
}

func TestFailedSideWorkKeepsTheReply(t *testing.T) {
	chain := attrMap{"openinference.span.kind": "CHAIN", "went well": true}
	title := chain.With("name", "generate_title")
	oneMessage := []any{"gen_ai.input.messages", `[{"role":"user"}]`}
	twoMessages := []any{"gen_ai.input.messages", `[{"role":"user"},{"role":"assistant"},{"role":"user"}]`}
	for name, c := range map[string]struct {
		turn, first, step, second attrMap // the step encloses the second call
		answered                  bool
	}{
		"named title":                   {chain, wrote("m", 3), title, refused("m"), true},
		"named title in an own span":    {nil, wrote("m", 3), attrMap{"name": "TitleAgent"}, refused("m"), true},
		"after a named reply":           {chain, wrote("m", 20).With("name", "answer"), chain, refused("m"), true},
		"smaller model":                 {chain, wrote("m", 10), chain, refused("m-mini"), true},
		"the step fails too":            {chain, wrote("m", 10), attrMap{"error": "Boom"}, refused("m-mini"), true},
		"other model after a paragraph": {chain, wrote("m", 50), chain, refused("n"), true},
		"less history":                  {chain, wrote("m", 50).With(twoMessages...), chain, refused("m").With(oneMessage...), true},
		"streamed reply in an own span": {nil, wrote("m", 20).With("answer began", 5), nil, refused("m-mini"), true},
		"paragraph in an own span":      {nil, wrote("m", 90), nil, refused("m-mini"), true},
		"marked as background":          {nil, wrote("m", 3), attrMap{"bot.chats": "false"}, refused("m"), true},

		"reply and title fail":          {chain, refused("m"), title, refused("m-mini"), false},
		"only background work succeeds": {nil, refused("m"), attrMap{"bot.chats": "false"}, wrote("m", 20), false},
		"the turn fails":                {attrMap{"error": "Boom"}, wrote("m", 90), title, refused("m-mini"), false},
		"reply after a verdict":         {chain, wrote("m", 9), chain, refused("m-mini"), false},
		"reply after reasoning":         {chain, wrote("m", 90).With("gen_ai.usage.reasoning.output_tokens", 88), chain, refused("n"), false},
		"reply after routing":           {chain, wrote("m", 49), chain, refused("n"), false},
		"reply after a plan":            {chain, wrote("m", 90), chain, refused("m"), false},
		"reply after a title":           {chain, wrote("m", 90).With("name", "title"), chain, refused("m-mini"), false},
		"reply from a larger model":     {chain, wrote("m-mini", 90), chain, refused("gemini"), false},
		"reply after a tool request":    {chain, wrote("m", 90).With("finish_reason", "tool_calls"), chain, refused("m-mini"), false},
		"reply with more history":       {chain, wrote("m", 90), chain, refused("m-mini").With(twoMessages...), false},
		"reply breaks off":              {chain, wrote("m", 90), chain, refused("m-mini").With("answer began", 5), false},
		"named reply after a plan":      {chain, wrote("m", 90), chain.With("name", "generate_response"), refused("m-mini"), false},
		"reply from a search":           {chain, wrote("m", 3), chain.With("name", "search_by_title"), refused("m"), false},
		"reply about titles":            {chain, wrote("m", 3), chain.With("name", "title_insurance"), refused("m"), false},
		"no sign of a delivery":         {nil, wrote("m", 49), nil, refused("m-mini"), false},
	} {
		t.Run(name, func(t *testing.T) {
			got := outcomesInChat(t, ownSpan(3000, c.turn), llmSpan("sdk/2<1", 10, 2000, c.first),
				testSpan{"app/3<1", 2010, 2900, c.step}, llmSpan("sdk/4<3", 2020, 2800, c.second))
			require.Equal(t, c.answered, strings.HasSuffix(got, ", answered"), got)
			require.Contains(t, got, "call RateLimitError")
		})
	}
}

func TestResponseTimeLastsUntilTheReplyEnds(t *testing.T) {
	chat := attrMap{"gen_ai.conversation.id": "c"}
	text := wrote("m", 20)
	stream := text.With("answer began", 5)
	background := attrMap{"bot.chats": "false"}
	agent := testSpan{"sdk/5<1", 490, 9000, attrMap{"gen_ai.operation.name": "invoke_agent", "gen_ai.agent.name": "a"}}
	early := func(attrs attrMap) testSpan { return llmSpan("sdk/2<1", 10, 501, attrs) }
	late := func(attrs attrMap) testSpan { return llmSpan("sdk/3<1", 510, 9000, attrs) }
	afterward := llmSpan("sdk/4<1", 9010, 9900, text)
	for name, c := range map[string]struct {
		requestEnd uint64 // 0 if there is no span for the request
		spans      []testSpan
		want       time.Duration // in milliseconds; the turn's span takes 500
	}{
		"returned stream":             {9005, []testSpan{late(text)}, 9000},
		"no request span":             {0, []testSpan{late(text)}, 9000},
		"request span ends early too": {505, []testSpan{late(stream)}, 9000},
		"agent without call spans":    {9005, []testSpan{agent}, 9000},
		"tool loop":                   {9005, []testSpan{agent, llmSpan("sdk/6<5", 510, 900, stream.With("finish_reason", "tool_calls")), llmSpan("sdk/7<5", 4000, 9000)}, 9000},
		"verdict before the stream":   {9005, []testSpan{early(wrote("m", 2)), late(text)}, 9000},
		"plan before the stream":      {9005, []testSpan{early(text), late(stream)}, 9000},
		"title after the response":    {9005, []testSpan{late(text), afterward}, 9000},
		"title after the stream":      {9905, []testSpan{late(stream), afterward}, 9000},

		"title after a reply":         {9005, []testSpan{early(text), late(text)}, 500},
		"title after a brief reply":   {0, []testSpan{early(wrote("m", 2)), late(text)}, 500},
		"title after a canned reply":  {505, []testSpan{late(text)}, 500},
		"job after a canned reply":    {0, []testSpan{afterward}, 500},
		"named title":                 {9005, []testSpan{late(text.With("name", "title"))}, 500},
		"background inside the turn":  {9005, []testSpan{late(background)}, 500},
		"background beside the turn":  {9005, []testSpan{early(text), {"app/3<0", 510, 900, background}, llmSpan("sdk/4<3", 520, 890, chat, refused("m"))}, 500},
		"background in another trace": {0, []testSpan{early(text), llmSpan("sdk/4", 5000, 6000, chat, background, attrMap{"trace": 2})}, 500},
	} {
		t.Run(name, func(t *testing.T) {
			spans := []testSpan{ownSpan(500)}
			if c.requestEnd != 0 {
				spans = []testSpan{{"http/0", 0, c.requestEnd, attrMap{"server": true, "http.method": "POST"}}, {"app/1<0", 0, 500, chat}}
			}
			assembler := turns.NewAssembler()
			assembler.Add(repack(t, (&pipeline{}).spans(shop, append(spans, c.spans...)...)), span.Path{}, 0)
			exchanges := assembler.Complete(int64(turns.GracePeriod), turns.HandoverToolMatcher(nil)).Exchanges
			require.Len(t, exchanges, 1)
			require.True(t, exchanges[0].Answered)
			require.Equal(t, c.want*time.Millisecond, time.Duration(exchanges[0].AnsweredAt-exchanges[0].AskedAt))
		})
	}
}
