package promsource

import (
	"context"
	"slices"
	"time"
)

// TimeZones returns the sorted names of the time zones of the running exporters. If no exporter is running, it returns the zones
// of the 30 days before the end of the report's period, which is zero if the period is open.
func (p *Source) TimeZones(ctx context.Context, end time.Time) ([]string, error) {
	now := time.Now()
	zones, err := p.timeZonesAt(ctx, now, 0)
	if err != nil || len(zones) > 0 {
		return zones, err
	}
	if end.IsZero() || end.After(now) {
		end = now
	}
	return p.timeZonesAt(ctx, end, 30*24*time.Hour)
}

func (p *Source) timeZonesAt(ctx context.Context, at time.Time, before time.Duration) (zones []string, err error) {
	series, err := p.queryInstant(ctx, func() (string, error) { return p.Writer.TimeZones(before) }, at)
	for _, s := range series {
		if zone := s.Metric["time_zone"]; zone != "" {
			zones = append(zones, string(zone))
		}
	}
	slices.Sort(zones)
	return zones, err
}
