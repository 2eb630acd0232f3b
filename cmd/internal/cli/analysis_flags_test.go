package cli

import (
	"os"
	"strings"
	"testing"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func addReportFlags(c FlagSet) *AnalysisFlags {
	return AddAnalysisFlags(c.(*kingpin.CmdClause), AnalysisCommand{
		Formats: []string{"table", "csv", "json", "html"}, Segment: true,
		Envars: []string{"bot"},
	})
}

func TestEachAnalysisFlagSetsItsField(t *testing.T) {
	dir := enterTempDir(t)
	f := parse(t, addReportFlags, "--from=a", "--to=b", "--bot=c", "--channel=d", "--segment= e\xff ", "--output=f", "--date-order=dmy",
		"--format=csv", "--column=chat=x y", "--column=time=3", "--role=agent=bot", "in.csv")
	assert.Equal(t, []string{"a", "b", "c", "d", "e\uFFFD", "f", "dmy", "csv"},
		[]string{f.From, f.To, f.Bot, f.Channel, f.Segment, f.Output, f.DateOrder, f.ExplicitFormat()})
	assert.Equal(t, []string{"--channel=d", "--events=" + dir + "/in.csv", "--column='chat=x y'", "--column=time=3", "--role=agent=bot",
		"--date-order=dmy"}, f.SuggestedFlags())
	assert.Equal(t, []string{"--events=-"}, parse(t, addReportFlags, "-").SuggestedFlags())
	assert.Less(t, len(parse(t, addReportFlags, "--segment="+strings.Repeat("x", 999)).Segment), 999)
	_, err := tryParse(addReportFlags, "--segment= ")
	require.ErrorContains(t, err, `invalid --segment=" "`)
}

func TestOnlyListedAnalysisFlagsReadTheEnvironment(t *testing.T) {
	for _, name := range []string{"BOT", "CHANNEL", "OUTPUT", "COLUMN", "ROLE", "DATE_ORDER"} {
		t.Setenv("BOT_EXPORTER_"+name, "x")
	}
	f := parse(t, addReportFlags)
	assert.Equal(t, "x", f.Bot)
	assert.Equal(t, "-", f.Output)
	assert.Empty(t, f.SuggestedFlags())
}

func TestCommandChoosesTheHelpOfItsAnalysisFlags(t *testing.T) {
	cmd := kingpin.New("", "").Command("run", "")
	AddAnalysisFlags(cmd, AnalysisCommand{From: "from", To: "to", Format: "format", Output: "output", File: "file"})
	for _, name := range []string{"from", "to", "format", "output"} {
		assert.Equal(t, name, cmd.GetFlag(name).Model().Help)
	}
	assert.Equal(t, "file", cmd.GetArg("file").Model().Help)
	assert.Nil(t, cmd.GetFlag("segment"))
}

func TestInputIsOneArgumentOrTheEventsFlag(t *testing.T) {
	for args, want := range map[string]string{"": "", "a": "a", "-": "-", "--events=b": "b"} {
		file, err := parse(t, addReportFlags, strings.Fields(args)...).File()
		require.NoError(t, err)
		assert.Equal(t, want, file)
	}
	for _, second := range []string{"b", "--events=b"} {
		f := parse(t, addReportFlags, "a", second)
		_, err := f.File()
		require.ErrorContains(t, err, "more than one input file")
		assert.Equal(t, []string{"a", "b"}, f.Files())
	}
}

func TestFormatFollowsTheExtensionOfTheOutput(t *testing.T) {
	check := func(output, want string, wantWarnings ...string) {
		t.Helper()
		var warnings warningList
		assert.Equal(t, want, parse(t, addReportFlags, "--output="+output).Format(warnings.add), output)
		assert.EqualValues(t, wantWarnings, warnings)
	}
	for output, want := range map[string]string{
		"-": "table", "a.txt": "table", "a.table": "table", "A.CSV": "csv", "a.csv.gz": "csv", "a.csv.zst": "csv", "a.htm": "html",
		"a.json.gz": "json", "a.HTML.zst": "html",
	} {
		check(output, want)
	}
	for extensions, remedy := range map[string]string{
		"xlsx xls ods":     "for a spreadsheet, use --output=a.csv",
		"pdf docx doc odt": "for a page that a browser can print, use --output=a.html",
		"zip":              "to choose a format, set --format to one of: table, csv, json, html",
	} {
		for ext := range strings.FieldsSeq(extensions) {
			check("a."+ext, "table", "writing table output to a."+ext+", because "+ext+" is not a supported format; "+remedy)
		}
	}
	assert.Equal(t, "json", parse(t, addReportFlags, "--output=a.csv", "--format=json").Format(nil))
}

func TestCommandForPipeOmitsFilesAndCredentials(t *testing.T) {
	dir := enterTempDir(t)
	f := parse(t, func(c FlagSet) *AnalysisFlags {
		c.(*kingpin.CmdClause).Arg("kpi", "").String()
		c.Flag("all", "").Bool()
		c.Flag("color", "").Bool()
		AddNATSFlags(c)
		return addReportFlags(c)
	}, "Chat rate", "a.csv", "--events=b.csv", "--nats.url=token@n", "--all", "--no-color", "--output=http://u:p@h/a@b c")
	defer func(name string) { os.Args[0] = name }(os.Args[0])
	for started, want := range map[string]string{"tool": "tool", "./my tool": "'" + dir + "/my tool'"} {
		os.Args[0] = started
		assert.Equal(t, want+" run 'Chat rate' --all --no-color --output='http://h/a@b c' -", f.CommandForPipe())
	}
}
