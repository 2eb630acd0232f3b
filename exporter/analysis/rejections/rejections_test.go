package rejections

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

var malformed = Class{Reason: event.Malformed}

func counts(rejected, traffic float64) Counts {
	return Counts{ByClass: map[Class]float64{malformed: rejected}, Traffic: traffic}
}

func TestSmallestRise(t *testing.T) {
	for name, c := range map[string]struct {
		earlier                     []Counts
		traffic, expected, smallest float64
	}{
		"none before":            {[]Counts{counts(0, 100)}, 100, 0, 12},
		"no traffic":             {[]Counts{counts(0, 0)}, 0, 0, 12},
		"same traffic":           {[]Counts{counts(100, 1000)}, 1000, 100, 281},
		"four times the traffic": {[]Counts{counts(100, 1000)}, 4000, 400, 1078},
		"negligible rate":        {[]Counts{counts(0, 100_000)}, 100_000, 0, 201},
		"median by rate":         {[]Counts{counts(50, 100), counts(0, 1000), counts(100, 1000)}, 1000, 100, 281},
		"lower of two":           {[]Counts{counts(500, 1000), counts(100, 1000)}, 1000, 100, 281},
	} {
		t.Run(name, func(t *testing.T) {
			require.Empty(t, counts(c.smallest-1, c.traffic).RisenSince(c.earlier...))
			require.Equal(t, []Rise{{malformed, c.expected, c.smallest}}, counts(c.smallest, c.traffic).RisenSince(c.earlier...))
		})
	}
}

func TestEachClassIsComparedWithItsOwnPast(t *testing.T) {
	want := []Rise{{Class{1, 2}, 0, 40}, {Class{1, 3}, 0, 20}, {Class{2, 1}, 0, 30}}
	now := counts(5000, 100)
	for _, rise := range want {
		now.ByClass[rise.Class] = rise.Now
	}
	require.Equal(t, want, now.RisenSince(counts(5000, 100)))
	require.Empty(t, now.RisenSince())
}
