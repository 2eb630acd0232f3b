package count

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/common/expfmt"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/expose"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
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
				set.Fold(stored[i], &e, nil)
			}
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/n, "ns/event")
	})
	b.Run("file", func(b *testing.B) {
		for b.Loop() {
			read, err := File(cfg, collectors.New(cfg.KPIs), bytes.NewReader(file.Bytes()))
			require.NoError(b, err)
			require.EqualValues(b, n, read.Messages)
		}
		b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/n, "ns/event")
	})
}

// trimmedSource is a stream whose first messages have expired, and whose last messages are deleted
// while it is being read.
type trimmedSource struct {
	stream.Source
	remaining []stream.Message
	last      uint64
}

func (s *trimmedSource) Open(context.Context, stream.Position) (stream.Info, error) {
	return stream.Info{First: s.remaining[0].Seq, Last: s.last, Pending: s.last - s.remaining[0].Seq + 1}, nil
}

func (s *trimmedSource) Next(ctx context.Context) (stream.Batch, error) {
	if len(s.remaining) == 0 {
		<-ctx.Done()
		return stream.Batch{}, ctx.Err()
	}
	b := stream.Batch{Messages: s.remaining, Pending: s.last - s.remaining[len(s.remaining)-1].Seq}
	s.remaining = nil
	return b, nil
}

func (s *trimmedSource) Ahead(context.Context, stream.Position) (*stream.Message, stream.Info, error) {
	return nil, stream.Info{}, nil
}

func (*trimmedSource) Close() error { return nil }

// Messages that expired before the read are not lost. Stream must not wait for the messages that
// are deleted during the read.
func TestOnlyMessagesDeletedDuringReadCountAsLost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg := config.Defaults()
		set, log := collectors.New(cfg.KPIs), slog.New(slog.DiscardHandler)
		from := &trimmedSource{last: 1_000_015}
		for seq := range uint64(10) {
			from.remaining = append(from.remaining, stream.Message{Seq: 1_000_001 + seq, Time: time.Now().UnixNano(), Data: []byte("{}")})
		}
		_, err := Stream(t.Context(), cfg, set, from, log, func(done, all uint64) { require.LessOrEqual(t, done, all) })
		require.NoError(t, err)
		var text strings.Builder
		require.NoError(t, expose.Of(set, set.Clock()).Render(&text, expose.Page{Format: expfmt.FmtText}))
		require.Regexp(t, `(?m)^bot_events_rejected_total\{.* 10$`, text.String())
		require.Regexp(t, `(?m)^bot_events_lost_total 5$`, text.String())
	})
}

// brokenSource is a stream that can be opened but not read.
type brokenSource struct{ trimmedSource }

func (*brokenSource) Next(context.Context) (stream.Batch, error) {
	return stream.Batch{}, errors.New("no route to host")
}

// Later failures need no warning, because Stream returns the last error.
func TestRepeatedFailuresLogOneWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, log := config.Defaults(), &strings.Builder{}
		from := &brokenSource{trimmedSource{last: 1, remaining: []stream.Message{{Seq: 1}}}}
		_, err := Stream(t.Context(), cfg, collectors.New(cfg.KPIs), from, slog.New(slog.NewTextHandler(log, nil)), func(uint64, uint64) {})
		require.ErrorContains(t, err, "no route to host")
		require.Equal(t, 1, strings.Count(log.String(), "\n"), log)
	})
}
