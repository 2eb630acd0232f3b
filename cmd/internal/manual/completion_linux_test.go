package manual

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// The test types command lines with tabs into an interactive shell on a terminal. A shell function
// replaces the program and prints the completed arguments.
func TestCompletionInInteractiveShells(t *testing.T) {
	cases := []struct{ typed, want string }{
		{"se\t", "serve"},
		{"st\tre\tnot\t", "state restore notes.txt"},
		{"--log.f\tj\t", "--log.format=json"},
		{"serve --log.format j\t", "serve --log.format json"},
		{"serve --no-\t--nats\tx", "serve --no-cache --nats.url=x"},
		{"state backup --k\tnot\t", "state backup --key-file=notes.txt"},
		{"state backup --key-file=\t", "state backup --key-file=notes.txt"},
		{"state backup --log.f\t", "state backup --log.f"},
		{"serve --sec\t", "serve --sec"},
	}
	m := sample()
	for name, shell := range testutil.SampleMap(1, map[string]struct{ command, script, load string }{
		"bash":         {"bash --norc -i", m.BashCompletion(), "source ../_my-tool"},
		"zsh in fpath": {"zsh -f -i", m.ZshCompletion(), "fpath=($PWD:h $fpath); autoload compinit; compinit -u -D"},
		"zsh sourced":  {"zsh -f -i", m.ZshCompletion(), "autoload compinit; compinit -u -D; source ../_my-tool"},
	}) {
		t.Run(name, func(t *testing.T) {
			for _, program := range []string{"script", strings.Fields(shell.command)[0]} {
				if _, err := exec.LookPath(program); err != nil {
					t.Skip(program, "is not installed")
				}
			}
			home := t.TempDir()
			dir := filepath.Join(home, "work")
			require.NoError(t, os.Mkdir(dir, 0o700))
			require.NoError(t, os.WriteFile(filepath.Join(dir, "notes.txt"), nil, 0o600))
			require.NoError(t, os.WriteFile(filepath.Join(home, "_my-tool"), []byte(shell.script), 0o600))

			input, want := shell.load+"\nmy-tool() { echo \"ran\"\": $*.\"; }\n", []string{}
			for _, c := range cases {
				input, want = input+"my-tool "+c.typed+"\n", append(want, c.want)
			}
			terminal := exec.CommandContext(t.Context(), "script", "--quiet", "--command", shell.command, os.DevNull)
			terminal.Dir, terminal.Env = dir, []string{"PATH=" + os.Getenv("PATH"), "HOME=" + home, "TERM=xterm"}
			keyboard, err := terminal.StdinPipe() // stays open, because an end of file would reach the shell before the typed lines
			require.NoError(t, err)
			_, err = keyboard.Write([]byte(input + "exit\n"))
			require.NoError(t, err)
			out, err := terminal.CombinedOutput()
			require.NoError(t, err, "%s", out)

			var got []string
			for _, match := range regexp.MustCompile(`ran: (.*)\.\r`).FindAllStringSubmatch(string(out), -1) {
				got = append(got, match[1])
			}
			assert.Equal(t, want, got, "%s", out)
		})
	}
}
