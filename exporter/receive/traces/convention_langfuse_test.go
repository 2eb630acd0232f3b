package traces

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestLangfuseTurnDoesNotWaitForAnInventedParent(t *testing.T) {
	for session, want := range map[string]time.Duration{"c": GracePeriod, "": parentTimeout} {
		s := &Span{id: "01/01", parent: "01/02", resource: newResource(nil), start: 1, end: 2}
		s.attrs.add(langfuseAsRoot, true)
		s.attrs.add("session.id", session)
		chats := NewTurnAssembler()
		chats.Add(repack(t, []*Span{s}), Path{}, 0)
		due, _ := chats.NextDeadline()
		require.Equal(t, want, time.Duration(due), "wait of a span with the session %q", session)
	}
}
