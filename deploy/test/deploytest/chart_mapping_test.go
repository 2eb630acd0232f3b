package deploytest

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// renderWithMapping renders the chart with a mapping that Helm reads from a file.
func renderWithMapping(t *testing.T, values, mapping string) []manifest {
	t.Helper()
	cmd := helm(t, chart, values)
	cmd.Args = append(cmd.Args, "--set-file=mapping="+testutil.TempFile(t, "support.jq", mapping))
	text := proctest.Run(t, cmd)
	conform(t, text)
	return manifests(t, text)
}

func TestChartKeepsTheTextOfAMapping(t *testing.T) {
	for name, mapping := range map[string]string{
		"indented first line":    "    {a: 1}\n+ {b: 2}\n",
		"empty lines":            "\n\n.\n\n\n",
		"no final newline":       ".",
		"CRLF and tabs":          "{\r\n\ta: 1 \r\n}\r\n",
		"template syntax":        `select(.text != "{{ .Release.Name }}" and .name != "<no value>")`,
		"escapes and variables":  `"\($subject[1])\n\\ \" $(HOME) %s" # it's: a comment`,
		"document separator":     "1\n---\n2\n",
		"non-ASCII":              "\ufeff\"perché 你好 👍 \u0085\u00a0\u2028\"",
		"text that YAML retypes": "null",
	} {
		t.Run(name, func(t *testing.T) {
			configMap := ofKind(t, renderWithMapping(t, "", mapping), "ConfigMap")
			assert.Equal(t, manifest{"mapping.jq": mapping}, configMap["data"])
		})
	}
}

func TestChartRestartsPodsWhenTheMappingChanges(t *testing.T) {
	pod := func(mapping string) any {
		return at(ofKind(t, renderWithMapping(t, "", mapping), "StatefulSet"), "spec", "template")
	}
	before := pod(".a")
	assert.Equal(t, before, pod(".a"))
	assert.NotEqual(t, before, pod(".b"))
}

func TestChartPodCountsWithAMapping(t *testing.T) {
	run := func(t *testing.T, bots supportBots, natsValues string) {
		t.Helper()
		all := renderWithMapping(t, fmt.Sprintf(`nats: {urls: [%q], %s}`, bots.url, natsValues), supportMapping)
		var env []string
		for _, variable := range list(container(t, all)["env"]) {
			value := fmt.Sprint(at(variable, "value"))
			if strings.HasPrefix(value, "/etc/bot-exporter/config/") {
				name := path.Base(value)
				value = testutil.TempFile(t, name, fmt.Sprint(at(ofKind(t, all, "ConfigMap"), "data", name)))
			}
			env = append(env, fmt.Sprint(at(variable, "name"), "=", value))
		}
		require.NotEmpty(t, env)
		bots.checkCountedBy(arguments(t, container(t, all)), env)
	}
	t.Run("existing stream", func(t *testing.T) {
		bots := startSupportBots(t)
		bots.createStream()
		run(t, bots, `stream: SUPPORT`)
	})
	t.Run("list of streams", func(t *testing.T) {
		testutil.Slow(t)
		bots := startSupportBots(t)
		bots.createTwoStreams()
		run(t, bots, `stream: [SUPPORT, DESK], subjects: ["support.>", "desk.>"]`)
	})
	t.Run("core NATS", func(t *testing.T) {
		run(t, startSupportBots(t), `stream: SUPPORT, subjects: ["support.>"]`)
	})
}

func TestChartReadsAListOfStreamsAndCreatesNoStreamForAYAMLList(t *testing.T) {
	documented := regexp.MustCompile(`--set '(nats\.stream=.*?)'`).FindStringSubmatch(read(t, chart+"/README.md"))
	require.NotNil(t, documented, "the chart's README must show how to set a list")
	for name, setting := range map[string]string{
		"as documented":      documented[1],
		"string with commas": `nats.stream=ASSISTANT\,DESK\,SURVEY`,
	} {
		t.Run(name, func(t *testing.T) {
			objects, notes := renderWithNotes(t, `{mapping: ., nats: {subjects: ["support.>"]}}`, "--set="+setting)
			exporter := container(t, objects)
			assert.Contains(t, list(exporter["env"]), manifest{"name": "BOT_EXPORTER_NATS_STREAM", "value": "ASSISTANT,DESK,SURVEY"})
			mayBeOneStream := name == "string with commas" // which earlier releases of the chart created
			assert.Equal(t, mayBeOneStream, slices.Contains(arguments(t, exporter), "--nats.create-stream"))
			assert.Contains(t, notes, " to read ASSISTANT,DESK,SURVEY from ")
		})
	}
}

func TestChartCanFilterAStreamWithoutCreatingIt(t *testing.T) {
	exporter := container(t, renderWithMapping(t, `nats: {subjects: ["support.>"], createStream: false}`, "."))
	assert.Contains(t, list(exporter["env"]), manifest{"name": "BOT_EXPORTER_NATS_SUBJECTS", "value": "support.>"})
	assert.NotContains(t, arguments(t, exporter), "--nats.create-stream")
}
