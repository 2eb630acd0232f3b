package deploytest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

var interval = regexp.MustCompile(`(?m)interval: \w+$`)

// Prometheus 2 must scrape the exporter and evaluate every rule with the shipped prometheus-2x.yml.
func TestPrometheus2EvaluatesAllRules(t *testing.T) {
	prometheus := os.Getenv("PROMETHEUS_2")
	if prometheus == "" {
		t.Skip(`PROMETHEUS_2 is not set: make "$PWD/.tools/bin/prometheus-2" takes it from the package of Debian and Ubuntu, and make check sets it`)
	}
	require.Contains(t, succeeds(t, ".", prometheus, "--version"), "version 2.")
	exporter := proctest.Listening(proctest.Start(t, exec.Command(proctest.Program(t), "demo",
		"--web.listen-address=127.0.0.1:0", "--nats.embedded.address=127.0.0.1:0", "--receive.listen-address=127.0.0.1:0", "--chats-per-hour=100", "--log.level=info")))

	dir := t.TempDir()
	put := func(name, text string) {
		text = interval.ReplaceAllString(text, "interval: 1s") // avoid waiting for minutes
		require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600))
	}
	// Add target labels that collide with the exporter's, as cloud and cluster discovery often
	// does.
	put("prometheus.yml", strings.ReplaceAll(read(t, filepath.Join(deploy, "prometheus/prometheus-2x.yml")), `{targets: ["bot-exporter:9850"]}`,
		fmt.Sprintf(`{targets: [%q], labels: {channel: stable, zone: eu-west-1a, version: "9", team: bots}}`, exporter.Address)))
	require.NoError(t, os.Mkdir(filepath.Join(dir, "rules"), 0o700))
	files, err := filepath.Glob(filepath.Join(deploy, "prometheus/rules/*.yml"))
	require.NoError(t, err)
	for _, file := range files {
		put("rules/"+filepath.Base(file), read(t, file))
	}
	put("rules/bot-recorded.yml", optionalRules(t))

	p := promserver.Start(t, promserver.Options{Program: prometheus, ConfigFile: filepath.Join(dir, "prometheus.yml")})
	get := func(path string, into any) bool {
		status, body := p.Get(path)
		return status == http.StatusOK && json.Unmarshal([]byte(body), into) == nil
	}
	p.Until("it has the exporter's KPIs", func() bool {
		var answer struct{ Data struct{ Result []any } }
		return get("/api/v1/query?query="+url.QueryEscape(`sum(bot_messages_total{channel="web",team="bots"}) and on () bot_exporter_time_zone_info{zone="UTC",time_zone="UTC"}`), &answer) && len(answer.Data.Result) == 1
	})
	p.Until("every rule was evaluated", func() bool {
		var answer struct {
			Data struct {
				Groups []struct {
					File  string
					Rules []struct{ Name, Health, LastError string }
				}
			}
		}
		if !get("/api/v1/rules", &answer) {
			return false
		}
		loaded := map[string]bool{}
		for _, g := range answer.Data.Groups {
			loaded[g.File] = true
			for _, r := range g.Rules {
				require.Empty(t, r.LastError, r.Name)
				if r.Health != "ok" {
					p.Saw("%s is %s", r.Name, r.Health)
					return false
				}
			}
		}
		require.Len(t, loaded, len(files)+1, "the shipped files and the optional rules")
		return true
	})
	require.Equal(t, 0, p.Stop(syscall.SIGTERM))
	require.Equal(t, 0, exporter.Stop(syscall.SIGINT))
}
