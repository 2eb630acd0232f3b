package bridges

import (
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/golden"
)

// Each bridge is a single file that users copy, so the common part is repeated in all of them and
// must stay identical.
func TestBridgesShareIdenticalCommonPart(t *testing.T) {
	files, err := filepath.Glob("*/*.yaml")
	require.NoError(t, err)
	names := []string{"nats"}
	for _, p := range platforms {
		names = append(names, p.name)
	}
	require.Len(t, files, len(names))
	common := func(name string) string {
		_, text, found := strings.Cut(string(read(t, filepath.Join(name, name+".yaml"))), "# The steps from here through the output are the same in every bridge")
		require.True(t, found, name)
		_, text, _ = strings.Cut(text, "\n")
		text, _, _ = strings.Cut(text, stateSteps)
		text = strings.NewReplacer("  processors: [resource: save_state]\n", "", "resource: save_state, ", "").Replace(text)
		return strings.NewReplacer(`"/`+name+`"`, `"/NAME"`, "dead."+name+".", "dead.NAME.").Replace(text)
	}
	queueBridges := []string{"nats", "rasa", "chatwoot"}
	for _, name := range names {
		if slices.Contains(queueBridges, name) {
			assert.Equal(t, common("nats"), common(name), name)
		} else {
			assert.Equal(t, withoutRetries(t, common("nats")), common(name), name)
		}
	}
}

const stateSteps = "\n# These steps copy the cache named state"

func TestBridgesWithStateShareIdenticalStateSteps(t *testing.T) {
	steps := func(name string) string {
		_, text, found := strings.Cut(string(read(t, filepath.Join(name, name+".yaml"))), stateSteps)
		require.True(t, found, name)
		return text
	}
	for _, name := range statefulBridges[1:] {
		assert.Equal(t, steps(statefulBridges[0]), steps(name), name)
	}
}

func TestBridgesListenOnlyOnLoopbackByDefault(t *testing.T) {
	files, err := filepath.Glob("*/*.yaml")
	require.NoError(t, err)
	for _, file := range files {
		config := string(read(t, file))
		assert.Contains(t, config, "\nhttp:\n  enabled: false\n", "%s must turn off Bento's own port", file)
		if strings.Contains(config, "  http_server:") {
			assert.Contains(t, config, "  http_server:\n    address: ${BRIDGE_ADDRESS:127.0.0.1:8080}\n", file)
		}
	}
}

// A published port does not reach a container's loopback address.
func TestContainersOfWebhookBridgesAreReachable(t *testing.T) {
	guides, err := filepath.Glob("*/README.md")
	require.NoError(t, err)
	for _, guide := range append(guides, "README.md") {
		for _, command := range regexp.MustCompile(`docker run .* -p .*`).FindAllString(string(read(t, guide)), -1) {
			assert.Contains(t, command, " -p 127.0.0.1:8080:8080 -e BRIDGE_ADDRESS=:8080 ", guide)
		}
	}
	assert.Contains(t, string(read(t, "../kubernetes/bridge.yaml")), `{name: BRIDGE_ADDRESS, value: ":8080"}`)
}

// withoutRetries converts the output of a bridge that reads a queue to the output of a webhook
// bridge, which reports a failure to the sender instead of retrying.
func withoutRetries(t *testing.T, config string) string {
	t.Helper()
	parts := regexp.MustCompile(`(?s)^(.*\n)  processors: \[split.*?\n        output:(\n.*)$`).FindStringSubmatch(config)
	require.NotNil(t, parts, "the output has no retries")
	settings := strings.Replace(parts[1], "type: drop_on", "type: fallback", 1)
	return settings + strings.ReplaceAll(parts[2], "\n        ", "\n")[1:]
}

//go:generate go test -count=1 -run ^TestEveryEventFieldPassesThroughCloudEventsBridge$ -generate .

// The CloudEvents bridge must forward the values of all fields in the event schema, and of no other
// fields.
func TestEveryEventFieldPassesThroughCloudEventsBridge(t *testing.T) {
	var names []string
	for _, f := range event.Fields() {
		if name := strconv.Quote(f.Name); f.In == "data" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	const file, indent = "cloudevents/cloudevents.yaml", "\n                "
	list, width := "let known = [", 200
	for _, name := range names {
		if width += len(name) + 2; width > 130 {
			list, width = list+indent, len(indent)+len(name)+2
		} else {
			list += " "
		}
		list += name + ","
	}
	have := string(read(t, file))
	want := regexp.MustCompile(`(?s)let known = \[.*?\]`).ReplaceAllLiteralString(have, list+indent[:len(indent)-2]+"]")
	golden.Generated(t, file, want)
}

func TestUnauthenticatedRequestsAreRejected(t *testing.T) {
	b := startBroker(t)
	for _, p := range platforms {
		if p.sign == nil {
			continue
		}
		t.Run(p.name, func(t *testing.T) {
			p.env = strings.Split(strings.ReplaceAll(strings.Join(p.env, "\n"), secret, "another"), "\n")
			run := p.run(t, b)
			body := fixtures(t, p.name)[0]
			status, _ := run.send(body)
			assert.Equal(t, http.StatusUnauthorized, status, "signed with another secret")
			p.sign = nil
			status, _ = run.send(body)
			assert.Equal(t, http.StatusUnauthorized, status, "not signed")
		})
	}
	assert.Empty(t, b.stored(t, 1))
}
