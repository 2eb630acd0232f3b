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

// notices counts spans that report nothing, and says once of each service what its numbers lack.
type notices struct {
	ignored *prometheus.CounterVec
	log     *slog.Logger
	now     func() time.Time

	mu       sync.Mutex
	scopes   *metric.Limit
	services map[string]*service
}

const (
	maxServices = 1000 // whose names are known; of others nothing is said
	// patience is how long a service may lack something: SDKs send the first spans while a slow call still runs.
	patience = time.Minute
)

// service is what is known of one.
type service struct {
	since                      time.Time
	instrumentations           map[string]bool // that report nothing
	reports, agents, calls     bool
	chats, conversation, users bool
	sampling                   sampling
	told                       map[string]bool
}

// hear takes note of the spans of a request, and of the turns that were found in them.
func (n *notices) hear(steps []*traces.Step, turns []traces.Turn) {
	n.mu.Lock()
	defer n.mu.Unlock()
	ignored, now := map[string]int{}, n.now()
	heard := map[string]*service{}
	for _, s := range steps {
		of := n.service(s.Service(), now)
		if of == nil {
			continue
		}
		heard[s.Service()] = of
		of.sampling.see(s.Trace())
		of.reports = of.reports || !s.Ignored()
		of.agents, of.calls, of.chats = of.agents || s.IsAgent(), of.calls || s.IsCall(), of.chats || s.InChats()
		if s.Ignored() {
			ignored[s.Instrumentation()]++
			if len(of.instrumentations) < 10 {
				of.instrumentations[s.Instrumentation()] = true
			}
		}
	}
	for _, t := range turns {
		if of := n.services[t.Service]; of != nil {
			of.conversation, of.users = true, of.users || t.User
		}
	}
	for scope, count := range ignored {
		n.ignored.WithLabelValues(n.scopes.Admit(traces.FitName(scope))).Add(float64(count))
	}
	for _, name := range slices.Sorted(maps.Keys(heard)) {
		n.judge(name, heard[name], now)
	}
}

func (n *notices) service(name string, now time.Time) *service {
	if n.services == nil {
		n.scopes, n.services = metric.NewLimit(self.IgnoredSpans.Labels[0].Limit), map[string]*service{}
	}
	of := n.services[name]
	if of == nil && len(n.services) < maxServices {
		of = &service{since: now, instrumentations: map[string]bool{}, told: map[string]bool{}}
		n.services[name] = of
	}
	return of
}

// judge says what a service lacks.
func (n *notices) judge(name string, of *service, now time.Time) {
	tell := func(when bool, text string, more ...any) {
		if when && !of.told[text] {
			of.told[text] = true
			n.log.Warn(text, append([]any{"service", name}, more...)...)
		}
	}
	tell(strings.HasPrefix(name, traces.Unnamed), "a service has no name, and counts as a bot with others like it: set OTEL_SERVICE_NAME")
	if one := of.sampling.oneIn(); one > 1 {
		tell(true, "a service sends only some of its traces, so its numbers are too low: set OTEL_TRACES_SAMPLER=always_on, or "+
			"management.tracing.sampling.probability=1 for Spring Boot",
			"sends", fmt.Sprintf("one in %d", one))
	}
	if now.Sub(of.since) < patience {
		return
	}
	tell(!of.reports, "no span of a service reports a call, tool, agent or evaluation so far; bot-exporter check says of each span why",
		"instrumentations", strings.Join(slices.Sorted(maps.Keys(of.instrumentations)), " "))
	tell(of.agents && !of.calls, "agents of a service ran, but no call of a model came: instrument the SDK of its model, too, such as "+
		"openai or anthropic")
	tell(of.chats && of.reports && !of.conversation, "a service has bot.chats=true, but none of its spans names a conversation, so no chat "+
		"counts: set gen_ai.conversation.id or session.id on the span of a turn")
	tell(of.conversation && !of.users, "no span of a service names the user, so each chat counts as a new one, and nobody returns: set "+
		"user.id on the span of a turn, or of the server's request")
}

// sampling finds out whether a service sends all its traces. SDKs choose those whose ids are below a limit, and compare the last half
// of the id: as it is (Go, Python), without its sign (Java), or with the other half mixed in (JavaScript).
type sampling struct {
	traces map[string]bool // nil once it is certain
	most   [3]float64      // of all ids, from 0 to 1
	done   bool
}

const (
	// enough traces tell a sampler of 90 % from none.
	enough = 200
	// leastSampled is below what people sample. Ids that are so low are no random numbers.
	leastSampled = 1e-4
)

func (s *sampling) see(trace string) {
	id, err := hex.DecodeString(trace)
	if s.done || err != nil || len(id) != 16 || s.traces[trace] {
		return
	}
	if s.traces == nil {
		s.traces = map[string]bool{}
	}
	s.traces[trace] = true
	low := binary.BigEndian.Uint64(id[8:])
	mixed := binary.BigEndian.Uint32(id) ^ binary.BigEndian.Uint32(id[4:]) ^ binary.BigEndian.Uint32(id[8:]) ^ binary.BigEndian.Uint32(id[12:])
	for i, part := range [3]float64{float64(low) / (1 << 64), math.Abs(float64(int64(low))) / (1 << 63), float64(mixed) / (1 << 32)} {
		s.most[i] = max(s.most[i], part)
	}
	if len(s.traces) == enough {
		s.oneIn()
		s.done, s.traces = true, nil
	}
}

// oneIn returns of how many traces one comes; 0 where all do, or nobody can tell. That ids of all traces are so low by chance happens
// once in a billion services.
func (s *sampling) oneIn() int {
	if n := float64(len(s.traces)); n > 0 {
		for _, most := range s.most {
			if most > leastSampled && math.Pow(most, n) < 1e-9 {
				return int(math.Round(1 / (most * (n + 1) / n)))
			}
		}
	}
	return 0
}
