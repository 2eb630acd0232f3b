package main

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/prometheus/prometheus/promql/parser"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const asProgram = "TEST_AS_BOT_DASHBOARDS" // if this variable is set, the test binary runs main

func TestMain(m *testing.M) {
	if os.Getenv(asProgram) != "" {
		main()
		return
	}
	os.Exit(proctest.Main(m))
}

// commandResult records the effects of a command: the files that it wrote, its queries and
// Authorization header, and its output.
type commandResult struct {
	files                  map[string]string
	queries                []string
	authorization, printed string
}

func (m commandResult) fileContains(file, text string) bool {
	return strings.Contains(m.files[file], text)
}

// queriesWithoutSelector returns the queries and rule expressions that read a scraped metric
// without the test's selector.
func (m commandResult) queriesWithoutSelector(t *testing.T) (list []string) {
	queries := m.queries
	for name, text := range m.files {
		if strings.HasPrefix(name, "prometheus/rules/") {
			var file struct {
				Groups []struct{ Rules []struct{ Expr string } }
			}
			require.NoError(t, yaml.Unmarshal([]byte(text), &file))
			for _, g := range file.Groups {
				for _, r := range g.Rules {
					queries = append(queries, r.Expr)
				}
			}
		}
	}
	require.NotEmpty(t, queries)
	for _, text := range queries {
		expr, err := dashboards.Parse(text)
		require.NoError(t, err)
		parser.Inspect(expr, func(n parser.Node, _ []parser.Node) error {
			s, ok := n.(*parser.VectorSelector)
			scraped := ok && !strings.Contains(s.Name, ":") && s.Name != "ALERTS" // rules write these series, without the selector's labels
			if scraped && !strings.Contains(s.String(), `namespace="bots"`) {
				list = append(list, text)
			}
			return nil
		})
	}
	return list
}

// Each command-line flag must have an effect that is visible with the flag and absent without it.
// When you add a flag, add a test case for it below.
func TestEveryFlagHasAnEffect(t *testing.T) {
	testutil.Slow(t)
	do := func(args ...string) (m commandResult) {
		var mu sync.Mutex // the check command sends several queries concurrently
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			mu.Lock()
			defer mu.Unlock()
			m.queries, m.authorization = append(m.queries, r.FormValue("query")), r.Header.Get("Authorization")
			kind, result := "vector", `"value":[1,"1"]`
			if strings.HasSuffix(r.URL.Path, "_range") {
				kind, result = "matrix", `"values":[[1,"1"]]`
			}
			fmt.Fprintf(w, `{"status":"success","data":{"resultType":%q,"result":[{"metric":{},%s}]}}`, kind, result)
		}))
		defer server.Close()
		dir := t.TempDir()
		where := map[string]string{"generate": "--output=" + dir, "check": "--prometheus.url=" + server.URL}[args[0]]
		var out strings.Builder
		if err := run(t.Context(), append(args, where), &out, io.Discard); err != nil {
			fmt.Fprint(&out, err)
		}
		m.printed, m.files = out.String(), map[string]string{}
		require.NoError(t, filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			text, err := os.ReadFile(path)
			m.files[filepath.ToSlash(strings.TrimPrefix(path, dir+string(filepath.Separator)))] = string(text)
			return err
		}))
		return m
	}
	file := func(text string) string {
		return testutil.TempFile(t, "file.yml", text)
	}
	const boards, alerts = "grafana/provisioning/dashboards/virtual-assistant.yaml", "grafana/provisioning/alerting/bot-exporter.yaml"
	rows := []struct {
		command, flag string
		seen          func(m commandResult) bool
	}{
		{"generate", `--selector=namespace="bots"`, func(m commandResult) bool {
			return len(m.queriesWithoutSelector(t)) == 0 && m.fileContains("grafana/dashboards/bot-chats.json", `{namespace=\"bots\",`) && m.fileContains(alerts, `{namespace="bots"`)
		}},
		{"check --alerts", `--selector=namespace="bots"`, func(m commandResult) bool { return len(m.queriesWithoutSelector(t)) == 0 }},
		{"generate", "--config=" + file("rules: {alerts: {BotCSATLow: {below: 1.75}}}"), func(m commandResult) bool {
			return m.fileContains("prometheus/rules/bot-satisfaction.yml", "or 1.75 * group")
		}},
		{"generate", "--config.file=" + file("folder: Other"), func(m commandResult) bool { return m.fileContains(boards, `folder: "Other"`) }},
		{"generate", "--folder=Other", func(m commandResult) bool {
			return m.fileContains(boards, `folder: "Other"`) && m.fileContains(alerts, "folder: Other")
		}},
		{"generate", "--check", func(m commandResult) bool {
			return len(m.files) == 0 && strings.Contains(m.printed, "bot-overview.json is not up to date")
		}},
		{"check", "--prometheus.config.file=" + file("basic_auth: {username: a, password: b}"), func(m commandResult) bool { return m.authorization != "" }},
		{"check", "--range=17h", func(m commandResult) bool { return strings.Contains(strings.Join(m.queries, "\n"), "[61200s") }},
		{"check", "--alerts", func(m commandResult) bool { return strings.Contains(m.printed, "rules would not have fired") }},
	}
	// These flags need no test case of their own. Every test case already uses --output or
	// --prometheus.url, and the other tests use --out.
	tested := []string{"--help", "--help-long", "--help-man", "--version", "--output", "--out", "--prometheus.url"}
	for _, row := range rows {
		command := strings.Fields(row.command)
		require.True(t, row.seen(do(append(command, row.flag)...)), "%s %s has no effect", row.command, row.flag)
		require.False(t, row.seen(do(command...)), "%s has the same effect without %s", row.command, row.flag)
		name, _, _ := strings.Cut(row.flag, "=")
		tested = append(tested, name)
	}
	help := proctest.Run(t, proctest.Self(asProgram+"=1", "--help-long"))
	for _, m := range regexp.MustCompile(`(?m)^ +(?:-\w, )?(--)(?:\[no-\])?([a-z.-]+)`).FindAllStringSubmatch(help, -1) {
		require.Contains(t, tested, m[1]+m[2], "add a row that tests this flag")
	}
}

func TestMistypedArgumentsGetSuggestions(t *testing.T) {
	for args, want := range map[string]string{
		"generat":                     "did you mean generate?",
		"generate --selecter=a":       "did you mean --selector?",
		"check --prometheus-url=a":    "did you mean --prometheus.url?",
		"generate":                    "required flag(s) '--output' not provided; try bot-dashboards generate --help",
		"generate --out=a --output=b": "set only one of them",
		"generate --out=a --nothing":  "unknown long flag '--nothing'; try bot-dashboards generate --help",
	} {
		t.Run(args, func(t *testing.T) {
			require.ErrorContains(t, run(t.Context(), strings.Fields(args), &bytes.Buffer{}, io.Discard), want, args)
		})
	}
}

func TestCheckRejectsInvalidFlags(t *testing.T) {
	for want, args := range map[string][]string{
		"expected a URL such as http://prometheus:9090":   {"--prometheus.url=localhost:9090"},
		"connection refused; check that --prometheus.url": {"--prometheus.url=http://127.0.0.1:1"},
		`invalid --range "0"`:                             {"--prometheus.url=http://127.0.0.1:1", "--range=0"},
	} {
		t.Run(want, func(t *testing.T) {
			require.ErrorContains(t, run(t.Context(), append([]string{"check"}, args...), &bytes.Buffer{}, io.Discard), want)
		})
	}
}

// The committed files match the generator's output, and every Grafana alert links to a panel.
func TestCommittedFilesAreUpToDate(t *testing.T) {
	require.NoError(t, run(t.Context(), []string{"generate", "--check", "--out", "../../deploy"}, &bytes.Buffer{}, io.Discard), "run make generate")
	b, err := os.ReadFile("../../deploy/grafana/provisioning/alerting/bot-exporter.yaml")
	require.NoError(t, err)
	require.Equal(t, bytes.Count(b, []byte("dashboard_url:")), bytes.Count(b, []byte("__panelId__:")))
}

func TestConfigurationErrorsNameTheFile(t *testing.T) {
	file := testutil.TempFile(t, "my-rules.yml", "nonsense: 1")
	_, _, err := loadConfig(file)
	require.ErrorContains(t, err, file+": invalid dashboard configuration: line 1: ")
}
