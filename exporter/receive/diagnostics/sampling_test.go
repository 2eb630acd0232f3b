package diagnostics

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEverySamplerIsDetectedFromTraceIDs(t *testing.T) {
	samplers := map[string]func(id []byte) float64{
		"Go":   func(id []byte) float64 { return float64(binary.BigEndian.Uint64(id[8:])>>1) / (1 << 63) },
		"Java": func(id []byte) float64 { return math.Abs(float64(int64(binary.BigEndian.Uint64(id[8:])))) / (1 << 63) },
		"JavaScript": func(id []byte) float64 {
			var all uint32
			for i := 0; i < len(id); i += 4 {
				all ^= binary.BigEndian.Uint32(id[i:])
			}
			return float64(all) / (1 << 32)
		},
	}
	for name, position := range samplers {
		for ratio, want := range map[float64]int{1: 0, 0.5: 2, 0.1: 10, 0.01: 100} {
			t.Run(fmt.Sprint(name, " ", ratio), func(t *testing.T) {
				t.Log("random seed: 1, 2")
				random := rand.New(rand.NewPCG(1, 2))
				var s samplingDetector
				for seen := 0; seen < samplingWindow-1; {
					id := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, random.Uint64()), random.Uint64())
					if position(id) < ratio {
						seen++
						for range 2 { // a trace has several spans
							s.observe(hex.EncodeToString(id))
						}
					}
				}
				require.InDelta(t, want, s.oneIn(), float64(want)/20, "%s, one in %d", name, want)
			})
		}
	}
}

func TestSamplingIsReportedUntilItIsTurnedOff(t *testing.T) {
	s := newSimulation(t)
	for range samplingWindow + 1 {
		id := s.newID(16)
		s.sendInTrace(shop, id[:16]+"0"+id[17:], "", s.newID(8), call)
	}
	s.wait(warningDeadline)
	require.Regexp(t, `OTEL_TRACES_SAMPLER=always_on.* service=shop sends="one in 1\d"`, s.log.String())
	require.Len(t, s.warnings(), 1)
	s.send(shop, times(20, call)...)
	s.wait(warningDeadline)
	require.Empty(t, s.warnings())
}

func TestSequentialTraceIDsAreNotTakenForSampling(t *testing.T) {
	s := newSimulation(t)
	for i := range 30 {
		s.sendInTrace(shop, fmt.Sprintf("%032x", i+1), "", s.newID(8), call)
	}
	s.wait(warningDeadline)
	require.Empty(t, s.warnings())
}

func TestRecordedProbabilityIsReportedUntilSamplingIsTurnedOff(t *testing.T) {
	for state, want := range map[string]string{"ot=th:c": "(sends: one in 4)", "ot=th:199a": "(sends: 90%)"} {
		t.Run(state, func(t *testing.T) {
			s := newSimulation(t)
			s.send(shop, testSpan{attributes: call.attributes, traceState: state})
			s.wait(warningDeadline)
			require.Contains(t, s.report(), want)
			s.send(shop, call)
			s.wait(warningDeadline)
			require.Empty(t, s.warnings())
		})
	}
}

func TestLowTraceIDsAreNotAlwaysSampling(t *testing.T) {
	for name, c := range map[string]struct {
		prefix string
		root   testSpan
	}{
		"timestamp and short ID": {"6ae7d280000000000", call},
		"padded short ID":        {"00000000000000000", call},
		"the sampler keeps all":  {"6ae7d2806ae7d2800", testSpan{attributes: call.attributes, traceState: "ot=th:0"}},
		"sampled health checks":  {"6ae7d2806ae7d2800", testSpan{attributes: "http.request.method=GET", kind: serverKind, traceState: "ot=th:f"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newSimulation(t)
			for range samplingWindow {
				s.sendInTrace(shop, c.prefix+s.newID(16)[len(c.prefix):], "", s.newID(8), c.root)
			}
			s.wait(warningDeadline)
			require.Empty(t, s.warnings())
		})
	}
}
