package jetstream

import (
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
)

func TestForeignLimitsGetAdviceOnlyIfTheyLastLessThanADay(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		maxMsgs, maxBytes int64
		age               time.Duration
		want              []string
	}{
		"no limits":       {-1, -1, time.Minute, nil},
		"generous limits": {200, 2000, time.Minute, nil},
		"message limit":   {100, 2000, 23 * time.Hour, []string{"max_msgs"}},
		"size limit":      {200, 1005, 23 * time.Hour, []string{"max_bytes"}},
		"full but long":   {100, 1005, 25 * time.Hour, nil},
	} {
		t.Run(name, func(t *testing.T) {
			info := &jetstream.StreamInfo{
				Config: jetstream.StreamConfig{MaxMsgs: c.maxMsgs, MaxBytes: c.maxBytes},
				State:  jetstream.StreamState{Msgs: 100, Bytes: 1000, FirstTime: now.Add(-c.age)},
			}
			var got []string
			for _, a := range adviseOnForeign(info, now) {
				got = append(got, a.Setting)
			}
			require.Equal(t, c.want, got)
		})
	}
}

func TestEditCommandKeepsAcknowledgmentsOff(t *testing.T) {
	require.Equal(t, "nats stream edit S --no-ack", editCommand(&jetstream.StreamConfig{Name: "S", NoAck: true}))
}
