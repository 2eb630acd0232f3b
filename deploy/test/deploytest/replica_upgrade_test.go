package deploytest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

const (
	replicaRunbook = "runbooks/BotReplicasDiverged.md"
	upgradeGuide   = "docs/how-to/upgrade.md"
)

// A scrapedReplica keeps its data directory and its address across restarts.
type scrapedReplica struct {
	*proctest.Server
	dir, address string
}

// scrapedReplicas are two exporters that one Prometheus scrapes. The job "manual" has the targets that the manual describes, and the
// job "unchanged" keeps its first targets.
type scrapedReplicas struct {
	t             *testing.T
	nats          *nats.Conn
	published     int
	first, second *scrapedReplica
	prometheus    *proctest.Server
	targetsFile   string
}

// startScrapedReplicas starts both replicas with a command, and waits until Prometheus has scraped their first chats.
func startScrapedReplicas(t *testing.T, command ...string) *scrapedReplicas {
	program := proctest.Tool(t, "PROMETHEUS")
	nc, err := nats.Connect(natstest.Embedded(t).URL())
	require.NoError(t, err)
	t.Cleanup(nc.Close)
	s := &scrapedReplicas{t: t, nats: nc, targetsFile: filepath.Join(t.TempDir(), "targets.yml")}
	s.first = &scrapedReplica{dir: t.TempDir(), address: proctest.Loopback() + ":0"}
	s.second = &scrapedReplica{dir: t.TempDir(), address: proctest.Loopback() + ":0"}
	s.start(s.first, command...)
	s.start(s.second, command...)

	targets := fmt.Sprintf("[{targets: [%q, %q]}]", s.first.address, s.second.address)
	require.NoError(t, os.WriteFile(s.targetsFile, []byte(targets), 0o600))
	s.prometheus = promserver.Start(t, promserver.Options{Program: program, Config: fmt.Sprintf(`
global: {scrape_interval: 1s}
scrape_configs:
  - {job_name: manual, file_sd_configs: [{files: [%q], refresh_interval: 1s}]}
  - {job_name: unchanged, static_configs: %s}
`, s.targetsFile, targets)})
	s.sendChats()
	s.waitForScrapes()
	return s
}

func (s *scrapedReplicas) start(r *scrapedReplica, command ...string) {
	s.t.Helper()
	serve := exec.Command(command[0], command[1:]...)
	serve.Args = append(serve.Args, "--nats.url="+s.nats.ConnectedUrl(), "--nats.create-stream", "--storage.path="+r.dir,
		"--web.listen-address="+r.address)
	r.Server = proctest.Listening(proctest.Start(s.t, serve))
	r.address = r.Address
	r.Ready()
}

func (s *scrapedReplicas) stop(r *scrapedReplica) {
	s.t.Helper()
	require.Zero(s.t, r.Stop(syscall.SIGTERM))
}

// sendChats publishes two chats that end with a postscript, of which the second is a test.
func (s *scrapedReplicas) sendChats() {
	s.t.Helper()
	js, err := s.nats.JetStream()
	require.NoError(s.t, err)
	for _, isTest := range []bool{false, true} {
		chat := strconv.Itoa(s.published)
		for _, kind := range []event.Kind{event.MessageUser, event.MessageBot, event.ChatEnded, event.MessageUser} {
			e := event.New(kind, "/shop", strconv.Itoa(s.published), time.Now())
			e.Bot, e.Channel, e.Chat, e.User, e.Message = "shop", "web", chat, chat, e.ID
			if isTest {
				e.Env = "test"
			}
			ack, err := js.Publish("bot.events.shop.web", e.AppendJSON(nil, ""))
			require.NoError(s.t, err)
			s.published = int(ack.Sequence)
		}
	}
}

// waitForScrapes waits until both jobs have the current KPIs of both replicas. A new series is 0 in a job's first scrape.
func (s *scrapedReplicas) waitForScrapes() {
	s.t.Helper()
	s.first.Applied(s.published)
	s.second.Applied(s.published)
	for range 2 {
		now := float64(time.Now().UnixMilli()) / 1000
		query := fmt.Sprintf("count(max by (job, instance) (timestamp(bot_chats_started_total)) > %.3f)", now)
		s.prometheus.Until(query, func() bool { return instant(s.prometheus, query) == "4" })
	}
}

// fallenCounters returns the number of KPI counters of a job that Prometheus has seen fall.
func (s *scrapedReplicas) fallenCounters(job string) string {
	counters := `{job="` + job + `",__name__=~"bot_.+_(total|count|sum|bucket)",__name__!~"bot_exporter_.+"}`
	named := `label_replace(` + counters + `, "counter", "$1", "__name__", "(.+)")`
	return instant(s.prometheus, "sum(resets("+named+"[20m:250ms]) > bool 0)")
}

// comparedSettings returns the settings that must be equal for BotReplicasDiverged to compare two replicas.
func (r *scrapedReplica) comparedSettings() string {
	_, page := r.Get("/-/digests")
	settings, _, _ := strings.Cut(page, `"digests"`)
	return settings
}

// copyState follows the runbook, with the first replica as the correct one.
func (s *scrapedReplicas) copyState(program string) {
	s.t.Helper()
	blocks := section(s.t, replicaRunbook, "Copy the state of one replica to another")
	require.Len(s.t, blocks, 2)
	backUp := strings.ReplaceAll(blocks[0], "DIR", s.first.dir)
	restore := strings.ReplaceAll(blocks[1], "DIR", s.second.dir)
	s.stop(s.second)
	shell := exec.Command("bash", "-ec", "systemctl() { :; }\n"+backUp+restore)
	shell.Dir = s.t.TempDir()
	shell.Env = append(os.Environ(), pathWithProgram(s.t))
	proctest.Run(s.t, shell)

	example := regexp.MustCompile("(?s)```yaml\n(.*?) *```").FindStringSubmatch(read(s.t, filepath.Join(deploy, replicaRunbook)))
	require.NotNil(s.t, example, "the runbook must show the new label")
	targets := strings.NewReplacer("127.0.0.1:9850", s.first.address, "second.example.org:9850", s.second.address).Replace(example[1])
	require.NoError(s.t, os.WriteFile(s.targetsFile, []byte(targets), 0o600))
	s.prometheus.Until("it shows the new label", func() bool {
		return instant(s.prometheus, `up{job="manual",instance="second-2"}`) != ""
	})
	s.start(s.second, program)
}

// The replica that is upgraded last has counted more chats by the old rules, so the copy lowers its counters.
func TestUpgradeOfReplicasLowersNoScrapedCounter(t *testing.T) {
	t.Parallel()
	for name, old := range map[string]struct{ commit, config string }{
		"0.10.0 counts postscripts as chats":   {"096f38d3", "{}"},
		"the latest release counts test chats": {proctest.LatestRelease(), "events: {include_test: true}"},
	} {
		t.Run(name, func(t *testing.T) {
			released := proctest.BuildRelease(t, old.commit)
			current := proctest.Program(t)
			s := startScrapedReplicas(t, released, "--config.file="+testutil.TempFile(t, "old.yml", old.config))
			for _, r := range []*scrapedReplica{s.first, s.second} {
				s.stop(r)
				s.start(r, current)
				s.sendChats()
				s.waitForScrapes()
			}
			require.Greater(t, s.second.Value("bot_chats_started_total"), s.first.Value("bot_chats_started_total"))
			require.NotEqual(t, s.first.comparedSettings(), s.second.comparedSettings())

			s.copyState(current)
			s.waitForScrapes()

			assert.Equal(t, "0", s.fallenCounters("manual"))
			assert.Regexp(t, "^[1-9]", s.fallenCounters("unchanged"), "without the new label, Prometheus must see the fall")
			assert.Equal(t, s.first.Value("bot_chats_started_total"), s.second.Value("bot_chats_started_total"))
			assert.Equal(t, s.first.comparedSettings(), s.second.comparedSettings())
		})
	}
}

// Each Helm command of the runbook is rendered with the values of the earlier commands, as --reset-then-reuse-values does.
func TestCopyingTheStateInKubernetesKeepsTheFirstReplicaRunning(t *testing.T) {
	t.Parallel()
	const installed = "{replicas: 2, nats: {urls: ['nats://nats:4222']}, serviceMonitor: {enabled: true}, prometheusRule: {enabled: true}}"
	var flags []string
	renderRelease := func() []manifest {
		cmd := helm(t, chart, installed)
		cmd.Args = append(cmd.Args, flags...)
		return manifests(t, proctest.Run(t, cmd))
	}
	before := renderRelease()

	var states []string
	for _, step := range section(t, replicaRunbook, "In Kubernetes") {
		require.NotContains(t, step, "--replicas=0")
		const printArguments = `kubectl() { :; }; helm() { printf '%s\n' "$@"; }; `
		arguments := strings.Split(proctest.Run(t, exec.Command("bash", "-ec", printArguments+step)), "\n")
		require.Contains(t, arguments, "--reset-then-reuse-values")
		for i, argument := range arguments {
			if strings.HasPrefix(argument, "--set") {
				flags = append(flags, argument, arguments[i+1])
			}
		}
		now := renderRelease()
		exporters := ofKind(t, now, "StatefulSet")
		assert.Equal(t, at(ofKind(t, before, "StatefulSet"), "spec", "template"), at(exporters, "spec", "template"), "no pod may restart")
		assert.Equal(t, ofKind(t, before, "PrometheusRule"), ofKind(t, now, "PrometheusRule"), "the rules must still merge replicas")
		isRelabeled := strings.Contains(fmt.Sprint(ofKind(t, now, "ServiceMonitor")), "second-2")
		states = append(states, fmt.Sprintf("replicas: %v, relabeled: %t", at(exporters, "spec", "replicas"), isRelabeled))
	}
	// The new label must never be scraped from the old state, nor the old label from the copy.
	assert.Equal(t, []string{"replicas: 1, relabeled: false", "replicas: 1, relabeled: true", "replicas: 2, relabeled: true"}, states)
}

// The old release must read everything that the current version restores from its backup, and count the later events again.
func TestRollbackRestoresTheBackupAndLosesNoEvent(t *testing.T) {
	t.Parallel()
	restore := section(t, upgradeGuide, "Roll back")[0]
	for _, commit := range []string{"096f38d3", proctest.LatestRelease()} {
		t.Run(commit, func(t *testing.T) {
			released := proctest.BuildRelease(t, commit)
			s := startScrapedReplicas(t, released)
			s.stop(s.first)
			dir := t.TempDir()
			backUp := exec.Command("bash", "-ec", `"$0" checkpoint backup --storage.path="$1" > backup.tar`, released, s.first.dir)
			backUp.Dir = dir
			proctest.Run(t, backUp)
			s.start(s.first, proctest.Program(t))
			s.sendChats()
			s.waitForScrapes()

			s.stop(s.first)
			shell := exec.Command("bash", "-ec", "systemctl() { :; }\n"+strings.ReplaceAll(restore, "/var/lib/bot-exporter", s.first.dir))
			shell.Dir = dir
			shell.Env = append(os.Environ(), pathWithProgram(t))
			proctest.Run(t, shell)
			proctest.Run(t, exec.Command(released, "checkpoint", "verify", s.first.dir))
			s.start(s.first, released)
			s.sendChats()
			s.waitForScrapes()

			assert.Equal(t, 6.0, s.first.Value("bot_messages_total", `sender="user"`))
			for _, name := range []string{"bot_chats_started_total", "bot_users_new_total"} {
				assert.Equal(t, s.second.Value(name), s.first.Value(name), "%s must be as on the replica that was never upgraded", name)
			}
		})
	}
}
