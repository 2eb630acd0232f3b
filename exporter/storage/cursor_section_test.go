package storage_test

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
)

func listCheckpoint() *engine.Checkpoint {
	c := checkpoint(7, 30)
	c.Stream = "BOT,DESK"
	c.Created = stream.MergedCreated
	c.Cursor = &stream.Cursor{
		First: 2, Limit: stream.HistoryLimit{Stream: "DESK", Since: 3}, GapUntil: 4, IdleUntil: 5,
		Parts: []stream.Part{
			{Stream: "BOT", Created: time.Unix(6, 7).UTC(), Seq: 8, Time: 9, Joined: 10, After: 11},
			{Stream: "DESK", Created: time.Unix(12, 13).UTC(), After: -1},
		},
		Gaps: []stream.Gap{{Stream: "BOT", Until: 14}},
	}
	return c
}

// The file must never be regenerated, because released checkpoints have this section.
func TestStoredPositionInAListIsRead(t *testing.T) {
	stored, err := os.ReadFile("testdata/merged_streams.snap")
	require.NoError(t, err)
	for _, file := range [][]byte{stored, encode(t, listCheckpoint())} {
		c, err := storage.Decode(file)
		require.NoError(t, err)
		require.Equal(t, listCheckpoint().Cursor, c.Cursor)
		require.Len(t, c.Raw, len(listCheckpoint().Sections), "the engine does not see the section")
	}
}

func TestRemovedStreamsAndGapsAreStored(t *testing.T) {
	want := listCheckpoint()
	want.Cursor.Parts[0].Kinds = 15
	want.Cursor.Removed = []stream.Part{{Stream: "SURVEY", Created: time.Unix(16, 17).UTC(), Seq: 18, Time: 19, Joined: 20, After: 21, Kinds: 22}}
	want.Cursor.Gaps = append(want.Cursor.Gaps, stream.Gap{Stream: "SURVEY", From: 23, Until: stream.Ongoing})
	got, err := storage.Decode(encode(t, want))
	require.NoError(t, err)
	require.Equal(t, want.Cursor, got.Cursor)
}

func TestListWithoutAPositionForEachStreamIsDamaged(t *testing.T) {
	for _, cursor := range []*stream.Cursor{nil, {Parts: []stream.Part{{Stream: "BOT"}}}} {
		c := listCheckpoint()
		c.Cursor = cursor
		_, err := storage.Decode(encode(t, c))
		require.ErrorAs(t, err, new(*storage.DamageError))
	}
}
