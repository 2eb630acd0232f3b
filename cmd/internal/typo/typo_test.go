package typo

import (
	"strings"
	"testing"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSuggestionsFitTheSelectedCommand(t *testing.T) {
	app := kingpin.New("tool", "")
	app.Flag("verbose", "").Bool()
	app.Command("serve", "").Default().Flag("config.file", "").String()
	report := app.Command("report", "")
	for _, name := range []string{"from", "to", "format", "config"} {
		report.Flag(name, "").String()
	}
	app.Command("state", "").Command("backup", "")
	for args, want := range map[string]string{
		"reprot":             "report",
		"backup":             "state backup",
		"state bakup":        "backup",
		"report serv":        "",
		"report --fromat":    "--format",
		"report --verbos":    "--verbose",
		"report --until":     "--to",
		"report --since":     "--from",
		"serve --until":      "",
		"serve --fromat":     "",
		"serve a.yml":        "--config.file=a.yml",
		"report a.yaml":      "--config=a.yaml",
		"report a.json":      "",
		"state backup a.yml": "",
	} {
		parsed, err := app.ParseContext(strings.Fields(args))
		require.Error(t, err, args)
		assert.Equal(t, want, Suggest(app, parsed), args)
	}
	assert.Empty(t, Suggest(app, nil))
}
