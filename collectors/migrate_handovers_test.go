package collectors

import (
	"compress/gzip"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// readCheckpoints reads the sections of several checkpoints, by the title of their conversation.
func readCheckpoints(t *testing.T, path string) (checkpoints map[string][]RawSection) {
	file, err := os.Open(path)
	require.NoError(t, err)
	defer file.Close()
	text, err := gzip.NewReader(file)
	require.NoError(t, err)
	require.NoError(t, json.NewDecoder(text).Decode(&checkpoints))
	return checkpoints
}

func TestHandoversThatRelease12LeftOpenCountAsWithoutTheUpgrade(t *testing.T) {
	checkpoints := readCheckpoints(t, "testdata/release_0_12_0/checkpoints.json.gz")
	for _, s := range readStoriesFrom(t, "testdata/release_0_12_0/conversations.txt") {
		t.Run(s.title, func(t *testing.T) {
			require.Contains(t, checkpoints, s.title)
			r := newReplayer(Defaults())
			require.NoError(t, r.set.Restore(checkpoints[s.title]))
			for _, line := range s.events[s.beforeUpgrade:] {
				r.apply([]byte(line))
			}
			want := reference.Compute([]byte(strings.Join(s.events, "\n")), reference.Defaults())
			// Release 0.12.0 did not split the ratings by handler, so those counters have only the later ratings.
			for id, earlier := range reference.Compute([]byte(strings.Join(s.events[:s.beforeUpgrade], "\n")), reference.Defaults()) {
				if strings.HasPrefix(id, "bot_csat_handler_") {
					want[id] -= earlier
				}
			}
			compare(t, want, series(r.set, r.set.Clock()))
		})
	}
}
