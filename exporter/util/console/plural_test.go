package console

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPluralUsesTheSingularOnlyForOne(t *testing.T) {
	require.Equal(t, "0 events", Plural(0, "event"))
	require.Equal(t, "1 event", Plural(1, "event"))
	require.Equal(t, "2 open chats", Plural(uint64(2), "open chat"))
}
