package span

import "github.com/bot-exporter/bot-exporter/collectors/event"

// The fields of spans are unexported, so that later stages can only read them.

// ID returns the trace ID and the span ID in the form "traceID/spanID", or "" if one is missing.
func (s *Span) ID() string { return s.id }

// ParentID returns the ID of the parent span, or "".
func (s *Span) ParentID() string { return s.parent }

// Name returns the span's name.
func (s *Span) Name() string { return s.name }

// Scope returns the name of the instrumentation scope.
func (s *Span) Scope() string { return s.scope }

// Start returns the start time in Unix nanoseconds, or 0.
func (s *Span) Start() uint64 { return s.start }

// End returns the end time in Unix nanoseconds, or 0.
func (s *Span) End() uint64 { return s.end }

// Links returns the IDs of the linked spans.
func (s *Span) Links() []string { return s.links }

// Bot returns the name of the span's bot, which defaults to the service name.
func (s *Step) Bot() string { return s.bot }

// Channel returns the channel that the span or the URL names, or "".
func (s *Step) Channel() string { return s.channel }

// Kind returns the kind of event for an LLM call, tool call or agent run, and 0 for any other span.
func (s *Step) Kind() event.Kind { return s.kind }

// Operation returns the operation of an LLM call.
func (s *Step) Operation() event.Operation { return s.operation }

// AgentKind returns the kind of an agent run.
func (s *Step) AgentKind() event.AgentKind { return s.agent }

// IsGuessed reports whether the span is assumed to be an LLM call, although no convention identifies it.
func (s *Step) IsGuessed() bool { return s.guessed }

// DedupKey names what the span did, such as "tool search". Nested spans with equal keys are duplicates.
func (s *Step) DedupKey() string { return s.dedupKey }

// IsEvaluation reports whether the span exists to report evaluations.
func (s *Step) IsEvaluation() bool { return s.evaluationOnly }

// Evaluations returns the evaluations in the span and its events.
func (s *Step) Evaluations() []Evaluation { return s.evaluations }

// IsOutsideTotals reports whether the token counts of enclosing agent runs exclude this step.
func (s *Step) IsOutsideTotals() bool { return s.outsideTotals }

// ErrorName returns the type of the error that ended the span, or "".
func (s *Step) ErrorName() string { return s.errorName }

// EndedByControlFlow reports whether the span ended with an exception that is not a failure.
func (s *Step) EndedByControlFlow() bool { return s.controlFlow }

// Name returns the name of the evaluator or the feedback.
func (e *Evaluation) Name() string { return e.name }

// Label returns the verdict in words, or "".
func (e *Evaluation) Label() string { return e.label }

// ByUser reports whether the evaluation is feedback from the user.
func (e *Evaluation) ByUser() bool { return e.byUser }

// Response returns the ID of the evaluated response, or "".
func (e *Evaluation) Response() string { return e.response }
