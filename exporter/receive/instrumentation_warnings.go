package receive

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// diagnostics counts the spans that produce no event, and warns about gaps in the instrumentation
// of a service. Each warning is logged once per service.
type diagnostics struct {
	ignored *prometheus.CounterVec
	log     *slog.Logger
	now     func() time.Time

	mu       sync.Mutex
	scopes   *metric.Limit
	services map[string]*serviceState
}

const (
	// maxServices is the number of services that are tracked. Further services get no warnings.
	maxServices = 1000
	// gracePeriod delays the warnings about missing spans and attributes, because an SDK exports
	// the first spans while a slow call is still running.
	gracePeriod = time.Minute
)

// serviceState records what the spans of one service have contained so far.
type serviceState struct {
	firstSeen                          time.Time
	instrumentations                   map[string]bool // up to 10 instrumentations whose spans were ignored
	hasEvents, hasAgents, hasCalls     bool
	optedIn, hasConversation, hasUsers bool
	sampling                           samplingDetector
	warned                             map[string]bool
}

// observe updates what is known about each service from its translated spans and conversation
// turns, and then logs any new warnings.
func (d *diagnostics) observe(steps []*traces.Step, turns []traces.Turn) {
	d.mu.Lock()
	defer d.mu.Unlock()
	ignored, now := map[string]int{}, d.now()
	seen := map[string]*serviceState{}
	for _, s := range steps {
		state := d.service(s.Service(), now)
		if state == nil {
			continue
		}
		seen[s.Service()] = state
		state.sampling.observe(s.Trace())
		state.hasEvents = state.hasEvents || !s.Ignored()
		state.hasAgents = state.hasAgents || s.IsAgent()
		state.hasCalls = state.hasCalls || s.IsCall()
		state.optedIn = state.optedIn || s.InChats()
		if s.Ignored() {
			ignored[s.Instrumentation()]++
			if len(state.instrumentations) < 10 {
				state.instrumentations[s.Instrumentation()] = true
			}
		}
	}
	for _, t := range turns {
		if state := d.services[t.Service]; state != nil {
			state.hasConversation, state.hasUsers = true, state.hasUsers || t.User != ""
		}
	}
	for scope, count := range ignored {
		d.ignored.WithLabelValues(d.scopes.Admit(traces.TruncateName(scope))).Add(float64(count))
	}
	for _, name := range slices.Sorted(maps.Keys(seen)) {
		d.warn(name, seen[name], now)
	}
}

func (d *diagnostics) service(name string, now time.Time) *serviceState {
	if d.services == nil {
		d.scopes, d.services = metric.NewLimit(self.IgnoredSpans.Labels[0].Limit), map[string]*serviceState{}
	}
	state := d.services[name]
	if state == nil && len(d.services) < maxServices {
		state = &serviceState{firstSeen: now, instrumentations: map[string]bool{}, warned: map[string]bool{}}
		d.services[name] = state
	}
	return state
}

// warn logs the warnings that apply to a service and have not been logged yet.
func (d *diagnostics) warn(name string, state *serviceState, now time.Time) {
	warnOnce := func(when bool, text string, more ...any) {
		if when && !state.warned[text] {
			state.warned[text] = true
			d.log.Warn(text, append([]any{"service", name}, more...)...)
		}
	}
	warnOnce(strings.HasPrefix(name, traces.UnknownService),
		"service has no name, so it may be counted as the same bot as other unnamed services; set OTEL_SERVICE_NAME")
	if interval := state.sampling.oneIn(); interval > 1 {
		warnOnce(true, "service appears to sample its traces, so its metrics are too low; set OTEL_TRACES_SAMPLER=always_on, or "+
			"management.tracing.sampling.probability=1 for Spring Boot",
			"sends", fmt.Sprintf("one in %d", interval))
	}
	if now.Sub(state.firstSeen) < gracePeriod {
		return
	}
	warnOnce(!state.hasEvents,
		"service has sent no spans for LLM calls, tool calls, agent runs or evaluations; to see why each span is ignored, save the "+
			"traces to a file and run bot-exporter check FILE",
		"instrumentations", strings.Join(slices.Sorted(maps.Keys(state.instrumentations)), " "))
	warnOnce(state.hasAgents && !state.hasCalls,
		"service reports agent runs but no LLM calls; also instrument the LLM client library, such as openai or anthropic")
	warnOnce(state.optedIn && state.hasEvents && !state.hasConversation,
		"service has chat metrics enabled but sends no conversation ID, so no chats are counted; set gen_ai.conversation.id or "+
			"session.id on the span that handles each user message")
	warnOnce(state.hasConversation && !state.hasUsers,
		"service sends no user ID, so every chat is counted as a new user and there are no returning users; set user.id on the span "+
			"that handles each user message, or on the server's request span")
}

// samplingDetector detects whether a service samples its traces. A ratio-based sampler derives a
// number from the trace ID and keeps the trace if the number is below a threshold, so the highest
// number seen reveals the ratio.
//
// SDKs derive the number in three ways. Go and Python use the last 8 bytes of the ID, Java uses
// their absolute value as a signed integer, and JavaScript XORs the four 32-bit words of the ID.
type samplingDetector struct {
	traces map[string]bool // distinct trace IDs seen so far; nil once detection is done
	// highest holds the highest number that each of the three SDK methods has derived from a trace
	// ID, scaled to [0, 1].
	highest [3]float64
	done    bool
}

const (
	// samplingWindow is the number of traces to examine. It is enough to distinguish a sampling
	// ratio of 90% from no sampling.
	samplingWindow = 200
	// minSamplingRatio is lower than any realistic sampling ratio. If a service appears to sample
	// less than this, its trace IDs are not random (for example, they are sequential), so no
	// sampling is reported.
	minSamplingRatio = 1e-4
)

func (s *samplingDetector) observe(trace string) {
	if s.done || s.traces[trace] {
		return
	}
	id, err := hex.DecodeString(trace)
	if err != nil || len(id) != 16 {
		return
	}
	if s.traces == nil {
		s.traces = map[string]bool{}
	}
	s.traces[trace] = true
	low := binary.BigEndian.Uint64(id[8:])
	mixed := binary.BigEndian.Uint32(id) ^ binary.BigEndian.Uint32(id[4:]) ^ binary.BigEndian.Uint32(id[8:]) ^ binary.BigEndian.Uint32(id[12:])
	for i, part := range [3]float64{float64(low) / (1 << 64), math.Abs(float64(int64(low))) / (1 << 63), float64(mixed) / (1 << 32)} {
		s.highest[i] = max(s.highest[i], part)
	}
	if len(s.traces) == samplingWindow {
		s.oneIn()
		s.done, s.traces = true, nil
	}
}

// oneIn returns n if the service appears to send one in n traces. It returns 0 if there is no
// evidence of sampling. The chance of a false positive is about one in a billion.
func (s *samplingDetector) oneIn() int {
	if d := float64(len(s.traces)); d > 0 {
		for _, highest := range s.highest {
			if highest > minSamplingRatio && math.Pow(highest, d) < 1e-9 {
				return int(math.Round(1 / (highest * (d + 1) / d)))
			}
		}
	}
	return 0
}
