package prefetch

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"
)

// Each value is used in its turn, and stays what it is while the next one is filled in.
func TestEachKeepsValueStableWhileNextIsRead(t *testing.T) {
	const all = 100
	errDone := errors.New("there is no more")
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
			<-filled // it is there
		}
		if used < all-1 {
			<-filled // and so is the next
		}
		require.Equal(t, used, *v)
		used++
	})
	require.ErrorIs(t, err, errDone)
	require.Equal(t, all, used)
}
