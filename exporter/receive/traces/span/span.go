package span

import (
	"slices"
	"strings"
	"unsafe"

	trace "go.opentelemetry.io/proto/otlp/trace/v1"
)

// Resource is the OTLP resource of a span. It describes the process that sent the span.
type Resource struct {
	attrs attributes
	id    string // equal for all spans from the same process
	size  int    // estimated memory usage in bytes
	spans int    // number of decoded spans that share the resource
}

// identityAttributes lists the resource attributes that distinguish processes.
var identityAttributes = []string{"service.name", "service.namespace", "service.instance.id", "host.name", "k8s.pod.name", "container.id",
	"process.pid"}

func newResource(attrs attributes) *Resource {
	r := &Resource{}
	r.set(attrs)
	return r
}

// set replaces the attributes. The decoders need it because a request may list a resource's
// attributes after its spans.
func (r *Resource) set(attrs attributes) {
	var id strings.Builder
	for _, name := range identityAttributes {
		id.WriteString(attrs.text(name))
		id.WriteByte('\n')
	}
	r.attrs = attrs
	r.id = id.String()
	r.size = allocated(int(unsafe.Sizeof(*r))) + id.Cap() + attrs.size()
}

// newSpan returns an empty span of the resource.
func (r *Resource) newSpan(scope string) *Span {
	r.spans++
	return &Span{scope: scope, resource: r}
}

// Span is a decoded OTLP span, reduced to the fields and attributes that this package uses.
type Span struct {
	id, parent string // in the form "traceID/spanID"; empty if missing
	name       string
	scope      string // name of the instrumentation scope
	resource   *Resource
	spanKind   trace.Span_SpanKind
	remote     bool // the span's flags say that its parent is in another process
	start, end uint64
	status     trace.Status_StatusCode
	attrs      attributes
	events     []spanEvent
	links      []string // IDs of linked spans
	unreadIDs  []UnreadID
}

// spanEvent is an OTLP span event.
type spanEvent struct {
	name  string
	at    uint64
	attrs attributes
}

// eventNames lists the span events that are kept even if they have no attributes.
var eventNames = append([]string{exceptionEvent}, firstChunkEvents...)

const (
	exceptionEvent = "exception"
	exceptionType  = "exception.type" // attribute of an exception event
)

// maxLinks limits the number of links that are kept per span.
const maxLinks = 8

// addEvent keeps a span event if it has attributes that this package uses. An event without such
// attributes is kept only if its name is in eventNames and the span has no event of that name yet.
func (s *Span) addEvent(e spanEvent) {
	again := func(o spanEvent) bool { return o.name == e.name }
	// Streamed responses have one event per chunk, and only the first is needed.
	isFirstOfName := func() bool { return slices.Contains(eventNames, e.name) && !slices.ContainsFunc(s.events, again) }
	if len(e.attrs) > 0 || isFirstOfName() {
		s.events = append(s.events, e)
	}
}

// addLink records a link to another span, up to maxLinks.
func (s *Span) addLink(id string) {
	if id != "" && len(s.links) < maxLinks {
		s.links = append(s.links, id)
	}
}

// isRemote is set in the flags of a span whose parent is in another process.
const isRemote = uint32(trace.SpanFlags_SPAN_FLAGS_CONTEXT_IS_REMOTE_MASK)

// idOf combines a trace ID and a span ID into a string of the form "traceID/spanID".
func idOf(traceID, spanID []byte, encode func(dst, id []byte) []byte) string {
	if len(traceID) == 0 || len(spanID) == 0 {
		return ""
	}
	var storage [64]byte
	return ShortenID(string(encode(append(encode(storage[:0], traceID), '/'), spanID)))
}

// LeavesProcess reports whether the span is an outgoing request or message (kind client or
// producer), which can have child spans in another process.
func (s *Span) LeavesProcess() bool {
	return s.spanKind == trace.Span_SPAN_KIND_CLIENT || s.spanKind == trace.Span_SPAN_KIND_PRODUCER
}

// MaxLevels limits how many ancestors of a span are examined.
const MaxLevels = 64

// Trace returns the trace ID in hex.
func (s *Span) Trace() string {
	of, _, _ := strings.Cut(s.id, "/")
	return of
}

// Process returns a value that is equal for all spans from the same process.
func (s *Span) Process() string { return s.resource.id }
