package embedded

import (
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
)

func TestUsageCoversAllStreams(t *testing.T) {
	t.Parallel()
	e, err := Start(t.Context(), Config{Address: "127.0.0.1:0", StoreDir: t.TempDir(), NoSync: true})
	require.NoError(t, err)
	defer e.Close()
	nc := dial(t, e.URL())
	for _, c := range []jetstream.StreamConfig{
		{Name: "CAPPED", MaxBytes: 1 << 20}, {Name: "SPANS"}, {Name: "REJECTING", MaxBytes: 2 << 20, Discard: jetstream.DiscardNew},
	} {
		_, err := api(t, nc).CreateStream(t.Context(), c)
		require.NoError(t, err)
		_, err = api(t, nc).Publish(t.Context(), c.Name, make([]byte, 1000))
		require.NoError(t, err)
	}
	u := e.Usage()
	require.Greater(t, u.Streams["SPANS"], int64(1000))
	require.Equal(t, u.Streams["CAPPED"]+u.Streams["SPANS"]+u.Streams["REJECTING"], u.Used)
	require.Equal(t, u.Streams["CAPPED"], u.capped)
	require.EqualValues(t, 1<<20, u.reserved)
	require.False(t, e.ReleaseReserve(), "the disk has room")

	shutdown(e.NATS())
	require.Zero(t, e.Usage().Ratio(), "a server that is restarting is not full")
}

func TestRatioLeavesOutStreamsThatCannotFillTheStorage(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		usage Usage
		want  float64
	}{
		"no size limit":               {Usage{Used: 85, Limit: 100}, 0.85},
		"at a limit that fits":        {Usage{Used: 90, Limit: 100, capped: 90, reserved: 90}, 0},
		"below a limit that fits":     {Usage{Used: 55, Limit: 100, capped: 50, reserved: 90}, 0.1},
		"spans use the rest":          {Usage{Used: 99, Limit: 100, capped: 90, reserved: 90}, 0.9},
		"spans leave too little room": {Usage{Used: 85, Limit: 100, capped: 70, reserved: 90}, 0.85},
		"the limit does not fit":      {Usage{Used: 85, Limit: 100, capped: 85, reserved: 200}, 0.85},
		"the limit leaves no room":    {Usage{Used: 80, Limit: 100, capped: 70, reserved: 90}, 0.8},
		"a write has failed":          {Usage{Used: 90, Limit: 100, capped: 90, reserved: 90, Full: true}, 1},
	} {
		require.InDelta(t, c.want, c.usage.Ratio(), 1e-9, name)
	}
}

func TestRestartDoesNotLowerTheHighestRatio(t *testing.T) {
	t.Parallel()
	u := Usage{Used: 615, Limit: diskSpace{free: 1000}.limit(), free: 385}
	require.InDelta(t, 0.82, u.Ratio(), 1e-9)
	u.Limit = diskSpace{used: u.Used, free: u.free}.limit()
	require.InDelta(t, 0.76, u.Ratio(), 0.01)
	require.InDelta(t, 0.82, u.HighestRatio(), 1e-9)
}

func TestUsageIsFullAtTheStorageLimit(t *testing.T) {
	t.Parallel()
	const size = 1000 + 30 + int64(len("bot.events.x"))
	e, _ := startWithLimit(t, 2*size)
	nc := dial(t, e.URL())
	create(t, nc)
	_, err := api(t, nc).CreateStream(t.Context(), jetstream.StreamConfig{Name: "MEMORY", Storage: jetstream.MemoryStorage, MaxBytes: 100})
	require.NoError(t, err)
	for n := int64(1); n <= 2; n++ {
		_, err = api(t, nc).Publish(t.Context(), "bot.events.x", make([]byte, 1000))
		require.NoError(t, err)
		u := e.Usage()
		require.Positive(t, u.free)
		require.Equal(t, Usage{Used: n * size, Limit: 2 * size, Full: n == 2, Streams: map[string]int64{streamName: n * size}, free: u.free}, u)
	}
}

func TestUsageIsLimitedByFreeDiskSpace(t *testing.T) {
	t.Parallel()
	e, _ := startWithLimit(t, 1<<60)
	nc := dial(t, e.URL())
	create(t, nc)
	publish(t, nc, 0, 1)
	u := e.Usage()
	require.Equal(t, u.Used+u.free, u.Limit)
}
