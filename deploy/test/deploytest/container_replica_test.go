package deploytest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// composeCommands returns the indented commands that follow a text in the first comment of compose.yaml.
func composeCommands(t *testing.T, text string) string {
	t.Helper()
	_, rest, found := strings.Cut(read(t, filepath.Join(deploy, "compose.yaml")), text)
	require.True(t, found, "compose.yaml must contain %q", text)
	block := regexp.MustCompile(`(?m)(^#   .*\n)+`).FindString(rest)
	return strings.ReplaceAll(block, "#   ", "")
}

func TestComposeFileShowsHowToAddAndRemoveTheReplica(t *testing.T) {
	require.Regexp(t, `(?s)^export COMPOSE_FILE=.*\ndocker compose up --detach --no-deps replica\n$`, composeCommands(t, "To add the replica"))
	require.Equal(t, "export COMPOSE_FILE=deploy/compose.yaml\ndocker compose stop replica\n", composeCommands(t, "To remove the replica"))
}

// The documented steps for adding a second replica with Compose must work, and so must removing it.
// Both replicas must have the same metrics, and Prometheus must count them once.
func TestContainerReplica(t *testing.T) {
	proctest.Tool(t, "PODMAN")
	clone := t.TempDir()
	succeeds(t, root, "cp", "-r", "cmd", "collectors", "dashboards", "deploy", "exporter", "go.mod", "go.sum", clone)
	require.NoError(t, os.WriteFile(filepath.Join(clone, "network.yaml"), []byte("services: {nats-volume: {network_mode: ''}}\n"), 0o600)) // same podman-compose workaround as in TestContainerCompose
	// The test reads an optional recorded series to see whether the rules count replicas once.
	require.NoError(t, os.WriteFile(filepath.Join(clone, "deploy/prometheus/rules/bot-recorded.yml"), []byte(optionalRules(t)), 0o644))
	const project = "deploytest-replica"
	createComposeNetwork(t, project)
	paste := func(block string) string {
		t.Helper()
		cmd := exec.Command("bash", "-e") // podman-compose logs to standard output
		cmd.Dir, cmd.Stdin = clone, strings.NewReader(fmt.Sprintf(`docker() {
	if [ "$2" = exec ]; then podman exec %[1]s_"$4"_1 "${@:5}"; else podman-compose --project-name=%[1]s --file=deploy/compose.yaml --file=network.yaml "${@:2}"; fi
}
%[2]s`, project, block))
		return proctest.Run(t, cmd)
	}
	get := func(service, path string) string {
		out, _ := exec.Command("podman", "exec", project+"_prometheus_1", "wget", "-qO-", "http://"+service+":9850"+path).Output()
		return string(out)
	}
	page := func(service string) string { return get(service, "/metrics") }
	soon := `sed -i 's/interval: 1m/interval: 1s/; s/interval: 2m/interval: 1s/' deploy/prometheus/prometheus.yml deploy/prometheus/rules/*.yml
`
	t.Cleanup(func() { paste("docker compose down --volumes") })
	paste(soon + "docker compose up --detach --no-build nats-volume nats bot-exporter prometheus")
	sent := 0
	kpis := func(service string) (counted string) {
		t.Helper()
		proctest.Until(t, service+" has counted everything", func() bool {
			counted = page(service)
			return proctest.Value(counted, "bot_exporter_ready") == 1 && countedEvents(t, counted) == float64(sent)
		}, nil)
		return volatileLines.ReplaceAllString(counted, "")
	}
	send := func() {
		t.Helper()
		kpis("bot-exporter")
		sent += 1000
		podman(t, "exec", project+"_bot-exporter_1", "/usr/bin/bot-exporter", "simulate", "--force", "--nats.url=nats://nats:4222", "--rate=2000", "--events=1000", fmt.Sprint("--seed=", sent))
	}
	users := func(exporters int) {
		t.Helper()
		want := fmt.Sprint(exporters, " ", proctest.Value(page("bot-exporter"), "bot_users_active"))
		have := ""
		proctest.Until(t, "Prometheus counts each user once: "+want, func() bool {
			have = ""
			for _, query := range []string{`count(bot_exporter_ready{job="bot-exporter"})`, `sum(job_bot_channel_window:bot_users_active:sum{job="bot-exporter"})`} {
				have += " " + instant(&proctest.Server{Address: "127.0.0.1:9090"}, query)
			}
			return have == " "+want
		}, func() string { return have })
	}
	send()
	kpis("bot-exporter")
	users(1)

	paste(composeCommands(t, "To add the replica"))
	send()
	// A chat can time out between the two scrapes.
	proctest.Until(t, "both replicas have the same KPIs", func() bool { return kpis("bot-exporter") == kpis("replica") }, nil)
	key := regexp.MustCompile(`"key_id": *"\w+"`)
	require.NotEmpty(t, key.FindString(get("replica", "/-/digests")))
	require.Equal(t, key.FindString(get("bot-exporter", "/-/digests")), key.FindString(get("replica", "/-/digests")), "both replicas must use the same pseudonymization key")
	users(2)

	paste(composeCommands(t, "To remove the replica"))
	send()
	kpis("bot-exporter")
	users(1)
}
