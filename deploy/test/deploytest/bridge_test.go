package deploytest

import (
	"encoding/json"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	natsjs "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

func TestBridgeUnitAlwaysRestartsAndIsHardenedLikeTheReceiver(t *testing.T) {
	receiver := unit(t, "bot-exporter-receive.service")
	own := slices.DeleteFunc(unit(t, "bot-exporter-bridge@.service"), func(line string) bool { return slices.Contains(receiver, line) })
	assert.Equal(t, []string{
		"StartLimitIntervalSec=0", "ExecStart=bento -c %i.yaml --set http.enabled=false", "WorkingDirectory=/etc/bot-exporter/bridges",
		"EnvironmentFile=/etc/bot-exporter/bridges/%i.env", "Environment=HOME=/tmp", "Restart=always",
	}, own)
}

// The Deployment's arguments must start a bridge that passes the probes. The NATS bridge is the
// hardest case, because its file disables the HTTP API.
func TestBridgeDeploymentPassesItsProbes(t *testing.T) {
	t.Parallel()
	bento := proctest.Tool(t, "BENTO")
	objects := manifests(t, read(t, deploy+"/kubernetes/bridge.yaml"))
	config := manifests(t, `{kind: ConfigMap, metadata: {name: bot-exporter-bridge}, data: {bento.yaml: ""}}`)
	checkReferences(t, append(config, objects...))

	container := list(at(objects[0], "spec", "template", "spec", "containers"))[0]
	_, version, _ := strings.Cut(at(container, "image").(string), ":")
	assert.Contains(t, read(t, root+"/.tools/bento/go.mod"), "/bento v"+version+"\n")

	broker := natstest.Start(t)
	nc, err := nats.Connect(broker.NATS().Addr().String())
	require.NoError(t, err)
	defer nc.Close()
	js, err := natsjs.New(nc)
	require.NoError(t, err)
	source, err := js.CreateStream(t.Context(), natsjs.StreamConfig{Name: "SUPPORT"})
	require.NoError(t, err)
	_, err = source.CreateConsumer(t.Context(), natsjs.ConsumerConfig{Durable: "bot-bridge"})
	require.NoError(t, err)

	api := proctest.Loopback() + ":4195"
	var args []string
	for _, arg := range list(at(container, "command")) {
		args = append(args, strings.ReplaceAll(arg.(string), "/bento", bento))
	}
	args = append(args, "--set", "http.address="+api)
	for _, arg := range list(at(container, "args")) {
		args = append(args, strings.Replace(arg.(string), "/etc/bot-exporter/bridge/bento.yaml", deploy+"/bridges/nats/nats.yaml", 1))
	}
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Env = []string{"NATS_URL=" + nc.ConnectedUrl(), "BRIDGE_STREAM=SUPPORT"}
	bridge := proctest.Start(t, cmd)
	for _, probe := range []string{"startupProbe", "livenessProbe", "readinessProbe"} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+api+at(container, probe, "httpGet", "path").(string), http.NoBody)
		require.NoError(t, err)
		bridge.Until(probe+" succeeds", func() bool {
			status, _ := proctest.Do(http.DefaultClient, request)
			return status == http.StatusOK
		})
	}
}

// A bridge with the tls line from the guide must store events on a server with mtls.conf.
func TestBridgeConnectsWithMutualTLS(t *testing.T) {
	bento := proctest.Tool(t, "BENTO")
	opts, certs := natsConfig(t, "mtls.conf")
	for _, user := range opts.Users {
		if user.Username == "bot" { // step 1 of the guide
			user.Permissions.Subscribe.Allow = append(user.Permissions.Subscribe.Allow, "_INBOX.>")
		}
	}
	broker := natstest.StartWithOptions(t, opts)
	var settings natsjs.StreamConfig
	require.NoError(t, json.Unmarshal([]byte(read(t, deploy+"/nats/stream.json")), &settings))
	stream, err := admin(t, broker.NATS().Addr(), certs).CreateStream(t.Context(), settings)
	require.NoError(t, err)

	line := regexp.MustCompile(`(?m)^ +tls: .*\n`).FindString(read(t, deploy+"/bridges/README.md"))
	line = strings.NewReplacer("/etc/nats/bridge", certs+"/other", "/etc/nats", certs).Replace(line)
	const anchor = "  nats_jetstream: &nats\n"
	config := filepath.Join(t.TempDir(), "nats.yaml")
	require.NoError(t, os.WriteFile(config, []byte(strings.Replace(read(t, deploy+"/bridges/nats/nats.yaml"), anchor, anchor+line, 1)), 0o600))

	cmd := exec.Command(bento, "-c", config, "--set", "input.type=stdin")
	cmd.Env = []string{"NATS_URL=tls://bot:" + password + "@" + broker.NATS().Addr().String()}
	cmd.Stdin = strings.NewReader(`{"event": "user_message", "bot": "shop", "conversation_id": 1, "user_id": 2}`)
	require.Zero(t, proctest.Start(t, cmd).ExitCode())
	stored, err := stream.GetMsg(t.Context(), 1)
	require.NoError(t, err)
	assert.Contains(t, string(stored.Data), `"type":"bot.message.user"`)
}
