package event

// Type is the data type of a field. It determines which values are valid.
type Type uint8

// Field types.
const (
	TypeName     Type = iota + 1 // an ID or a name: a non-blank string of at most MaxName bytes
	TypeText                     // any string
	TypeBool                     // true or false
	TypeChoice                   // one of the strings in Field.Values, case-sensitive
	TypeScore                    // survey answer: an integer from 1 to MaxScale
	TypeScale                    // highest possible survey answer: an integer from 2 to MaxScale
	TypeObject                   // JSON object with nested fields
	TypeTime                     // RFC 3339 string
	TypeKind                     // Config.TypePrefix followed by a Kind, such as bot.chat.started
	TypeVersion                  // CloudEvents version, which must be "1.0"
	TypeBase64                   // string of standard base64
	TypeMedia                    // media type
	TypeTokens                   // LLM token count: an integer from 0 to MaxTokens
	TypeSeconds                  // number of seconds from 0 to MaxSeconds
	TypeCost                     // amount of money: a number from 0 to MaxCost
	TypeGrade                    // evaluation score: a number from 0 to 1
	TypeCurrency                 // currency code of three upper-case letters
)

// MaxName is the maximum length of an ID or name in bytes of UTF-8, after unescaping.
const MaxName = 128

// Upper limits for numeric fields.
const (
	MaxTokens  = 1 << 53
	MaxSeconds = 1_000_000
	MaxCost    = 1_000_000_000
)

// DefaultCurrency applies to costs that do not specify a currency.
const DefaultCurrency = "USD"

// A survey score ranges from 1 to the survey's scale. These are the default scale and the largest
// allowed scale.
const (
	DefaultScale = 5
	MaxScale     = 100
)

// Field describes one field of the event schema. A single table of Fields drives the decoder,
// AppendJSON, the JSON Schemas, the AsyncAPI document and the field reference.
type Field struct {
	In      string // enclosing object: "data", "data.agent", or "" for a CloudEvents attribute
	Name    string // key in the JSON object, case-sensitive
	Type    Type
	Values  []string // allowed values of a TypeChoice
	Default uint8    // default of a TypeChoice, as a 1-based index into Values; 0 if there is no default
	Doc     string   // description for generated docs: one sentence without the final period

	on, required kindSet // the event kinds that have this field, and the event kinds that require it

	// These accessors return a pointer to the member of Event that stores this field's value. Type
	// determines which one of the first four is set, if any.
	text    func(*Event) *string
	flag    func(*Event) *bool
	code    func(*Event) *uint8
	count   func(*Event) *uint64
	present func(*Event) *bool // returns a flag such as Event.HasCost, which distinguishes 0 from a missing value
}

// Path returns the field's path in a structured event, such as "data.agent.id". Reject.Field uses
// the same format.
func (f *Field) Path() string {
	if f.In == "" {
		return f.Name
	}
	return f.In + "." + f.Name
}

// On reports whether events of kind k have the field. For other kinds, the field is ignored and may
// have any value.
func (f *Field) On(k Kind) bool { return f.on.has(k) }

// Required reports whether events of kind k must have the field. Fields of "data.agent" are
// required only if the event has an agent.
func (f *Field) Required(k Kind) bool { return f.required.has(k) }

// SetChoice sets the enum field f in e to its nth value, counting from 1.
func (f *Field) SetChoice(e *Event, n int) { *f.code(e) = uint8(n) }

// Fields returns all fields in the order in which Decode checks them. Callers must not modify the
// Values slices.
func Fields() []Field { return append([]Field(nil), fields[1:]...) }

// kindSet is a set of event kinds, stored with one bit per Kind.
type kindSet uint32

const _ = uint(32 - numKinds)

func kindSetOf(ks ...Kind) (s kindSet) {
	for _, k := range ks {
		s |= 1 << k
	}
	return s
}

func (s kindSet) has(k Kind) bool { return s>>k&1 != 0 }

// These constants are the indexes of the CloudEvents attributes in the fields table. Fields inside
// the event's data have no constants and are looked up by name.
const (
	fUnknown = iota
	fSpecVersion
	fID
	fSource
	fType
	fTime
	fData
	fDataBase64
	fDataContentType
	numAttributes = iota
)

const (
	// allKinds also contains None, because the CloudEvents attributes are validated before the
	// event's kind is known.
	allKinds          kindSet = 1<<numKinds - 1
	agentEventKinds           = 1<<MessageBot | 1<<FeedbackGiven | 1<<AgentTriggered | 1<<AgentFinished | 1<<LLMCalled | 1<<ToolCalled
	messageEventKinds         = 1<<MessageUser | 1<<MessageBot | 1<<MessageOperator | 1<<FeedbackGiven
)

var fields = [...]Field{
	fUnknown: {}, // any key that is not in the table

	fSpecVersion: {Name: "specversion", Type: TypeVersion, on: allKinds, required: allKinds,
		Doc: "Version of CloudEvents"},
	fID: {Name: "id", Type: TypeName, on: allKinds, required: allKinds, text: func(e *Event) *string { return &e.ID },
		Doc: "Identifies the event within its source; an event with the same source and id is counted once"},
	fSource: {Name: "source", Type: TypeName, on: allKinds, required: allKinds, text: func(e *Event) *string { return &e.Source },
		Doc: "Names the producer, as a URI reference such as /bots/shop"},
	fType: {Name: "type", Type: TypeKind, on: allKinds, required: allKinds,
		Doc: "A prefix, bot. unless configured, and the kind of event"},
	fTime: {Name: "time", Type: TypeTime, on: allKinds,
		Doc: "When it happened; the moment of storing counts where it is absent, or lies more than 24 h before or 5 min after that"},
	fData: {Name: "data", Type: TypeObject, on: allKinds, required: allKinds,
		Doc: "The fields below; unknown ones are ignored"},
	fDataBase64: {Name: "data_base64", Type: TypeBase64, on: allKinds,
		Doc: "The same as data, in base64, where that is absent"},
	fDataContentType: {Name: "datacontenttype", Type: TypeMedia, on: allKinds,
		Doc: "Media type of data_base64, which must end in /json or +json; ignored where there is data"},

	{In: "data", Name: "bot", Type: TypeName, on: allKinds, required: allKinds, text: func(e *Event) *string { return &e.Bot },
		Doc: "The assistant's id"},
	{In: "data", Name: "channel", Type: TypeName, on: allKinds, required: allKinds, text: func(e *Event) *string { return &e.Channel },
		Doc: "Where the chat takes place: web, whatsapp, voice or another name"},
	{In: "data", Name: "chat", Type: TypeName, on: allKinds, required: allKinds &^ kindSetOf(KindsWithRole(Standalone)...),
		text: func(e *Event) *string { return &e.Chat },
		Doc:  "Id of the chat"},
	{In: "data", Name: "user", Type: TypeName, on: allKinds, required: kindSetOf(ChatStarted, MessageUser),
		text: func(e *Event) *string { return &e.User },
		Doc:  "Id of the end user as the channel knows it, kept as a keyed hash only; the open chat's where absent"},
	{In: "data", Name: "device", Type: TypeName, on: allKinds, text: func(e *Event) *string { return &e.Device },
		Doc: "The end user's kind of device; where absent derived from user_agent, else the one last named"},
	{In: "data", Name: "browser", Type: TypeName, on: allKinds, text: func(e *Event) *string { return &e.Browser },
		Doc: "The end user's browser; where absent derived from user_agent, else the one last named"},
	{In: "data", Name: "user_agent", Type: TypeText, on: allKinds, text: func(e *Event) *string { return &e.UserAgent },
		Doc: "User-Agent header of the end user's browser"},
	{In: "data", Name: "topic", Type: TypeName, on: allKinds, text: func(e *Event) *string { return &e.Topic },
		Doc: "What the chat is about; it keeps the last topic named"},
	{In: "data", Name: "env", Type: TypeText, on: allKinds, text: func(e *Event) *string { return &e.Env },
		Doc: "Events with the value test are ignored without events.include_test"},
	{In: "data", Name: "language", Type: TypeText, on: allKinds, text: func(e *Event) *string { return &e.Language },
		Doc: "Language of the chat, such as de-CH"},

	{In: "data", Name: "resolved", Type: TypeBool, on: kindSetOf(ChatEnded), flag: func(e *Event) *bool { return &e.Resolved },
		Doc: "The user's matter was resolved"},
	{In: "data", Name: "transferred", Type: TypeBool, on: kindSetOf(ChatEnded), flag: func(e *Event) *bool { return &e.Transferred },
		Doc: "The chat was passed on to another bot"},
	{In: "data", Name: "message", Type: TypeName, on: messageEventKinds, required: kindSetOf(FeedbackGiven),
		text: func(e *Event) *string { return &e.Message },
		Doc:  "Id of the message sent or rated; where a message comes in parts, or is edited, all have the same"},
	{In: "data", Name: "input", Type: TypeChoice, Values: inputs, Default: uint8(InputText), on: kindSetOf(MessageUser),
		code: func(e *Event) *uint8 { return (*uint8)(&e.Input) },
		Doc:  "How the user entered the message"},
	{In: "data", Name: "fallback", Type: TypeBool, on: kindSetOf(MessageBot), flag: func(e *Event) *bool { return &e.Fallback },
		Doc: "The bot did not understand"},
	{In: "data", Name: "reviewable", Type: TypeBool, on: kindSetOf(MessageBot), flag: func(e *Event) *bool { return &e.Reviewable },
		Doc: "The user can rate this response"},
	{In: "data", Name: "proactive", Type: TypeBool, on: kindSetOf(MessageBot), flag: func(e *Event) *bool { return &e.Proactive },
		Doc: "The bot writes first, unasked, such as a reminder: the message answers nothing and starts no chat"},
	{In: "data", Name: "rating", Type: TypeChoice, Values: ratings, on: kindSetOf(FeedbackGiven), required: kindSetOf(FeedbackGiven),
		code: func(e *Event) *uint8 { return (*uint8)(&e.Rating) },
		Doc:  "Thumbs up, thumbs down or neither; none takes the rating back"},
	{In: "data", Name: "cause", Type: TypeChoice, Values: causes, on: kindSetOf(HandoverRequested),
		code: func(e *Event) *uint8 { return (*uint8)(&e.Cause) },
		Doc:  "Why the user asks for a human; derived from the chat where absent"},
	{In: "data", Name: "via", Type: TypeChoice, Values: vias, Default: uint8(ViaTakeover), on: kindSetOf(HandoverRequested),
		code: func(e *Event) *uint8 { return (*uint8)(&e.Via) },
		Doc:  "What the user asks for: a human in the chat, or a ticket"},
	{In: "data", Name: "score", Type: TypeScore, on: kindSetOf(CSATSubmitted), required: kindSetOf(CSATSubmitted),
		code: func(e *Event) *uint8 { return &e.Score },
		Doc:  "The user's vote, from 1, the worst, to scale"},
	{In: "data", Name: "scale", Type: TypeScale, on: kindSetOf(CSATSubmitted), code: func(e *Event) *uint8 { return &e.Scale },
		Doc: "How many scores the survey has, such as 11 for 0 to 10"},
	{In: "data", Name: "element", Type: TypeChoice, Values: elements, on: kindSetOf(ElementClicked), required: kindSetOf(ElementClicked),
		code: func(e *Event) *uint8 { return (*uint8)(&e.Element) },
		Doc:  "What was clicked"},
	{In: "data", Name: "title", Type: TypeText, on: kindSetOf(ElementClicked), text: func(e *Event) *string { return &e.Title },
		Doc: "Text on the element"},
	{In: "data", Name: "target", Type: TypeChoice, Values: targets, Default: uint8(TargetOther), on: kindSetOf(ElementClicked),
		code: func(e *Event) *uint8 { return (*uint8)(&e.Target) },
		Doc:  "What kind of thing the element leads to"},
	{In: "data", Name: "destination", Type: TypeText, on: kindSetOf(ElementClicked), text: func(e *Event) *string { return &e.Destination },
		Doc: "Where the element leads to; it loses everything from the first ?, # or ; on, and a URL its user info"},
	{In: "data", Name: "operator", Type: TypeBool, on: kindSetOf(ElementClicked), flag: func(e *Event) *bool { return &e.Operator },
		Doc: "The element is the button that asks for a human"},

	{In: "data", Name: "tool", Type: TypeName, on: kindSetOf(ToolCalled), required: kindSetOf(ToolCalled),
		text: func(e *Event) *string { return &e.Tool },
		Doc:  "Name of the tool, API or knowledge base"},
	{In: "data", Name: "provider", Type: TypeName, on: kindSetOf(LLMCalled), required: kindSetOf(LLMCalled),
		text: func(e *Event) *string { return &e.Provider },
		Doc:  "Who serves the model, such as openai or aws.bedrock"},
	{In: "data", Name: "model", Type: TypeName, on: kindSetOf(LLMCalled), required: kindSetOf(LLMCalled),
		text: func(e *Event) *string { return &e.Model },
		Doc:  "Name of the model"},
	{In: "data", Name: "operation", Type: TypeChoice, Values: operations, Default: uint8(OperationChat), on: kindSetOf(LLMCalled),
		code: func(e *Event) *uint8 { return (*uint8)(&e.Operation) },
		Doc:  "What the model was asked for"},
	{In: "data", Name: "input_tokens", Type: TypeTokens, on: kindSetOf(LLMCalled), count: func(e *Event) *uint64 { return &e.Tokens.Input },
		Doc: "Tokens that the model read, those of the cache among them"},
	{In: "data", Name: "output_tokens", Type: TypeTokens, on: kindSetOf(LLMCalled), count: func(e *Event) *uint64 { return &e.Tokens.Output },
		Doc: "Tokens that the model wrote, those of reasoning among them"},
	{In: "data", Name: "cache_read_tokens", Type: TypeTokens, on: kindSetOf(LLMCalled),
		count: func(e *Event) *uint64 { return &e.Tokens.CacheRead },
		Doc:   "Input tokens that came from the provider's cache"},
	{In: "data", Name: "cache_write_tokens", Type: TypeTokens, on: kindSetOf(LLMCalled),
		count: func(e *Event) *uint64 { return &e.Tokens.CacheWrite },
		Doc:   "Input tokens that were written to the provider's cache"},
	{In: "data", Name: "reasoning_tokens", Type: TypeTokens, on: kindSetOf(LLMCalled),
		count: func(e *Event) *uint64 { return &e.Tokens.Reasoning },
		Doc:   "Output tokens that the model used to reason"},
	{In: "data", Name: "duration", Type: TypeSeconds, on: kindSetOf(LLMCalled, ToolCalled),
		count: func(e *Event) *uint64 { return &e.Duration }, present: func(e *Event) *bool { return &e.HasDuration },
		Doc: "How long the call took, in seconds"},
	{In: "data", Name: "time_to_first_chunk", Type: TypeSeconds, on: kindSetOf(LLMCalled),
		count: func(e *Event) *uint64 { return &e.FirstChunk }, present: func(e *Event) *bool { return &e.HasFirstChunk },
		Doc: "Seconds until the first part of a streamed answer arrived"},
	{In: "data", Name: "error", Type: TypeName, on: kindSetOf(LLMCalled, ToolCalled), text: func(e *Event) *string { return &e.Error },
		Doc: "What kind of error ended the call, such as timeout; absent when it succeeded"},
	{In: "data", Name: "cost", Type: TypeCost, on: kindSetOf(LLMCalled),
		count: func(e *Event) *uint64 { return &e.Cost }, present: func(e *Event) *bool { return &e.HasCost },
		Doc: "What the call cost, in units of currency, rounded to a billionth; 0 where it is free, and absent where nobody knows"},
	{In: "data", Name: "currency", Type: TypeCurrency, on: kindSetOf(LLMCalled), text: func(e *Event) *string { return &e.Currency },
		Doc: "Currency of the cost, as in ISO 4217"},
	{In: "data", Name: "guardrail", Type: TypeName, on: kindSetOf(GuardrailChecked), required: kindSetOf(GuardrailChecked),
		text: func(e *Event) *string { return &e.Guardrail },
		Doc:  "Name of the safety check"},
	{In: "data", Name: "source", Type: TypeChoice, Values: sides, on: kindSetOf(GuardrailChecked), required: kindSetOf(GuardrailChecked),
		code: func(e *Event) *uint8 { return (*uint8)(&e.Side) },
		Doc:  "What was checked: what the user said, or what the model said"},
	{In: "data", Name: "result", Type: TypeChoice, Values: verdicts, on: kindSetOf(GuardrailChecked), required: kindSetOf(GuardrailChecked),
		code: func(e *Event) *uint8 { return (*uint8)(&e.Verdict) },
		Doc:  "What the check found: nothing, something to look at, or something that it held back"},
	{In: "data", Name: "evaluator", Type: TypeName, on: kindSetOf(EvaluationGiven), required: kindSetOf(EvaluationGiven),
		text: func(e *Event) *string { return &e.Evaluator },
		Doc:  "Who or what judged"},
	{In: "data", Name: "label", Type: TypeName, on: kindSetOf(EvaluationGiven), text: func(e *Event) *string { return &e.Label },
		Doc: "The judgement in a word, such as correct; required where there is no score"},
	{In: "data", Name: "score", Type: TypeGrade, on: kindSetOf(EvaluationGiven),
		count: func(e *Event) *uint64 { return &e.Grade }, present: func(e *Event) *bool { return &e.HasGrade },
		Doc: "The judgement as a number, 0 (worst) to 1 (best); required where there is no label"},

	{In: "data", Name: "agent", Type: TypeObject, on: agentEventKinds, required: kindSetOf(AgentTriggered, AgentFinished),
		Doc: "The AI agent or workflow that answered, is rated, ran or made the call"},
	{In: "data", Name: "result", Type: TypeChoice, Values: results, on: kindSetOf(AgentFinished), required: kindSetOf(AgentFinished),
		code: func(e *Event) *uint8 { return (*uint8)(&e.Result) },
		Doc:  "How the run ended: goal reached, failed, left for another agent, or left by the user"},
	{In: "data", Name: "event", Type: TypeName, on: kindSetOf(Custom), required: kindSetOf(Custom),
		text: func(e *Event) *string { return &e.Key },
		Doc:  "Key of the business event"},

	{In: "data.agent", Name: "id", Type: TypeName, on: agentEventKinds, required: agentEventKinds,
		text: func(e *Event) *string { return &e.Agent.ID },
		Doc:  "Id of the agent"},
	{In: "data.agent", Name: "name", Type: TypeName, on: agentEventKinds, text: func(e *Event) *string { return &e.Agent.Name },
		Doc: "What dashboards call it instead of its id"},
	{In: "data.agent", Name: "kind", Type: TypeChoice, Values: agentKinds, Default: uint8(KindAgent), on: agentEventKinds,
		code: func(e *Event) *uint8 { return (*uint8)(&e.Agent.Kind) },
		Doc:  "An AI agent, or a workflow of fixed steps"},
}
