package simulate

import (
	"crypto/sha256"
	"flag"
	"fmt"
	"os"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

//go:generate go test -count=1 -run ^TestSameSeed$ -update .

var update = flag.Bool("update", false, "write testdata/seeds.txt")

// The same seed gives the same events in the next version, too: people compare by them. Where they change on purpose, the counts say how.
func TestSameSeed(t *testing.T) {
	if runtime.GOARCH != "amd64" {
		t.Skip("other processors round otherwise")
	}
	var spoilt Incidents
	for i, kind := range incidents {
		spoilt = append(spoilt, Incident{kind, monday.Add(time.Duration(24*i+10) * time.Hour), 5 * time.Hour})
	}
	var text strings.Builder
	for _, c := range []struct {
		name string
		Config
	}{
		{"a week", Config{Seed: 1, Start: monday, ChatsPerHour: 10}},
		{"a week with mishaps", Config{Seed: 2, Start: monday, ChatsPerHour: 10, Duplicates: 0.01, OutageEvery: 30 * time.Hour, OutageLength: 20 * time.Minute, Incidents: spoilt}},
		{"without night and AI", Config{Seed: 3, Start: monday, ChatsPerHour: 100, Flat: true, NoAI: true, Location: time.FixedZone("", 3600)}},
		{"own bots and few users", Config{Seed: 4, Start: monday, Users: 50, Bots: []Bot{{"a", Shop, 0}, {"b", Bank, 3}}, Adjust: func(at time.Time, bot, channel string, b *Behavior) {
			if at.Hour() == 1 && bot == "b" && channel == "web" {
				b.Load, b.HandoverShare = 3, 1
			}
		}}},
	} {
		s, hash, counts := New(c.Config), sha256.New(), map[event.Kind]int{}
		for range 30_000 {
			at, e := s.Next()
			counts[e.Kind]++
			fmt.Fprintln(hash, at.UnixNano(), string(e.AppendJSON(nil, "")))
		}
		fmt.Fprintf(&text, "# %s: %x\n", c.name, hash.Sum(nil)[:8])
		for _, k := range event.Kinds() {
			fmt.Fprintln(&text, k, counts[k])
		}
	}
	if *update {
		require.NoError(t, os.MkdirAll("testdata", 0o755))
		require.NoError(t, os.WriteFile("testdata/seeds.txt", []byte(text.String()), 0o644))
	}
	want, err := os.ReadFile("testdata/seeds.txt")
	require.NoError(t, err)
	require.Equal(t, string(want), text.String())
}
