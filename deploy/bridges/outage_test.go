package bridges

import (
	"bytes"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

var refusedOutput = regexp.MustCompile(`nats operation failed: nats: authorization violation.*path=root.output`)

// beginOutage stops NATS, and returns when the outputs of the bridges have closed their connections
// for good. A client does that after two minutes without a server, or after a server has refused it
// twice. To save time, a server that refuses Bento takes over the address for a few seconds.
func (b *broker) beginOutage(t *testing.T, bridges ...*proctest.Process) {
	t.Helper()
	refusing := b.refuseLogins(t)
	defer refusing.Kill()
	const connections, refusals = 2, 2
	for _, bridge := range bridges {
		bridge.Until("the outputs stop reconnecting", func() bool {
			return !bridge.Running() || len(refusedOutput.FindAllString(bridge.Out.String(), -1)) >= connections*refusals
		})
	}
}

// refuseLogins replaces NATS with a server that accepts only the user cli.
func (b *broker) refuseLogins(t *testing.T) *proctest.Process {
	t.Helper()
	b.Kill()
	host, port, err := net.SplitHostPort(b.Address)
	require.NoError(t, err)
	return proctest.Start(t, exec.Command(proctest.Tool(t, "NATS_SERVER"), "--addr="+host, "--port="+port, "--user=cli", "--pass="+secret))
}

func (b *broker) endOutage(t *testing.T) {
	t.Helper()
	b.Start()
	b.Until("the test has reconnected", b.js.Conn().IsConnected)
}

// awaitOutputs waits until both NATS outputs of a bridge are connected.
func awaitOutputs(bridge *proctest.Process) {
	bridge.Until("the outputs are connected", func() bool { return strings.Count(bridge.Out.String(), "Output type nats") == 2 })
}

// All bridges are idle during the outage. Each must store the first request afterward although the
// sender does not retry it, exit with an error, and work normally after its restart.
func TestIdleBridgesRecoverFromLongOutage(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	var runs []*bento
	var processes []*proctest.Process
	for i := range platforms {
		run := platforms[i].run(t, b)
		runs = append(runs, run)
		processes = append(processes, run.Process)
	}
	b.beginOutage(t, processes...)
	b.endOutage(t)

	var senders sync.WaitGroup
	for _, run := range runs {
		senders.Go(func() {
			status, _ := run.send([]byte("becomes a dead letter in every bridge"))
			assert.NotEqual(t, run.accepted(), status, "%s confirmed an event that NATS has not acknowledged", run.name)
		})
	}
	senders.Wait()
	require.Equal(t, len(runs), b.count(t, "BOT_EVENTS"), "the first request to each bridge must be stored")

	for _, run := range runs {
		require.NotZero(t, run.ExitCode(), run.name)
		run.start(t)
		before := b.count(t, "BOT_EVENTS")
		for _, body := range fixtures(t, run.name) {
			status, answer := run.send(body)
			require.Equal(t, run.accepted(), status, "%s: %s", run.name, answer)
		}
		want := bytes.Count(read(t, filepath.Join(run.name, "events.ndjson")), []byte("\n"))
		assert.Equal(t, want, b.count(t, "BOT_EVENTS")-before, run.name)
	}
}

func TestBusyBridgeRestartsOnceAndWaitsForNATS(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	run := platformNamed(t, "cloudevents").run(t, b)
	body := fixtures(t, run.name)[0]
	b.beginOutage(t, run.Process)
	status, _ := run.send(body)
	require.NotEqual(t, run.accepted(), status)
	require.NotZero(t, run.ExitCode())

	run.Process = proctest.Start(t, run.command())
	run.Until("the bridge waits for NATS", func() bool { return strings.Contains(run.Out.String(), "Failed to connect") })
	b.endOutage(t)
	status, answer := run.send(body)
	assert.Equal(t, run.accepted(), status, answer)
}

// Chatwoot does not retry, so its bridge must not depend on the delayed restarts of Docker and Kubernetes.
func TestContainerCommandsWaitForNATS(t *testing.T) {
	t.Parallel()
	for file, pattern := range map[string]string{
		"chatwoot/README.md":        `-c '(until /bento .*)'`,
		"../kubernetes/bridge.yaml": `(?s)- \|\n(.*?exec /bento "\$@")`,
	} {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			match := regexp.MustCompile(pattern).FindSubmatch(read(t, file))
			require.NotNil(t, match)
			const config = "chatwoot/chatwoot.yaml"
			script := strings.NewReplacer("/bento.yaml", config, "/bento", proctest.Tool(t, "BENTO")).Replace(string(match[1]))
			b := startBroker(t)
			b.Kill()
			address := freeAddress(t)
			chatwoot := platformNamed(t, "chatwoot")
			cmd := exec.Command("sh", "-c", script, "sh", "-c", config)
			cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "NATS_URL=" + b.URL(), "BRIDGE_ADDRESS=" + address}, chatwoot.env...)
			run := &bento{Process: proctest.Start(t, cmd), platform: chatwoot, url: "http://" + address + chatwoot.path}
			run.Until("two starts have failed", func() bool { return strings.Count(run.Out.String(), "no servers available") >= 2 })

			b.endOutage(t)
			run.Until("the bridge stores an event", func() bool {
				status, _ := run.send([]byte("becomes a dead letter"))
				return status == run.accepted()
			})
			run.Until("the event is stored", func() bool { return b.count(t, "BOT_EVENTS") == 1 })
		})
	}
}

// Chatwoot does not wait for NATS, so its bridge must confirm each request at once.
func TestChatwootBridgeStoresTheRequestsOfAShortOutageInOrder(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	chatwoot := *platformNamed(t, "chatwoot")
	chatwoot.keepsBuffer = true
	run := chatwoot.run(t, b)
	awaitOutputs(run.Process)
	b.Kill()

	for _, body := range fixtures(t, run.name) {
		status, answer := run.send(body)
		require.Equal(t, run.accepted(), status, answer)
	}
	run.Until("the bridge has missed its bucket", func() bool { return strings.Contains(run.Out.String(), bucketWarning) })
	b.endOutage(t)

	want := read(t, filepath.Join(run.name, "events.ndjson"))
	run.Until("all events are stored", func() bool { return b.count(t, "BOT_EVENTS") >= bytes.Count(want, []byte("\n")) })
	var got []byte
	for _, m := range b.stored(t, 1) {
		got = append(append(got, m.Data...), '\n')
	}
	assert.Equal(t, string(want), string(got))
}

func TestNATSBridgeCountsStreamExactlyAfterLongOutage(t *testing.T) {
	t.Parallel()
	for name, idle := range map[string]bool{"idle": true, "busy": false} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testStreamOutage(t, idle)
		})
	}
}

func testStreamOutage(t *testing.T, idle bool) {
	b := startBroker(t)
	b.createSource(t, jetstream.LimitsPolicy)
	proctest.Run(t, b.addConsumer(t))
	cmd := b.guideCommand(t, "support.>", `bento -c nats.yaml`)
	cmd.Args[2] += " --set input.read_until.input.read_until.idle_timeout=8s" // longer than the refusals take
	bridge := proctest.Start(t, cmd)
	awaitOutputs(bridge)
	const chats = 20
	for chat := range chats / 2 {
		b.publishChat(t, chat)
	}
	if idle {
		b.awaitSource(t, bridge)
	}
	b.beginOutage(t, bridge)
	b.endOutage(t)
	for chat := chats / 2; chat < chats; chat++ {
		b.publishChat(t, chat)
	}

	require.NotZero(t, bridge.ExitCode())
	b.awaitSource(t, b.startStreamBridge(t))
	b.requireChatsCountedOnce(t, chats)
}

// pipeCommand returns the command of the systemd drop-in for core NATS.
func pipeCommand(t *testing.T) string {
	t.Helper()
	command := regexp.MustCompile(`ExecStart=sh -c '(.*)'`).FindSubmatch(read(t, "nats/README.md"))
	require.NotNil(t, command)
	return strings.ReplaceAll(string(command[1]), "%i", "nats")
}

func (b *broker) startPipe(t *testing.T, command string, env ...string) *proctest.Process {
	t.Helper()
	path := filepath.Dir(proctest.Tool(t, "NATS_CLI")) + ":" + filepath.Dir(proctest.Tool(t, "BENTO")) + ":" + os.Getenv("PATH")
	cmd := exec.Command("setsid", "sh", "-c", command)
	cmd.Dir = "nats"
	cmd.Env = append([]string{"PATH=" + path, "NATS_URL=" + b.URL(), "BRIDGE_SUBJECTS=support.>"}, env...)
	pipe := proctest.Start(t, cmd)
	t.Cleanup(func() { _ = syscall.Kill(-pipe.Pid(), syscall.SIGKILL) })
	return pipe
}

func TestCoreNATSPipeRecoversFromLongOutage(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	publish := func() { require.NoError(t, b.js.Conn().Publish("support.chat", ownEvent("user_message", 1))) }
	// The nats command never gives up during a real outage, so beginOutage must not refuse it.
	pipe := b.startPipe(t, pipeCommand(t), "NATS_USER=cli", "NATS_PASSWORD="+secret)
	awaitOutputs(pipe)
	b.beginOutage(t, pipe)
	b.endOutage(t)
	b.Until("the whole pipe exits", func() bool {
		publish()
		return !pipe.Running()
	})

	before := b.count(t, "BOT_EVENTS")
	b.startPipe(t, pipeCommand(t)).Until("the restarted pipe forwards events", func() bool {
		publish()
		return b.count(t, "BOT_EVENTS") > before
	})
}

// After two refused logins, Bento closes its connections for good, and notices that only at the next event. Release 0.3 of the nats
// command stops reconnecting too, so it delivers no such event.
func TestCoreNATSPipeExitsAfterRefusedLogins(t *testing.T) {
	t.Parallel()
	b := startBroker(t)
	publish := func() { require.NoError(t, b.js.Conn().Publish("support.chat", ownEvent("user_message", 1))) }
	require.Contains(t, pipeCommand(t), "--wait=15m")
	pipe := b.startPipe(t, strings.Replace(pipeCommand(t), "--wait=15m", "--wait=10s", 1)) // longer than the refusals take
	pipe.Until("the pipe forwards events", func() bool {
		publish()
		return b.count(t, "BOT_EVENTS") > 0
	})

	refusing := b.refuseLogins(t)
	refusing.Until("each client has been refused twice", func() bool {
		const bentoConnections, refusals = 2, 2
		log := pipe.Out.String() + pipe.Err.String()
		ofBento := len(refusedOutput.FindAllString(log, -1))
		ofCommand := strings.Count(log, "Unexpected NATS error")
		return !pipe.Running() || ofBento >= bentoConnections*refusals && ofCommand >= refusals
	})
	refusing.Kill()
	b.endOutage(t)
	b.Until("the whole pipe exits", func() bool {
		publish()
		return !pipe.Running()
	})
}

func TestKubernetesSubscribesToCoreNATSLikeSystemd(t *testing.T) {
	subscribe, _, _ := strings.Cut(pipeCommand(t), "|")
	assert.Contains(t, string(read(t, "../kubernetes/bridge.yaml")), subscribe+"|")
}

// Users pass credentials with --set, so these paths must reach every connection of a bridge.
func TestSetFlagsReachAllConnections(t *testing.T) {
	t.Parallel()
	cmd := exec.Command(proctest.Tool(t, "BENTO"), "-c", natsConfig,
		"--set", "input.nats_jetstream.auth.user_credentials_file=input.creds",
		"--set", "output.nats_jetstream.auth.user_credentials_file=output.creds")
	cmd.Env = []string{"NATS_URL=" + startBroker(t).URL()}
	bridge := proctest.Start(t, cmd)
	for _, failure := range []string{`nats_jetstream: .*input\.creds`, `nats_jetstream: .*output\.creds`, `nats: .*output\.creds`} {
		bridge.Find(regexp.MustCompile(`(Failed to connect to ` + failure + `)`))
	}
}
