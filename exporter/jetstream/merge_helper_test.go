package jetstream

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/history"
	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/storage"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// team has streams such as A, which stores the subjects a.>, and the data directory of an exporter that counts them.
type team struct {
	t      *testing.T
	server *embedded.Server // nil unless the streams can be backdated
	nc     *nats.Conn
	js     jetstream.JetStream
	reader *nats.Conn // the exporter's connection
	dir    string

	policy   config.Policy
	subjects []string
	api      API
}

func newTeam(t *testing.T, streams ...string) *team {
	t.Helper()
	return teamAt(t, client(t, natstest.Start(t)), streams...)
}

// newBackdatedTeam returns a team whose streams are created with restore.
func newBackdatedTeam(t *testing.T) *team {
	t.Helper()
	server := natstest.Embedded(t)
	tm := teamAt(t, dial(t, Config{Embedded: server}))
	tm.server = server
	return tm
}

// restore replaces a stream with one that has stored a message at each of the given times.
func (tm *team) restore(name, payload string, times ...time.Time) {
	tm.t.Helper()
	_ = tm.js.DeleteStream(tm.t.Context(), name) // it may not exist
	prefix := strings.ToLower(name)
	var messages []embedded.Message
	for _, at := range times {
		messages = append(messages, embedded.Message{Subject: prefix + ".x", Stored: at, Data: []byte(payload)})
	}
	require.NoError(tm.t, tm.server.Restore(tm.t.Context(), jetstream.StreamConfig{Name: name, Subjects: []string{prefix + ".>"}}, slices.Values(messages)))
}

// hoursAgo returns the times that are the given numbers of hours before the tests started.
func hoursAgo(hours ...int) (times []time.Time) {
	for _, n := range hours {
		times = append(times, testsStarted.Add(-time.Duration(n)*time.Hour))
	}
	return times
}

var testsStarted = time.Now()

func teamAt(t *testing.T, nc *nats.Conn, streams ...string) *team {
	t.Helper()
	tm := &team{t: t, nc: nc, js: api(t, nc), reader: nc, dir: t.TempDir(), policy: config.Resume}
	for _, name := range streams {
		tm.create(name)
	}
	return tm
}

func (tm *team) create(name string, change ...func(*jetstream.StreamConfig)) {
	tm.t.Helper()
	own := func(c *jetstream.StreamConfig) {
		*c = jetstream.StreamConfig{Name: name, Subjects: []string{strings.ToLower(name) + ".>"}}
	}
	create(tm.t, tm.nc, append([]func(*jetstream.StreamConfig){own}, change...)...)
}

func (tm *team) stream(name string) jetstream.Stream {
	tm.t.Helper()
	s, err := tm.js.Stream(tm.t.Context(), name)
	require.NoError(tm.t, err)
	return s
}

func (tm *team) remove(name string) {
	tm.t.Helper()
	require.NoError(tm.t, tm.js.DeleteStream(tm.t.Context(), name))
}

// send stores one message on each subject. The exporter counts it for the bot that the first token names.
func (tm *team) send(subjects ...string) {
	tm.t.Helper()
	for _, subject := range subjects {
		store(tm.t, tm.nc, subject, "{}")
	}
}

// backUp copies the data directory, and returns a function that puts the copy back, as if the exporter had crashed since.
func (tm *team) backUp() (restore func()) {
	backup := tm.t.TempDir()
	require.NoError(tm.t, os.CopyFS(backup, os.DirFS(tm.dir)))
	return func() {
		watermark, err := os.ReadFile(tm.dir + "/shown")
		require.NoError(tm.t, err)
		require.NoError(tm.t, os.WriteFile(backup+"/shown", watermark, 0o600))
		tm.dir = backup
	}
}

// counter is a running engine.
type counter struct {
	*engine.Engine
	t    *testing.T
	log  *proctest.Output
	dir  string
	stop func()
}

// teamMapping makes each message a user's message, unless it has its own type.
func teamMapping(t *testing.T) *mapping.Program {
	p, err := mapping.Parse(`{type: "message.user", bot: $subject[0], channel: "web", chat: "1"} + .`)
	require.NoError(t, err)
	return p
}

// start runs an engine on a stream or a list.
func (tm *team) start(streams string, change ...func(*timing)) *counter {
	t := tm.t
	t.Helper()
	cfg := config.Defaults()
	cfg.KeyID = "key"
	cfg.OnMismatch = tm.policy
	cfg.WatchInterval = 20 * time.Millisecond
	cfg.Mapping = teamMapping(t)
	checkpoints, err := storage.Open(storage.Config{Dir: tm.dir})
	require.NoError(t, err)
	c := &counter{t: t, log: &proctest.Output{}, dir: tm.dir}
	log := slog.New(slog.NewTextHandler(c.log, nil))
	c.Engine, err = engine.New(cfg, checkpoints, log)
	require.NoError(t, err)
	report := func(r Report) { c.SetAdvice(r.Advice) }
	source, err := NewSource(tm.reader, Options{
		API: tm.api, Stream: streams, Subjects: tm.subjects, MappingIsConfigured: true, Logger: log, Report: report,
		KindsOf: mapping.NewDecoder(cfg.Mapping, cfg.Events).KindsOf,
	})
	require.NoError(t, err)
	for _, f := range change {
		f(&source.timing)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- c.Run(ctx, source.Follow()) }()
	c.stop = sync.OnceFunc(func() {
		cancel()
		require.NoError(t, <-done)
		require.NoError(t, checkpoints.Close())
	})
	t.Cleanup(c.stop)
	return c
}

// surveyOften makes the merger notice changes without a waiting message.
func surveyOften(t *timing) { t.survey = pollInterval }

// counts returns the messages of each bot and the lost messages, as in "a=2 b=1 lost=0". It returns "" while KPIs are hidden.
func (c *counter) counts() (text string) {
	totals := map[string]float64{}
	status := c.Read(func(set *collectors.Set) {
		for _, f := range set.Families() {
			values, ok := f.(metric.Scalars)
			switch {
			case ok && f.Def() == collectors.EventsLost:
				totals["lost"] = values.Read(nil, 0)[0]
			case ok && f.Def() == collectors.Messages:
				for i, v := range values.Read(nil, 0) {
					totals[f.Labels(nil, i)[0]] += v
				}
			}
		}
	})
	if !status.ServesKPIs() {
		return ""
	}
	c.RecordScrape(status.Position)
	for _, bot := range []string{"a", "b", "c"} {
		if totals[bot] > 0 {
			text += fmt.Sprintf("%s=%v ", bot, totals[bot])
		}
	}
	return fmt.Sprintf("%slost=%v", text, totals["lost"])
}

func (c *counter) waitFor(what string, ok func() bool) {
	c.t.Helper()
	proctest.Until(c.t, what, ok, func() string { return c.counts() + "\n" + c.log.String() })
}

// waitCounts waits until the engine is live with the given counts.
func (c *counter) waitCounts(want string) {
	c.t.Helper()
	c.waitFor("the counts are "+want, func() bool { return c.Status().Phase == engine.PhaseLive && c.counts() == want })
}

// waitNotReady waits until the engine gives a reason that contains the text, and returns the status.
func (c *counter) waitNotReady(text string) (s engine.Status) {
	c.t.Helper()
	c.waitFor("the engine is not ready because of "+text, func() bool {
		s = c.Status()
		_, reason := s.Ready()
		return strings.Contains(reason, text)
	})
	return s
}

// hasRecorded reports whether the report history covers a time.
func (c *counter) hasRecorded(at time.Time) bool {
	files, _ := c.UnstoredHistory(time.Now())
	stored, err := storage.ListHistory(c.dir)
	require.NoError(c.t, err)
	return slices.ContainsFunc(append(files, stored...), func(f history.File) bool { return f.From <= at.UnixNano() && at.UnixNano() < f.To })
}

// warnings returns the warnings about the history of a period.
func (c *counter) warnings(from, to time.Time) []string {
	return c.Position().Cursor.HistoryWarnings(timetext.TimeRange{From: from, To: to}, time.UTC)
}

// problems returns the engine's advice without the reasons.
func (c *counter) problems() (list []stream.Advice) {
	for _, a := range c.Status().Advice {
		list = append(list, stream.Advice{Stream: a.Stream, Setting: a.Setting})
	}
	return list
}
