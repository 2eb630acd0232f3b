package benchmark

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestAlertsReadHalfAsManySamplesAsBefore(t *testing.T) {
	testutil.Slow(t)
	const (
		bots   = 40
		before = 24.37e6 // samples a minute that the rules of 0.5.0 read from the same series
	)
	history := newBot(0, 1_000, incidentStart+1).history(t, botSources)
	alerts := defaultRules(t)
	total := 0.0
	fmt.Printf("\n| Alert | Million samples a minute for %d bots |\n| --- | ---: |\n", bots)
	for _, name := range slices.Sorted(maps.Keys(alerts)) {
		samples := 0.0
		for _, r := range alerts[name] {
			read := float64(history.SamplesRead(t, r.query, timeOf(incidentStart)))
			if r.isPerBot() {
				read *= bots
			}
			samples += read / float64(r.interval)
		}
		if samples >= 50_000 {
			fmt.Printf("| %s | %.2f |\n", name, samples/1e6)
		}
		total += samples
	}
	fmt.Printf("| All alerts | %.2f |\n\n", total/1e6)
	assert.LessOrEqual(t, total, min(before/2, 11e6), "samples a minute")
}
