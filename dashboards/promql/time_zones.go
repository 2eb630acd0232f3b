package promql

import (
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/self"
)

// TimeZones returns a query for the time zones of the exporters within the given duration before the evaluation time. If the
// duration is 0, the query selects only the running exporters.
func (s Scope) TimeZones(before time.Duration) (string, error) {
	info := s.Of(self.TimeZone)
	zone := self.TimeZone.Label("time_zone")
	if before == 0 {
		return info.Each().Max(zone).PromQL()
	}
	return info.EachOver("last_over_time", For(before)).Max(zone).PromQL()
}
