package codec

import (
	"bytes"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// step holds a test value, with the functions that write it and read it back.
type step struct {
	write func(*Writer)
	read  func(*Reader) any
	want  any
}

func newStep[T any](v T, write func(*Writer, T), read func(*Reader) T) step {
	return step{func(w *Writer) { write(w, v) }, func(r *Reader) any { return read(r) }, v}
}

var steps = rapid.Custom(func(t *rapid.T) step {
	switch rapid.IntRange(0, 4).Draw(t, "type") {
	case 0:
		return newStep(rapid.Uint64().Draw(t, "uint"), (*Writer).Uint, (*Reader).Uint)
	case 1:
		return newStep(rapid.Int64().Draw(t, "int"), (*Writer).Int, (*Reader).Int)
	case 2:
		return newStep(rapid.Uint64().Draw(t, "word"), (*Writer).Word, (*Reader).Word)
	case 3:
		return newStep(rapid.Bool().Draw(t, "bool"), (*Writer).Bool, (*Reader).Bool)
	}
	return newStep(rapid.StringN(0, -1, 100_000).Draw(t, "string"), (*Writer).String, (*Reader).String)
})

func TestValuesRoundTripAndTruncationIsDetected(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		list := rapid.SliceOfN(steps, 0, 30).Draw(t, "values")
		var flushed bytes.Buffer
		buffered, streaming := NewWriter(nil), NewWriter(&flushed)
		for _, s := range list {
			s.write(buffered)
			s.write(streaming)
		}
		require.NoError(t, streaming.Flush())
		require.True(t, bytes.Equal(buffered.Bytes(), flushed.Bytes()))

		r := NewReader(buffered.Bytes())
		for _, s := range list {
			require.Equal(t, s.want, s.read(r))
		}
		require.NoError(t, r.Close())
		if len(buffered.Bytes()) == 0 {
			return
		}

		cut := NewReader(buffered.Bytes()[:rapid.IntRange(0, len(buffered.Bytes())-1).Draw(t, "cut")])
		for _, s := range list {
			if have := s.read(cut); cut.Err() == nil {
				require.Equal(t, s.want, have)
			}
		}
		require.ErrorIs(t, cut.Close(), ErrCorrupt)
	})
}

func TestReadsReturnZeroAfterFirstError(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		b := rapid.SliceOf(rapid.Byte()).Draw(t, "bytes")
		r := NewReader(b)
		for !t.Failed() && r.Err() == nil {
			before := len(r.b)
			if n := r.Len(rapid.IntRange(0, 20).Draw(t, "size")); r.Err() == nil {
				require.LessOrEqual(t, n, before)
			}
			_ = r.String()
		}
		require.Zero(t, r.Uint())
		require.Zero(t, r.Int())
		require.Zero(t, r.Word())
		require.False(t, r.Bool())
		require.Zero(t, r.Len(1))
		require.Empty(t, r.String())
		require.ErrorIs(t, r.Close(), ErrCorrupt)
	})
}

func TestLenRejectsCountLargerThanInput(t *testing.T) {
	w := NewWriter(nil)
	w.Uint(3)
	w.Raw([]byte("abcdefg"))
	require.Equal(t, 3, NewReader(w.Bytes()).Len(2), "3 elements of 2 bytes fit in 7 bytes")
	r := NewReader(w.Bytes())
	require.Zero(t, r.Len(3), "3 elements of 3 bytes do not fit in 7 bytes")
	require.ErrorIs(t, r.Err(), ErrCorrupt)
}

func TestCloseRejectsUnreadBytes(t *testing.T) {
	r := NewReader([]byte{1, 2})
	require.EqualValues(t, 1, r.Uint())
	require.ErrorIs(t, r.Close(), ErrCorrupt)
}

type fullDisk struct{ left int }

func (f *fullDisk) Write(p []byte) (int, error) {
	if f.left -= len(p); f.left < 0 {
		return 0, errors.New("no space left")
	}
	return len(p), nil
}

func TestWriterKeepsFirstErrorAndStopsBuffering(t *testing.T) {
	disk := &fullDisk{left: 2 * flushThreshold}
	w := NewWriter(disk)
	for range flushThreshold {
		w.Word(1)
	}
	require.Less(t, cap(w.buf), 4*flushThreshold)
	disk.left = 1 << 30
	require.EqualError(t, w.Flush(), "no space left")
	require.EqualError(t, w.Flush(), "no space left")
}
