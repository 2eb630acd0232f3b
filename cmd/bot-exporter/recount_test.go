package main

import (
	"encoding/csv"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/partition"
	"github.com/bot-exporter/bot-exporter/exporter/simulate"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/desksim"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// invertedMapping takes the bot's answers for fallbacks, and ignores the ratings.
const invertedMapping = listMapping + ` | select(.type != "csat.submitted") | .fallback = (.type == "message.bot" or null)`

const recountedDays = 6

// installation is an exporter with its data directory and a scraper, through restarts and upgrades.
type installation struct {
	*serverProcess
	t       *testing.T
	dir     string
	flags   []string
	publish func(n int) // sends the nth live message that the exporter reads
	sent    int
	scraped map[string]float64
}

func newInstallation(t *testing.T, publish func(int), flags ...string) *installation {
	key := "--users.key-file=" + testutil.TempFile(t, "users.key", "000102030405060708090a0b0c0d0e0f\n")
	return &installation{t: t, dir: t.TempDir(), flags: append(flags, key), publish: publish, scraped: map[string]float64{}}
}

// start runs a program until it is ready.
func (in *installation) start(program string, flags ...string) {
	in.serverProcess = serverOf(in.t, program, slices.Concat(in.flags, flags)...)("--storage.path=" + in.dir)
	in.Until("the exporter serves KPIs", in.scrape)
}

// scrape fails the test if a counter has fallen since an earlier scrape. It reports whether the KPIs were served.
func (in *installation) scrape() bool {
	status, text := in.Get("/metrics")
	if status != http.StatusOK || !strings.Contains(text, "\nbot_events_total") {
		return false
	}
	isCounter := false
	for line := range strings.Lines(text) {
		if kind, ok := strings.CutPrefix(line, "# TYPE "); ok {
			isCounter = strings.HasPrefix(kind, "bot_") && !strings.HasPrefix(kind, "bot_exporter_") && !strings.HasSuffix(kind, " gauge\n")
		}
		if i := strings.LastIndexByte(line, ' '); isCounter && line[0] != '#' {
			value, err := strconv.ParseFloat(strings.TrimSpace(line[i:]), 64)
			require.NoError(in.t, err)
			require.GreaterOrEqual(in.t, value, in.scraped[line[:i]], line[:i])
			in.scraped[line[:i]] = value
		}
	}
	return true
}

// busyUntil publishes and scrapes until the condition holds. KPIs and the report must stay available.
func (in *installation) busyUntil(what string, done func() bool) {
	in.Until(what, func() bool {
		in.sent++
		in.publish(in.sent)
		require.True(in.t, in.scrape(), "the KPIs are withheld")
		in.page("/report?format=csv")
		return done()
	})
}

func (in *installation) hasRecounted() bool {
	return strings.Contains(in.Err.String(), "recounted the stream")
}

func (in *installation) requestRecount() {
	code, _, stderr := runCommand(in.t, "", "recount", "--storage.path="+in.dir)
	require.Zero(in.t, code, stderr)
}

// recountThroughKills kills the exporter before, during and after its recounts, and leaves it running.
func (in *installation) recountThroughKills(restart, request func()) {
	isRunning := func() bool { return in.hasRecounted() || strings.Contains(in.page("/"), "is correcting the report") }
	isDone := func() bool { return in.hasRecounted() || in.isIdle() }
	for _, moment := range []func() bool{func() bool { return true }, isRunning, isDone} {
		request()
		in.busyUntil("the moment to kill has come", moment)
		in.busyUntil("a further message is scraped", func() bool { return true })
		in.Stop(syscall.SIGKILL)
		restart()
	}
}

// isIdle reports whether no recount is due or requested.
func (in *installation) isIdle() bool {
	requests, _ := filepath.Glob(filepath.Join(in.dir, "checkpoints", "recount"))
	return requests == nil && !strings.Contains(in.page("/report?format=csv&from=30d"), "not been recounted")
}

// pastReport returns the rows of each day that had ended before the last stored message.
func (in *installation) pastReport() []string {
	return in.dailyReports(today.UTC().AddDate(0, 0, -recountedDays), today.UTC().AddDate(0, 0, -2))
}

func (in *installation) dailyReports(first, last time.Time) (rows []string) {
	for day := first; !day.After(last); day = day.AddDate(0, 0, 1) {
		date := day.Format(time.DateOnly)
		records, err := csv.NewReader(strings.NewReader(in.page("/report?format=csv&from=" + date + "&to=" + date))).ReadAll()
		require.NoError(in.t, err)
		for _, record := range records {
			rows = append(rows, strings.Join(record, ","))
		}
	}
	return rows
}

// freshReport returns the pastReport of a new exporter with the same flags.
func (in *installation) freshReport(flags ...string) []string {
	fresh := *in
	fresh.dir = in.t.TempDir()
	fresh.scraped = map[string]float64{}
	fresh.start(proctest.Program(in.t), flags...)
	defer fresh.Stop(syscall.SIGTERM)
	return fresh.pastReport()
}

// mappedInstallations returns exporters without a mapping, which read the messages of a supportHistory.
func mappedInstallations(t *testing.T, layout string) (list []*installation) {
	h := newSupportHistory(recountedDays+1, 100)
	n := startTeamNATS(t)
	streams := threeStreams
	if layout == "list" {
		n.withList(h)
	} else {
		streams = "SUPPORT"
		n.withCombined(streams, h)
	}
	replicas := 1
	if layout == "replicas" {
		replicas = 2
	}
	for replica := range replicas {
		publish := func(i int) {
			chat := fmt.Sprintf(`"chat":"live-%d-%d","bot":"shop","channel":"web"`, replica, i/2)
			data := fmt.Appendf(nil, `{"event":%q,%s}`, []string{"question", "answer"}[i%2], chat)
			n.publish(&nats.Msg{Subject: "assistant.chat", Data: data})
		}
		list = append(list, newInstallation(t, publish, "--nats.url="+n.URL(), "--nats.stream="+streams))
	}
	return list
}

// partitionInstallations returns the exporters of two partitions.
func partitionInstallations(t *testing.T) (list []*installation) {
	n := startTeamNATS(t)
	midnight := today.UTC().Truncate(oneDay)
	subjectOf := func(e *event.Event, key string) (string, int) {
		index := partition.Of(2, e.Bot, e.Channel, key)
		return fmt.Sprintf("bot.p.%d.%s.%s.%s", index, e.Bot, e.Channel, key), index
	}
	messages := map[int][]embedded.Message{}
	for at, e := range simulateUntil(simulate.Config{Seed: 1, ChatsPerHour: 4}, recountedDays+1, midnight) {
		subject, index := subjectOf(e, fmt.Sprintf("k%x", e.Chat))
		messages[index] = append(messages[index], embedded.Message{Subject: subject, Stored: at, Data: e.AppendJSON(nil, "")})
	}
	for _, key := range []string{"a", "b"} {
		subject, index := subjectOf(&event.Event{Bot: "shop", Channel: "web"}, key)
		p := partition.Partition{Index: index, Count: 2, Prefix: partition.DefaultPrefix}
		n.restore(jetstream.StreamConfig{Name: p.Stream("BOT_EVENTS"), Subjects: []string{p.Subjects()}}, messages[index])
		publish := func(i int) {
			e := event.New([]event.Kind{event.MessageUser, event.MessageBot}[i%2], "/live", strconv.Itoa(i), time.Now())
			e.Bot, e.Channel, e.Chat, e.User = "shop", "web", fmt.Sprint("live-", i/2), key
			n.publish(&nats.Msg{Subject: subject, Data: e.AppendJSON(nil, "")})
		}
		list = append(list, newInstallation(t, publish, "--nats.url="+n.URL(), "--partition="+p.String()))
	}
	return list
}

func TestCorrectedMappingGivesTheReportOfAFreshExporterThroughKills(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	wrong := desksim.Flags(t, invertedMapping, "")
	right := desksim.Flags(t, listMapping, "")
	for _, layout := range []string{"one stream", "list", "replicas"} {
		t.Run(layout, func(t *testing.T) {
			t.Parallel()
			for _, in := range mappedInstallations(t, layout) {
				in.start(proctest.Program(t), wrong...)
				in.Stop(syscall.SIGTERM)
				restart := func() { in.start(proctest.Program(t), right...) }
				restart()
				want := in.freshReport(right...)
				require.NotEqual(t, want, in.pastReport())
				in.requireMappingWarnings(true, right)

				in.recountThroughKills(restart, in.requestRecount)
				in.busyUntil("the recount has ended", in.isIdle)
				require.Equal(t, want, in.pastReport())
				in.requireMappingWarnings(false, right)
			}
		})
	}
}

// requireMappingWarnings checks whether both pages and the report command name the recount command.
func (in *installation) requireMappingWarnings(want bool, flags []string) {
	const warning = "were counted with another mapping. If the current mapping also reads their messages correctly, run bot-exporter recount."
	date := today.UTC().AddDate(0, 0, -2).Format(time.DateOnly)
	args := slices.Concat([]string{"report", "--storage.path=" + in.dir, "--from=" + date, "--to=" + date}, in.flags[:2], flags)
	code, stdout, stderr := runCommand(in.t, "", args...)
	require.Zero(in.t, code, stderr)
	for name, text := range map[string]string{"status": in.page("/"), "report": in.page("/report?from=" + date), "command": stdout + stderr} {
		require.Equal(in.t, want, strings.Contains(strings.Join(strings.Fields(text), " "), warning), name)
	}
}

func TestUpgradeGivesTheReportOfAFreshExporterThroughKills(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	released := proctest.BuildRelease(t, release012)
	for _, layout := range []string{"one stream", "list", "replicas", "partitions"} {
		t.Run(layout, func(t *testing.T) {
			t.Parallel()
			var list []*installation
			var flags []string
			if layout == "partitions" {
				list = partitionInstallations(t)
			} else {
				list = mappedInstallations(t, layout)
				flags = desksim.Flags(t, listMapping, "")
			}
			for _, in := range list {
				in.start(released, flags...)
				want := in.freshReport(flags...)
				require.NotEqual(t, want, in.pastReport(), "the release must count differently")
				in.Stop(syscall.SIGTERM)

				restart := func() { in.start(proctest.Program(t), flags...) }
				restart()
				in.recountThroughKills(restart, func() {})
				require.Equal(t, want, in.pastReport())
			}
		})
	}
}

func TestRestoredBackupUndoesTheRecountOfAnUpgradeForGood(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	in := mappedInstallations(t, "one stream")[0]
	in.flags = append(in.flags, desksim.Flags(t, listMapping, "")...)
	storage := "--storage.path=" + in.dir
	in.start(proctest.BuildRelease(t, release012))
	before := in.pastReport()
	in.Stop(syscall.SIGTERM)
	_, backup, _ := runCommand(t, "", "checkpoint", "backup", storage)

	in.start(proctest.Program(t))
	in.waitForRecounts(1)
	require.NotEqual(t, before, in.pastReport())
	in.Stop(syscall.SIGTERM)

	code, _, stderr := runCommand(t, "", "checkpoint", "restore", storage, testutil.TempFile(t, "backup.tar", backup))
	require.Zero(t, code, stderr)
	for range 2 {
		in.start(proctest.Program(t))
		in.Until("no recount is due", in.isIdle)
		isNewAndUnknown := func(row string) bool { return strings.HasSuffix(row, " a human agent,score,,") } // the release lacks these KPIs
		require.Equal(t, before, slices.DeleteFunc(in.pastReport(), isNewAndUnknown))
		in.Stop(syscall.SIGTERM)
		require.False(t, in.hasRecounted())
	}
}

func TestErasedUserStaysErasedAfterARecount(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	in := partitionInstallations(t)[0]
	in.start(proctest.Program(t))
	events := in.value(collectors.Events.Name)
	in.publish(0)
	in.Until("the message is counted", func() bool { return in.value(collectors.Events.Name) > events })
	in.Stop(syscall.SIGTERM)
	erase := func() string {
		_, stdout, _ := runCommand(t, "a\n", "users", "erase", "--storage.path="+in.dir, in.flags[2], "--bot=shop", "--user-file=-")
		return stdout
	}
	found := erase()
	notFound := erase()
	require.NotEqual(t, found, notFound)

	in.requestRecount()
	in.start(proctest.Program(t))
	in.waitForRecounts(1)
	in.Stop(syscall.SIGTERM)
	require.Equal(t, notFound, erase())
}

func TestRecountCommandNamesAWrongDirectory(t *testing.T) {
	code, _, stderr := runCommand(t, "", "recount", "--storage.path="+t.TempDir())
	require.Equal(t, 1, code)
	require.Contains(t, stderr, "set --storage.path to the exporter's data directory")
}
