package deploytest

import (
	"fmt"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// probePorts is a script that connects its network namespace to a new one, and tries every listening TCP port from there.
// Run it only in a namespace that the test has created.
const probePorts = `unshare --net bash -e 8< /proc/self/ns/net <<'END'
on_server() { nsenter --net=/proc/self/fd/8 "$@"; }
ip link add name client type veth peer name server netns /proc/self/fd/8
ip address add 192.0.2.2/24 dev client
ip link set dev client up
on_server ip address add 192.0.2.1/24 dev server
on_server ip link set dev server up
for port in $(on_server ss --tcp --listening --numeric --no-header | awk '{sub(/.*:/, "", $4); print $4}' | sort -nu); do
  if error=$(LC_ALL=C bash -c ": < /dev/tcp/192.0.2.1/$port" 2>&1); then
    echo "probe: $port open"
  elif [[ $error == *"Connection refused"* ]]; then
    echo "probe: $port closed"
  else
    echo "probe: $port failed: $error"
  fi
done
ip link delete dev client
END
`

// probeResults returns the results that probePorts has printed, such as "4222 closed, 9850 open".
func probeResults(out string) string {
	var results []string
	for _, match := range regexp.MustCompile(`(?m)^probe: (.*)`).FindAllStringSubmatch(out, -1) {
		results = append(results, match[1])
	}
	return strings.Join(results, ", ")
}

// probePorts returns which ports of the machine another host can reach.
func (m *machine) probePorts() string {
	m.t.Helper()
	return probeResults(proctest.Run(m.t, exec.Command("nsenter", "--target="+m.init, "--net", "bash", "-ec", probePorts)))
}

const (
	allPortsClosed = "4222 closed, 4318 closed, 9850 closed"
	awaitExporter  = "until bin/bot-exporter health; do sleep 0.1; done\n"
	awaitReceiver  = "until bin/bot-exporter health 127.0.0.1:4318; do sleep 0.1; done\n"
)

// shippedNATS returns a script that starts NATS with a shipped configuration.
func shippedNATS(t *testing.T, flags string) string {
	t.Helper()
	return fmt.Sprintf(`NATS_STORE_DIR=nats %q %s 2> nats.log &
until grep -qs 'Server is ready' nats.log; do sleep 0.1; done
`, proctest.Tool(t, "NATS_SERVER"), flags)
}

func TestOtherHostsReachOnlyThePortsThatTheUserOpens(t *testing.T) {
	t.Parallel()
	testutil.Slow(t)
	const advice = "to open the port to other hosts, set --web.listen-address or BOT_EXPORTER_WEB_LISTEN_ADDRESS to :9850"
	const startPackage = "set -a\n. deploy/systemd/bot-exporter.env\nbin/bot-exporter serve &\n"
	readme := readREADMEBlocks(t)
	for name, c := range map[string]struct{ script, want string }{
		"README with embedded NATS": {readme.startEmbedded, allPortsClosed},
		"README with server.conf": {
			shippedNATS(t, "-c deploy/nats/server.conf") + readme.startOnNATS + awaitExporter + readme.startReceiver,
			"4222 closed, 4318 closed, 8222 closed, 9850 closed",
		},
		"settings of the package": {startPackage, allPortsClosed},
		"advice followed":         {"export BOT_EXPORTER_WEB_LISTEN_ADDRESS=:9850\n" + startPackage, "4222 closed, 4318 closed, 9850 open"},
	} {
		t.Run(name, func(t *testing.T) {
			out := pasted(t, readerClone(t)+c.script+awaitExporter+awaitReceiver+probePorts)
			assert.Equal(t, c.want, probeResults(out))
			assert.Equal(t, strings.HasSuffix(c.want, "9850 closed"), strings.Contains(out, advice), out)
		})
	}
}

// The test needs no container, because only the image's variables and the services' arguments decide the addresses.
func TestContainersReachTheExporterAndNATSWithoutASetting(t *testing.T) {
	t.Parallel()
	testutil.Slow(t)
	script := readerClone(t)
	for _, match := range regexp.MustCompile(`(?m)^ENV (.*)`).FindAllStringSubmatch(read(t, deploy+"/docker/Dockerfile"), -1) {
		script += "export " + match[1] + "\n"
	}
	services, _ := compose(t)
	natsFlags := strings.Join(services["nats"].Command, " ")
	require.Contains(t, natsFlags, "/etc/nats/")
	script += shippedNATS(t, strings.ReplaceAll(natsFlags, "/etc/nats/", "deploy/nats/"))
	script += "bin/bot-exporter --nats.create-stream --storage.path=data &\n" + awaitExporter
	script += "bin/bot-exporter receive '--nats.subjects=bot.events.http.>' &\n" + awaitReceiver

	out := pasted(t, script+probePorts)
	assert.Equal(t, "4222 open, 4318 closed, 8222 closed, 9850 open", probeResults(out))
	assert.NotContains(t, out, "unknown environment variable")
}
