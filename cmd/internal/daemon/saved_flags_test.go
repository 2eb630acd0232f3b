package daemon

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// forgetFlags makes a data directory look as an earlier release or a restored backup leaves it.
func forgetFlags(t *testing.T, dir string) {
	require.NoError(t, os.Remove(filepath.Join(cli.CheckpointDir(dir), "stream-flags.json")))
}

func editStream(t *testing.T, js nats.JetStreamContext, name string, edit func(*nats.StreamConfig)) {
	c := streamInfo(t, js, name).Config
	edit(&c)
	_, err := js.UpdateStream(&c)
	require.NoError(t, err)
}

// embeddedTeam runs an exporter whose embedded stream has a message from ten days ago, and a retention of 60 days.
type embeddedTeam struct {
	t   *testing.T
	dir string
}

func startEmbeddedTeam(t *testing.T, flags ...string) embeddedTeam {
	tm := embeddedTeam{t, t.TempDir()}
	d := tm.daemon(flags)
	d.onBroker = func(server *embedded.Server) error {
		settings := jetstream.StreamSettings{Name: "TEAM", Subjects: []string{"a.>"}, MaxAge: 60 * oneDay, IsForMapping: true}
		old := embedded.Message{Subject: "a.turn", Stored: noonDaysAgo(10), Data: []byte("{}")}
		return server.Restore(t.Context(), settings.Config(), slices.Values([]embedded.Message{old}))
	}
	_, stop := d.start(t)
	stop()
	return tm
}

func (tm embeddedTeam) daemon(flags []string) testDaemon {
	return parseEmbedded(tm.t, tm.dir, append(flags, "--nats.stream=TEAM", "--nats.subjects=a.>")...)
}

// restart returns the stream after a start, and the warnings about flags that were not applied. It then applies the edits.
func (tm embeddedTeam) restart(flags string, edits ...func(*nats.StreamConfig)) (info *nats.StreamInfo, warnings []string) {
	d := tm.daemon(strings.Fields(flags))
	_, stop := d.start(tm.t)
	defer stop()
	nc, js := connect(tm.t, d.logged.find(tm.t, `started NATS server" url=(\S+)`))
	defer nc.Close()
	info = streamInfo(tm.t, js, "TEAM")
	for _, edit := range edits {
		editStream(tm.t, js, "TEAM", edit)
	}
	return info, d.logged.lines("is not applied to a stream with a mapping")
}

func TestLimitsApplyToAMappedStreamOnlyWhenTheirFlagsChange(t *testing.T) {
	mapping := mappingFlag(t)
	tm := startEmbeddedTeam(t, mapping)
	const limits = " --nats.create-max-age=30d --nats.create-max-bytes=2MB"
	info, warnings := tm.restart(mapping+limits, func(c *nats.StreamConfig) { c.MaxAge, c.MaxBytes = 20*oneDay, 3<<20 })
	require.Equal(t, 30*oneDay, info.Config.MaxAge, "a new flag applies")
	require.EqualValues(t, 2<<20, info.Config.MaxBytes)
	require.Empty(t, warnings)

	tm.restart(mapping) // A flag that was left out once has not changed.
	for name, flags := range testutil.SampleMap(1, map[string]string{"mapping": mapping + limits, "kept mapping": limits}) {
		info, warnings = tm.restart(flags)
		require.Equal(t, 20*oneDay, info.Config.MaxAge, name)
		require.EqualValues(t, 3<<20, info.Config.MaxBytes, name)
		require.Len(t, warnings, 2, name)
	}

	info, warnings = tm.restart(mapping + " --nats.create-max-age=25d --nats.create-max-bytes=2MB")
	assert.Equal(t, 25*oneDay, info.Config.MaxAge)
	assert.EqualValues(t, 3<<20, info.Config.MaxBytes, "only the other flag has changed")
	assert.Len(t, warnings, 1)
}

func TestLimitThatMayBeUnchangedDeletesNothingAndWarnsAtEveryStart(t *testing.T) {
	mapping := mappingFlag(t)
	tm := startEmbeddedTeam(t, mapping)
	forgetFlags(t, tm.dir)
	tm.restart("") // A start without the mapping says nothing about the usual flags.
	for range 2 {
		info, warnings := tm.restart(mapping + " --nats.create-max-age=7d")
		require.EqualValues(t, 1, info.State.Msgs)
		require.Equal(t, 60*oneDay, info.Config.MaxAge)
		require.Equal(t, []string{`WARN msg="--nats.create-max-age is not applied to a stream with a mapping, because the value is unchanged ` +
			`or the previous value is unknown" advice="stream TEAM already exists and keeps events for 60d; to change that, run nats stream edit TEAM --no-ack --max-age=1w"`}, warnings)
	}
	info, _ := tm.restart(mapping + " --nats.create-max-age=6d")
	assert.Equal(t, 6*oneDay, info.Config.MaxAge)
}

func TestLimitThatMayBeUnchangedAppliesIfItKeepsMore(t *testing.T) {
	mapping := mappingFlag(t)
	tm := startEmbeddedTeam(t, mapping)
	forgetFlags(t, tm.dir)
	info, warnings := tm.restart(mapping+" --nats.create-max-age=90d --nats.create-max-bytes=2MB", func(c *nats.StreamConfig) {
		c.MaxAge, c.MaxBytes = 20*oneDay, 1<<20
	})
	require.Equal(t, 90*oneDay, info.Config.MaxAge)
	require.EqualValues(t, -1, info.Config.MaxBytes, "any size limit keeps less than none")
	require.Len(t, warnings, 1)

	info, _ = tm.restart(mapping + " --nats.create-max-age=90d --nats.create-max-bytes=2MB")
	require.Equal(t, 20*oneDay, info.Config.MaxAge, "the flag is now known to be unchanged")

	forgetFlags(t, tm.dir)
	info, _ = tm.restart(mapping + " --nats.create-max-bytes=2MB")
	require.EqualValues(t, 2<<20, info.Config.MaxBytes)
}

func TestLimitThatFailedIsRetriedAtTheNextStart(t *testing.T) {
	s := startStream(t, 9, 1)
	d := parseDaemon(t, s.flags(mappingFlag(t), "--storage.path="+t.TempDir(), "--nats.create-max-age=3d")...)
	_, store := d.newEngine(t)
	limits := d.limits
	d.limits = nil
	d.loadSavedFlags(store, stream.Position{})
	d.limits = limits
	start := func(checkpoint stream.Position) time.Duration {
		d.savedFlags = d.loadSavedFlags(store, checkpoint)
		d.newLimitChanger(s.nc, s.server).apply(t.Context(), checkpoint)
		return streamInfo(t, s.js, "EVENTS").Config.MaxAge
	}
	require.Equal(t, 60*oneDay, start(stream.Position{}), "no checkpoint has the events yet")
	require.Equal(t, 3*oneDay, start(stream.Position{Created: streamInfo(t, s.js, "EVENTS").Created, Applied: stream.Applied{Seq: 2}}))
}

var adviceSetting = regexp.MustCompile(`bot_exporter_stream_advice\{setting="(\w+)"`)

// startWithSubjects returns the stream's subjects and the exporter's advice after a start.
func (tm *team) startWithSubjects(subjects string) string {
	address, stop := tm.daemon(tm.mapping + " --nats.create-stream --nats.subjects=" + subjects).start(tm.t)
	defer stop()
	result := streamInfo(tm.t, tm.js, "TEAM").Config.Subjects
	for _, match := range adviceSetting.FindAllStringSubmatch(get(tm.t, address+"/metrics"), -1) {
		result = append(result, "advice="+match[1])
	}
	return strings.Join(result, " ")
}

func TestSubjectThatAnAdministratorRemovedStaysRemoved(t *testing.T) {
	for name, c := range testutil.SampleMap(2, map[string]struct{ forgetsFlags, hasNewDirectory, lacksMetadata, clearsNoAck bool }{
		"restart":                      {},
		"upgrade":                      {forgetsFlags: true, lacksMetadata: true},
		"new directory":                {hasNewDirectory: true},
		"new directory for old stream": {hasNewDirectory: true, lacksMetadata: true, clearsNoAck: true},
	}) {
		t.Run(name, func(t *testing.T) {
			tm := startTeam(t)
			require.Equal(t, "a.> b.>", tm.startWithSubjects("a.>,b.>"))
			editStream(t, tm.js, "TEAM", func(config *nats.StreamConfig) {
				config.Subjects = []string{"a.>"}
				config.NoAck = !c.clearsNoAck
				if c.lacksMetadata {
					config.Metadata = nil
				}
			})
			edited := streamInfo(t, tm.js, "TEAM").Config
			if c.forgetsFlags {
				forgetFlags(t, tm.dir)
			}
			if c.hasNewDirectory {
				tm.dir = t.TempDir()
			}
			for range 2 {
				require.Equal(t, "a.> advice=stored_subjects", tm.startWithSubjects("a.>,b.>"))
				require.Equal(t, edited, streamInfo(t, tm.js, "TEAM").Config)
			}
			require.Equal(t, "a.> c.> advice=stored_subjects", tm.startWithSubjects("a.>,b.>,c.>"))
		})
	}
}

func TestChangedSubjectsApplyAndLeftoversGetAdvice(t *testing.T) {
	tm := startTeam(t)
	tm.startWithSubjects("a.>,b.>")
	require.Equal(t, "a.> b.> advice=stored_subjects", tm.startWithSubjects("a.>"))

	editStream(t, tm.js, "TEAM", func(c *nats.StreamConfig) { c.Subjects = []string{"a.>"} })
	require.Equal(t, "a.> b.>", tm.startWithSubjects("a.>,b.>"), "the flag has regained a subject")

	tm.dir = t.TempDir()
	require.Equal(t, "a.> b.> c.>", tm.startWithSubjects("a.>,b.>,c.>"), "a new data directory")

	tm.dir = t.TempDir()
	editStream(t, tm.js, "TEAM", func(c *nats.StreamConfig) { c.Subjects, c.Metadata = []string{"a.>"}, nil })
	require.Equal(t, "a.> b.> c.>", tm.startWithSubjects("a.>,b.>,c.>"), "a new data directory for the stream of an earlier release")

	editStream(t, tm.js, "TEAM", func(c *nats.StreamConfig) { c.Subjects = []string{"d.>"} })
	require.Equal(t, "d.> advice=subjects", tm.startWithSubjects("a.>,b.>,c.>"), "no message can arrive")
}

func TestSubjectThatCouldNotBeAddedAlertsAndIsRetried(t *testing.T) {
	tm := startTeam(t)
	tm.startWithSubjects("a.turn")
	forgetFlags(t, tm.dir)
	_, err := tm.js.AddStream(&nats.StreamConfig{Name: "OVERLAP", Subjects: []string{"a.desk"}})
	require.NoError(t, err)
	for range 2 {
		require.Equal(t, "a.turn advice=subjects", tm.startWithSubjects("a.>"))
	}
	require.NoError(t, tm.js.DeleteStream("OVERLAP"))
	require.Equal(t, "a.>", tm.startWithSubjects("a.>"))
}

func TestRunningExporterRetriesToAddASubject(t *testing.T) {
	tm := startTeam(t)
	tm.startWithSubjects("a.turn")
	_, err := tm.js.AddStream(&nats.StreamConfig{Name: "OVERLAP", Subjects: []string{"a.desk"}})
	require.NoError(t, err)
	d := tm.daemon(tm.mapping + " --nats.create-stream --nats.subjects=a.>")
	d.cfg.WatchInterval = 10 * time.Millisecond
	address, _ := d.start(t)
	require.NoError(t, tm.js.DeleteStream("OVERLAP"))
	proctest.Until(t, "the advice is gone", func() bool { return !adviceSetting.MatchString(get(t, address+"/metrics")) }, d.logged.String)
	require.Equal(t, []string{"a.>"}, streamInfo(t, tm.js, "TEAM").Config.Subjects)
}
