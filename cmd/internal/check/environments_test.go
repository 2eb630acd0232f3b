package check

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachEnvironmentOfABotIsNamedOnce(t *testing.T) {
	var input strings.Builder
	for i, env := range []string{"production", "debug", "production", "test", "debug", "staging"} {
		input.WriteString(eventLine(i, "message.user", fmt.Sprintf(`,"user":"user-7k2m9","env":%q`, env)) + "\n")
	}
	out := transcript(t, input.String(), "-", "")
	assert.Contains(t, out, `data.env has the values "debug" and "production"`)
	assert.Contains(t, out, `data.env has the values "debug" and "staging"`)
	assert.Contains(t, out, "0 rejected, 2 hints\nexit code 0")
}
