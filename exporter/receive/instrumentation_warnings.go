package receive

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// observe passes the result of a translation to the diagnostics, and counts the spans that produced no event.
func (s *server) observe(o *traces.Outcome) {
	s.diagnostics.Translated(o)
	s.ignored.count(o.Steps)
}

// ignoredSpans counts the spans that produce no event, by instrumentation.
type ignoredSpans struct {
	counter *prometheus.CounterVec

	mu     sync.Mutex
	scopes *metric.Limit // limits the cardinality of the label
}

func (c *ignoredSpans) count(steps []*traces.Step) {
	ignored := map[string]int{}
	for _, s := range steps {
		if s.Ignored() {
			ignored[s.Scope()]++
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.scopes == nil {
		c.scopes = metric.NewLimit(self.IgnoredSpans.Label("instrumentation").Limit)
	}
	for scope, n := range ignored {
		c.counter.WithLabelValues(c.scopes.Admit(span.TruncateName(scope))).Add(float64(n))
	}
}
