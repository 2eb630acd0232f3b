package main

import (
	"cmp"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"
	"github.com/prometheus/prometheus/tsdb/index"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

var defaultRuleFiles = sync.OnceValues(func() (map[string][]byte, error) { return rules.Generate(rules.Defaults()) })

// defaultRules returns the rule files of the default settings, which the caller must not modify.
func defaultRules(t *testing.T) map[string][]byte {
	t.Helper()
	files, err := defaultRuleFiles()
	require.NoError(t, err)
	return files
}

// generatedRules returns the rule files of a configuration.
func generatedRules(t testing.TB, cfg rules.Config) map[string][]byte {
	t.Helper()
	files, err := rules.Generate(cfg)
	require.NoError(t, err)
	return files
}

// optionalRules writes the optional recording rules to a temporary file, and returns its path.
func optionalRules(t testing.TB) string {
	t.Helper()
	cfg := rules.Defaults()
	cfg.OptionalRecords = true
	return testutil.TempFile(t, "bot-recorded.yml", string(generatedRules(t, cfg)[rules.OptionalFile]))
}

// readBlocks returns the wanted series in the blocks of a data directory.
func readBlocks(t *testing.T, data string, wanted func(labels.Labels) bool) promtest.History {
	t.Helper()
	indexes, err := filepath.Glob(filepath.Join(data, "*", "index"))
	require.NoError(t, err)
	set := seriesSet{}
	for _, path := range indexes {
		set.readBlock(t, filepath.Dir(path), wanted)
	}
	for _, s := range set {
		slices.SortFunc(s.Floats, func(a, b promql.FPoint) int { return cmp.Compare(a.T, b.T) })
	}
	return set.history()
}

func (set seriesSet) readBlock(t *testing.T, dir string, wanted func(labels.Labels) bool) {
	t.Helper()
	indexFile, err := index.NewFileReader(filepath.Join(dir, "index"), index.DecodePostingsRaw)
	require.NoError(t, err)
	defer indexFile.Close()
	chunkFile, err := chunks.NewDirReader(filepath.Join(dir, "chunks"), nil)
	require.NoError(t, err)
	defer chunkFile.Close()

	name, value := index.AllPostingsKey()
	postings, err := indexFile.Postings(t.Context(), name, value)
	require.NoError(t, err)
	for postings.Next() {
		var builder labels.ScratchBuilder
		var list []chunks.Meta
		require.NoError(t, indexFile.Series(postings.At(), &builder, &list))
		if !wanted(builder.Labels()) {
			continue
		}
		series := set.get(builder.Labels())
		for _, meta := range list {
			chunk, _, err := chunkFile.ChunkOrIterable(meta)
			require.NoError(t, err)
			for samples := chunk.Iterator(nil); samples.Next() == chunkenc.ValFloat; {
				at, v := samples.At()
				series.Floats = append(series.Floats, promql.FPoint{T: at, F: v})
			}
		}
	}
	require.NoError(t, postings.Err())
}

func (set seriesSet) history() (history promtest.History) {
	for _, s := range set {
		history = append(history, *s)
	}
	slices.SortFunc(history, func(a, b promql.Series) int { return labels.Compare(a.Metric, b.Metric) })
	return history
}

// instantQuery sends Prometheus an instant query.
func instantQuery(t testing.TB, api v1.API, expr string, at time.Time) (found promql.Vector) {
	t.Helper()
	result, _, _, err := api.Query(t.Context(), expr, at)
	require.NoError(t, err, expr)
	for _, sample := range result.(model.Vector) {
		found = append(found, promql.Sample{Metric: labelsOfMetric(sample.Metric), F: float64(sample.Value)})
	}
	return found
}

func labelsOfMetric(m model.Metric) labels.Labels {
	set := labels.NewBuilder(labels.EmptyLabels())
	for name, value := range m {
		set.Set(string(name), string(value))
	}
	return set.Labels()
}
