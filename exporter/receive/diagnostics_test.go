package receive

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"log/slog"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces"
)

// A service hears what it lacks, once it has had the time to send it.
func TestEveryNotice(t *testing.T) {
	for name, c := range map[string]struct {
		is   service
		want string // nothing where all is there
	}{
		"shop":            {service{reports: true}, ""},
		"unknown_service": {service{reports: true}, "OTEL_SERVICE_NAME"},
		"silent":          {service{}, "bot-exporter check says of each span why"},
		"agents":          {service{reports: true, agents: true}, "no call of a model came"},
		"agents, calls":   {service{reports: true, agents: true, calls: true}, ""},
		"no conversation": {service{reports: true, chats: true}, "set gen_ai.conversation.id or session.id"},
		"silent chats":    {service{chats: true}, "bot-exporter check says of each span why"},
		"no users":        {service{reports: true, chats: true, conversation: true}, "names the user"},
		"users":           {service{reports: true, chats: true, conversation: true, users: true}, ""},
	} {
		var log bytes.Buffer
		n := notices{log: slog.New(slog.NewTextHandler(&log, nil))}
		c.is.told = map[string]bool{}
		if n.judge(name, &c.is, c.is.since.Add(patience-1)); name != "unknown_service" { // which no span can mend
			require.Empty(t, log.String(), name)
		}
		for range 2 {
			n.judge(name, &c.is, c.is.since.Add(patience))
		}
		require.Equal(t, min(1, len(c.want)), bytes.Count(log.Bytes(), []byte("\n")), "%s: %s", name, log.String())
		require.Contains(t, log.String(), c.want)
	}
}

// One turn with a user is enough to know that a service names them.
func TestNoticesKnowUsers(t *testing.T) {
	known := &service{}
	n := notices{services: map[string]*service{"shop": known}, now: time.Now}
	for _, user := range []bool{false, true, false} {
		n.hear(nil, []traces.Turn{{Service: "shop", User: user}, {Service: "other"}})
		require.True(t, known.conversation)
	}
	require.True(t, known.users)
}

// Whatever language a service is written in, one that sends a share of its traces is known by their ids.
func TestEverySampler(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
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
	for name, of := range samplers {
		for share, want := range map[float64]int{1: 0, 0.5: 2, 0.1: 10, 0.01: 100} {
			var s sampling
			for seen := 0; seen < enough-1; {
				id := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, random.Uint64()), random.Uint64())
				if of(id) < share {
					seen++
					for range 2 { // a trace has several spans
						s.see(hex.EncodeToString(id))
					}
				}
			}
			require.InDelta(t, want, s.oneIn(), float64(want)/20, "%s, one in %d", name, want)
		}
	}
}
