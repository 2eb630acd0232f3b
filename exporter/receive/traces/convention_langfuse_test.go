package traces

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

func TestLangfuseTurnDoesNotWaitForAnInventedParent(t *testing.T) {
	for session, want := range map[string]time.Duration{"c": turns.GracePeriod, "": turns.ParentTimeout} {
		s := testSpan{"langfuse/1<2", 1, 2, attrMap{"langfuse.internal.as_root": true, "session.id": session}}
		chats := turns.NewAssembler()
		chats.Add(repack(t, (&pipeline{}).spans(shop, s)), span.Path{}, 0)
		due, _ := chats.NextDeadline()
		require.Equal(t, want, time.Duration(due), "wait of a span with the session %q", session)
	}
}
