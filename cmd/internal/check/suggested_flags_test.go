package check

import (
	"fmt"
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/tools/txtar"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

const shellWordPattern = `(?:'[^'\n]*'|\\'|[^\s'])+`

var (
	shellWord       = regexp.MustCompile(shellWordPattern)
	shellQuoting    = regexp.MustCompile(`'([^']*)'|\\(')`)
	adjacentFlags   = regexp.MustCompile(`(?: --(?:column|role|date-order)[ =]` + shellWordPattern + `)+`)
	flagPlaceholder = regexp.MustCompile(`=NAME\b|\bVALUE=`)
	htmlTag         = regexp.MustCompile(`<[^>]*>`)
	relativeSeconds = regexp.MustCompile(`@\d+`)
)

// suggestedArguments returns each run of flags in a text, split and unquoted as a shell does it. It leaves out the runs in which the
// user has to fill in a name.
func suggestedArguments(t *testing.T, text string) (runs [][]string) {
	t.Helper()
	found := adjacentFlags.FindAllString(text, -1)
	slices.Sort(found)
	for _, flags := range slices.Compact(found) {
		if flagPlaceholder.MatchString(flags) || !strings.Contains(flags, "=") {
			continue
		}
		var args []string
		for _, word := range shellWord.FindAllString(strings.ReplaceAll(flags, "=ROLE", "=bot"), -1) {
			require.Regexp(t, `^[\w.:/=@+-]*$`, shellQuoting.ReplaceAllString(word, ""), "%s needs quotes", flags)
			require.NotRegexp(t, `[.:]$`, word, "punctuation follows %s", flags)
			args = append(args, shellQuoting.ReplaceAllString(word, "$1$2"))
		}
		runs = append(runs, args)
	}
	return runs
}

// logsWithAdvice returns chat logs by name. A name ends with the flags that its log needs.
func logsWithAdvice(t *testing.T) []txtar.File {
	t.Helper()
	var logs []txtar.File
	for _, name := range []string{"testdata/logs_with_advice.txtar", "../../../exporter/input/chatlog/testdata/rules.txtar"} {
		archive, err := txtar.ParseFile(name)
		require.NoError(t, err)
		logs = append(logs, archive.Files...)
	}
	contacts := []byte("Contact ID,role,time\n")
	segments := []byte("chat,user_id,tenant,role,time\n")
	for i := range 100 {
		contacts = fmt.Appendf(contacts, "k%d,user,@1\nk%[1]d,bot,@2\n", i)
		segments = fmt.Appendf(segments, "c%d,u%[1]d,t%[1]d,user,@1\nc%[1]d,,,bot,@2\n", i)
	}
	return append(logs, txtar.File{Name: "no return", Data: contacts}, txtar.File{Name: "personal segments", Data: segments})
}

func TestSuggestedFlagsCanBeCopiedAsPrinted(t *testing.T) {
	testutil.Slow(t)
	tried := 0
	for _, log := range logsWithAdvice(t) {
		t.Run(log.Name, func(t *testing.T) {
			table := relativeSeconds.ReplaceAllStringFunc(string(log.Data), func(match string) string {
				seconds, _ := strconv.Atoi(match[1:])
				return strconv.Itoa(1740823200 + seconds)
			})
			args := []string{testutil.TempFile(t, "log.csv", table)}
			for _, flag := range strings.Split(log.Name, " --")[1:] {
				args = append(args, "--"+strings.Replace(flag, " ", "=", 1))
			}
			check := slices.Concat([]string{"check", "--explain"}, args)
			wantCode, out, stderr := runCommand(t, check...)
			printed := out + stderr
			if strings.Contains(printed, "warning") || strings.Contains(printed, "hint: ") {
				_, out, stderr = runCommand(t, slices.Concat([]string{"report"}, args)...)
				_, page, _ := runCommand(t, slices.Concat([]string{"report", "--format=html"}, args)...)
				printed += out + stderr + html.UnescapeString(htmlTag.ReplaceAllString(page, "\n"))
			}
			for _, flags := range suggestedArguments(t, printed) {
				tried++
				code, _, stderr := runCommand(t, slices.Concat(check, flags)...)
				require.LessOrEqual(t, code, wantCode, "%q: %s", flags, stderr)
				require.NotContains(t, stderr, "names a column that the table does not have", flags)
			}
		})
	}
	require.Greater(t, tried, 50)
}
