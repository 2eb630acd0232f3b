package span

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
)

type (
	testSpan = spantest.Span
	attrMap  = spantest.Attrs
)

var shop = attrMap{"service.name": "shop"}

func repack(t testing.TB, spans []*Span) []*Span {
	t.Helper()
	stored, err := Unpack(Pack(spans))
	require.NoError(t, err)
	return stored
}

func chatCall(attrs attrMap) testSpan {
	return testSpan{"sdk/1", 0, 9, attrs.With("gen_ai.operation.name", "chat")}
}
