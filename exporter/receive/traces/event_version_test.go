package traces

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// During an upgrade, two receivers can publish the same span's event, one with the version and one
// without. Both events must have the same message ID.
func TestVersionIsCarriedWithoutChangingTheEventsIdentity(t *testing.T) {
	translate := func(resource attrMap) (versions map[event.Kind]string, ids []string) {
		versions = map[event.Kind]string{}
		translator := Translator{Emit: func(_ *Step, e *event.Event, _ []byte) {
			versions[e.Kind], ids = e.Version, append(ids, e.MessageID())
		}}
		turn := testSpan{"s/1", 0, 9, attrMap{
			"gen_ai.operation.name": "chat", "gen_ai.conversation.id": "c",
			"event": attrMap{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 1},
		}}
		chats := turns.NewAssembler()
		chats.Add(repack(t, (&pipeline{}).spans(resource, turn)), span.Path{}, 0)
		translator.TranslateCompleted(chats.Complete(int64(2*turns.GracePeriod), turns.HandoverToolMatcher(nil)), &Memory{})
		return versions, ids
	}
	versions, ids := translate(attrMap{"service.name": "shop", "service.version": "1.4.0"})
	require.Equal(t, map[event.Kind]string{
		event.MessageUser: "1.4.0", event.LLMCalled: "1.4.0", event.MessageBot: "1.4.0", event.EvaluationGiven: "1.4.0",
	}, versions)
	_, idsWithout := translate(attrMap{"service.name": "shop"})
	require.Equal(t, idsWithout, ids)
}

func TestEvaluatorsVersionIsNotTheBotsVersion(t *testing.T) {
	var r pipeline
	r.send(attrMap{"service.name": "shop", "service.version": "9"},
		testSpan{"s/1", 0, 9, attrMap{"gen_ai.operation.name": "chat"}},
		testSpan{"s/2", 0, 9, attrMap{"gen_ai.evaluation.name": "tone", "gen_ai.evaluation.score.value": 1}})
	require.Contains(t, string(r.payloads[0]), `"botversion":"9"`)
	require.NotContains(t, string(r.payloads[1]), "botversion")
}
