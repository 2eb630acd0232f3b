package jetstream

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/stream"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const permissionAdvice = "allow the NATS user to publish to $JS.API.STREAM.INFO"

func TestOriginIsCheckedAgainAfterASlowReply(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	createMirror(t, api(t, nc))
	source := newSource(t, nc)
	check, _ := openWithReports(t, source, stream.Position{})
	checkWithTimeout := func() Report {
		source.timing.origin = -time.Second // every reply comes too late
		defer func() { source.timing = longTiming }()
		return check()
	}

	slow := reasons(checkWithTimeout(), "mirror")
	require.Contains(t, slow, "(1 not checked); NATS did not answer in time")
	require.NotContains(t, slow, permissionAdvice)

	require.NoError(t, api(t, nc).DeleteStream(t.Context(), "ORIGIN"))
	next := check()
	require.Contains(t, reasons(next, "origin"), "no longer exists")
	require.NotContains(t, reasons(next, "mirror"), "not checked")

	require.Contains(t, reasons(checkWithTimeout(), "origin"), "no longer exists", "a slow reply does not clear a warning")
}

// serveDenying starts a server on which clients may not publish to the subject.
func serveDenying(t *testing.T, subject string) *natstest.Server {
	t.Helper()
	return natstest.Start(t, func(o *server.Options) {
		denied := &server.SubjectPermission{Deny: []string{subject}}
		o.Users, o.NoAuthUser = []*server.User{{Username: "bot", Permissions: &server.Permissions{Publish: denied}}}, "bot"
	})
}

func TestForbiddenOriginIsQueriedOncePerConnection(t *testing.T) {
	t.Parallel()
	n := serveDenying(t, "$JS.API.STREAM.INFO.ORIGIN")
	var w watcher
	nc := dial(t, Config{URLs: []string{n.URL()}, Observer: w.observer()})
	createMirror(t, api(t, nc))
	source := newSource(t, nc)
	source.timing.origin = shortTimeout
	check, _ := openWithReports(t, source, stream.Position{})
	requireErrorEventually(t, permissionAdvice, func() error { return errors.New(reasons(check(), "mirror")) })
	violation := nc.LastError()

	require.Contains(t, reasons(check(), "mirror"), permissionAdvice)
	require.Same(t, violation, nc.LastError(), "the request is not repeated")

	n.Options.Users[0].Permissions = nil
	n.Restart()
	proctest.Until(t, "the client has reconnected", func() bool { return w.get().connected > 1 }, nil)
	waitReachable(t, nc)
	source.timing = longTiming
	require.NotContains(t, reasons(check(), "mirror"), "not checked")
}

// A missing permission for one subject must not be blamed for a slow reply on another subject, even
// if one stream's name starts with the other's.
func TestViolationIsAttributedOnlyToItsSubject(t *testing.T) {
	t.Parallel()
	const forbidden = "STREAM.INFO." + streamName + "_ORIGIN"
	nc := client(t, serveDenying(t, "$JS.API."+forbidden))
	require.ErrorIs(t, API{}.CheckPermission(t.Context(), nc, forbidden), nats.ErrPermissionViolation)

	require.Equal(t, context.DeadlineExceeded, newSource(t, nc).explain(context.DeadlineExceeded))
	require.NoError(t, newViolation(nc, nil, "STREAM.INFO."+streamName))
	require.NoError(t, newViolation(nc, nc.LastError(), forbidden), "the violation is old")
	require.Error(t, newViolation(nc, nil, forbidden))
}

func TestMirrorProblemFollowsFromTimesAndSequences(t *testing.T) {
	t.Parallel()
	const recreated, lost, none = "^it was recreated", "^it has lost", "^$"
	// Times are seconds. The upstream stream was created at 50, and its last message is number 9.
	for name, c := range map[string]struct {
		seenCreated, mirrorCreated, first, counted int64
		last                                       uint64
		restored                                   bool
		want                                       string
	}{
		"in step": {seenCreated: 50, first: 50, counted: 50, last: 9, want: none},
		"empty mirror that is older than its origin": {want: none},
		"first message is too old":                   {first: 49, last: 1, want: recreated},
		"counted message is too old":                 {counted: 49, want: recreated},
		"creation time changed":                      {seenCreated: 10, mirrorCreated: 49, want: recreated},
		"mirror was recreated too":                   {seenCreated: 10, mirrorCreated: 51, want: none},
		"mirror is ahead":                            {first: 60, last: 10, want: lost},
		"origin was restored":                        {seenCreated: 10, mirrorCreated: 20, first: 30, counted: 40, last: 9, restored: true, want: none},
		"backup lacks the newest messages":           {seenCreated: 10, mirrorCreated: 20, first: 30, last: 10, restored: true, want: lost},
	} {
		o := origin{}
		if c.seenCreated > 0 {
			o.created = time.Unix(c.seenCreated, 0)
		}
		current := &jetstream.StreamInfo{Created: time.Unix(c.mirrorCreated, 0), State: jetstream.StreamState{
			Msgs: min(c.last, 1), LastSeq: c.last, FirstTime: time.Unix(c.first, 0), LastTime: time.Unix(99, 0),
		}}
		var at stream.Position
		if c.counted > 0 {
			at.Applied = stream.Applied{Seq: 1, Time: time.Unix(c.counted, 0).UnixNano()}
		}
		upstream := &jetstream.StreamInfo{Created: time.Unix(50, 0), State: jetstream.StreamState{LastSeq: 9}}
		if c.restored {
			upstream.State.Msgs = 5
			upstream.State.FirstTime = time.Unix(35, 0)
		}
		o.update(upstream)
		require.Regexp(t, c.want, o.mirrorProblem(&leaderInfo{StreamInfo: current}, upstream, at), name)
		require.Equal(t, upstream.Created, o.created, name)
	}
}

// createOrigin creates a stream with the subjects.
func createOrigin(t *testing.T, nc *nats.Conn, name string, subjects ...string) {
	t.Helper()
	create(t, nc, func(c *jetstream.StreamConfig) {
		c.Name = name
		c.Subjects = subjects
	})
}

// createCombined creates the test stream with the origins as its sources, which start at the current time.
func createCombined(t *testing.T, nc *nats.Conn, origins ...string) jetstream.Stream {
	t.Helper()
	now := time.Now()
	return create(t, nc, func(c *jetstream.StreamConfig) {
		c.Subjects = nil
		for _, name := range origins {
			c.Sources = append(c.Sources, &jetstream.StreamSource{Name: name, OptStartTime: &now})
		}
	})
}

// copiedDesk is a server on which the test stream has copied three messages from the origin DESK, and none from ASSISTANT.
type copiedDesk struct {
	t        *testing.T
	server   *natstest.Server
	nc       *nats.Conn
	combined jetstream.Stream
	running  func() Report // checks with a Source that has inspected the original DESK
}

var deskSubjects = []string{"desk.unused", "desk.tickets.>", "desk.agents.>"}

func copyDesk(t *testing.T, change ...func(*jetstream.StreamSource)) *copiedDesk {
	t.Helper()
	d := &copiedDesk{t: t, server: natstest.Start(t)}
	d.nc = client(t, d.server)
	createOrigin(t, d.nc, "ASSISTANT", "assistant")
	createOrigin(t, d.nc, "DESK", deskSubjects...)
	now := time.Now()
	desk := &jetstream.StreamSource{Name: "DESK", OptStartTime: &now}
	for _, f := range change {
		f(desk)
	}
	d.combined = create(t, d.nc, func(c *jetstream.StreamConfig) {
		c.Subjects = nil
		c.Sources = []*jetstream.StreamSource{desk, {Name: "ASSISTANT", OptStartTime: &now}}
	})
	for range 3 {
		store(t, d.nc, "desk.tickets.1", "old")
	}
	waitLastSeq(t, d.combined, 3)
	d.running, _ = openWithReports(t, newSource(t, d.nc), stream.Position{})
	require.Empty(t, recreation(d.running()))
	return d
}

func (d *copiedDesk) recreate() {
	d.t.Helper()
	require.NoError(d.t, api(d.t, d.nc).DeleteStream(d.t.Context(), "DESK"))
	createOrigin(d.t, d.nc, "DESK", deskSubjects...)
}

// restore replaces DESK with a backup, which has the same messages and stored times.
func (d *copiedDesk) restore() {
	d.t.Helper()
	js := api(d.t, d.nc)
	desk, err := js.Stream(d.t.Context(), "DESK")
	require.NoError(d.t, err)
	var backup []embedded.Message
	for seq := range desk.CachedInfo().State.LastSeq {
		m, err := desk.GetMsg(d.t.Context(), seq+1)
		require.NoError(d.t, err)
		backup = append(backup, embedded.Message{Subject: m.Subject, Stored: m.Time, Data: m.Data})
	}
	require.NoError(d.t, js.DeleteStream(d.t.Context(), "DESK"))
	proctest.Until(d.t, "the files of the deleted stream no longer prevent the restore", func() bool {
		err = d.server.Restore(d.t.Context(), desk.CachedInfo().Config, slices.Values(backup))
		return err == nil
	}, func() string { return err.Error() })
}

// skipTwo stores two messages in a replaced DESK. NATS never copies them, because it resumes after the next copy from ASSISTANT.
func (d *copiedDesk) skipTwo() {
	d.t.Helper()
	store(d.t, d.nc, "desk.tickets.1", "skipped")
	store(d.t, d.nc, "desk.tickets.1", "skipped")
	store(d.t, d.nc, "assistant", "copied")
	waitLastSeq(d.t, d.combined, 4)
}

// resume stores a message on each subject, and waits until the copy has the last sequence number. The restart spares NATS the wait
// for missing heartbeats.
func (d *copiedDesk) resume(last uint64, subjects ...string) {
	d.t.Helper()
	reconnects := d.nc.Stats().Reconnects
	d.server.Restart()
	proctest.Until(d.t, "the client has reconnected", func() bool { return d.nc.Stats().Reconnects > reconnects }, nil)
	waitReachable(d.t, d.nc)
	for _, subject := range subjects {
		store(d.t, d.nc, subject, "new")
	}
	waitLastSeq(d.t, d.combined, last)
}

// recreation returns the warning about a recreated origin. It omits the other warnings, which appear while NATS connects a source.
func recreation(r Report) string {
	for _, reason := range reasonList(r, "origin") {
		if strings.Contains(reason, "it was recreated") {
			return reason
		}
	}
	return ""
}

// requireProblem checks the warning of the running exporter and of a new one.
func (d *copiedDesk) requireProblem(want string) {
	d.t.Helper()
	require.Equal(d.t, want, recreation(d.running()))
	restarted, _ := openWithReports(d.t, newSource(d.t, d.nc), stream.Position{})
	require.Equal(d.t, want, recreation(restarted()), "after a restart of the exporter")
	require.Equal(d.t, want, recreation(restarted()), "at the next inspection")
}

const deskIsNotCopied = "upstream stream DESK: it was recreated, and NATS has not copied its new messages; if this lasts, " +
	"recreate the stream that copies it, with the current time as every source's opt_start_time, " +
	"and restart the exporter once with --on-stream-mismatch=rebase"

func TestUncopiedSourceIsReportedUntilTheCopyIsRecreated(t *testing.T) {
	t.Parallel()
	d := copyDesk(t)
	d.recreate()
	require.Empty(t, recreation(d.running()), "an empty origin has lost nothing")
	d.skipTwo()
	directGets, err := d.nc.SubscribeSync("$JS.API.DIRECT.GET.>")
	require.NoError(t, err)
	d.requireProblem(deskIsNotCopied)
	require.ErrorIs(t, errorOf(directGets.NextMsg(0)), nats.ErrTimeout, "the documented permissions lack direct gets")

	require.NoError(t, api(t, d.nc).DeleteStream(t.Context(), streamName))
	combined := createCombined(t, d.nc, "DESK")
	store(t, d.nc, "desk.tickets.1", "new")
	waitLastSeq(t, combined, 1)
	repaired, _ := openWithReports(t, newSource(t, d.nc), stream.Position{})
	require.Empty(t, reasons(repaired(), "origin"))
}

func TestReplacedSourceIsReportedOnlyIfMessagesAreMissing(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	const skipped = "upstream stream DESK: it was recreated, and NATS skipped its messages %d to %d before it resumed copying"
	for name, c := range map[string]struct {
		replace      func(*copiedDesk)
		firstSkipped int
	}{
		"recreated": {(*copiedDesk).recreate, 1},
		"restored":  {(*copiedDesk).restore, 4},
	} {
		t.Run(name+" without a loss", func(t *testing.T) {
			t.Parallel()
			d := copyDesk(t)
			c.replace(d)
			d.resume(5, "desk.agents.1", "desk.tickets.1")
			d.requireProblem("")
		})
		t.Run(name+" with a loss", func(t *testing.T) {
			t.Parallel()
			d := copyDesk(t)
			c.replace(d)
			d.skipTwo()
			d.requireProblem(deskIsNotCopied)
			d.resume(6, "desk.agents.1", "desk.tickets.1")
			d.requireProblem(fmt.Sprintf(skipped, c.firstSkipped, c.firstSkipped+1))

			source := newSource(t, d.nc)
			check, _ := openWithReports(t, source, stream.Position{})
			source.origins["DESK"].copies.resumed = time.Now().Add(-skipWarning)
			require.Empty(t, recreation(check()), "the warning ends by itself")
		})
	}
}

func TestMessagesThatASourceFiltersOutAreNotSkipped(t *testing.T) {
	testutil.Slow(t)
	t.Parallel()
	for name, filter := range map[string]func(*jetstream.StreamSource){
		"filter": func(s *jetstream.StreamSource) { s.FilterSubject = "desk.tickets.>" },
		"transform": func(s *jetstream.StreamSource) {
			s.SubjectTransforms = []jetstream.SubjectTransformConfig{{Source: "desk.tickets.>", Destination: "tickets.>"}}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := copyDesk(t, filter)
			d.recreate()
			d.resume(4, "desk.agents.1", "desk.tickets.1")
			d.requireProblem("")
		})
	}
}

func TestSearchForOlderCopiesIsRepeatedAfterAFailure(t *testing.T) {
	t.Parallel()
	d := copyDesk(t)
	d.recreate()
	d.skipTwo()
	info, err := d.combined.Info(t.Context())
	require.NoError(t, err)
	current := &leaderInfo{StreamInfo: info}
	desk := &jetstream.StreamSourceInfo{Name: "DESK"}
	source := newSource(t, d.nc)

	source.opts.Stream = "MISSING"
	_, err = source.inspectOrigin(t.Context(), current, desk, stream.Position{})
	require.ErrorIs(t, err, errOriginNoAnswer)

	source.opts.Stream = streamName
	problem, err := source.inspectOrigin(t.Context(), current, desk, stream.Position{})
	require.NoError(t, err)
	require.Contains(t, problem, "it was recreated")
}

// The new source has the same opt_start_time as the first source, and takes over one of its subjects.
// So the copy has messages on that subject that are older than the new origin.
func TestSourceThatWasAddedLaterIsNotReported(t *testing.T) {
	t.Parallel()
	nc := client(t, natstest.Start(t))
	js := api(t, nc)
	createOrigin(t, nc, "ASSISTANT", "moved")
	combined := createCombined(t, nc, "ASSISTANT")
	store(t, nc, "moved", "old")
	waitLastSeq(t, combined, 1)

	assistant, err := js.Stream(t.Context(), "ASSISTANT")
	require.NoError(t, err)
	config := assistant.CachedInfo().Config
	config.Subjects = []string{"assistant"}
	_, err = js.UpdateStream(t.Context(), config)
	require.NoError(t, err)
	createOrigin(t, nc, "DESK", "moved", "desk")
	config = combined.CachedInfo().Config
	config.Sources = append(config.Sources, &jetstream.StreamSource{Name: "DESK", OptStartTime: config.Sources[0].OptStartTime})
	_, err = js.UpdateStream(t.Context(), config)
	require.NoError(t, err)
	store(t, nc, "desk", "new")
	waitLastSeq(t, combined, 2)

	check, _ := openWithReports(t, newSource(t, nc), stream.Position{})
	report := check()
	require.Empty(t, reasons(report, "origin"))
	require.NotContains(t, reasons(report, "sources"), "not checked")
}

func TestUncheckedOriginsAreCountedWithEachCauseOnce(t *testing.T) {
	t.Parallel()
	current := &leaderInfo{StreamInfo: &jetstream.StreamInfo{}}
	for i := range 18 {
		current.Sources = append(current.Sources, &jetstream.StreamSourceInfo{Name: fmt.Sprint("S", i), Lag: uint64(i % 10)})
	}
	current.Sources[3].External = &jetstream.ExternalStream{}
	current.Sources[4].Active = 30 * time.Second
	current.Sources[5].Active = 30*time.Second + 1
	current.Sources[6].Active = -1
	s := newSource(t, fakeAPI(t, map[string][]string{"STREAM.INFO.*": {fakeInfo(1)}}))
	inspect := func() (r Report) {
		s.inspectOrigins(t.Context(), current, after(0), &r)
		return r
	}
	require.Equal(t, Report{OriginLag: 9, Advice: []stream.Advice{{Setting: "sources",
		Reason: "the stream copies messages from other streams (18 in total); if an upstream stream deletes messages before they are copied, " +
			"the exporter cannot detect the loss; failed to check whether the upstream streams were recreated (3 not checked); " +
			"the exporter cannot check a stream in another account or JetStream domain; the exporter checks at most 16 upstream streams",
	}}}, inspect())
	silent := []string{"upstream stream S5: it is not responding", "upstream stream S6: it is not responding"}
	require.Equal(t, silent, reasonList(inspect(), "origin"))
	current.Sources[6].Active = 0
	require.Equal(t, silent[:1], reasonList(inspect(), "origin"))
	require.Nil(t, s.originConfig("S17"))
}
