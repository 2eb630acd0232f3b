package rows

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyInvalidUTF8IsDecodedAsWindows1252(t *testing.T) {
	for text, want := range map[string]string{
		"München “5 €”":             "München “5 €”",
		"M\xfcnchen \x935 \x80\x94": "München “5 €”",
		"unassigned \x81":           "unassigned \uFFFD",
	} {
		assert.Equal(t, want, toUTF8(text))
	}
}
