package span

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// This file lists the exceptions that instrumentations record as errors although nothing has failed.

// cause classifies the exception that ended a span. It is empty for an ordinary error.
type cause string

const (
	canceled    cause = "canceled"    // the user pressed stop or disconnected
	interrupted cause = "interrupted" // the framework paused or redirected the run, for example to ask for approval
	timedOut    cause = "timeout"     // a failure, although runtimes often implement it by cancellation
	aborted     cause = "aborted"     // a failure, unless a related span shows a cancellation; see ReconcileOutcomes
)

func (c cause) isControlFlow() bool { return c == canceled || c == interrupted }

// causeAttribute is a derived attribute of a span or an exception event. It holds the cause that an
// error message reveals, because the message itself is never kept.
const causeAttribute = "exception.cause"

// controlFlowTypes maps exception classes, without their package, and error codes to their cause.
// Names must match in full, because an application's OrderCancelledError is an ordinary error.
var controlFlowTypes = map[string]cause{
	// Python, Starlette, aiohttp and Django.
	"CancelledError": canceled, "GeneratorExit": canceled, "KeyboardInterrupt": canceled,
	"ClientDisconnect": canceled, "ClientDisconnected": canceled, "WebSocketDisconnect": canceled, "RequestAborted": canceled,
	// JavaScript, the SDKs of OpenAI and Anthropic, Axios and Next.js.
	"AbortError": canceled, "ABORT_ERR": canceled, "APIUserAbortError": canceled, "CanceledError": canceled, "ERR_CANCELED": canceled,
	"ResponseAborted": canceled,
	// Java, Kotlin, Tomcat and Spring.
	"CancellationException": canceled, "JobCancellationException": canceled, "ClientAbortException": canceled,
	"AsyncRequestNotUsableException": canceled,
	// .NET.
	"OperationCanceledException": canceled, "TaskCanceledException": canceled,
	// Go's context.Canceled, the status codes of gRPC and nginx, and common values of error.type.
	"Canceled": canceled, "Cancelled": canceled, "CANCELLED": canceled, "canceled": canceled, "cancelled": canceled, "499": canceled,
	"client_disconnect": canceled, "client_disconnected": canceled,

	// LangGraph.
	"GraphInterrupt": interrupted, "NodeInterrupt": interrupted, "ParentCommand": interrupted, "GraphBubbleUp": interrupted,
	"GraphDrained": interrupted,
	// Pydantic AI.
	"ApprovalRequired": interrupted, "CallDeferred": interrupted, "SkipModelRequest": interrupted, "SkipToolValidation": interrupted,
	"SkipToolExecution": interrupted, "RunCancelled": canceled,
	// OpenAI Agents SDK, which requests approval without an exception.
	"_FunctionToolCancelledError": canceled, "_RedactedExceptionCancellationError": canceled,
	// Strands Agents.
	"InterruptException": interrupted, "InterruptError": interrupted,
	// Agno.
	"StopAgentRun": interrupted, "RunCancelledException": canceled,
	// LlamaIndex.
	"WaitingForEvent": interrupted, "WorkflowCancelledByUser": canceled,
	// Genkit for JavaScript, Go and Python.
	"ToolInterruptError": interrupted, "toolInterruptError": interrupted, "Interrupt": interrupted, "GenkitInterrupt": interrupted,
	// Google ADK.
	"NodeInterruptedError": interrupted,
	// CrewAI, Haystack and Microsoft Agent Framework.
	"HumanFeedbackPending": interrupted, "BreakpointException": interrupted, "WorkflowInterrupted": interrupted,
	"UserInputRequiredException": interrupted, "MiddlewareTermination": interrupted,
}

// langGraphExceptions lists the exceptions that also match as a suffix, because applications subclass them.
var langGraphExceptions = []string{"GraphInterrupt", "NodeInterrupt", "ParentCommand"}

// cancellationMessages identifies cancellations whose type says nothing. Go's context.Canceled is an
// *errors.errorString, and OpenTelemetry for JavaScript records a DOMException under its numeric code.
var cancellationMessages = []string{
	"context canceled", "This operation was aborted", "The operation was aborted", "The user aborted a request", "Request was aborted",
	"signal is aborted without reason",
}

// abortMessage matches the messages that do not say whether a stop, a timeout or an error has ended the work.
var abortMessage = regexp.MustCompile(`(?i)^(error: )?(abort|aborted|cancell?ed)$`)

// timeoutWords occur in the lower-case types and messages of timeouts.
var timeoutWords = []string{"timeout", "timedout", "timed out", "deadline"}

func mentionsTimeout(text string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(timeoutWords, func(word string) bool { return strings.Contains(text, word) })
}

// causeOfType classifies an exception class or a value of error.type.
func causeOfType(name string) cause {
	if name == "" { // most spans have no error
		return ""
	}
	if c := controlFlowTypes[name[strings.LastIndexAny(name, ".$")+1:]]; c != "" {
		return c
	}
	switch {
	case slices.ContainsFunc(langGraphExceptions, func(class string) bool { return strings.HasSuffix(name, class) }):
		return interrupted
	case mentionsTimeout(name):
		return timedOut
	}
	return ""
}

// maxMessage is the number of bytes of an error message that are examined.
const maxMessage = 1 << 10

// causeOfMessage classifies an error by the first line of its message. LangSmith and Langfuse name
// the class only there, as in "CancelledError()". The message also tells a timeout from a stop if
// both have the same class, as they do in .NET.
func causeOfMessage(message string) cause {
	line, _, _ := strings.Cut(message[:min(len(message), maxMessage)], "\n")
	line, _, _ = strings.Cut(line, "Traceback (") // LangSmith appends the stack trace without a line break
	line = strings.TrimRight(line, ". ")
	class := line
	if end := strings.IndexAny(line, "(:"); end >= 0 {
		class = line[:end]
	}
	// A single word such as "Canceled" can begin any message, so only class names of several words count.
	c := controlFlowTypes[class[strings.LastIndexByte(class, '.')+1:]]
	if c != "" && !isCamelCase(class) {
		c = ""
	}
	c = cmp.Or(controlFlowTypes[classInStackTrace(message)], c)
	switch {
	case c == interrupted: // the rest of the message is the question to the user
		return c
	case mentionsTimeout(line):
		return timedOut
	case slices.ContainsFunc(cancellationMessages, func(known string) bool { return strings.HasSuffix(line, known) }):
		return canceled
	case c == "" && abortMessage.MatchString(line):
		return aborted
	}
	return c
}

// stackTraceHeader matches the class and the first line of the message, with which a stack trace of JavaScript begins.
var stackTraceHeader = regexp.MustCompile(`(?m)\n\n(\w+)(?: \[\w+\])?(?:: (.*))?$`)

// classInStackTrace returns the class of an exception whose message is followed by a blank line and a stack trace, or "". The
// header must repeat the message, so that no word of the message is taken for the class.
func classInStackTrace(message string) string {
	head, _, hasFrames := strings.Cut(message, "\n    at ")
	if !hasFrames {
		return ""
	}
	firstLine, _, _ := strings.Cut(head, "\n")
	for _, header := range stackTraceHeader.FindAllStringSubmatch(head, -1) {
		if header[2] == firstLine {
			return strings.Clone(header[1]) // a substring would keep the whole message in memory
		}
	}
	return ""
}

// isCamelCase reports whether an upper-case letter follows a lower-case letter in a name without spaces.
func isCamelCase(name string) bool {
	for i := 1; i < len(name); i++ {
		if 'a' <= name[i-1] && name[i-1] <= 'z' && 'A' <= name[i] && name[i] <= 'Z' {
			return !strings.Contains(name, " ")
		}
	}
	return false
}

// unpackCause replaces an error message with its cause, if it has one. The message of a failure can also provide a missing type.
func unpackCause(message string, found *attributes) {
	c := causeOfMessage(message)
	found.add(causeAttribute, string(c))
	if !c.isControlFlow() && found.get(exceptionType) == nil {
		found.add(exceptionType, classInStackTrace(message))
	}
}

// noteStatusMessage records whether the message of a span's status names a timeout, which .NET reports nowhere else. A cancellation
// is not recorded, because the message may quote a provider's error.
func (s *Span) noteStatusMessage(message string) {
	if message != "" && causeOfMessage(message) == timedOut {
		s.attrs.add(causeAttribute, string(timedOut))
	}
}

// vagueErrors lists error types that say no more than the status ERROR does. The number is the code
// of the DOMException that JavaScript throws for an aborted operation.
var vagueErrors = []string{"", event.OtherError, "Error", "Exception", "error", "unknown", "DOMException", "20"}

// isVague reports whether an error type leaves open what happened. Go's types, which start with an
// asterisk, usually belong to a wrapper around the actual error.
func isVague(name string) bool {
	return slices.Contains(vagueErrors, name) || strings.HasPrefix(name, "*")
}

// causeOf combines the type of an error with the cause that its message revealed. A timeout outweighs
// a cancellation. Otherwise the message counts only if the type is vague, because a provider's own
// error can quote a cancellation on the provider's side.
func causeOf(name string, attrs attributes) cause {
	byType := causeOfType(name)
	byMessage := cause(attrs.text(causeAttribute))
	if byMessage == timedOut && byType != interrupted {
		return timedOut
	}
	if byType == "" && isVague(name) {
		return byMessage
	}
	return byType
}
