package check

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestEachEnvironmentOfABotIsNamedOnce(t *testing.T) {
	var input strings.Builder
	for i, env := range []string{"production", "canary", "production", "test", "canary", "staging", "demo"} {
		input.WriteString(eventLine(i, "message.user", fmt.Sprintf(`,"user":"user-7k2m9","env":%q`, env)) + "\n")
	}
	out := transcript(t, input.String(), "-", "")
	assert.Contains(t, out, `data.env has the values "canary" and "production"`)
	assert.Contains(t, out, `data.env has the values "canary" and "demo"`)
	assert.Contains(t, out, "0 rejected, 2 hints\nexit code 0")
}
