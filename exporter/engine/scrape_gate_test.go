package engine

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

// gatePosition returns a position in the stream of these tests.
func gatePosition(seq, count uint64) stream.Position {
	return stream.Position{Stream: "TEST", Applied: stream.Applied{Seq: seq, Count: count}}
}

func TestGateWaitsForTheCheckpointAndTheLastScrape(t *testing.T) {
	t.Parallel()
	at := gatePosition(100, 60)
	otherEpoch := gatePosition(130, 90)
	otherEpoch.Epoch = 1
	for name, c := range map[string]struct {
		gate                uint64
		watermark           stream.Position
		isEmpty, isFiltered bool
		owed, scrapedSeq    uint64
	}{
		"the scrape is older":                      {watermark: gatePosition(90, 55), scrapedSeq: 90},
		"the scrape is newer":                      {watermark: gatePosition(130, 70), owed: 10, scrapedSeq: 130},
		"the checkpoint owes more":                 {gate: 115, watermark: gatePosition(130, 70), owed: 15, scrapedSeq: 130},
		"the watermark was deleted":                {gate: 115},
		"the scrape was in another epoch":          {gate: 115, watermark: otherEpoch, owed: 15},
		"the state is empty":                       {watermark: gatePosition(130, 70), isEmpty: true, scrapedSeq: 130},
		"an old release stored no count":           {watermark: gatePosition(130, 0), owed: 30, scrapedSeq: 130},
		"a filter makes that estimate too high":    {gate: 115, watermark: gatePosition(130, 0), isFiltered: true, scrapedSeq: 130},
		"a filter does not affect the exact count": {watermark: gatePosition(130, 70), isFiltered: true, owed: 10, scrapedSeq: 130},
	} {
		t.Run(name, func(t *testing.T) {
			var g scrapeGate
			g.restore(&Checkpoint{Position: at, Gate: c.gate})
			g.restoreWatermark(c.watermark, at, c.isEmpty)
			g.streamOpened(at, c.isFiltered)
			assert.Equal(t, c.owed, g.owed(at))
			assert.Equal(t, at.Seq+c.owed, g.forCheckpoint(at))
			assert.Equal(t, c.scrapedSeq, g.scrapedSeq)
		})
	}
}

func TestOnlyCountedMessagesMakeUpForLostOnes(t *testing.T) {
	t.Parallel()
	var g scrapeGate
	at := gatePosition(100, 100)
	g.restoreWatermark(gatePosition(110, 110), at, false)
	g.streamOpened(at, false)
	g.countedNothing(at, 110)
	assert.EqualValues(t, 10, g.owed(at), "the scrape included this message")
	g.countedNothing(at, 111)
	assert.EqualValues(t, 11, g.owed(at))

	reached := gatePosition(120, 111)
	g.countedNothing(reached, 121)
	assert.Zero(t, g.owed(reached))
}

func TestGateOwesAsMuchAfterAMoveAndNothingAfterARelease(t *testing.T) {
	t.Parallel()
	var g scrapeGate
	from, to := gatePosition(100, 100), gatePosition(40, 30)
	g.restoreWatermark(gatePosition(110, 110), from, false)
	g.move(from, to)
	assert.EqualValues(t, 10, g.owed(to))
	g.release()
	assert.Zero(t, g.owed(to))
	assert.False(t, g.followsScrape())
}

func TestWatermarkMovesOnlyForwardAndOnlyOncePersisted(t *testing.T) {
	t.Parallel()
	var g scrapeGate
	var persisted []uint64
	record := func(seq, epoch uint64) {
		at := gatePosition(seq, seq)
		at.Epoch = epoch
		require.NoError(t, g.record(at, func(p stream.Position) error {
			persisted = append(persisted, p.Seq)
			return nil
		}))
	}
	record(20, 0)
	record(20, 0)
	record(19, 0)
	full := errors.New("the disk is full")
	require.ErrorIs(t, g.record(gatePosition(21, 21), func(stream.Position) error { return full }), full)
	assert.EqualValues(t, 20, g.watermarkIn(gatePosition(0, 0)).Seq)
	record(5, 1)
	record(30, 0)
	assert.Equal(t, []uint64{20, 5}, persisted)
}
