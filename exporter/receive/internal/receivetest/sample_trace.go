package receivetest

import (
	"fmt"
	"strings"
	"time"
)

// EventsPerTurn is the number of events that the receiver derives from a TurnTrace.
const EventsPerTurn = 6

// TurnTrace returns an OTLP/JSON request with one conversation turn, in which an agent calls a
// handover tool and replies to the user. The service opts in to chats. The trace ID is derived from
// the length of the service name.
func TurnTrace(service string) string {
	text := func(name, value string) string {
		return fmt.Sprintf(`{"key": %q, "value": {"stringValue": %q}}`, name, value)
	}
	span := func(id, parent string, attributes ...string) string {
		return fmt.Sprintf(`{"traceId": "%032x", "spanId": "000000000000000%s", "parentSpanId": %q, "name": "x", `+
			`"startTimeUnixNano": "%d", "endTimeUnixNano": "%d", "attributes": [%s]}`,
			len(service), id, parent, time.Now().Add(-time.Second).UnixNano(), time.Now().UnixNano(), strings.Join(attributes, ","))
	}
	agent := span("1", "", text("gen_ai.operation.name", "invoke_agent"), text("gen_ai.agent.name", "clerk"),
		text("gen_ai.conversation.id", "c-1"), text("user.id", "u-1"))
	tool := span("2", "0000000000000001", text("gen_ai.operation.name", "execute_tool"), text("gen_ai.tool.name", "transfer_to_human"))
	return `{"resourceSpans": [{"resource": {"attributes": [` + text("service.name", service) +
		`, {"key": "bot.chats", "value": {"boolValue": true}}]}, "scopeSpans": [{"spans": [` + agent + "," + tool + `]}]}]}`
}
