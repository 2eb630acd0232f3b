package simulate

import (
	"crypto/sha256"
	"fmt"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// Users compare results across releases, so a seed must keep producing the same events. If the
// events change on purpose, the counts in the golden file show how.
func TestSeedProducesStableEvents(t *testing.T) {
	if runtime.GOARCH != "amd64" {
		t.Skip("floating-point rounding differs on other architectures")
	}
	var allIncidents Incidents
	for i, kind := range incidents {
		allIncidents = append(allIncidents, Incident{kind, monday.Add(time.Duration(24*i+10) * time.Hour), 5 * time.Hour})
	}
	var text strings.Builder
	for _, c := range []struct {
		name string
		Config
	}{
		{"a week", Config{Seed: 1, Start: monday, ChatsPerHour: 10}},
		{"a week with mishaps", Config{Seed: 2, Start: monday, ChatsPerHour: 10, Duplicates: 0.01, OutageEvery: 30 * time.Hour, OutageLength: 20 * time.Minute, Incidents: allIncidents}},
		{"without night and AI", Config{Seed: 3, Start: monday, ChatsPerHour: 100, Flat: true, NoAI: true, Location: time.FixedZone("", 3600)}},
		{"own bots and few users", Config{Seed: 4, Start: monday, Users: 50, Bots: []Bot{{"a", Shop, 0}, {"b", Bank, 3}}, Adjust: func(at time.Time, bot, channel string, b *Behavior) {
			if at.Hour() == 1 && bot == "b" && channel == "web" {
				b.Load, b.HandoverShare = 3, 1
			}
		}}},
		{"punctual with bad releases and a bad segment", Config{
			Seed: 5, Start: monday, ChatsPerHour: 100, Punctual: true, SegmentHandoverShares: map[string]float64{"plus": 0.6},
			PeakLoad: 2, Adjust: func(_ time.Time, _, _ string, b *Behavior) { b.Load = 3 },
			BadReleases: []BadRelease{
				{"shop", "orders", monday.Add(2 * time.Hour), monday.Add(8 * time.Hour)},
				{"bank", "cards", monday.Add(-time.Hour), monday.Add(7 * time.Hour)},
			},
		}},
	} {
		s, hash, counts := New(c.Config), sha256.New(), map[event.Kind]int{}
		segments := sha256.New()
		for range 30_000 {
			at, next := s.Next()
			e := *next
			counts[e.Kind]++
			// Segments have their own hash, which shows that they do not affect the other fields.
			fmt.Fprintln(segments, e.Segment)
			e.Segment = ""
			fmt.Fprintln(hash, at.UnixNano(), string(e.AppendJSON(nil, "")))
		}
		fmt.Fprintf(&text, "# %s: %x\n", c.name, hash.Sum(nil)[:8])
		fmt.Fprintf(&text, "# segments: %x\n", segments.Sum(nil)[:8])
		for _, k := range event.Kinds() {
			fmt.Fprintln(&text, k, counts[k])
		}
	}
	golden.File(t, "testdata/seeds.txt", text.String())
}
