package emptypanels

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/scenario"
)

// Sending an event must remove its kind and the fields that it sets from Tracker.Missing. The unset
// fields of a kind must be listed only after an event of that kind has been seen.
func TestEventsRemoveTheNeedsTheyMeet(t *testing.T) {
	s := New()
	missing := func(kind string) string {
		var list []string
		for _, n := range s.Missing() {
			require.NotEmpty(t, n.Dashboards)
			if n.Kind == kind {
				list = append(list, strings.Trim(n.Field+"|"+n.Alternative, "|"))
			}
		}
		return strings.Join(list, " ")
	}
	has := func(kind string) bool {
		for _, n := range s.Missing() {
			if n.Kind == kind {
				return true
			}
		}
		return false
	}
	for _, c := range []struct{ event, any, bot, clicked string }{
		{`message.operator`, "device|user_agent browser|user_agent topic segment", "", ""},
		{`message.bot "proactive":true`, "device|user_agent browser|user_agent topic segment", "fallback reviewable", ""},
		{`message.bot "fallback":false,"topic":"returns","segment":"free"`, "device|user_agent browser|user_agent", "fallback reviewable", ""},
		{`element.clicked "element":"link","title":"Yes","device":"tv","user":"u"`, "browser|user_agent", "fallback reviewable", "target destination"},
		{`message.bot "fallback":true,"reviewable":true,"user_agent":"Firefox"`, "", "", "target destination"},
	} {
		for _, e := range scenario.Read(t, "08:00:00 shop web c "+c.event) {
			s.Add(&e.Event)
		}
		require.Equal(t, c.any, missing(""), c.event)
		require.Equal(t, c.bot, missing("message.bot"), c.event)
		require.Equal(t, c.clicked, missing("element.clicked"), c.event)
	}
	require.False(t, has("message.bot"))
	require.False(t, has("message.operator"))
	require.True(t, has("message.user"))
}

func TestFieldThatIsSentWithItsDefaultValueIsNotMissing(t *testing.T) {
	for payload, want := range map[string]bool{
		`{"data": {"agent": {"id": "a", "kind": "agent"}}}`: false,
		`{"agent": {"id": "a", "kind": "agent"}}`:           false,
		`{"data": {"agent": {"id": "a", "kind": null}}}`:    true,
		`{"data": {"agent": {"id": "kind"}}}`:               true,
	} {
		s, e := New(), &event.Event{Kind: event.AgentTriggered}
		s.Add(e)
		s.AddExplicitDefaults(e, []byte(payload))
		missing := slices.ContainsFunc(s.Missing(), func(n Need) bool { return n.Kind == "agent.triggered" && n.Field == "agent.kind" })
		require.Equal(t, want, missing, payload)
	}
}

func TestTracesProvideOnlyTheFieldsThatHaveADefault(t *testing.T) {
	tracker := New()
	isMissing := func(field string) bool {
		return slices.ContainsFunc(tracker.Missing(), func(n Need) bool { return n.Field == field })
	}
	reply := &event.Event{Kind: event.MessageBot, Source: mistakes.TraceSourcePrefix + "shop"}
	agent := &event.Event{Kind: event.AgentTriggered, Source: reply.Source}
	tracker.Add(reply)
	tracker.Add(agent)
	tracker.AddExplicitDefaults(reply, nil)
	tracker.AddExplicitDefaults(&event.Event{Kind: event.AgentTriggered}, []byte(`{"agent":{"kind":""}}`))
	require.True(t, isMissing("fallback"))
	require.True(t, isMissing("agent.kind"))
	tracker.AddExplicitDefaults(agent, nil)
	require.False(t, isMissing("agent.kind"))
}

func TestMessageOfAHumanAgentReplacesAcceptances(t *testing.T) {
	for kind, want := range map[event.Kind]bool{event.HandoverRequested: true, event.HandoverAccepted: false, event.MessageOperator: false} {
		s := New()
		s.Add(&event.Event{Kind: kind})
		require.Equal(t, want, slices.ContainsFunc(s.Missing(), func(n Need) bool { return n.Kind == "handover.accepted" }), kind)
	}
}

func TestTickMeetsNoNeed(t *testing.T) {
	s := New()
	s.Add(&event.Event{})
	require.Equal(t, New().Missing(), s.Missing())
}
