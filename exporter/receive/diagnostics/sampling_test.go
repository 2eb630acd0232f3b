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
