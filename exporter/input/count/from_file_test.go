package count

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
)

// BenchmarkFile compares reading events from a file with decoding the same events from memory.
func BenchmarkFile(b *testing.B) {
	const n = 100_000
	sim := simulate.New(simulate.Config{Seed: 1, Start: time.Unix(1_800_000_000, 0)})
	var file bytes.Buffer
	var stored []int64
	var payloads [][]byte
	for range n {
		at, e := sim.Next()
		stored, payloads = append(stored, at.UnixNano()), append(payloads, e.AppendJSON(nil, ""))
		file.Write(append(simulate.AppendLine(nil, at, e, ""), '\n'))
	}
	cfg := config.Defaults()
	b.Run("memory", func(b *testing.B) {
		for b.Loop() {
			set, decoder := collectors.New(cfg.KPIs), event.NewDecoder(cfg.Events)
			var e event.Event
			for i := range payloads {
				require.NoError(b, decoder.Decode(nil, payloads[i], &e))
				set.Apply(stored[i], &e, nil)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/n, "ns/event")
	})
	b.Run("file", func(b *testing.B) {
		for b.Loop() {
			read, err := File(b.Context(), cfg, collectors.New(cfg.KPIs), bytes.NewReader(file.Bytes()), FileOrder)
			require.NoError(b, err)
			require.EqualValues(b, n, read.Messages)
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/n, "ns/event")
	})
}

func TestFileCountsRejectedMessagesAndWarnsAboutTimes(t *testing.T) {
	const one = `{"specversion":"1.0","id":"%d","source":"/b","type":"com.acme.custom","data":{"bot":"b","channel":"c","event":"k"}}` + "\n"
	cfg, set := config.Defaults(), collectors.New(collectors.Defaults())
	cfg.Events.TypePrefix = "com.acme."
	result, err := File(t.Context(), cfg, set, strings.NewReader(fmt.Sprintf("{}\n"+one+one+"{}\nx", 1, 2)), FileOrder)
	require.NoError(t, err)
	require.EqualValues(t, 5, result.Messages)
	require.Equal(t, map[event.Reason]uint64{event.Malformed: 1, event.NotCloudEvent: 2}, result.Rejected)
	require.Equal(t, []string{"no event has a time, so the events cannot be assigned to any period; set the time attribute on every event"}, result.Warnings)
	_, err = File(t.Context(), cfg, set, iotest.ErrReader(errors.New("disk broken")), FileOrder)
	require.EqualError(t, err, "read events: disk broken")
}
