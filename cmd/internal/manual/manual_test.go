package manual

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// sample returns the manual of a small program with a default command, nested commands, shared
// NATS flags and help texts that need escaping.
func sample() *Manual {
	app := kingpin.New("my-tool", "Does things.\n\n.dotfiles aren't read.").Version("1")
	serve := app.Command("serve", "Run the server.\n\nThis second paragraph is long enough that it has to be wrapped onto a further line.").Default()
	serve.Flag("log.format", "Format of the log: [logfmt|json]. It's a flag.").Default("logfmt").Enum("logfmt", "json")
	serve.Flag("cache", "Cache results.").Default("true").Bool()
	serve.Flag("secret", "Not shown.").Hidden().Bool()
	state := app.Command("state", "Manage the state.")
	backup := state.Command("backup", "Write a backup.")
	backup.Flag("key-file", `File with the key, such as C:\key.`).String()
	backup.Flag("limit", "Maximum size.").PlaceHolder("SIZE").Default("1MB").String()
	restore := state.Command("restore", "Restore a backup.")
	restore.Flag("limit", "Maximum size.").PlaceHolder("SIZE").Default("2MB").String() // not shared, because the default differs
	restore.Arg("file", "Backup to restore.").Required().String()
	for _, c := range []*kingpin.CmdClause{serve, backup, restore} {
		c.Flag("nats.url", "URL of the server.").Default("nats://host:4222").String()
	}
	examples := []Example{{"Start the server.", "my-tool serve --log.format='json'"}}
	m := &Manual{App: app, Examples: examples, Sections: []Section{{"Exit codes", "The exit code is 0 on success."}}, Groups: []Group{
		{"Run", []Command{{"serve", examples}}},
		{"Administer", []Command{{"state backup", examples}, {"state restore", examples}}},
	}}
	m.Install()
	return m
}

func TestHelpOfProgramGroupAndCommands(t *testing.T) {
	var all strings.Builder
	for _, args := range []string{"--help", "help", "serve --help", "state --help", "state backup --help", "help state restore"} {
		all.WriteString("\n=== my-tool " + args + "\n")
		// Like os.Exit, the handler must not return to kingpin.
		app := sample().App.UsageWriter(&all).Terminate(func(code int) { panic(code) })
		require.PanicsWithValue(t, 0, func() { _, _ = app.Parse(strings.Fields(args)) }, args)
	}
	golden.File(t, "testdata/help.txt", all.String())
}

func TestMarkdownReference(t *testing.T) {
	golden.File(t, "testdata/reference.md", sample().Markdown())
}

func TestMarkdownFormatsFlagsAndIdentifiersAsCode(t *testing.T) {
	for text, want := range map[string]string{
		"Use --nats.url, or --to=blocks.":        "Use `--nats.url`, or `--to=blocks`.",
		"Such as bot.events.> or bot.*.":         "Such as `bot.events.>` or `bot.*`.",
		"Set BOT_EXPORTER_X (see http://h:1/x).": "Set `BOT_EXPORTER_X` (see `http://h:1/x`).",
		"A well-known text - with a dash.":       "A well-known text - with a dash.",
	} {
		assert.Equal(t, want, markdown(text))
	}
}

func TestManPageRendersWithoutWarnings(t *testing.T) {
	if _, err := exec.LookPath("groff"); err != nil {
		t.Skip("groff is not installed")
	}
	groff := exec.CommandContext(t.Context(), "groff", "-man", "-Tutf8", "-ww", "-P-cbou")
	var warnings strings.Builder
	groff.Stdin, groff.Stderr = strings.NewReader(sample().ManPage()), &warnings
	out, err := groff.Output()
	require.NoError(t, err)
	assert.Empty(t, warnings.String())
	for _, text := range []string{
		"my-tool - Does things", ".dotfiles aren't read.", "$ my-tool serve --log.format='json'", `such as C:\key.`,
		"my-tool state restore [<flags>] <file>", "--nats.url=nats://host:4222", "EXIT CODES",
	} {
		assert.Contains(t, string(out), text)
	}
}

func TestManPageSource(t *testing.T) {
	golden.File(t, "testdata/my-tool.1", sample().ManPage())
}

func TestGlobalFlagsRequestTheManPageAndTheCompletions(t *testing.T) {
	m := sample()
	for arg, want := range map[string]string{
		"--help-man": m.ManPage(), "--completion-script-bash": m.BashCompletion(), "--completion-script-zsh": m.ZshCompletion(), "--cache": "",
	} {
		text, ok := sample().Requested([]string{"serve", arg})
		assert.Equal(t, want, text, arg)
		assert.Equal(t, want != "", ok, arg)
	}
}

func TestHelpWrapsAfterEightyCharacters(t *testing.T) {
	long := strings.Repeat("x", 76)
	var w helpWriter
	w.wrap("* ", long+" a "+long+" bc")
	assert.Equal(t, "* "+long+" a\n  "+long+"\n  bc\n", w.String())
}
