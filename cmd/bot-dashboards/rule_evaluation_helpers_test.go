package main

import (
	"cmp"
	"path/filepath"
	"slices"
	"testing"

	"github.com/prometheus/prometheus/model/labels"
	"github.com/prometheus/prometheus/promql"
	"github.com/prometheus/prometheus/tsdb/chunkenc"
	"github.com/prometheus/prometheus/tsdb/chunks"
	"github.com/prometheus/prometheus/tsdb/index"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/dashboards/rules"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// requiredRules returns the generated rule files, except for the optional file, which dashboards and alerts must not need.
func requiredRules(t *testing.T, cfg rules.Config) map[string][]byte {
	t.Helper()
	files, err := rules.Generate(cfg)
	require.NoError(t, err)
	delete(files, "prometheus/rules/bot-recorded.yml")
	return files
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
