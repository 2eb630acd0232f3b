package diagnostics

import (
	"encoding/binary"
	"encoding/hex"
	"math"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes/tracesummary"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// observeSampling tests whether a span was sampled. It guesses from the trace ID only if no sampler has recorded its probability.
func (s *service) observeSampling(step *traces.Step, arrival time.Time) {
	probability, stated := step.SamplingProbability()
	if step.Kind() == event.LLMCalled { // other traces, such as health checks, may be sampled without harm
		sampled := stated && probability < 1
		s.record(tracesummary.StatedSampling, sampled, arrival)
		if sampled {
			s.SamplingProbability = probability
		}
		if stated {
			s.record(tracesummary.Sampling, false, arrival)
		}
	}
	if stated || step.IsScore() || !s.sampling.observe(step.Trace()) {
		return
	}
	oneIn := s.sampling.oneIn()
	s.record(tracesummary.Sampling, oneIn > 1, arrival)
	if oneIn > 1 {
		s.SampledOneIn = oneIn
	}
}

// samplingDetector detects from trace IDs whether a service samples its traces. A ratio-based sampler derives a
// number from the trace ID and keeps the trace if the number is below a threshold, so the highest
// number seen reveals the ratio.
//
// SDKs derive the number in three ways. Go and Python use the last 8 bytes of the ID, Java uses
// their absolute value as a signed integer, and JavaScript XORs the four 32-bit words of the ID.
type samplingDetector struct {
	traces []uint64 // the last 8 bytes of up to samplingWindow distinct trace IDs
	// highest holds the highest number that each of the three SDK methods has derived from a trace
	// ID, scaled to [0, 1].
	highest [3]float64
	done    bool // a full window has shown no sampling
}

const (
	// samplingWindow is the number of traces to examine. It is enough to distinguish a sampling
	// ratio of 90% from no sampling.
	samplingWindow = 200
	// minSamplingRatio is lower than any realistic sampling ratio. If a service appears to sample
	// less than this, its trace IDs are not random (for example, they are sequential), so no
	// sampling is reported.
	minSamplingRatio = 1e-4
	// maxFalsePositiveRate is the accepted chance that the IDs of unsampled traces look sampled.
	maxFalsePositiveRate = 1e-9
)

// observe examines a trace ID, and reports whether the result of oneIn may have changed. If the service samples, the detector keeps
// examining IDs after the window is full, so that it notices when sampling is turned off.
func (s *samplingDetector) observe(trace string) (changed bool) {
	var id [16]byte
	if s.done || len(trace) != hex.EncodedLen(len(id)) {
		return false
	}
	if _, err := hex.Decode(id[:], []byte(trace)); err != nil {
		return false
	}
	// Tracers with IDs of at most 64 bits pad them with zeros, or with a timestamp and zeros. Their range is unknown.
	if binary.BigEndian.Uint32(id[4:]) == 0 {
		return false
	}
	low := binary.BigEndian.Uint64(id[8:])
	if len(s.traces) < samplingWindow {
		if slices.Contains(s.traces, low) {
			return false
		}
		s.traces = append(s.traces, low)
		changed = true
	}
	mixed := binary.BigEndian.Uint32(id[:]) ^ binary.BigEndian.Uint32(id[4:]) ^ uint32(low>>32) ^ uint32(low)
	for i, part := range [3]float64{float64(low) / (1 << 64), math.Abs(float64(int64(low))) / (1 << 63), float64(mixed) / (1 << 32)} {
		if part > s.highest[i] {
			s.highest[i] = part
			changed = true
		}
	}
	if changed && len(s.traces) == samplingWindow && s.oneIn() <= 1 {
		s.done = true
		s.traces = nil
	}
	return changed
}

// oneIn returns n if the service appears to send one in n traces. It returns 0 if there is no
// evidence of sampling.
func (s *samplingDetector) oneIn() int {
	if d := float64(len(s.traces)); d > 0 {
		for _, highest := range s.highest {
			if highest > minSamplingRatio && math.Pow(highest, d) < maxFalsePositiveRate {
				return int(math.Round(1 / (highest * (d + 1) / d)))
			}
		}
	}
	return 0
}
