package span

import "github.com/bot-exporter/bot-exporter/collectors/event"

// haystack covers Haystack's built-in tracing: github.com/deepset-ai/haystack. LLM calls are
// reported by the instrumentation of the model's SDK instead.
var haystack = convention{
	attribute: "haystack.component.type",
	names:     map[Field][]string{Tool: {"haystack.tool.name"}},
}

func detectHaystack(s *Step) {
	name := s.attrs.text("haystack.component.name")
	switch {
	case s.attrs.text("haystack.tool.name") != "":
		s.activity = toolCall("tool")
	case s.attrs.text("haystack.component.type") == "Agent" && name != "":
		s.activity = agentRun(event.KindAgent)
		s.defaultName = name
	}
}
