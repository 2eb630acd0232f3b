package history

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// sampleDay returns a day that has every kind of data.
func sampleDay() *Day {
	c := newCounter(collectors.Defaults())
	c.StartsLate(start.UnixNano())
	for i, e := range []event.Event{
		{Kind: event.MessageUser, Device: "mobile"}, {Kind: event.MessageBot}, {Kind: event.CSATSubmitted, Score: 1},
		{Kind: event.ChatEnded}, {Kind: event.Custom, Key: collectors.ReleaseEvent},
	} {
		e.Bot, e.Channel, e.Chat, e.User, e.ID = "shop", "web", "c", "u", string(rune('a'+i))
		c.set.Apply(start.Add(time.Duration(i)*10*time.Minute).UnixNano(), &e, nil)
	}
	c.send(start)
	c.metrics.read(c.day, c.step, c.set.Clock())
	return c.sealDay(c.set.Clock())
}

// The file in testdata was written by the commit that introduced the format. It must never be regenerated.
func TestFormat1StaysReadable(t *testing.T) {
	const name = "2026-03-27+0000_1774601999999999999_1774604400000000000.day"
	data, err := os.ReadFile(filepath.Join("testdata", name))
	require.NoError(t, err)
	label, ok := ParseName(name)
	require.True(t, ok)
	file := InMemory(label, data)
	require.Equal(t, []int64{6}, totals(t, []File{file}, collectors.Events))

	day, err := new(Decoder).Decode(file, true)
	require.NoError(t, err)
	require.Equal(t, start.UnixNano(), day.KnownSince)
	require.Equal(t, []Release{{"shop", start.Add(40 * time.Minute).UnixNano()}}, day.Releases)
	require.Equal(t, Stalls{{start.UnixNano(), label.To}}, day.Stalls)
	group, date, previous := day.Visit(day.Visits[len(day.Visits)-1])
	require.Equal(t, Group{session.CohortActive, "shop", "web", "unknown", "unknown"}, day.Groups[group])
	require.Equal(t, "2026-03-27", date.String())
	require.Equal(t, session.Never, previous)
	_, cameBack, closed := day.BadRating(day.BadRatings[0])
	require.False(t, cameBack)
	require.Equal(t, start.Add(Resolution).UnixNano(), closed.Start())
}

func TestEveryDamagedByteIsDetected(t *testing.T) {
	day := sampleDay()
	data := day.encode()
	require.NoError(t, Verify(day.Label, data))
	for i := range data {
		flipped := bytes.Clone(data)
		flipped[i] ^= 1
		require.ErrorIs(t, Verify(day.Label, flipped), ErrDamaged, "byte %d", i)
		require.ErrorIs(t, Verify(day.Label, data[:i]), ErrDamaged, "%d bytes", i)
	}
}

func TestARenamedFileIsDamaged(t *testing.T) {
	day := sampleDay()
	other := day.Label
	other.Date++
	require.ErrorIs(t, Verify(other, day.encode()), ErrDamaged)
}

func TestANewerFormatIsNotDamage(t *testing.T) {
	day := sampleDay()
	data := day.encode()
	data[len(magic)]++
	end := len(data) - checksumSize
	binary.LittleEndian.PutUint32(data[end:], crc32.Checksum(data[:end], castagnoli))
	require.ErrorIs(t, Verify(day.Label, data), ErrVersion)
}

func TestParseNameRejectsOtherFiles(t *testing.T) {
	for _, name := range []string{"", "README", "2026-03-27+0000_1_2.day.bak", "2026-03-27+0000_2_1.day", "2026-03-27+0000_01_2.day", "2026-03-27_1_2.day"} {
		_, ok := ParseName(name)
		require.False(t, ok, name)
	}
}

// FuzzDecode checks that the points of a day with a valid checksum refer only to series and groups that it has.
func FuzzDecode(f *testing.F) {
	sample := sampleDay()
	blocks := sample.encodeBlocks()
	f.Add(blocks[0], blocks[1], blocks[2], true)
	f.Add(blocks[0], blocks[1], []byte{}, false)
	f.Fuzz(func(t *testing.T, series, totals, steps []byte, withSteps bool) {
		file := InMemory(sample.Label, assemble(sample.Label, [3][]byte{series, totals, steps}))
		day, err := new(Decoder).Decode(file, withSteps)
		if err != nil {
			require.ErrorIs(t, err, ErrDamaged)
			return
		}
		for _, p := range day.Changes {
			series, field := p.Series()
			require.Less(t, series, len(day.Series))
			require.Less(t, field, fields)
		}
		for _, p := range append(day.Visits, day.BadRatings...) {
			group, _, _ := day.Visit(p)
			require.Less(t, group, len(day.Groups))
		}
	})
}
