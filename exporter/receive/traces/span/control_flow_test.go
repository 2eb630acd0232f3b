package span

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestMessageNamesItsCauseOnlyWithAClassOfSeveralWords(t *testing.T) {
	for message, want := range map[string]cause{
		"CancelledError()":                 canceled,
		"asyncio.CancelledError: by user":  canceled,
		"GraphInterrupt(timeout question)": interrupted,
		"Canceled: no such order":          "",
		"CANCELLED: no such order":         "",
		"order.Canceled: no such order":    "",
		"see asyncio.CancelledError: x":    "",
	} {
		assert.Equal(t, want, causeOfMessage(message), message)
	}
}
