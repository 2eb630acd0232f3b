package mapping

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

func TestInvalidProgramsNameTheirLine(t *testing.T) {
	for program, want := range map[string]string{
		"{a: 1,\n b: }":                            `line 2: unexpected token "}"`,
		"if . then\r\n 1\r\n\r\n":                  "line 2: unexpected EOF",
		"{\n\n a: “b”}":                            `line 3: unexpected token "“"`,
		"# selct\n{selct: .selct}\n| selct(.a)":    "line 3: function not defined: selct/1",
		"\"$subjct\"\n| $subjct":                   "line 2: variable not defined: $subjct",
		".\n| input":                               "line 2: input(s)/0 is not allowed",
		".now\n| {time: now}":                      "line 2: now reads the clock",
		"def f: \n\"\\(now)\"; .":                  "line 2: now reads the clock",
		".ts | localtime":                          "line 1: localtime reads the local time zone",
		`.ts | strflocaltime("%F")`:                "line 1: strflocaltime reads the local time zone",
		`.ts | strptime("%F %T %Z")`:               "line 1: strptime with %Z reads the local time zone",
		"{bot: env.BOT}":                           "line 1: env reads the environment",
		"{$ENV}":                                   "line 1: $ENV reads the environment",
		`import "other" as other; .`:               "cannot load module",
		"# only a comment\n":                       "the file has no jq expression",
		"def f: .;":                                "the file has no jq expression",
		"." + strings.Repeat(" ", maxProgramBytes): "the program has 131073 bytes, but the limit is 131072",
	} {
		_, err := Parse(program)
		assert.ErrorContains(t, err, want, "%.80s", program)
	}
}

func TestFieldsMayBeNamedLikeForbiddenFunctions(t *testing.T) {
	_, err := Parse(`{env, now: .now, "localtime": "now"} | .t |= strptime("%F %T %z")`)
	assert.NoError(t, err)
}

func TestLoadReadsFilesAsEditorsSaveThem(t *testing.T) {
	const program = "# für den Shop\r\n{type: \"custom\"}\r\n"
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(program)
	require.NoError(t, err)
	for _, text := range []string{byteOrderMark + program, utf16} {
		p, err := Load(testutil.TempFile(t, "a.jq", text))
		require.NoError(t, err)
		assert.Equal(t, program, p.Text())
	}
	p, err := Load(testutil.TempFile(t, "a.jq", strings.Replace(program, "ü", "\xfc", 1)))
	require.NoError(t, err)
	assert.Equal(t, strings.Replace(program, "ü", "\uFFFD", 1), p.Text())
}

func TestMappingMustBeUTF8(t *testing.T) {
	_, err := Load(testutil.TempFile(t, "mapping.jq", "{type: \"message.bot\",\n fallback: (.intent == \"#unverst\xe4ndlich\")}"))
	require.ErrorContains(t, err, "line 2 is not valid UTF-8")
}

func TestNonBreakingSpaceIsNamed(t *testing.T) {
	_, err := Parse("{type:\u00a0.kind}")
	require.ErrorContains(t, err, "non-breaking space")
}
