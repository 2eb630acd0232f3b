package history

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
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

	var decoder Decoder
	_, err = decoder.Decode(distinctDay().file(), true)
	require.NoError(t, err)
	day, err := decoder.Decode(file, true)
	require.NoError(t, err)
	require.Empty(t, day.LateAcceptances, "the decoder must forget the list of the previous file")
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
		for _, p := range slices.Concat(day.Visits, day.BadRatings, day.LateAcceptances) {
			group, _, _ := day.Visit(p)
			require.Less(t, group, len(day.Groups))
		}
	})
}

// distinctDay returns a day with a different value in each field, in the order of the file.
func distinctDay() *Day {
	return &Day{
		Label: Label{Range{1, Step(301).Start()}, 3, 3600}, KnownSince: 4, UsersSince: 5, Series: []string{"a", "b"},
		Changes: []Point{{0, 300, 6}, {0, 290, -7}, {0, 45, 20}, {seriesCell(1, observations), 280, 8}},
		Groups:  []Group{{}, {session.CohortActive, "shop", "web", "mobile", "safari"}},
		Visits:  []Point{{groupCell(1, 2, 3), 270, 9}}, BadRatings: []Point{{groupCell(0, 1, 4), 260, 10}},
		LateAcceptances: []Point{{groupCell(0, 0, 400), 250, 14}},
		Releases:        []Release{{"bank", 11}}, Stalls: Stalls{{12, 13}},
	}
}

func TestOneDecoderReturnsEachDayAsItWasWritten(t *testing.T) {
	var d Decoder
	for _, want := range []*Day{distinctDay(), {Series: []string{"c"}}, distinctDay(), distinctDay()} {
		got, err := d.Decode(want.file(), true)
		require.NoError(t, err)
		require.Equal(t, want, got)
	}
	series := d.day.Series
	got, err := d.Decode(distinctDay().file(), false)
	require.NoError(t, err)
	assert.Same(t, &series[0], &got.Series[0], "repeated series must not be decoded again")
	assert.Equal(t, []Point{{0, 300, 19}, {seriesCell(1, observations), 300, 8}}, got.Changes)
	assert.Equal(t, []Point{{groupCell(1, 2, 3), 300, 9}}, got.Visits)
	assert.Equal(t, []Point{{groupCell(0, 1, 4), 300, 10}}, got.BadRatings)
	assert.Equal(t, []Point{{groupCell(0, 0, 400), 300, 14}}, got.LateAcceptances)
	_, err = d.Decode(File{Read: func() ([]byte, error) { return nil, os.ErrPermission }}, true)
	require.ErrorIs(t, err, os.ErrPermission)
}

func TestInconsistentFileWithAValidChecksumIsDamaged(t *testing.T) {
	label := distinctDay().Label
	withChecksum := func(data []byte) []byte {
		return binary.LittleEndian.AppendUint32(data, crc32.Checksum(data, castagnoli))
	}
	files := map[string][]byte{
		"only the magic": withChecksum([]byte(magic)), "another magic": withChecksum([]byte("ANOTHER FILE TYPE")),
		"further bytes": withChecksum(distinctDay().encode()),
	}
	for name, spoil := range map[string]func(*Day){
		"unknown field":              func(d *Day) { d.Changes[0].cell = seriesCell(0, fields) },
		"visit without a group":      func(d *Day) { d.Visits[0].cell = groupCell(2, 0, 0) },
		"rating without a group":     func(d *Day) { d.BadRatings[0].cell = groupCell(2, 0, 0) },
		"acceptance without a group": func(d *Day) { d.LateAcceptances[0].cell = groupCell(2, 0, 0) },
		"step of another day":        func(d *Day) { d.Changes[2].Step-- },
	} {
		d := distinctDay()
		spoil(d)
		files[name] = d.encode()
	}
	for i, name := range []string{"series", "totals", "steps"} {
		blocks := distinctDay().encodeBlocks()
		blocks[i] = append(blocks[i], 0)
		files["long "+name] = assemble(label, blocks)
	}
	blocks := distinctDay().encodeBlocks()
	blocks[0] = (&Day{Series: []string{"a"}}).encodeBlocks()[0]
	files["unknown series"] = assemble(label, blocks)
	for name, data := range files {
		_, err := new(Decoder).Decode(InMemory(label, data), strings.Contains(name, "step"))
		require.ErrorIs(t, err, ErrDamaged, name)
		_, err = new(Decoder).Decode(InMemory(label, data), true)
		require.ErrorIs(t, err, ErrDamaged, name)
		require.Regexp(t, `^the file is damaged: \w`, err.Error(), name)
	}
}
