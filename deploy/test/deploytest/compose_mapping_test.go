package deploytest

import (
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// loadComposeServices returns the services of a Compose file as Compose loads them, except that variables are not
// interpolated, because compose-spec does not read them from its environment.
func loadComposeServices(t *testing.T, file string, flags ...string) manifest {
	t.Helper()
	project := manifests(t, succeeds(t, deploy, proctest.Tool(t, "COMPOSE_SPEC"), append(flags, "-no-interpolation", file)...))
	services, ok := project[0]["services"].(manifest)
	require.True(t, ok, "%s has no services", file)
	return services
}

// compose.mapping.yaml repeats the exporter's hardening, limits and health check, which must not drift from compose.yaml.
func TestComposeFileForMappingsMatchesTheMainFile(t *testing.T) {
	standard := loadComposeServices(t, "compose.yaml")
	mapped := loadComposeServices(t, "compose.mapping.yaml")
	require.ElementsMatch(t, []string{"bot-exporter", "prometheus", "alertmanager", "grafana"}, slices.Collect(maps.Keys(mapped)))
	assert.Equal(t, at(standard, "bot-exporter", "environment", "GOMEMLIMIT"), at(mapped, "bot-exporter", "environment", "GOMEMLIMIT"))
	assert.Subset(t, at(mapped, "bot-exporter", "volumes"), at(standard, "bot-exporter", "volumes"))

	delete(standard["bot-exporter"].(manifest), "depends_on")
	for _, differs := range []string{"command", "environment", "extra_hosts", "volumes"} {
		delete(standard["bot-exporter"].(manifest), differs)
		delete(mapped["bot-exporter"].(manifest), differs)
	}
	for name, s := range mapped {
		assert.Equal(t, standard[name], s, name)
	}
}

func TestComposeServiceCountsWithAMapping(t *testing.T) {
	exporter := loadComposeServices(t, "compose.mapping.yaml", "-no-path-resolution")["bot-exporter"]
	run := func(t *testing.T, bots supportBots, variables ...string) (env []string) {
		t.Helper()
		variables = append(variables, "BOT_NATS_URL="+bots.url, "BOT_MAPPING_FILE="+testutil.TempFile(t, "support.jq", supportMapping))
		interpolate := func(text any) string { // Compose has the same syntax for variables as a shell
			cmd := exec.CommandContext(t.Context(), "sh", "-c", fmt.Sprintf(`printf %%s "%s"`, text))
			cmd.Env = variables
			return proctest.Run(t, cmd)
		}
		var args []string
		for _, arg := range list(at(exporter, "command")) {
			args = append(args, interpolate(arg))
		}
		for name, value := range at(exporter, "environment").(manifest) {
			for _, volume := range list(at(exporter, "volumes")) {
				if value == at(volume, "target") {
					value = at(volume, "source")
				}
			}
			env = append(env, name+"="+interpolate(value))
		}
		bots.checkCountedBy(args, env)
		return env
	}
	t.Run("existing stream", func(t *testing.T) {
		bots := startSupportBots(t)
		bots.createStream()
		run(t, bots, "BOT_NATS_STREAM=SUPPORT")
	})
	t.Run("list of streams", func(t *testing.T) {
		testutil.Slow(t)
		bots := startSupportBots(t)
		bots.createTwoStreams()
		run(t, bots, "BOT_NATS_STREAM=SUPPORT,DESK")
	})
	t.Run("filter and time zone", func(t *testing.T) {
		bots := startSupportBots(t)
		bots.createStream()
		const filter, zone = "BOT_EXPORTER_NATS_SUBJECTS=support.>", "BOT_EXPORTER_TIME_ZONE=Asia/Tokyo"
		env := run(t, bots, "BOT_NATS_STREAM=SUPPORT", filter, zone)
		assert.Subset(t, env, []string{filter, zone, "BOT_EXPORTER_NATS_CREATE_STREAM="})
	})
	t.Run("core NATS", func(t *testing.T) {
		run(t, startSupportBots(t), "BOT_NATS_STREAM=SUPPORT", "BOT_NATS_SUBJECTS=support.>")
	})
}
