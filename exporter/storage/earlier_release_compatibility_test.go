package storage_test

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// This version must be able to continue counting from checkpoints that earlier versions wrote. No
// counter may be lower than in the last scrape of the earlier version. Commit 8d05edc wrote the
// test data for format 1, release 0.1.0 the data for format 2, and release 0.4.0 the data for format 3.
func TestCheckpointsOfEarlierReleasesLoad(t *testing.T) {
	for _, format := range testutil.Sample(1, []string{"format3", "format2", "format1"}) {
		t.Run(format, func(t *testing.T) {
			from := filepath.Join("testdata", format)
			dir := t.TempDir()
			for _, name := range []string{"checkpoint-00000000000000000001-00000000000000000410.snap", "users.key"} {
				b, err := os.ReadFile(filepath.Join(from, name))
				if err != nil {
					b = gunzip(t, filepath.Join(from, "checkpoint.gz"))
				}
				require.NoError(t, os.WriteFile(filepath.Join(dir, name), b, 0o600))
			}
			cp, err := open(t, dir).Load()
			require.NoError(t, err)
			cfg := collectors.Defaults()
			key, id, err := storage.StoredKey(dir)
			require.NoError(t, err)
			require.Equal(t, id, cp.KeyID)
			cfg.Session.Key = key
			set := collectors.New(cfg)
			require.NoError(t, set.Restore(cp.Raw))
			require.Positive(t, set.Clock())
			require.Equal(t, set.Clock(), set.MessageClock(), "only messages moved the clock of earlier releases")
			released := samples(string(gunzip(t, filepath.Join(from, "metrics.gz"))))
			require.Greater(t, len(released), 40)
			opened := samples(renderText(t, set))
			for name, list := range released {
				for _, s := range list {
					require.InDelta(t, s.value, sumMatching(s, opened[name]), 1e-9, s.id)
				}
			}

			sim, decoder := simulate.New(simulate.Config{Seed: 1, Start: time.Unix(0, set.Clock())}), event.NewDecoder(event.Config{})
			events := 3000
			if testing.Short() {
				events = 300
			}
			for range events {
				at, e := sim.Next()
				var read event.Event
				require.NoError(t, decoder.Decode(nil, e.AppendJSON(nil, ""), &read))
				set.Apply(at.UnixNano(), &read, nil)
			}
			now := samples(renderText(t, set))
			for name, list := range released {
				for _, s := range list {
					require.GreaterOrEqual(t, sumMatching(s, now[name]), s.value, s.id)
				}
			}
		})
	}
}

func renderText(t *testing.T, set *collectors.Set) string {
	t.Helper()
	var b bytes.Buffer
	require.NoError(t, expose.NewSnapshot(set, set.Clock()).Render(&b, expose.Options{Format: expfmt.FmtText}))
	return b.String()
}

func gunzip(t *testing.T, path string) []byte {
	t.Helper()
	f, err := os.Open(path)
	require.NoError(t, err)
	defer f.Close()
	r, err := gzip.NewReader(f)
	require.NoError(t, err)
	b, err := io.ReadAll(r)
	require.NoError(t, err)
	return b
}

// sample is one line of a scrape response.
type sample struct {
	id     string
	labels map[string]string
	value  float64
}

var pair = regexp.MustCompile(`(\w+)="((?:[^"\\]|\\.)*)"`)

// samples parses the counter and histogram samples in a scrape response, keyed by name.
func samples(text string) map[string][]sample {
	all, counts := map[string][]sample{}, false
	for line := range strings.Lines(text) {
		if typeLine, ok := strings.CutPrefix(line, "# TYPE "); ok {
			counts = !strings.HasSuffix(typeLine, " gauge\n")
		}
		if !counts || line[0] == '#' {
			continue
		}
		at := strings.LastIndex(line, " ")
		s := sample{id: line[:at], labels: map[string]string{}}
		name, _, _ := strings.Cut(s.id, "{")
		s.value, _ = strconv.ParseFloat(strings.TrimSpace(line[at:]), 64)
		for _, l := range pair.FindAllStringSubmatch(s.id, -1) {
			s.labels[l[1]] = l[2]
		}
		all[name] = append(all[name], s)
	}
	return all
}

// sumMatching adds up the samples that have all the labels of s. It allows extra labels, because
// later releases may add labels.
func sumMatching(s sample, all []sample) (sum float64) {
	for _, other := range all {
		like := true
		for name, value := range s.labels {
			if other.labels[name] != value {
				like = false
				break
			}
		}
		if like {
			sum += other.value
		}
	}
	return sum
}
