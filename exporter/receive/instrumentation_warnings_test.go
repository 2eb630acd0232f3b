package receive

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// Warnings about missing spans and attributes appear only after the grace period.
func TestEveryDiagnosticIsLoggedOnce(t *testing.T) {
	for name, c := range map[string]struct {
		is   serviceState
		want string // empty if no warning is expected
	}{
		"shop":            {serviceState{hasEvents: true}, ""},
		"unknown_service": {serviceState{hasEvents: true}, "OTEL_SERVICE_NAME"},
		"silent":          {serviceState{}, "run bot-exporter check FILE"},
		"agents":          {serviceState{hasEvents: true, hasAgents: true}, "agent runs but no LLM calls"},
		"agents, calls":   {serviceState{hasEvents: true, hasAgents: true, hasCalls: true}, ""},
		"no conversation": {serviceState{hasEvents: true, optedIn: true}, "set gen_ai.conversation.id or session.id"},
		"silent chats":    {serviceState{optedIn: true}, "run bot-exporter check FILE"},
		"no users":        {serviceState{hasEvents: true, optedIn: true, hasConversation: true}, "sends no user ID"},
		"users":           {serviceState{hasEvents: true, optedIn: true, hasConversation: true, hasUsers: true}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			var log bytes.Buffer
			n := diagnostics{log: slog.New(slog.NewTextHandler(&log, nil))}
			c.is.warned = map[string]bool{}
			// During the grace period, only a missing service name is reported.
			if n.warn(name, &c.is, c.is.firstSeen.Add(gracePeriod-1)); name != "unknown_service" {
				require.Empty(t, log.String(), name)
			}
			for range 2 {
				n.warn(name, &c.is, c.is.firstSeen.Add(gracePeriod))
			}
			require.Equal(t, min(1, len(c.want)), bytes.Count(log.Bytes(), []byte("\n")), "%s: %s", name, log.String())
			require.Contains(t, log.String(), c.want)
		})
	}
}

func TestOneTurnWithUserSatisfiesDiagnostics(t *testing.T) {
	known := &serviceState{}
	n := diagnostics{services: map[string]*serviceState{"shop": known}, now: time.Now}
	for _, user := range []bool{false, true, false} {
		n.observe(nil, []traces.Turn{{Service: "shop", User: map[bool]string{true: "u"}[user]}, {Service: "other"}})
		require.True(t, known.hasConversation)
	}
	require.True(t, known.hasUsers)
}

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
