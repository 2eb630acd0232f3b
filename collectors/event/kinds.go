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
	FollowsUp                      // help desks and survey tools send the event, even for chats that never reached a bot

	opens  = OpensChat | KeepsChatOpen
	byUser = UserActs | SeesUser | opens
)

// kinds holds the name, roles and description of each kind. The fields of each kind are defined in
// fields.go.
var kinds = [...]struct {
	name  string
	roles Role
	doc   string // description for generated docs, without the final period
}{
	None: {},
	ChatStarted: {"chat.started", byUser,
		"A user opened a chat. If the user opens a second chat window, give it a different chat ID"},
	ChatEnded: {"chat.ended", FollowsUp,
		"The whole conversation ends, including the human agent's part. Otherwise, the chat times out"},
	MessageUser:       {"message.user", byUser, "The user sent a message to the bot"},
	MessageBot:        {"message.bot", opens, "The bot sent a message to the user"},
	MessageOperator:   {"message.operator", opens | FollowsUp, "A human agent sent a message to the user"},
	HandoverRequested: {"handover.requested", byUser | FollowsUp, "The user asked for a human agent"},
	HandoverAccepted:  {"handover.accepted", KeepsChatOpen | FollowsUp, "A human agent took over the chat"},
	FeedbackGiven:     {"feedback.given", SeesUser | FollowsUp, "The user rated a bot response, for example with a thumbs up or thumbs down"},
	CSATOffered:       {"csat.offered", FollowsUp, "The customer satisfaction (CSAT) survey was shown to the user"},
	CSATSubmitted:     {"csat.submitted", SeesUser | FollowsUp, "The user answered the customer satisfaction (CSAT) survey"},
	ElementClicked: {"element.clicked", byUser,
		"The user clicked a link or a quick reply button. For a quick reply, also send a `message.user` event"},
	AgentTriggered:   {"agent.triggered", opens, "An AI agent or a workflow was started"},
	Custom:           {"custom", Standalone, "A business event that you define, such as a placed order"},
	AgentFinished:    {"agent.finished", KeepsChatOpen, "An AI agent or a workflow finished running"},
	LLMCalled:        {"llm.called", Standalone, "The bot called a large language model (LLM)"},
	ToolCalled:       {"tool.called", Standalone, "The bot or one of its AI agents called a tool, an API or a knowledge base"},
	GuardrailChecked: {"guardrail.checked", Standalone, "A guardrail (safety check) inspected the user's input or the model's output"},
	EvaluationGiven:  {"evaluation.given", Standalone, "A human reviewer or an automated check evaluated a chat or a bot response"},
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

// Doc returns a short description of k without the final period. It is empty for None.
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
