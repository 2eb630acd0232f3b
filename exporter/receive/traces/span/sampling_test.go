package span

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// traceStates maps trace states to their sampling probability, or to 0 if they have none.
var traceStates = map[string]float64{
	"ot=th:0": 1, "ot=th:8": 0.5, "ot=th:c": 0.25, "ot=th:08": 31.0 / 32, "ot=th:ffffffffffffff": 0x1p-56,
	"dd=s:1, ot=rv:6e6d1a75832a2f;th:e": 0.125, "ot=p:2;r:9": 0.25, "ot=p:0": 1,
	"": 0, "ot=th:": 0, "ot=th:x": 0, "ot=th:800000000000000": 0, "ot=p:63": 0, "not=th:8": 0, "dd=p:2": 0,
}

func TestSamplingProbabilityIsReadFromTheTraceState(t *testing.T) {
	for state, want := range traceStates {
		t.Run(state, func(t *testing.T) {
			inBothEncodings(t, attrMap{"trace state": state}, func(t *testing.T, s *Span) {
				got, ok := s.SamplingProbability()
				require.Equal(t, want, got)
				require.Equal(t, want > 0, ok)
			})
		})
	}
}

func FuzzTraceState(f *testing.F) {
	for state := range traceStates {
		f.Add(state)
	}
	f.Fuzz(func(t *testing.T, state string) {
		var s Span
		s.noteTraceState(state)
		_, valid := s.SamplingProbability()
		require.Equal(t, len(s.attrs) == 1, valid)
	})
}
