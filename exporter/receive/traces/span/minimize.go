package span

import (
	"slices"
	"strings"

	trace "go.opentelemetry.io/proto/otlp/trace/v1"
)

// This file decides which parts of a decoded span are stored in the span stream. The decoders
// already discard prompts and responses, but they select attributes by name alone and keep all span
// and event names. Those can contain personal data, such as a URL path or a comment on a reply.

// minimizer removes the parts of spans that cannot affect any event. It reuses its memory for each
// span.
type minimizer struct {
	span   Span
	attrs  attributes
	events []spanEvent
	// trial and step are scratch space for classify.
	trial Span
	step  Step
}

// minimize returns a copy of s that produces the same events. The copy is valid until the next call.
func (m *minimizer) minimize(s *Span) *Span {
	m.span = *s
	m.attrs = m.attrs[:0]
	m.events = m.events[:0]
	m.filter(s.attrs, s.usesAttribute)
	if digest := s.NameDigest(); digest != 0 && s.attrs.get(nameDigestAttribute) == nil {
		m.attrs = append(m.attrs, attribute{name: nameDigestAttribute, integer: int64(digest), kind: isInteger})
	}
	if job := s.Job(); job != UnknownJob && s.attrs.get(jobAttribute) == nil {
		m.attrs = append(m.attrs, attribute{name: jobAttribute, integer: int64(job), kind: isInteger})
	}
	m.span.attrs = m.attrs
	for _, e := range s.events {
		switch {
		case s.isLlamaIndexCall(e): // the event's attributes count as attributes of the span
			e.attrs = m.filter(e.attrs, s.usesAttribute)
		case slices.Contains(eventNames, e.name):
			e.attrs = m.filter(e.attrs, e.usesAttribute)
		default:
			e.name = ""
			e.attrs = m.filter(e.attrs, e.usesAttribute)
			if len(e.attrs) == 0 {
				continue
			}
		}
		m.events = append(m.events, e)
	}
	m.span.events = m.events
	if !m.usesName(s) {
		m.span.name = ""
	}
	return &m.span
}

// filter returns the attributes whose names pass the test.
func (m *minimizer) filter(attrs attributes, used func(name string) bool) attributes {
	begin := len(m.attrs)
	for i := range attrs {
		if used(attrs[i].name) {
			m.attrs = append(m.attrs, attrs[i])
		}
	}
	return m.attrs[begin:]
}

// usesName reports whether the name of a span affects its events. It classifies the span with and
// without the name, so that it needs no knowledge of the conventions.
func (m *minimizer) usesName(s *Span) bool {
	if s.name == userTurn || s.name == agentTurn || s.name == evaluationEvent {
		return true
	}
	named := m.classify(s, s.name)
	return named.known && named != m.classify(s, "") // only the code that recognizes a span reads its name
}

// classification holds the results of [Step.recognize] that can depend on the span's name.
type classification struct {
	activity
	dedupKey   string // includes the name of the tool or agent
	attributes int    // number of attributes, including those that a convention derived
}

func (m *minimizer) classify(s *Span, name string) classification {
	attrs := m.trial.attrs[:0]
	attrs = append(attrs, s.attrs...) // a copy, because recognize modifies the span
	m.trial = *s
	m.trial.name = name
	m.trial.attrs = attrs
	m.step.recognize(&m.trial, Path{})
	c := classification{m.step.activity, m.step.dedupKey, len(m.trial.attrs)}
	// These fields matter only if they change dedupKey.
	c.defaultName = ""
	c.spanNamed = false
	return c
}

// usesAttribute reports whether an attribute of the span can affect an event.
func (s *Span) usesAttribute(name string) bool {
	if s.scope == logfireFeedback {
		if name == s.attrs.text(logfireFeedbackName) || name == scoreMin || name == scoreMax {
			return true
		}
		if keptAttributes[name] == nil { // a comment or an extra attribute
			return false
		}
	}
	switch name {
	case "method":
		return s.spanKind == trace.Span_SPAN_KIND_SERVER
	case "duration":
		return strings.HasPrefix(s.scope, logfireScopes)
	case "event.name", exceptionType:
		return false
	}
	if isEvaluationAttribute(name) {
		return s.attrs.hasEvaluationOf(name)
	}
	return !slices.Contains(identityAttributes, name)
}

// usesAttribute reports whether an attribute of the span event can affect an event.
func (e *spanEvent) usesAttribute(name string) bool {
	if name == errorTypeAttribute || name == responseIDAttribute {
		return slices.ContainsFunc(e.attrs, func(a attribute) bool { return isEvaluationName(a.name) })
	}
	if isEvaluationAttribute(name) {
		return e.attrs.hasEvaluationOf(name)
	}
	return name == exceptionType || name == causeAttribute
}

// resourceAttributes lists the attributes that are read from a resource.
var resourceAttributes = slices.Concat(identityAttributes, attributeNames[Environment], attributeNames[Version], attributeNames[Segment],
	[]string{"bot.id", "bot.channel", "bot.chats", customVersion + customNameSuffix, customSegment + customNameSuffix})

func isResourceAttribute(name string) bool { return slices.Contains(resourceAttributes, name) }
