package statuspage

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
)

// earlyRejections lists the reasons for which the receiver rejects a request before it reads the events.
var earlyRejections = []struct{ reason, text string }{
	{"cross_origin", "from a web page (403)"},
	{"not_found", "to an unknown path (404)"},
	{"rate_limited", "over the rate limit (429)"},
	{"unauthorized", "without a valid token or password (401)"},
	{"unexpected_tls", "with TLS to a port without TLS (start the sender's endpoint with http://)"},
}

// describeRejections summarizes the requests that the HTTP receiver in this process has rejected early,
// and those whose events it has failed to store. Each result is "" if there were none. These rejections are
// not published to the stream, so they have to be read from the receiver's metrics. The requests that
// reads counts are left out, because they lose no events.
func describeRejections(registry prometheus.Gatherer, reads func() map[string]float64) (early, unstored string) {
	counts := rejectionsByReason(registry)
	if reads != nil {
		for reason, n := range reads() {
			counts[reason] -= n
		}
	}
	var list []string
	for _, r := range earlyRejections {
		if n := counts[r.reason]; n > 0 {
			list = append(list, requestCount(n)+" "+r.text)
		}
	}
	if n := counts["not_stored"]; n > 0 {
		unstored = requestCount(n)
	}
	return strings.Join(list, " and "), unstored
}

// recentRejectReasons lists the reasons for which messages were rejected in the hour before a stream time. It is "" if there were none.
func recentRejectReasons(rejects []engine.Rejected, now time.Time) string {
	var reasons []string
	for i := range rejects {
		if r := &rejects[i]; isRecent(r, now) {
			reasons = append(reasons, r.Reason)
		}
	}
	slices.Sort(reasons)
	return strings.Join(slices.Compact(reasons), ", ")
}

func isRecent(r *engine.Rejected, now time.Time) bool { return now.Sub(r.Time) < time.Hour }

func rejectionsByReason(registry prometheus.Gatherer) map[string]float64 {
	families, _ := registry.Gather() // partial results are good enough
	counts := map[string]float64{}
	for _, f := range families {
		if f.GetName() != self.ReceiverRejected.Name {
			continue
		}
		for _, m := range f.GetMetric() {
			for _, l := range m.GetLabel() {
				counts[l.GetValue()] += m.GetCounter().GetValue()
			}
		}
	}
	return counts
}

// requestCount formats a number of requests, such as "1 request" or "2 requests".
func requestCount(n float64) string {
	if n == 1 {
		return "1 request"
	}
	return fmt.Sprintf("%.0f requests", n)
}
