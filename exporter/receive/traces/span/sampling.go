package span

import (
	"math"
	"strconv"
	"strings"
)

// samplingAttribute is a derived attribute that holds the sampling probability from a span's trace state.
const samplingAttribute = "bot.sampling_probability"

// These limits come from OpenTelemetry's specification of probability sampling.
const (
	maxThresholdDigits  = 14
	maxSamplingExponent = 62
)

// SamplingProbability returns the share of such spans that the samplers keep, if they have recorded it.
func (s *Span) SamplingProbability() (float64, bool) {
	probability, ok := s.attrs.number(samplingAttribute)
	return probability, ok && 0 < probability && probability <= 1
}

// noteTraceState reads the sampling probability from OpenTelemetry's member of a W3C trace state, such as "ot=th:c".
func (s *Span) noteTraceState(state string) {
	if state == "" {
		return
	}
	for member := range strings.SplitSeq(state, ",") {
		entries, ok := strings.CutPrefix(strings.TrimSpace(member), "ot=")
		if !ok {
			continue
		}
		for entry := range strings.SplitSeq(entries, ";") {
			if probability, ok := parseProbability(entry); ok {
				s.attrs.add(samplingAttribute, probability)
				return
			}
		}
	}
}

func parseProbability(entry string) (float64, bool) {
	key, value, _ := strings.Cut(entry, ":")
	switch key {
	case "th": // the share of rejected spans, as the digits of a hexadecimal fraction
		threshold, err := strconv.ParseUint(value, 16, 64)
		if err != nil || len(value) > maxThresholdDigits {
			return 0, false
		}
		whole := uint64(1) << (4 * len(value))
		return float64(whole-threshold) / float64(whole), true
	case "p": // the earlier form, which keeps one in 2^p spans
		exponent, err := strconv.ParseUint(value, 10, 8)
		return math.Exp2(-float64(exponent)), err == nil && exponent <= maxSamplingExponent
	}
	return 0, false
}
