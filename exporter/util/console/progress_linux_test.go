package console

import (
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"
)

func TestProgressIsABarOnATerminal(t *testing.T) {
	screen, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Skipf("this system has no pseudo-terminals: %s", err)
	}
	defer screen.Close()
	require.NoError(t, unix.IoctlSetPointerInt(int(screen.Fd()), unix.TIOCSPTLCK, 0))
	number, err := unix.IoctlGetInt(int(screen.Fd()), unix.TIOCGPTN)
	require.NoError(t, err)
	terminal, err := os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	synctest.Test(t, func(t *testing.T) {
		states := [][2]uint64{{0, 10}, {5, 0}, {1, 10}, {1, 1}}
		stop := ShowProgress(terminal, nil, "counting", func() (done, total uint64) {
			state := states[0]
			states = states[1:]
			return state[0], state[1]
		})
		time.Sleep(801 * time.Millisecond)
		stop()
	})
	require.NoError(t, terminal.Close())
	require.False(t, IsTerminal(terminal))
	shown, _ := io.ReadAll(screen) // A closed terminal ends with an error.
	require.Equal(t, []string{
		"", "counting (0s elapsed)", "counting (0s elapsed)",
		"counting [===                           ] 10%, 5s left",
		"counting [==============================] 100%, 0s left", "",
	}, strings.Split(string(shown), "\r\x1b[K"))

	file, err := os.Create(t.TempDir() + "/log")
	require.NoError(t, err)
	defer file.Close()
	require.False(t, IsTerminal(file))
}
