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
		_, text, found := strings.Cut(string(read(t, filepath.Join(name, name+".yaml"))), "# The rest of this file is the same in every bridge")
		require.True(t, found, name)
		_, text, _ = strings.Cut(text, "\n")
		return strings.NewReplacer(`"/`+name+`"`, `"/NAME"`, "dead."+name+".", "dead.NAME.").Replace(text)
	}
	queueBridges := []string{"nats", "rasa"}
	assert.Equal(t, common("nats"), common("rasa"))
	for _, name := range names {
		if !slices.Contains(queueBridges, name) {
			assert.Equal(t, withoutRetries(t, common("nats")), common(name), name)
		}
	}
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
