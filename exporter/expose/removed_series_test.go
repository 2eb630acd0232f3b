package expose

import (
	"fmt"
	"strings"
	"testing"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

const monthLater = 1e18 + int64(metric.RetireAfter)

// setWithTools returns a Set whose tool label is full. Its stream time is monthLater, so all tools
// can be retired. The tools are called "0", "1" and so on, and each was called twice.
func setWithTools(n int) *collectors.Set {
	cfg := collectors.Defaults()
	cfg.MaxTools = n
	set := collectors.New(cfg)
	for i := range 2 * n {
		toolCalled(set, 1e18, i, fmt.Sprint(i%n))
	}
	set.Apply(monthLater, &event.Event{Kind: event.Custom, Bot: "shop", Channel: "web", Key: "k", HasTime: true, Time: monthLater}, nil)
	return set
}

// toolCalls returns the samples of the tool call counter that a client gets, as in "0=2 1=2".
func toolCalls(t *testing.T, c *Snapshot, since uint64) string {
	var list []string
	for line := range strings.Lines(render(t, c, Options{Format: expfmt.FmtText, Since: since, Names: []string{collectors.ToolCalls.Name}})) {
		if _, sample, ok := strings.Cut(strings.TrimSpace(line), `tool="`); ok {
			list = append(list, strings.Replace(sample, `"} `, "=", 1))
		}
	}
	return strings.Join(list, " ")
}

// When series are removed, each client must still get exactly one zero for a new series, and none
// for a series that it has seen. A value that returns is new, so that its counter visibly resets.
func TestRemovalLeavesOtherSeriesUnchanged(t *testing.T) {
	set, f := setWithTools(4), scraper{}
	first := f.read(set, monthLater).Copy
	toolCalled(set, monthLater, -1, "new")
	second := f.read(set, monthLater).Copy
	require.Equal(t, "1=2 2=2 3=2 new=0", toolCalls(t, &f.snapshot, first+1))

	toolCalled(set, monthLater, -2, "newer") // retires "1"
	for id := range 3 {
		toolCalled(set, monthLater, -3-id, "1") // returns between two scrapes with a higher count, and retires "2"
	}
	c := f.read(set, monthLater)
	require.Equal(t, "1=0 3=2 new=1 newer=0", toolCalls(t, c, second+1))
	require.Equal(t, "1=0 3=2 new=0 newer=0", toolCalls(t, c, first+1), "a client that missed the second snapshot")
	require.Equal(t, "1=3 3=2 new=1 newer=1", toolCalls(t, c, c.Copy+1))
	for _, format := range Formats() {
		requireSameOutput(t, format, encodeWithLibrary(t, libraryFamilies(set, monthLater), format), render(t, c, Options{Format: format}))
	}

	total := 0.0
	for _, family := range c.Families() {
		if family.Def() == collectors.ToolCalls {
			for _, v := range family.(metric.Scalars).Read(nil, 0) {
				total += v
			}
		}
	}
	require.Equal(t, 13.0, total, "the families include the retired counts")
}

func TestEarlierSnapshotIsUnaffectedByARemoval(t *testing.T) {
	set, f := setWithTools(2), scraper{}
	earlier := *f.read(set, monthLater)
	f.snapshot = Snapshot{}
	toolCalled(set, monthLater, -1, "new")
	require.Equal(t, "1=2 new=1", toolCalls(t, f.read(set, monthLater), 0))
	require.Equal(t, "0=2 1=2", toolCalls(t, &earlier, 0))
}

func TestFrequentRemovalsDoNotBlockASnapshot(t *testing.T) {
	const tools = maxNewSeriesPerCopy
	set, f := setWithTools(tools), scraper{}
	seen := f.read(set, monthLater).Copy
	passes := 0
	for done := false; !done; f.layout.Intern() {
		passes++
		toolCalled(set, monthLater, -passes, fmt.Sprint("new", passes))
		done = f.layout.Copy(&f.snapshot, set, monthLater)
		require.Less(t, passes, 3)
	}
	f.layout.Finish(&f.snapshot)
	samples := toolCalls(t, &f.snapshot, seen+1)
	require.Equal(t, tools-passes, strings.Count(samples, "=2"))
	require.Equal(t, passes, strings.Count(samples, "=0"))
}
