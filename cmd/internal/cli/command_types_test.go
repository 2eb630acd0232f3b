package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOnlyTheCancellationOfTheContextIsIgnored(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	require.Equal(t, context.Canceled, IgnoreCanceled(ctx, context.Canceled))
	cancel(io.ErrClosedPipe)
	require.NoError(t, IgnoreCanceled(ctx, fmt.Errorf("read: %w", context.Canceled)))
	require.NoError(t, IgnoreCanceled(ctx, fmt.Errorf("read: %w", io.ErrClosedPipe)))
	require.Equal(t, io.EOF, IgnoreCanceled(ctx, io.EOF))
}

func TestJoinErrorKeepsBothErrors(t *testing.T) {
	err := errors.New("first")
	JoinError(&err, func() error { return errors.New("second") })
	require.EqualError(t, err, "first\nsecond")
}
