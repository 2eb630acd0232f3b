package prefetch

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEachKeepsValueStableWhileNextIsRead(t *testing.T) {
	const all = 100
	errDone := errors.New("end of input")
	filled, read, used := make(chan struct{}, all), 0, 0
	err := Each(func(v *int) error {
		if read == all {
			return errDone
		}
		*v = read
		read++
		filled <- struct{}{}
		return nil
	}, func(v *int) {
		if used == 0 {
			<-filled // wait until the first value has been read
		}
		if used < all-1 {
			<-filled // wait until the next value has been read
		}
		require.Equal(t, used, *v)
		used++
	})
	require.ErrorIs(t, err, errDone)
	require.Equal(t, all, used)
}
