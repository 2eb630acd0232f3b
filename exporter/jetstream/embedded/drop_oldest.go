package embedded

import (
	"context"
	"fmt"
	"unsafe"

	"github.com/nats-io/nats-server/v2/server"
)

// BlockSize is the unit in which NATS frees disk space.
const BlockSize = 8 << 20

// The next two functions are private to the NATS server, whose public API cannot drop messages by sequence number from a stream
// with deny_purge. A temporary size limit is no substitute, because it lets new messages push out unsaved messages.

//go:linkname lookUpStream github.com/nats-io/nats-server/v2/server.(*Account).lookupStream
func lookUpStream(account *server.Account, name string) (stream unsafe.Pointer, err error)

//go:linkname storeOf github.com/nats-io/nats-server/v2/server.(*stream).Store
func storeOf(stream unsafe.Pointer) server.StreamStore

// DropOldest shrinks a stream to about the given size, but never drops a message from the sequence number keepFrom on.
func (e *Server) DropOldest(ctx context.Context, name string, size int64, keepFrom uint64) error {
	e.restartIfNeeded(ctx, e.config, true) // After a failed write, the server deletes nothing either.
	e.restarting.Lock()
	defer e.restarting.Unlock()
	var err error
	// Dropping a part of a block needs disk space. If that fails, the next attempt drops more, to free a whole block first.
	for _, factor := range []uint64{1, 2, 4, 16, 64} {
		var stream unsafe.Pointer
		stream, err = lookUpStream(e.NATS().GlobalAccount(), name)
		if err != nil {
			break
		}
		err = shrink(storeOf(stream), size, keepFrom, factor)
		if err == nil {
			return nil
		}
		e.restart(ctx, e.config, err.Error())
	}
	return fmt.Errorf("failed to drop the oldest events of stream %s: %w", name, err)
}

// shrink drops messages in steps, because it can only estimate their sizes. The factor enlarges the first step.
func shrink(store server.StreamStore, size int64, keepFrom, factor uint64) error {
	var state server.StreamState
	for {
		store.FastState(&state)
		current := int64(state.Bytes)
		if current <= size || state.FirstSeq >= keepFrom || state.Msgs == 0 {
			return nil
		}
		step := min(current-size, max(current/100, BlockSize))
		meanSize := state.Bytes / state.Msgs
		count := factor * (uint64(step)/meanSize + 1)
		dropped, err := store.Compact(min(state.FirstSeq+count, keepFrom))
		if err != nil || dropped == 0 {
			return err
		}
		factor = 1
	}
}
