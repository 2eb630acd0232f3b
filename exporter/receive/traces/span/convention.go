package span

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// convention describes how a family of instrumentations names its span attributes.
type convention struct {
	attribute  string              // the attribute whose value says what the span did, such as gen_ai.operation.name
	activities map[string]activity // maps the values of that attribute to activities
	names      map[Field][]string  // attribute names for each field, in order of precedence
	// unpack maps the names of attributes that contain structured text, usually JSON, to functions
	// that extract plain attributes from that text. The extracted attributes replace the original.
	unpack map[string]func(json string, found *attributes)
	// refine is an optional hook that adjusts a span's classification or fields after this
	// convention has recognized the span.
	refine func(*Step)
}

// conventions lists the conventions in order of precedence. LangSmith comes first because it also
// sets gen_ai.operation.name, and labels prompt templates and retrievers as LLM calls there.
var conventions = []convention{langSmith, genAI, genAITools, vercel, openLLMetry, traceloop, conversationNames, openInference, langfuse,
	genkit, springAI, liteLLM, llamaIndex, haystack, logfire, mastra, mlflow, voltAgent, generalNames}

// detectors holds functions that recognize an LLM call, tool call or agent run if no single
// attribute identifies it.
var detectors = []func(*Step){detectLogfireStream, detectLlamaIndex, detectHaystack, detectVoltAgent, detectPipecatModel}

// activity is the LLM call, tool call or agent run that a span represents.
type activity struct {
	kind         event.Kind
	operation    event.Operation // set for LLM calls
	agent        event.AgentKind
	defaultName  string // name of the tool or agent if no attribute provides it
	spanNamed    bool   // the span's name contains the name of the tool or agent
	sumsChildren bool   // the agent's token counts are the sum of LLM calls that have their own spans
	known        bool   // the attribute value is recognized; if false, the next convention is tried
	guessed      bool   // the span is assumed to be an LLM call, although no convention identifies it as one
}

func llmCall(o event.Operation) activity {
	return activity{kind: event.LLMCalled, operation: o, known: true}
}
func toolCall(tool string) activity {
	return activity{kind: event.ToolCalled, defaultName: tool, known: true}
}
func agentRun(k event.AgentKind) activity {
	return activity{kind: event.AgentFinished, agent: k, known: true}
}

// namedBySpan marks a tool call or agent run whose name can be taken from the span's name.
func namedBySpan(a activity) activity {
	a.spanNamed = true
	return a
}

// ignored is the activity of spans that never count as an LLM call, tool call or agent run, even if
// they have a model and token counts.
var ignored = activity{known: true}

// idAttributes returns both common spellings of user-defined ID attributes, such as session_id and
// sessionId.
func idAttributes(prefix string, of ...string) (names []string) {
	for _, word := range of {
		names = append(names, prefix+word+"_id", prefix+word+"Id")
	}
	return names
}

// attributeNames lists the attribute names of all conventions for each field.
var attributeNames = func() (all [numFields][]string) {
	for f, list := range botAttributes {
		all[f] = append(all[f], list...)
	}
	for _, c := range conventions {
		for f, list := range c.names {
			all[f] = append(all[f], list...)
		}
	}
	return all
}()

// keptAttribute describes a span attribute that is kept during decoding because this package uses
// it.
type keptAttribute struct {
	name   string
	fields fieldSet
	unpack func(string, *attributes) // nil unless the value contains further attributes
}

// keptAttributes indexes the attributes that this package uses. All others, such as prompts, are
// discarded while decoding.
var keptAttributes = map[string]*keptAttribute{}

// keptAttributes is filled here, because the functions of the conventions refer to it.
func init() {
	all := keptAttributes
	keep := func(names ...string) {
		for _, name := range names {
			if all[name] == nil {
				all[name] = &keptAttribute{name: name}
			}
		}
	}
	keep(logfireFeedbackName, "duration", "haystack.component.name", "langfuse.observation.completion_start_time")
	keep("bot.id", "bot.channel", "bot.chats", exceptionType, "event.name")
	keep("http.request.method", "http.method", "method", "http.response.status_code", "http.status_code", "asgi.event.type")
	keep(turnNumber, "lk.e2e_latency", "turn.user_bot_latency_seconds", langfuseRoot, langfuseAsRoot) // used to find turns
	keep("ai.usage.inputTokenDetails.noCacheTokens", "ai.usage.inputTokenDetails.cacheReadTokens")
	keep(lastRoleAttribute, userMessagesAttribute, answeredToolsAttribute, requestedToolsAttribute, wantsToolAttribute, hasUserInput)
	keep(hasReplyAttribute, nameDigestAttribute, jobAttribute, participantKind)
	keep(identityAttributes...)
	for f, names := range &attributeNames {
		keep(names...)
		for _, name := range names {
			all[name].fields |= 1 << f
		}
	}
	for _, c := range conventions {
		if c.attribute != "" {
			keep(c.attribute)
		}
		for name, unpack := range c.unpack {
			keep(name)
			all[name].unpack = unpack
		}
	}
}
