package deploytest

import (
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// compose.yaml must run unchanged: every service becomes healthy, the receiver accepts the example
// event from the installation guide, and Prometheus scrapes the exporter, all partitions and the
// receiver.
func TestContainerCompose(t *testing.T) {
	program := proctest.Tool(t, "PODMAN")
	services, _ := compose(t)
	delete(services, "replica") // TestContainerReplica covers this service, which needs a backup first
	args := []string{"up", "--detach", "--no-build"}
	for name, s := range services {
		if name != "grafana" { // the tests do not build a Grafana image
			podman(t, "image", "exists", s.Image)
			args = append(args, name)
		}
	}
	network := filepath.Join(t.TempDir(), "network.yaml") // podman-compose 1.0 does not support network_mode: none
	require.NoError(t, os.WriteFile(network, []byte("services: {nats-volume: {network_mode: ''}}\n"), 0o600))
	createComposeNetwork(t, "deploytest")
	run := func(args ...string) {
		proctest.Run(t, exec.Command("podman-compose", slices.Concat(
			[]string{"--project-name=deploytest", "--file=" + absolute(t, "compose.yaml"), "--file=" + network}, args)...))
	}
	t.Cleanup(func() { run("down", "--volumes") })
	run(args...)
	for name, s := range services {
		if test := s.Healthcheck.Test; len(test) > 0 && name != "grafana" {
			said := ""
			proctest.Until(t, name+" is healthy", func() bool {
				out, err := exec.Command(program, append([]string{"exec", "deploytest_" + name + "_1"}, test[1:]...)...).CombinedOutput()
				said = string(out)
				return err == nil
			}, func() string { return said })
		}
	}
	blocks := section(t, installGuide, "Docker Compose")
	require.Contains(t, proctest.Run(t, exec.Command("bash", "-c", blocks[len(blocks)-1])), "202 Accepted")
	prometheus := proctest.Server{Address: "127.0.0.1:9090"}
	for query, want := range map[string]string{
		`count(sum by (job, instance) (bot_events_total) > 0)`:   "5",
		`sum(bot_exporter_receive_events_total)`:                 "1",
		`sum(bot_messages_total{job="bot-exporter",bot="mine"})`: "1",
	} {
		page := ""
		proctest.Until(t, query+" is "+want, func() bool {
			var status int
			status, page = prometheus.Get("/api/v1/query?query=" + url.QueryEscape(query))
			return status == http.StatusOK && strings.Contains(page, `"`+want+`"]`)
		}, func() string { return page })
	}
}
