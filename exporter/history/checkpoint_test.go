package history

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/codec"
)

func TestCheckpointKeepsWhatTheHistoryLacks(t *testing.T) {
	c := newCounter(collectors.Defaults())
	c.send(start)
	c.Recorder = NewRecorder(c.set, time.UTC)
	c.StartsLate(5)
	c.send(start.AddDate(0, 0, 1))
	c.restart(t)
	assert.Equal(t, lateStart{5, 5 + int64(7*24*time.Hour)}, c.lateStart)
	files, missedUntil, err := FilesIn(raw(c.Section()))
	require.NoError(t, err)
	assert.Equal(t, []Range{{afterHours(0), afterHours(15)}, {afterHours(15), afterHours(24)}}, rangesOf(files))
	assert.Equal(t, afterHours(0), missedUntil)
	assert.Zero(t, decoded(t, files[0]).UsersSince, "the set is older than the recorder")
	c.Filled()
	assert.Zero(t, c.MissedUntil())
}

func TestInvalidSectionIsRefused(t *testing.T) {
	section := func(s saved) collectors.RawSection { return raw(codec.Section{Version: 1, Write: s.write}) }
	newer := section(saved{})
	newer.Version = 2
	for name, s := range map[string]collectors.RawSection{
		"newer version": newer,
		"empty":         {Version: 1},
		"missing day":   section(saved{hasOpenDay: true}),
		"invalid name":  section(saved{files: []File{InMemory(Label{}, nil)}}),
		"damaged day":   section(saved{hasOpenDay: true, files: []File{InMemory(distinctDay().Label, nil)}}),
	} {
		_, err := Restore(s, collectors.New(collectors.Defaults()), time.UTC)
		require.ErrorContains(t, err, "section history", name)
	}
	_, _, err := FilesIn(newer)
	require.EqualError(t, err, "section history has version 2, which this version of bot-exporter cannot read")
}
