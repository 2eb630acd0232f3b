package proctest

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// Value returns the sum of a metric's series in a scrape response, counting only series whose
// labels contain all the given substrings. It returns -1 if no series matches.
func Value(response, metric string, labels ...string) float64 {
	total := 0.0
	found := false
lines:
	for line := range strings.Lines(response) {
		rest, ok := strings.CutPrefix(line, metric)
		if !ok || (rest[0] != '{' && rest[0] != ' ') {
			continue
		}
		for _, l := range labels {
			if !strings.Contains(rest, l) {
				continue lines
			}
		}
		v, err := strconv.ParseFloat(strings.TrimSpace(rest[strings.LastIndexByte(rest, ' '):]), 64)
		if err == nil {
			total += v
			found = true
		}
	}
	if !found {
		return -1
	}
	return total
}

// Value scrapes /metrics and returns the sum of the metric's series whose labels contain all the
// given substrings. It returns -1 if no series matches.
func (s *Server) Value(metric string, labels ...string) float64 {
	_, text := s.Get("/metrics")
	v := Value(text, metric, labels...)
	s.Saw("%s %q is %v", metric, labels, v)
	return v
}

// Applied waits until the exporter has applied the message with the given sequence number.
func (s *Server) Applied(seq int) {
	s.t.Helper()
	s.Until(fmt.Sprintf("%d messages are applied", seq), func() bool { return s.Value(self.AppliedSequence.Name) >= float64(seq) })
}

// Reportable waits until a report that ends now includes the message with the given sequence number. A report ends at a whole
// second, so that is the case from the second after the exporter has applied the message.
func (s *Server) Reportable(seq int) {
	s.t.Helper()
	s.Applied(seq)
	s.NextSecond()
}

// NextSecond waits until the next second has begun, and returns its start.
func (s *Server) NextSecond() time.Time {
	s.t.Helper()
	next := time.Now().Truncate(time.Second).Add(time.Second)
	s.Until("the next second has begun", func() bool { return time.Now().After(next) })
	return next
}
