package event

import "slices"

// Kind identifies what an event reports, such as chat.started. It is the CloudEvents type without
// the "bot." prefix.
type Kind uint8

// Event kinds. Add new kinds at the end, because checkpoints store the numeric values.
const (
	None Kind = iota // not an event but a tick, which only advances the exporter's clock
	ChatStarted
	ChatEnded
	MessageUser
	MessageBot
	MessageOperator
	HandoverRequested
	HandoverAccepted
	FeedbackGiven
	CSATOffered
	CSATSubmitted
	ElementClicked
	AgentTriggered
	Custom
	AgentFinished
	LLMCalled
	ToolCalled
	GuardrailChecked
	EvaluationGiven
)

// Role is a set of flags that describe how an event kind affects the event's chat and user.
type Role uint8

// Roles that an event kind can have.
const (
	UserActs      Role = 1 << iota // the event is a user action, so the chat counts as started
	OpensChat                      // the event opens the chat if it is not already open
	KeepsChatOpen                  // the event keeps the chat open, unless the channel counts only user activity
	SeesUser                       // the event counts its user as active in the user metrics
	Standalone                     // the event affects neither chats nor users, and needs no chat ID

	opens  = OpensChat | KeepsChatOpen
	byUser = UserActs | SeesUser | opens
)

// kinds holds the name, roles and description of each kind. The fields of each kind are defined in
// fields.go.
var kinds = [...]struct {
	name  string
	roles Role
	doc   string // description for generated docs: one sentence without the final period
}{
	None:              {},
	ChatStarted:       {"chat.started", byUser, "A user opened a chat; a second window is a second chat id"},
	ChatEnded:         {"chat.ended", 0, "The chat was closed explicitly"},
	MessageUser:       {"message.user", byUser, "A message from the user to the bot"},
	MessageBot:        {"message.bot", opens, "A message from the bot to the user"},
	MessageOperator:   {"message.operator", opens, "A message from an operator, a human agent, to the user"},
	HandoverRequested: {"handover.requested", byUser, "The user asks for a human"},
	HandoverAccepted:  {"handover.accepted", KeepsChatOpen, "An operator took over the chat"},
	FeedbackGiven:     {"feedback.given", SeesUser, "A rating of one response of the bot"},
	CSATOffered:       {"csat.offered", 0, "The satisfaction survey was shown"},
	CSATSubmitted:     {"csat.submitted", SeesUser, "The user's answer to the satisfaction survey"},
	ElementClicked: {"element.clicked", byUser, "A click on a link or a quick reply, which needs a message.user as well; operator marks " +
		"the button that asks for a human"},
	AgentTriggered:   {"agent.triggered", opens, "An AI agent or a workflow ran"},
	Custom:           {"custom", Standalone, "A business event that the bot's author defined"},
	AgentFinished:    {"agent.finished", KeepsChatOpen, "The run of an AI agent or a workflow ended"},
	LLMCalled:        {"llm.called", Standalone, "A language model was called"},
	ToolCalled:       {"tool.called", Standalone, "An agent used a tool, an API or a knowledge base"},
	GuardrailChecked: {"guardrail.checked", Standalone, "A safety check looked at what the user or the model said"},
	EvaluationGiven:  {"evaluation.given", Standalone, "A grader, a reviewer or a check judged a chat or an answer"},
}

// numKinds is the number of kinds, including None.
const numKinds = len(kinds)

func (k Kind) String() string {
	if int(k) >= numKinds {
		return ""
	}
	return kinds[k].name
}

// Has reports whether k has any of the roles in r.
func (k Kind) Has(r Role) bool { return int(k) < numKinds && kinds[k].roles&r != 0 }

// Sender returns the sender of messages of kind k, or 0 if k is not a message.
func (k Kind) Sender() Sender {
	switch k {
	case MessageUser:
		return SenderUser
	case MessageBot:
		return SenderBot
	case MessageOperator:
		return SenderOperator
	}
	return 0
}

// Sender identifies the party that sent a message.
type Sender uint8

// Senders of messages.
const (
	SenderUser Sender = iota + 1
	SenderBot
	SenderOperator
)

var senders = []string{"user", "bot", "operator"}

func (s Sender) String() string { return enumName(senders, uint8(s)) }

// Doc returns a one-sentence description of k without the final period. It is empty for None.
func (k Kind) Doc() string {
	if int(k) >= numKinds {
		return ""
	}
	return kinds[k].doc
}

// Kinds returns all event kinds except None, in numeric order.
func Kinds() []Kind {
	all := make([]Kind, numKinds-1)
	for i := range all {
		all[i] = Kind(i + 1)
	}
	return all
}

// KindsWithRole returns the kinds that have any of the roles in r.
func KindsWithRole(r Role) []Kind {
	return slices.DeleteFunc(Kinds(), func(k Kind) bool { return !k.Has(r) })
}
