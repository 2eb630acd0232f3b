package web

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// StorageProblem describes an embedded NATS server that is running out of storage.
type StorageProblem struct {
	Full        bool   // whether the server already rejects events
	Used, Limit string // sizes, with their unit
	Remedy      string // an instruction that starts in lower case
}

// describeUnstoredRequests returns the number of requests whose events the receiver in this process
// failed to store, such as "2 requests". It returns "" if there were none.
func describeUnstoredRequests(registry prometheus.Gatherer) string {
	families, _ := registry.Gather() // partial results are good enough
	for _, f := range families {
		if f.GetName() != self.ReceiverRejected.Name {
			continue
		}
		for _, m := range f.GetMetric() {
			n := m.GetCounter().GetValue()
			for _, l := range m.GetLabel() {
				if n > 0 && l.GetValue() == "not_stored" {
					return requestCount(n)
				}
			}
		}
	}
	return ""
}
