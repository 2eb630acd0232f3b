package collectors

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
)

// checkpoint applies most of a random stream and returns a checkpoint that has entries in every
// table. It also returns the stored time of the last applied message, and the remaining lines of
// the stream.
func checkpoint() (saved []RawSection, stored int64, rest [][]byte) {
	all := lines(reference.Stream(28, 600))
	f := newReplayer(Defaults())
	f.applyAll(all[:501])
	return encodeSections(f.set.Sections()), f.stored, all[501:]
}

// tryRestore restores sections that may be corrupt. Restoring must not panic or allocate memory out
// of proportion to the input. If it succeeds, the state must be usable.
func tryRestore(t *testing.T, saved []RawSection, stored int64, rest [][]byte) error {
	t.Helper()
	size := 0
	for _, s := range saved {
		size += len(s.Data)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	f := newReplayer(Defaults())
	err := f.set.Restore(saved)
	runtime.ReadMemStats(&after)
	require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(64<<20+100*size), "bytes allocated by Restore")
	if err == nil {
		f.stored = stored
		f.applyAll(rest)
		encodeSections(f.set.Sections())
		var h metric.HistogramValue
		for _, family := range f.set.Families() {
			switch table := family.(type) {
			case metric.Scalars:
				table.Read(nil, f.set.Clock())
			case metric.Histograms:
				if table.Len() > 0 { // corruption can leave the family empty
					table.Read(0, &h)
				}
			}
			for i := range family.Len() {
				family.Labels(nil, i)
				family.Start(i)
			}
		}
	}
	return err
}

// FuzzRestore checks that Restore copes with corrupt checkpoints. The fuzz input is a small edit to
// one valid section, because a whole section would be too long for the fuzzer to minimize.
func FuzzRestore(f *testing.F) {
	saved, stored, rest := checkpoint()
	for i := range saved {
		f.Add(uint8(i), uint16(1), uint16(3), []byte{0x80, 1, 0})
	}
	f.Fuzz(func(t *testing.T, section uint8, at, remove uint16, insert []byte) {
		defer watchdog.Watch(section, at, remove, insert)()
		damaged := slices.Clone(saved)
		s := &damaged[int(section)%len(damaged)]
		i := int(at) % (len(s.Data) + 1)
		s.Data = slices.Replace(slices.Clone(s.Data), i, min(len(s.Data), i+int(remove)), insert...)
		_ = tryRestore(t, damaged, stored, rest)
	})
}

func TestRestoreHandlesCorruptSections(t *testing.T) {
	testutil.Slow(t)
	saved, stored, rest := checkpoint()
	require.NoError(t, tryRestore(t, saved, stored, rest))
	random := rand.New(rand.NewPCG(5, 6))
	times := 2000
	if testing.Short() {
		times = 300
	}
	rejected := 0
	for range times {
		damaged := slices.Clone(saved)
		s := &damaged[random.IntN(len(damaged))]
		var what string
		s.Data, what = corrupt(random, s.Data)
		t.Run("", func(t *testing.T) {
			defer func() {
				if r := recover(); r != nil {
					t.Fatalf("section %s, %s: %v", s.Name, what, r)
				}
			}()
			if tryRestore(t, damaged, stored, rest) != nil {
				rejected++
			}
		})
	}
	require.Greater(t, rejected, times/4)
}

func TestRestoreHandlesCorruptDetectors(t *testing.T) {
	r := newTrainedRun(Defaults())
	r.chat(100, time.Second, llmDownChat...)
	saved := encodeSections(r.set.Sections())
	detectors := &saved[slices.IndexFunc(saved, func(s RawSection) bool { return s.Name == DetectorsSection })]
	intact := detectors.Data
	detectors.Data = intact[:len(intact)-1]
	require.ErrorContains(t, New(Defaults()).Restore(saved), "section detectors")

	random := rand.New(rand.NewPCG(7, 8))
	for range scaled(2000, 25) {
		var what string
		detectors.Data, what = corrupt(random, intact)
		r.set = New(Defaults())
		require.NotPanics(t, func() {
			if r.set.Restore(saved) == nil {
				r.incidents(time.Hour)
				r.chat(2, time.Minute, llmDownChat...)
				series(r.set, r.stored)
			}
		}, what)
	}
}

func corrupt(r *rand.Rand, b []byte) (damaged []byte, what string) {
	b = slices.Clone(b)
	i := r.IntN(len(b))
	switch r.IntN(5) {
	case 0:
		b[i] ^= 1 << r.IntN(8)
		return b, fmt.Sprintf("bit flipped in byte %d", i)
	case 1:
		b[i] = []byte{0, 1, 0x7f, 0x80, 0xff}[r.IntN(5)]
		return b, fmt.Sprintf("byte %d is %x", i, b[i])
	case 2:
		return b[:i], fmt.Sprintf("cut at %d", i)
	case 3:
		n := min(len(b), i+1+r.IntN(20))
		return slices.Delete(b, i, n), fmt.Sprintf("bytes %d to %d deleted", i, n)
	}
	big := binary.AppendUvarint(nil, 1<<r.IntN(64))
	return slices.Replace(b, i, i+1, big...), fmt.Sprintf("byte %d is %x", i, big)
}
