package deploytest

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// aloneEnv makes the test binary a shell that has the loopback addresses to itself.
const aloneEnv = "DEPLOYTEST_ALONE"

func TestMain(m *testing.M) {
	if os.Getenv(aloneEnv) != "" {
		panic(alone())
	}
	os.Exit(proctest.Main(m))
}

// alone switches on the loopback device of a new network, and becomes a shell that reads its commands from standard input, as
// a terminal does with what is pasted: a program that reads on takes the next lines away.
func alone() error {
	socket, err := unix.Socket(unix.AF_INET, unix.SOCK_DGRAM, 0)
	if err != nil {
		return err
	}
	lo, err := unix.NewIfreq("lo")
	if err != nil {
		return err
	}
	lo.SetUint16(unix.IFF_UP)
	if err := unix.IoctlIfreq(socket, unix.SIOCSIFFLAGS, lo); err != nil {
		return err
	}
	shell, err := exec.LookPath("bash")
	if err != nil {
		return err
	}
	return syscall.Exec(shell, []string{"bash"}, os.Environ())
}

// pasted runs a block of a page in one go, in an empty folder of a machine that has the programs on its PATH and nothing else
// running, and returns what it printed. What it leaves in the background ends with it.
func pasted(t *testing.T, block string, env ...string) string {
	t.Helper()
	self, err := filepath.Abs(os.Args[0])
	require.NoError(t, err)
	cmd := proctest.Self(aloneEnv + "=1")
	cmd.Path, cmd.Dir, cmd.Stdin = self, t.TempDir(), strings.NewReader(block)
	cmd.Env = append(append(cmd.Env, "HOME="+t.TempDir()), env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags:  syscall.CLONE_NEWUSER | syscall.CLONE_NEWNET | syscall.CLONE_NEWPID,
		UidMappings: []syscall.SysProcIDMap{{HostID: os.Getuid(), Size: 1}}, GidMappings: []syscall.SysProcIDMap{{HostID: os.Getgid(), Size: 1}},
	}
	stuck := time.AfterFunc(5*proctest.Patience, func() { _ = cmd.Process.Kill() }) // by a server without its &
	defer stuck.Stop()
	out, err := cmd.CombinedOutput()
	if errors.Is(err, syscall.EPERM) {
		t.Skip("this machine allows no networks of their own")
	}
	require.NoError(t, err, "%s\n%s", block, out)
	return string(out)
}

// installed puts the program on the PATH.
func installed(t *testing.T) string {
	t.Helper()
	return fmt.Sprintf("PATH=%s:%s", filepath.Dir(proctest.Program(t)), os.Getenv("PATH"))
}

// shellBlocks are what a page tells people to run.
func shellBlocks(t *testing.T, page string) []string {
	t.Helper()
	return blocksIn(read(t, filepath.Join(root, page)))
}

func blocksIn(text string) (blocks []string) {
	for _, m := range regexp.MustCompile("(?ms)^ *```sh\n(.*?)^ *```$").FindAllStringSubmatch(text, -1) {
		blocks = append(blocks, m[1])
	}
	return blocks
}

// The README's commands build the program out of a clone and show the demo. Those after it start the exporter, send an event
// and show its number, as often as anybody likes.
func TestStartAsPasted(t *testing.T) {
	blocks := shellBlocks(t, "README.md")
	require.Len(t, blocks, 2)
	here, err := filepath.Abs(root)
	require.NoError(t, err)
	git := filepath.Join(t.TempDir(), "gitconfig")
	require.NoError(t, os.WriteFile(git, fmt.Appendf(nil, "[safe]\n\tdirectory = *\n[url %q]\n\tinsteadOf = https://github.com/bot-exporter/bot-exporter\n", here), 0o600))
	env := []string{"GIT_CONFIG_GLOBAL=" + git, "MAKEFLAGS="}
	for _, cache := range []string{"GOCACHE", "GOMODCACHE"} {
		env = append(env, cache+"="+strings.TrimSpace(succeeds(t, ".", "go", "env", cache)))
	}
	pasted(t, strings.TrimSpace(blocks[0])+" &\nuntil curl --silent http://127.0.0.1:9850/ | grep Containment; do sleep 0.1; done\n", env...)

	times := 30
	if testing.Short() {
		times = 3
	}
	for range times {
		require.Contains(t, pasted(t, blocks[1], installed(t)), "\nbot_messages_total{bot=\"shop\",channel=\"web\",sender=\"user\"} 1\n")
	}
}

// elsewhere are the commands that need what a test has not, and why. Nothing comes of them here; the rest of a block runs.
var elsewhere = map[string]string{
	"docker":     "images of others; make check-containers runs the project's own, and compose.yaml",
	"gcloud":     "Google's cloud",
	"go":         "a clone; TestContainerReplica has one",
	"helm":       "a cluster; TestChart renders it",
	"journalctl": "systemd; TestOneMachine boots it",
	"kubectl":    "a cluster; TestKustomize checks them",
	"nsc":        "a tool of NATS that is not built here",
}

// before has what the reader of a page has done by the time of the block in which this stands.
var before = map[string]string{
	"--explain events.ndjson": "bot-exporter simulate --events=500 --output=- > events.ndjson; traffic 9 --chats-per-hour=12 --events=1000",
	"check traces":            `printf '\x0a\x2b\x12\x29\x12\x27\x0a\x10ttttttttttttttt\x01\x12\x08ssssssss\x2a\x09\x01saved it' | curl -s --retry 9 --retry-connrefused http://127.0.0.1:4319/v1/traces --data-binary @-`,
	"backfill --only-missing --nats": `mkdir prometheus
		echo '{scrape_configs: [{job_name: bot-exporter, honor_labels: true, scrape_interval: 1s, static_configs: [{targets: ["127.0.0.1:9850"], labels: {instance: "bot-exporter:9850"}}]}]}' > prometheus.yml
		prometheus; until curl -s 'http://127.0.0.1:9090/api/v1/query?query=bot_messages_total' | grep -q shop; do sleep 0.1; done`,
	"report --prometheus.url=": `stop; rm -r prometheus/*; traffic 330 --output=- --chats-per-hour=1 --events=6000 > past
		sunday=$(date -ud "$(date -u +%u) days ago" +%F)
		bot-exporter backfill --events=past --from=$sunday --until=$sunday --to=blocks --output=prometheus --label=job=bot-exporter --label=instance=bot-exporter:9850
		prometheus; until curl -s http://127.0.0.1:9090/-/ready | grep Ready; do sleep 0.1; done`,
	"--nats.password-file=FILE":            "echo secret > FILE; chmod 600 FILE",
	"cp deploy/grafana/":                   "mkdir -p etc/grafana/provisioning/dashboards",
	"nats-server -c server.conf":           "stop; cp deploy/nats/* .",
	"checkpoint backup --storage.path=DIR": "ln -s data DIR",
	"--storage.path=/var/lib/bot-exporter": "mkdir -p var/lib; ln -s $PWD/data var/lib/bot-exporter",
	"users rekey":                          "cp -r data other; ln -sfn other DIR",
	"tar -xO users.key":                    "tar() { cat; }",
	"users erase":                          "ln -sfn data DIR; echo u-1 > ids",
	"sed -i 's#http://localhost:3000/#":    "cp -r deploy/prometheus/rules .",
	"why BotAnswersSlow":                   "stop; bot-exporter --storage.path=new & ready; bot-exporter receive & traffic 9 --chats-per-hour=12 --events=100; export BOT_EXPORTER_EVENTS=$PWD/past",
	"partitions --count=N --check":         "stop nats-server; NATS_STORE_DIR=var/lib/nats nats-server -c partitions.conf 2> nats.log & until bot-exporter partitions --count=4 --create; do sleep 0.1; done",
	"check-config --config.file=FILE":      "bot-exporter check-config > FILE",
}

// The blocks of all other pages run as pasted, one page after another on one machine. Capitals and hosts stand for those of the
// reader, and absolute paths are below the folder of the test.
func TestPagesAsPasted(t *testing.T) {
	clone, err := filepath.Abs(root)
	require.NoError(t, err)
	path := filepath.Dir(proctest.Program(t))
	for _, tool := range []string{"NATS_SERVER", "NATS_CLI", "PROMETHEUS"} {
		path += ":" + filepath.Dir(proctest.Tool(t, tool))
	}
	script := strings.Builder{}
	fmt.Fprintf(&script, "set -e\ncp -r %s/deploy .\n", clone)
	script.WriteString(`stop() { local p=$(jobs -l | awk -v what="${1:-bot-exporter|prometheus}" '$0 ~ what {print $2}'); kill $p; wait $p || true; }
ready() { until bot-exporter health; do sleep 0.1; done; }
traffic() { bot-exporter simulate --start=$(date -ud "$1 hours ago" +%FT%TZ) --speed=30000 "${@:2}"; }
prometheus() { command prometheus --config.file=prometheus.yml --storage.tsdb.path=prometheus --web.listen-address=127.0.0.1:9090 2> prometheus.log & }
bot-exporter --nats.embedded --receive & ready
`)
	for command, why := range elsewhere {
		fmt.Fprintf(&script, "%s() { echo %[1]s \"$@\", left out: %[2]q; }\n", command, why)
	}
	emergencies := append(section(t, "operations.md", "Restore a stream"), section(t, "operations.md", "Messages with a time ahead")...)
	list := pages(t)
	slices.SortStableFunc(list, func(a, b string) int { return strings.Count(b, "deploy/events") - strings.Count(a, "deploy/events") })
	for _, page := range list {
		name, err := filepath.Rel(root, page)
		require.NoError(t, err)
		if name == "README.md" || name == "deploy/one-machine.md" {
			continue // have tests of their own
		}
		for _, block := range shellBlocks(t, name) {
			require.NotRegexp(t, `(?m)(^|\s)#`, block, "%s: a comment is arguments to a zsh into which people paste", name)
			if isAgent(block) || strings.Contains(block, "parcels.* [1-9]") || strings.Contains(block, "systemctl ") || slices.Contains(emergencies, block) {
				continue // TestAgentsAsPasted, TestReplicas, TestRestoreStream and TestTimeAhead run them
			}
			for part, commands := range before {
				if strings.Contains(block, part) {
					fmt.Fprintln(&script, commands)
				}
			}
			fmt.Fprintf(&script, "echo '== %s'\n%s", name, yours(block))
		}
	}
	out := pasted(t, script.String(), "PATH="+path+":"+os.Getenv("PATH"))
	require.Contains(t, out, "202 Accepted")
	require.Regexp(t, `kubectl .* secret .*users\.key=[0-9a-f]{32}, `, out)
	require.NotRegexp(t, `HTTP/1\.1 [45]`, out)
}

// yours puts in what a page leaves to its reader.
func yours(block string) string {
	block = regexp.MustCompile(`//(?:[^ /]+@)?[A-Za-z.-]+:(\d)`).ReplaceAllString(block, "//127.0.0.1:$1")
	block = regexp.MustCompile(`([ =])/(etc|prometheus|var)\b`).ReplaceAllString(block, "$1$2")
	for name, is := range map[string]string{"BOT": "shop", "N": "4"} {
		block = regexp.MustCompile(`\b`+name+`\b`).ReplaceAllString(block, is)
	}
	return block
}
