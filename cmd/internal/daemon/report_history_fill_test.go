package daemon

import (
	"fmt"
	"os"
	"regexp"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// upgradedDaemon returns a daemon whose checkpoint has counted the stream, but which has no report history.
func upgradedDaemon(t *testing.T, s testStream) testDaemon {
	t.Helper()
	dir := t.TempDir()
	_, stop := parseDaemon(t, s.flags("--storage.path="+dir)...).start(t)
	stop()
	require.NoError(t, os.RemoveAll(dir+"/checkpoints/history"))
	store, err := storage.Open(storage.Config{Dir: cli.CheckpointDir(dir)})
	require.NoError(t, err)
	defer store.Close()
	checkpoint, err := store.Load()
	require.NoError(t, err)
	for _, raw := range checkpoint.Raw {
		if raw.Name != history.SectionName {
			write := func(w *codec.Writer) { w.Raw(raw.Data) }
			checkpoint.Sections = append(checkpoint.Sections, codec.Section{Name: raw.Name, Version: raw.Version, Write: write})
		}
	}
	require.NoError(t, store.Save(checkpoint))
	return parseDaemon(t, s.flags("--storage.path="+dir)...)
}

func TestHistoryIsFilledFromTheStreamAfterAnUpgrade(t *testing.T) {
	for name, c := range map[string]struct{ kept, knownSince int64 }{
		"complete stream":       {4, 0},
		"first message expired": {3, noonDaysAgo(4).UnixNano()},
	} {
		t.Run(name, func(t *testing.T) {
			s := startStream(t, 5, 4, 4, 3)
			d := upgradedDaemon(t, s)
			s.keepNewest(t, c.kept)
			address, stop := d.start(t)
			assert.Equal(t, "3", messagesIn(get(t, address+"/report?format=csv&from="+dateDaysAgo(4)+"&to="+dateDaysAgo(3))))
			stop()
			assert.Equal(t, []string{fmt.Sprint(`INFO msg="filled the report history from the stream" messages=`, c.kept)},
				d.logged.lines("history from the stream"))
			files, err := storage.ListHistory(cli.CheckpointDir(d.storagePath))
			require.NoError(t, err)
			require.NotEmpty(t, files)
			assert.GreaterOrEqual(t, files[len(files)-1].To, noonDaysAgo(3).UnixNano())
			day, err := new(history.Decoder).Decode(files[0], false)
			require.NoError(t, err)
			assert.Equal(t, c.knownSince, day.KnownSince)
		})
	}
}

// flakyStore fails to save one day.
type flakyStore struct {
	engine.Store
	failAt, calls int
}

func (s *flakyStore) SaveDay(history.File) error {
	s.calls++
	if s.calls == s.failAt {
		return syscall.ENOSPC
	}
	return nil
}

func TestFailedFillIsReportedAndDoesNotBlockReports(t *testing.T) {
	s := startStream(t, 4, 3)
	d := upgradedDaemon(t, s)
	eng, store := d.startEngine(t, s)
	for day := 1; day <= 2; day++ {
		_, fill := d.reportConfig(eng, &flakyStore{failAt: day})
		require.ErrorIs(t, fill.attempt(t.Context()), syscall.ENOSPC, "day %d", day)
		require.EqualValues(t, 2, fill.all.Load())
	}
	_, fill := d.reportConfig(eng, store)
	limit := debug.SetMemoryLimit(1 << 20)
	fill.run(t.Context(), func() {})
	debug.SetMemoryLimit(limit)
	assert.False(t, fill.pending.Load())
	assert.Len(t, d.logged.lines("; to try again, restart the exporter with a higher GOMEMLIMIT"), 1)

	d.nats.URLs = nil // Each attempt now fails without using the network.
	synctest.Test(t, func(t *testing.T) {
		_, fill := d.reportConfig(eng, store)
		require.True(t, fill.pending.Load())
		go fill.run(t.Context(), func() {})
		time.Sleep(time.Second)
		assert.False(t, fill.pending.Load())
		time.Sleep(3 * time.Hour)
	})
	var waits []string
	for _, match := range regexp.MustCompile(`from the stream; will retry" after=(\S+) err=`).FindAllStringSubmatch(d.logged.String(), -1) {
		waits = append(waits, match[1])
	}
	assert.Equal(t, strings.Fields("10s 20s 40s 1m20s 2m40s 5m20s 10m40s 21m20s 42m40s 1h0m0s 1h0m0s"), waits)
	source, err := (&historyReports{engine: eng, dir: t.TempDir()}).source()
	require.NoError(t, err)
	assert.Equal(t, []string{`The days before the upgrade are incomplete. For the reason, search the exporter's log for ` +
		`"failed to fill the report history from the stream".`}, source.Warnings)
}

func TestFillAndNewLimitsWaitUntilTheEngineHasCaughtUp(t *testing.T) {
	d := upgradedDaemon(t, startStream(t, 1))
	d.nats.URLs = nil
	eng, store := d.newEngine(t)
	synctest.Test(t, func(t *testing.T) {
		_, fill := d.reportConfig(eng, store)
		limits := &limitChanger{pending: []streamLimit{maxAgeLimit(oneDay)}} // An attempt would panic without a connection.
		go fill.run(t.Context(), func() {})
		go limits.retry(t.Context(), eng, stream.Position{})
		time.Sleep(time.Minute)
		assert.True(t, fill.pending.Load())
	})
}

func TestFillSkipsAStreamWithoutEventsFromBeforeTheUpgrade(t *testing.T) {
	s := startStream(t, 2)
	d := upgradedDaemon(t, s)
	eng, _ := d.newEngine(t)
	store := &flakyStore{}
	_, fill := d.reportConfig(eng, store)
	require.NoError(t, fill.attempt(t.Context()))
	require.Equal(t, 1, store.calls, "the last message that was counted before the upgrade belongs to the fill")

	_, fill = d.reportConfig(eng, store)
	_, err := s.js.Publish("a.events.shop.web", userMessage(9, time.Now(), ""))
	require.NoError(t, err)
	s.keepNewest(t, 1)
	require.NoError(t, fill.attempt(t.Context()))

	require.NoError(t, s.js.DeleteStream("EVENTS"))
	_, err = s.js.AddStream(&nats.StreamConfig{Name: "EVENTS", Subjects: d.source.Subjects})
	require.NoError(t, err)
	require.NoError(t, fill.attempt(t.Context()))
	assert.Equal(t, 1, store.calls)
	assert.Zero(t, fill.all.Load())
}
