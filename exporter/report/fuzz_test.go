package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// FuzzPeriod checks that splitting any period into days, weeks or months gives adjacent spans that
// cover the period.
func FuzzPeriod(f *testing.F) {
	for _, zone := range []string{"UTC", "Europe/Rome", "Pacific/Apia", "America/Havana", "Africa/Cairo"} {
		f.Add("2011-12", "2012-01-01T09:00:00Z", zone, uint8(0))
	}
	f.Add("0206-12", "", "UTC", shortOr[uint8](2, 0))
	now := time.Date(2026, 12, 1, 0, 0, 0, 0, time.UTC)
	f.Fuzz(func(t *testing.T, from, to, name string, step uint8) {
		defer watchdog.Watch(from, to, name, step)()
		zone, err := time.LoadLocation(name)
		if err != nil {
			return
		}
		p, err := ParsePeriod(from, to, now, zone)
		if err != nil {
			return
		}
		at := p.From
		for _, s := range p.Split([]Step{Day, Week, Month}[step%3]) {
			if !s.From.Equal(at) || !s.To.After(at) {
				t.Fatalf("expected a span that starts at %v and is not empty, but got %v", at, s)
			}
			at = s.To
		}
		require.True(t, at.Equal(p.To))
	})
}
