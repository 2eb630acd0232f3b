package collectors

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

var update = flag.Bool("update", false, "rewrite the results in the goldens")

// golden is the example of one module: testdata/<module>.txtar. The ids of its events say what each is there for.
type golden struct {
	archive  *txtar.Archive
	settings settings
	events   [][]byte
}

// settings is the file settings.json of a golden: what differs from the defaults.
type settings struct {
	Config
	Events event.Config
	Zone   string
}

func readGolden(t *testing.T, module string) golden {
	t.Helper()
	a, err := txtar.ParseFile(goldenFile(module))
	require.NoError(t, err)
	g := golden{archive: a, settings: settings{Config: Defaults()}}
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

func goldenFile(module string) string { return filepath.Join("testdata", module+".txtar") }

func (g *golden) file(name string) *[]byte {
	for i := range g.archive.Files {
		if g.archive.Files[i].Name == name {
			return &g.archive.Files[i].Data
		}
	}
	return nil
}

func (g *golden) folder() *folder {
	f := newFolder(g.settings.Config)
	f.decoder = event.NewDecoder(g.settings.Events)
	return f
}

// counts reports whether a metric has a series that is not 0.
func counts(s *Set, d *metric.Def) bool {
	return slices.ContainsFunc(s.Families(), func(f metric.Family) bool {
		return f.Def() == d && slices.ContainsFunc(samples(f, s.Clock()), func(one sample) bool { return one.value != 0 })
	})
}

// TestEveryExample folds the events of each module's example and compares the metrics of the module, in the text format,
// and its KPIs, as of the last event. The reference has to agree on all metrics.
func TestEveryExample(t *testing.T) {
	files, err := filepath.Glob(goldenFile("*"))
	require.NoError(t, err)
	require.Len(t, files, len(Catalogue()), "one example for each module")
	for _, c := range Catalogue() {
		t.Run(c.Name, func(t *testing.T) {
			g := readGolden(t, c.Name)
			f := g.folder()
			for _, line := range g.events {
				f.fold(line)
			}
			options := optionsOf(g.settings.Config)
			options.MaxEventSize = g.settings.Events.MaxSize
			compare(t, reference.Fold(*g.file("events.ndjson"), options), series(f.set, f.set.Clock()))
			for _, d := range c.Defs {
				require.True(t, counts(f.set, d) || d == ClockDoubted || d == EventsLost,
					"nothing counts in %s: count it in collectors/%s.go, and write an event that does into %s; a new field needs its line in collectors/event/fields.go",
					d.Name, c.Name, goldenFile(c.Name))
			}

			for name, have := range map[string]string{"metrics.prom": exposition(f.set, c.Name), "kpis.txt": kpisOf(f.set, c)} {
				want := g.file(name)
				require.NotNil(t, want, name)
				if *update {
					*want = []byte(have)
					require.NoError(t, os.WriteFile(goldenFile(c.Name), txtar.Format(g.archive), 0o644))
				}
				require.Equal(t, string(*want), have, "is it right? Then write it with go test ./collectors -run TestEveryExample -update")
			}
		})
	}
}
