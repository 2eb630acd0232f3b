package console

import (
	"log/slog"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestProgressIsLoggedEveryTenSeconds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		var done atomic.Uint64
		stop := ShowProgress(&log, slog.New(slog.NewTextHandler(&log, nil)), "counting", func() (uint64, uint64) {
			return done.Load(), 100 * min(1, done.Load())
		})
		for _, n := range []uint64{0, 25, 200} {
			done.Store(n)
			time.Sleep(10*time.Second + time.Millisecond)
		}
		stop()
		time.Sleep(time.Minute)
		require.Equal(t, "level=INFO msg=counting took=10s\nlevel=INFO msg=counting percent=25 left=1m0s\nlevel=INFO msg=counting percent=100 left=0s\n",
			regexp.MustCompile(`time=\S+ `).ReplaceAllString(log.String(), ""))
	})
}
