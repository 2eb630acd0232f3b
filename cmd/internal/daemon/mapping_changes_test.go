package daemon

import (
	"crypto/rand"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/analysistest"
	"github.com/bot-exporter/bot-exporter/exporter/input/count"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// team is a NATS server on which the bots a, b and c publish their own JSON, and the data directory of its exporter.
type team struct {
	t                 *testing.T
	nc                *nats.Conn
	js                nats.JetStreamContext
	url, dir, mapping string
}

func mappingFlag(t *testing.T) string {
	return "--mapping.file=" + testutil.TempFile(t, "bots.jq", `{type: "message.user", bot: $subject[0], channel: "web", chat: 1, user: 1}`)
}

func startTeam(t *testing.T) *team {
	tm := &team{t: t, url: natstest.Embedded(t).URL(), dir: t.TempDir(), mapping: mappingFlag(t)}
	tm.nc, tm.js = connect(t, tm.url)
	return tm
}

func (tm *team) withStream(moreSubjects ...string) *team {
	_, err := tm.js.AddStream(&nats.StreamConfig{Name: "TEAM", Subjects: append(moreSubjects, "a.>", "b.>", "c.>")})
	require.NoError(tm.t, err)
	return tm
}

// publish publishes a message of each bot.
func (tm *team) publish() {
	for _, subject := range []string{"c.turn", "b.turn", "a.turn"} {
		_, err := tm.js.Publish(subject, []byte("{}"))
		require.NoError(tm.t, err)
	}
}

// publishEvent publishes a message of bot a in the exporter's own format.
func (tm *team) publishEvent(subject string) {
	_, err := tm.js.Publish(subject, []byte(analysistest.EventLine(time.Now(), "/"+rand.Text()+" a web 2", "message.user", "")))
	require.NoError(tm.t, err)
}

func (tm *team) daemon(flags string) testDaemon {
	return parseDaemon(tm.t, append(strings.Fields(flags), "--nats.url="+tm.url, "--nats.stream=TEAM", "--storage.path="+tm.dir)...)
}

// count runs the exporter until it is ready, and returns the number of messages of each bot.
func (tm *team) count(flags string) (counts [3]float64) {
	address, stop := tm.daemon(tm.mapping + " " + flags).start(tm.t)
	defer stop()
	metrics := get(tm.t, address+"/metrics")
	require.Zero(tm.t, proctest.Value(metrics, "bot_events_lost_total"))
	for i, bot := range []string{`bot="a"`, `bot="b"`, `bot="c"`} {
		counts[i] = max(0, proctest.Value(metrics, "bot_messages_total", bot))
	}
	return counts
}

// countAndCrash is like count, but leaves only the position of its scrape behind, and no checkpoint.
func (tm *team) countAndCrash(flags string) {
	crashed := tm.t.TempDir()
	require.NoError(tm.t, os.CopyFS(crashed, os.DirFS(tm.dir)))
	tm.count(flags)
	for _, name := range []string{"shown", "users.key"} { // The copy of the key lacks its file mode.
		err := os.Rename(filepath.Join(cli.CheckpointDir(tm.dir), name), filepath.Join(cli.CheckpointDir(crashed), name))
		if !os.IsNotExist(err) { // A scrape before the first message has no position.
			require.NoError(tm.t, err)
		}
	}
	tm.dir = crashed
}

func TestChangedSubjectsApplyAfterTheLastScrape(t *testing.T) {
	for name, c := range testutil.SampleMap(2, map[string]struct {
		from, to string
		want     [3]float64
	}{
		"wider":           {"--nats.subjects=a.>", "--nats.subjects=a.>,b.>", [3]float64{3, 1, 0}},
		"narrower":        {"--nats.subjects=a.>,b.>", "--nats.subjects=b.>", [3]float64{2, 3, 0}},
		"other":           {"--nats.subjects=a.>", "--nats.subjects=c.>", [3]float64{2, 0, 1}},
		"removed":         {"--nats.subjects=a.>", "", [3]float64{3, 1, 1}},
		"added":           {"", "--nats.subjects=b.>", [3]float64{2, 3, 2}},
		"nothing counted": {"--nats.subjects=a.typo", "--nats.subjects=a.>", [3]float64{3, 0, 0}},
		"rebase":          {"--nats.subjects=a.>", "--on-stream-mismatch=rebase", [3]float64{3, 1, 1}},
		"reset":           {"--nats.subjects=a.>", "--nats.subjects=b.> --on-stream-mismatch=reset", [3]float64{0, 3, 0}},
	}) {
		for _, end := range []string{"stop", "crash"} {
			t.Run(name+" after a "+end, func(t *testing.T) {
				if end == "stop" {
					testutil.Slow(t)
				}
				tm := startTeam(t).withStream()
				tm.publish()
				tm.count(c.from)
				tm.publish()
				if end == "crash" {
					tm.countAndCrash(c.from)
				} else {
					tm.count(c.from)
				}
				tm.publish()
				require.Equal(t, c.want, tm.count(c.to))
				require.Equal(t, c.want, tm.count(c.to), "after another restart")
			})
		}
	}
}

func TestCreatedStreamGainsNewSubjects(t *testing.T) {
	tm := startTeam(t)
	subjectsWith := func(subjects string) []string {
		tm.count("--nats.create-stream --nats.subjects=" + subjects)
		return streamInfo(t, tm.js, "TEAM").Config.Subjects
	}
	require.Equal(t, []string{"a.turn"}, subjectsWith("a.turn"))
	require.Equal(t, []string{"a.>", "b.>"}, subjectsWith("a.>,b.>"))
	require.Equal(t, []string{"a.>", "b.>"}, subjectsWith("b.>"))

	narrowed := streamInfo(t, tm.js, "TEAM").Config
	require.True(t, narrowed.NoAck)
	narrowed.Subjects = []string{"b.turn"}
	_, err := tm.js.UpdateStream(&narrowed)
	require.NoError(t, err)
	require.Equal(t, narrowed.Subjects, subjectsWith("b.>"), "an unchanged flag must not undo an administrator's edit")
}

func TestTeamsStreamGainsNoSubjects(t *testing.T) {
	tm := startTeam(t).withStream()
	before := streamInfo(t, tm.js, "TEAM").Config
	tm.count("--nats.create-stream --nats.subjects=a.>,d.>")
	require.Equal(t, before, streamInfo(t, tm.js, "TEAM").Config)
}

func TestEmbeddedStreamFollowsTheFlagsWithAMapping(t *testing.T) {
	dir := t.TempDir()
	publishWith := func(subject string, want float64, flags ...string) nats.StreamConfig {
		d := parseEmbedded(t, dir, append(flags, mappingFlag(t))...)
		address, stop := d.start(t)
		defer stop()
		nc, js := connect(t, d.logged.find(t, `started NATS server" url=(\S+)`))
		defer nc.Close()
		require.NoError(t, nc.Publish(subject, []byte("{}")))
		proctest.Until(t, "the message is counted", func() bool {
			return proctest.Value(get(t, address+"/metrics"), "bot_messages_total") == want
		}, d.logged.String)
		return streamInfo(t, js, "BOT_EVENTS").Config
	}
	publishWith("a.turn", 1, "--nats.subjects=a.>")
	changed := publishWith("b.turn", 2, "--nats.subjects=a.>,b.>", "--nats.create-max-age=2d", "--nats.create-max-bytes=1MiB")
	require.Equal(t, 2*oneDay, changed.MaxAge)
	require.EqualValues(t, 1<<20, changed.MaxBytes)
}

func TestStartWithoutTheMappingLosesNothing(t *testing.T) {
	tm := startTeam(t).withStream()
	tm.publish()
	tm.count("")
	tm.publish()

	d := tm.daemon("--on-stream-mismatch=reset --nats.subjects=bot.events.>")
	d.listener = listenLocally(t)
	stop := inBackground(t, d.run)
	d.logged.find(t, "phase=mismatch.*--mapping.file")
	stop()

	address, stop := tm.daemon("--nats.subjects=>").start(t)
	require.Contains(t, get(t, address), "The mapping is no longer configured.")
	stop()
	require.Equal(t, [3]float64{2, 2, 2}, tm.count(""))
}

func TestStatusPageWarnsIfSomeBotsStillNeedTheMapping(t *testing.T) {
	const warning = "Messages have been rejected since the mapping was removed."
	tm := startTeam(t).withStream()
	tm.publish()
	tm.count("")
	tm.publishEvent("a.turn")

	d := tm.daemon("--nats.subjects=>")
	address, stop := d.start(t)
	defer stop()
	require.NotContains(t, get(t, address), warning)
	tm.publish()
	proctest.Until(t, "the status page warns", func() bool { return strings.Contains(get(t, address), warning) }, d.logged.String)
}

func TestOwnersEarlierDeletionsAreNoLoss(t *testing.T) {
	tm := startTeam(t).withStream()
	tm.publish()
	tm.publish()
	require.NoError(t, tm.js.PurgeStream("TEAM", &nats.StreamPurgeRequest{Subject: "a.>"}))
	require.Equal(t, [3]float64{0, 2, 2}, tm.count(""))
	tm.publish()
	require.Equal(t, [3]float64{1, 3, 3}, tm.count(""))

	d := tm.daemon(tm.mapping)
	source, err := jetstream.NewSource(tm.nc, d.source)
	require.NoError(t, err)
	set := collectors.New(d.cfg.KPIs)
	set.OnLost(func() { t.Error("a command must count no loss either") })
	_, err = count.Stream(t.Context(), d.cfg, set, source, slog.New(slog.DiscardHandler), count.StreamOptions{})
	require.NoError(t, err)
}
