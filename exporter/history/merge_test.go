package history

import (
	"encoding/binary"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// The tests in this file count parts of one stream, in which each user returns after 35 hours.
const (
	messageInterval = 7 * time.Minute
	streamUsers     = 300
)

func timeOfMessage(i int) int64 { return start.Add(time.Duration(i) * messageInterval).UnixNano() }

// countStream returns the history of an exporter that has read the given half-open ranges of message numbers.
func countStream(t *testing.T, zone string, runs ...[2]int) []File {
	c := newCounter(configIn(t, zone))
	for _, run := range runs {
		c.Interrupt()
		for i := run[0]; i < run[1]; i++ {
			id := strconv.Itoa(i)
			e := event.Event{Kind: event.MessageUser, Bot: "shop", Channel: "web", ID: id, Chat: id, User: strconv.Itoa(i % streamUsers)}
			e.Time, e.HasTime = timeOfMessage(i), true
			c.set.Apply(e.Time, &e, nil)
		}
	}
	return c.Unstored(0)
}

// eventsAndNewUsers adds up files, which must not overlap.
func eventsAndNewUsers(t *testing.T, files []File) (events, newUsers int64) {
	t.Helper()
	sortByTime(files)
	for i, f := range files {
		require.False(t, i > 0 && f.Overlaps(files[i-1].Range), "%s overlaps the file before it", f.Name())
		day := decoded(t, f)
		events += totals(t, []File{f}, collectors.Events)[0]
		for _, p := range day.Visits {
			if group, _, _ := day.Visit(p); day.Groups[group].Cohort == session.CohortNew {
				newUsers += p.N
			}
		}
	}
	return events, newUsers
}

func mergeEach(stored, added []File, prefer Preference) []File {
	for _, f := range added {
		stored = Merge(stored, []File{f}, prefer).Apply(stored)
	}
	return stored
}

func TestTheCountThatKnowsTheUsersWinsInEitherOrder(t *testing.T) {
	original := countStream(t, "UTC", [2]int{0, 900})
	for _, zone := range []string{"UTC", "Europe/Rome", "America/Santiago"} {
		t.Run(zone, func(t *testing.T) {
			empty := countStream(t, zone, [2]int{400, 900})
			for _, prefer := range []Preference{PreferStored, PreferAdded} {
				require.Equal(t, contents(t, original), contents(t, mergeEach(empty, original, prefer)))
				require.Equal(t, contents(t, original), contents(t, mergeEach(original, empty, prefer)))
			}
		})
	}
}

func TestAStoredDayIsNotReplacedByACountThatLacksSomething(t *testing.T) {
	stored := countStream(t, "UTC", [2]int{340, 950})[2:3] // messages 746 to 949
	for name, runs := range map[string][][2]int{
		"one message":   {{0, 800}, {801, 950}},
		"recent visits": {{0, 300}, {700, 950}},
	} {
		t.Run(name, func(t *testing.T) {
			recount := countStream(t, "UTC", runs...)
			last := recount[len(recount)-1:]
			require.Equal(t, stored[0].Label, last[0].Label)
			require.Zero(t, Merge(stored, last, PreferStored))
			require.Zero(t, Merge(stored, last, PreferAdded))
		})
	}
}

func TestALongerButWorseCountOnlyAddsTheMissingTime(t *testing.T) {
	original := countStream(t, "UTC", [2]int{0, 451})
	empty := countStream(t, "UTC", [2]int{200, 520})
	events, newUsers := eventsAndNewUsers(t, Join(original, empty))
	require.EqualValues(t, 520, events)
	require.EqualValues(t, streamUsers+49, newUsers, "only the users of messages 451 to 499 are counted again")
}

func TestMergedCountsHaveEveryMessageOnce(t *testing.T) {
	random := rand.New(rand.NewPCG(2, 2))
	zones := []string{"UTC", "UTC", "Europe/Rome", "Asia/Kathmandu"}
	for round := range testutil.SampleSize(3, 15) {
		var files []File
		read := map[int]bool{}
		for range 3 {
			// A run never starts in a step in which another run ends, because such a step has no complete count.
			points := random.Perm(40)[:4]
			slices.Sort(points)
			runs := [][2]int{{10 * points[0], 10*points[1] + 5}, {10 * points[2], 10*points[3] + 5}}
			for _, run := range runs {
				for i := run[0]; i < run[1]; i++ {
					read[i] = true
				}
			}
			added := countStream(t, zones[random.IntN(len(zones))], runs...)
			all := slices.Concat(files, added)
			files = mergeEach(files, added, Preference(random.IntN(2)))
			for _, f := range all {
				require.True(t, Covers(files, f.Range), "round %d lost a part of %s", round, f.Name())
			}
			events, _ := eventsAndNewUsers(t, files)
			require.EqualValues(t, len(read), events, "round %d", round)
		}
	}
}

func TestDaysThatAWrongClockSkippedDoNotHideRealEvents(t *testing.T) {
	ahead := newCounter(collectors.Defaults())
	ahead.send(start)
	ahead.send(start.AddDate(0, 0, 3))
	afterReset := countStream(t, "UTC", [2]int{200, 202})
	events, _ := eventsAndNewUsers(t, Join(ahead.Unstored(0), afterReset))
	require.EqualValues(t, 4, events)

	for now, wantEnd := range map[int64]int64{afterHours(0): timeOfMessage(201), afterHours(100): afterHours(72)} {
		files := Select(JoinUntil(ahead.Unstored(0), afterReset, time.Unix(0, now)))
		require.Equal(t, wantEnd, files[len(files)-1].To, "the end of the history")
	}
}

func TestPiecesOfADayAddUpToItAndKeepItsLevels(t *testing.T) {
	c := newCounter(collectors.Defaults())
	for hour := range 4 {
		at := start.Add(time.Duration(hour) * time.Hour)
		c.send(at)
		c.apply(at, event.Event{Kind: event.Custom, Key: collectors.ReleaseEvent})
	}
	parts, _ := readParts(c.Unstored(0))
	original := parts[0]
	pieces := original.without([]part{{Range: Range{afterHours(0), afterHours(1) - int64(Resolution)}}})
	require.Len(t, pieces, 2)
	files := []File{pieces[0].file(), pieces[1].file()}
	require.Equal(t, []int64{2, 6}, totals(t, files, collectors.Events))
	for _, level := range levelMetrics() {
		require.Equal(t, totals(t, c.Unstored(0), level), totals(t, files[1:], level), level.Name)
	}
	require.Equal(t, original.day.Releases[:1], decoded(t, files[0]).Releases)
	require.Equal(t, original.day.Releases[1:], decoded(t, files[1]).Releases)
}

func TestMergeWithAStoredFileThatCannotBeDecoded(t *testing.T) {
	stored := countStream(t, "UTC", [2]int{10, 100})[0]
	shorter := countStream(t, "UTC", [2]int{0, 50})
	longer := countStream(t, "UTC", [2]int{0, 110})

	damaged := []File{InMemory(stored.Label, nil)}
	require.Empty(t, Merge(damaged, shorter, PreferStored).Remove)
	require.Equal(t, []Label{stored.Label}, Merge(damaged, longer, PreferStored).Remove)

	unreadable := []File{{stored.Label, func() ([]byte, error) { return nil, os.ErrPermission }}}
	require.Empty(t, Merge(unreadable, longer, PreferStored).Remove)

	data, _ := stored.Read()
	data = slices.Clone(data[:len(data)-checksumSize])
	data[len(magic)]++
	newer := []File{InMemory(stored.Label, binary.LittleEndian.AppendUint32(data, crc32.Checksum(data, castagnoli)))}
	require.Zero(t, Merge(newer, []File{stored}, PreferAdded))
	require.Empty(t, Merge(newer, longer, PreferAdded).Remove)
}
