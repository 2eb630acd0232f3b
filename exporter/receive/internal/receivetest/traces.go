package receivetest

import (
	"fmt"
	"strings"
	"time"
)

// EventsPerTurn is the number of events that the receiver derives from a TurnTrace.
const EventsPerTurn = 6

// TurnTrace is a trace of a service that asks for chats: an agent uses a tool for a user, and answers.
func TurnTrace(service string) string {
	text := func(name, value string) string {
		return fmt.Sprintf(`{"key": %q, "value": {"stringValue": %q}}`, name, value)
	}
	span := func(id, parent string, attributes ...string) string {
		return fmt.Sprintf(`{"traceId": "%032x", "spanId": "000000000000000%s", "parentSpanId": %q, "name": "x", "startTimeUnixNano": "%d", "endTimeUnixNano": "%d", "attributes": [%s]}`,
			len(service), id, parent, time.Now().Add(-time.Second).UnixNano(), time.Now().UnixNano(), strings.Join(attributes, ","))
	}
	return `{"resourceSpans": [{"resource": {"attributes": [` + text("service.name", service) + `, {"key": "bot.chats", "value": {"boolValue": true}}]}, "scopeSpans": [{"spans": [` +
		span("1", "", text("gen_ai.operation.name", "invoke_agent"), text("gen_ai.agent.name", "clerk"), text("gen_ai.conversation.id", "c-1"), text("user.id", "u-1")) + "," +
		span("2", "0000000000000001", text("gen_ai.operation.name", "execute_tool"), text("gen_ai.tool.name", "transfer_to_human")) + `]}]}]}`
}
