package span

// springAI covers the attributes that Spring AI adds to the GenAI conventions:
// github.com/spring-projects/spring-ai. Its LLM calls need only the GenAI conventions.
var springAI = convention{
	attribute:  "spring.ai.kind",
	activities: map[string]activity{"tool_call": toolCall("tool")},
	names: map[Field][]string{
		Chat: {"spring.ai.chat.client.conversation.id"},
		Tool: {"spring.ai.tool.definition.name"},
	},
}

// springBoot is the instrumentation scope of Spring AI's spans.
const springBoot = "org.springframework.boot"

// IsFromSpringAI reports whether the span has the instrumentation scope of Spring AI.
func (s *Span) IsFromSpringAI() bool { return s.scope == springBoot }
