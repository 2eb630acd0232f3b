package console

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestShellQuoteSurvivesAShell(t *testing.T) {
	values := []string{"nats://a:1,nats://b:2", "bot.*.>", "$JS.x.API", "it's me", "/a b/c", "~/c", "#1", `a\b`, "a;b", "a&b", `"a"`, "(a)", "{a,b}", "[ab]", "`a`", "!a", "<a|b", "a\tb", "a\nb"}
	script := "printf '%s\\n'"
	for _, v := range values {
		script += " " + ShellQuote(v)
	}
	require.Equal(t, strings.Join(values, "\n")+"\n", proctest.Run(t, exec.Command("sh", "-c", script)))
}
