package collectors

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// example is a module's golden test, read from testdata/<module>.txtar. It contains input events
// and the expected results. Each event's ID explains why that event is in the file.
type example struct {
	archive  *txtar.Archive
	settings settings
	events   [][]byte
}

// settings is the content of an example's settings.json, which overrides the defaults.
type settings struct {
	Config
	Events event.Config
	Zone   string
}

func readExample(t *testing.T, module string) example {
	t.Helper()
	a, err := txtar.ParseFile(examplePath(module))
	require.NoError(t, err)
	g := example{archive: a, settings: settings{Config: Defaults()}}
	if s := g.file("settings.json"); s != nil {
		d := json.NewDecoder(bytes.NewReader(*s))
		d.DisallowUnknownFields()
		require.NoError(t, d.Decode(&g.settings))
	}
	g.settings.Session.Location, err = time.LoadLocation(g.settings.Zone)
	require.NoError(t, err)
	require.NoError(t, g.settings.Validate())
	g.events = lines(*g.file("events.ndjson"))
	return g
}

func examplePath(module string) string { return filepath.Join("testdata", module+".txtar") }

func (g *example) file(name string) *[]byte {
	for i := range g.archive.Files {
		if g.archive.Files[i].Name == name {
			return &g.archive.Files[i].Data
		}
	}
	return nil
}

func (g *example) replayer() *replayer {
	f := newReplayer(g.settings.Config)
	f.decoder = event.NewDecoder(g.settings.Events)
	return f
}

// hasNonZeroSeries reports whether a metric has a series that is not 0.
func hasNonZeroSeries(s *Set, d *metric.Def) bool {
	return slices.ContainsFunc(s.Families(), func(f metric.Family) bool {
		return f.Def() == d && slices.ContainsFunc(samples(f, s.Clock()), func(one sample) bool { return one.value != 0 })
	})
}

// TestEveryExample applies the events of each module's example, and compares the module's metrics
// and KPIs with the golden results in the same archive. The reference implementation must also
// agree on all metrics.
func TestEveryExample(t *testing.T) {
	files, err := filepath.Glob(examplePath("*"))
	require.NoError(t, err)
	require.Len(t, files, len(Catalog()), "one example for each module")
	for _, c := range Catalog() {
		t.Run(c.Name, func(t *testing.T) {
			g := readExample(t, c.Name)
			f := g.replayer()
			for _, line := range g.events {
				f.apply(line)
			}
			options := optionsOf(g.settings.Config)
			options.MaxEventSize = g.settings.Events.MaxSize
			compare(t, reference.Compute(*g.file("events.ndjson"), options), series(f.set, f.set.Clock()))
			for _, d := range c.Defs {
				if d == ClockDoubted || d == EventsLost || d == EventsWaiting { // Only mapped events wait, so package mapping tests that gauge.
					continue
				}
				require.True(t, hasNonZeroSeries(f.set, d),
					"%s is always 0: update it in collectors/%s.go and add a matching event to %s; a new event field must also be listed in collectors/event/fields.go",
					d.Name, c.Name, examplePath(c.Name))
			}

			for name, have := range map[string]string{"metrics.prom": exposition(f.set, c.Name), "kpis.txt": formatKPIs(f.set, c)} {
				want := g.file(name)
				require.NotNil(t, want, "add an empty section %s to %s", name, examplePath(c.Name))
				if golden.Updating() {
					*want = []byte(have)
					require.NoError(t, os.WriteFile(examplePath(c.Name), txtar.Format(g.archive), 0o644))
				}
				golden.Equal(t, name+" in "+examplePath(c.Name), string(*want), have)
			}
		})
	}
}
