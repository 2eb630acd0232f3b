package faulttest

import (
	"context"
	"encoding/json"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	api "github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/natstest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

const digestInterval = 65_536

// Two replicas read from a cluster whose stream leaders are killed and frozen. Then the only server of one stream is killed.
func TestListReplicasAgreeAfterClusterFailures(t *testing.T) {
	inParallel(t)
	c := newListCluster(t)
	replicas := []*daemon{c.newExporter(allStreams).start(), c.newExporter(allStreams).start()}
	for _, d := range replicas {
		d.scrapeUntilEnd()
		d.Ready()
	}
	finish := c.startChats()
	c.awaitNewEvent(replicas...)

	killed := c.leaderApartFromSurvey(botStream)
	killed.Kill()
	c.awaitChats(1)
	c.awaitNewEvent(replicas...)
	killed.Start()
	c.awaitCurrentReplicas()

	frozen := c.leaderApartFromSurvey(deskStream)
	frozen.Signal(syscall.SIGSTOP)
	c.awaitChats(1)
	frozen.Signal(syscall.SIGCONT)
	c.awaitCurrentReplicas()
	c.awaitNewEvent(replicas...)

	c.surveyServer.Kill()
	for _, d := range replicas {
		d.awaitWaitingFor(surveyStream)
	}
	replicas[0].requireAdviceOutlastsReconnect()
	c.surveyServer.Start()
	c.awaitChats(1)
	finish()

	for _, d := range replicas {
		c.requireAllChats(d)
		d.Until("the advice is cleared", func() bool { return d.Value("bot_exporter_stream_advice", `setting="waiting"`) < 0 })
	}
	require.Equal(t, replicas[0].counters(), replicas[1].counters())
	boundary := c.padToNextDigest(replicas[0])
	require.Equal(t, replicas[0].awaitDigest(boundary), replicas[1].awaitDigest(boundary))
}

// listCluster is a cluster of three servers. The survey's stream has one replica, and the other streams have three.
type listCluster struct {
	*services
	servers      []*natstest.Process
	surveyServer *natstest.Process
}

func newListCluster(t *testing.T) *listCluster {
	t.Helper()
	c := &listCluster{servers: natstest.StartProcessCluster(t, 3)}
	var urls []string
	for _, server := range c.servers {
		urls = append(urls, server.URL())
	}
	c.services = newServices(t, urls...)
	for _, name := range []string{botStream, deskStream} {
		c.createStream(name, func(config *api.StreamConfig) { config.Replicas = 3 })
	}
	c.createSurveyNearDigest()
	c.awaitCurrentReplicas()
	c.surveyServer = c.leader(surveyStream)
	c.connect(c.surveyServer.URL()) // This server is never frozen.
	return c
}

// createSurveyNearDigest creates the survey's stream with a high first sequence number, which leaves fewer messages for padToNextDigest.
func (c *listCluster) createSurveyNearDigest() {
	c.t.Helper()
	c.createStream(surveyStream, func(config *api.StreamConfig) { config.FirstSeq = digestInterval - 8000 })

	// At every start, NATS 2.10 empties a stream that still begins at its configured first sequence number.
	require.NoError(c.t, c.store(c.t.Context(), paddingSubject, "0"))
	c.retry("purge "+surveyStream, func(ctx context.Context) error {
		stream, err := c.js.Stream(ctx, surveyStream)
		if err != nil {
			return err
		}
		return stream.Purge(ctx)
	})
}

func (c *listCluster) leader(stream string) *natstest.Process {
	c.t.Helper()
	var name string
	proctest.Until(c.t, stream+" has a leader", func() bool {
		name = c.streamInfo(stream).Cluster.Leader
		return name != ""
	}, nil)
	i, err := strconv.Atoi(strings.TrimPrefix(name, "n"))
	require.NoError(c.t, err)
	return c.servers[i]
}

// leaderApartFromSurvey returns a stream's leader, after moving the leadership away from the survey's only server.
func (c *listCluster) leaderApartFromSurvey(stream string) (leader *natstest.Process) {
	c.t.Helper()
	c.retry(stream+" has another leader than "+surveyStream, func(ctx context.Context) error {
		leader = c.leader(stream)
		if leader != c.surveyServer {
			return nil
		}
		_, err := c.nc.RequestWithContext(ctx, "$JS.API.STREAM.LEADER.STEPDOWN."+stream, nil)
		return errors.Join(errors.New("both streams had the same leader"), err)
	})
	return leader
}

func (c *listCluster) awaitCurrentReplicas() {
	c.t.Helper()
	isBehind := func(r *api.PeerInfo) bool { return !r.Current || r.Offline }
	for _, stream := range []string{botStream, deskStream} {
		var info *api.ClusterInfo
		proctest.Until(c.t, "all replicas of "+stream+" are current", func() bool {
			info = c.streamInfo(stream).Cluster
			return info.Leader != "" && len(info.Replicas) == 2 && !slices.ContainsFunc(info.Replicas, isBehind)
		}, func() string {
			text, _ := json.Marshal(info)
			return string(text)
		})
	}
}

// padToNextDigest publishes messages without events until a state digest is due, and then the event that triggers it. It returns the
// digest's sequence number. The exporter must have applied all messages.
func (s *services) padToNextDigest(d *daemon) (boundary uint64) {
	s.t.Helper()
	seq := uint64(d.Value("bot_exporter_applied_sequence"))
	boundary = seq - seq%digestInterval + digestInterval
	for ; seq < boundary; seq++ {
		require.NoError(s.t, s.store(s.t.Context(), paddingSubject, strconv.FormatUint(seq, 10)))
	}
	require.NoError(s.t, s.store(s.t.Context(), surveyStream+".chats", `{"type":"chat.started","chat":"after-padding"}`))
	return boundary
}

// awaitDigest waits for the state digest at a sequence number. It returns that digest with the basis for comparing it.
func (d *daemon) awaitDigest(seq uint64) (all engine.Digests) {
	d.t.Helper()
	d.Until("the digest is computed", func() bool {
		_, text := d.Get("/-/digests")
		require.NoError(d.t, json.Unmarshal([]byte(text), &all), text)
		all.Digests = slices.DeleteFunc(all.Digests, func(digest engine.Digest) bool { return digest.Sequence != seq })
		return len(all.Digests) > 0
	})
	return all
}

var counterLine = regexp.MustCompile(`(?m)^bot_\w+_(total|count|sum|bucket)[{ ].*$`)

// counters returns the lines of all KPI counters and histograms.
func (d *daemon) counters() []string {
	_, page := d.Get("/metrics")
	lines := counterLine.FindAllString(page, -1)
	return slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "bot_exporter_") })
}

// awaitWaitingFor waits until the readiness check, the log and the advice name the stream that stops all counting.
func (d *daemon) awaitWaitingFor(stream string) {
	d.t.Helper()
	d.awaitUnready("stream " + stream + ":")
	d.Find(regexp.MustCompile(`msg="stopped following stream" .*err="stream (` + stream + `):`))
	d.Until("the advice names "+stream, func() bool {
		return d.Value("bot_exporter_stream_advice", `setting="waiting"`, "stream="+strconv.Quote(stream)) == 1
	})
}

// requireAdviceOutlastsReconnect checks that the advice stays while the exporter tries another server to reach a stream.
func (d *daemon) requireAdviceOutlastsReconnect() {
	d.t.Helper()
	connections := func() int { return strings.Count(d.Err.String(), `msg="connected to NATS"`) }
	before := connections()
	d.Until("the exporter tries another server", func() bool { return connections() > before })
	require.Positive(d.t, d.Value("bot_exporter_stream_advice", `setting="waiting"`), "advice after the reconnect")
}

// The exporter is killed while it holds messages back, both with a recent checkpoint and with scrapes that are ahead of the checkpoint.
func TestListCountsEachEventOnceAcrossKills(t *testing.T) {
	inParallel(t)
	for name, prepare := range map[string]func(*services) *daemon{
		"busy streams":   func(s *services) *daemon { return s.newExporter(allStreams) },
		"quiet stream":   withQuietStream,
		"subject filter": withUnrelatedTraffic,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s, _ := servicesOnOneServer(t)
			d := prepare(s)
			finish := s.startChats()
			d.start("--checkpoint.interval=20ms")
			d.scrapeUntilEnd()
			for _, interval := range []string{"1h", "150ms", "20ms"} {
				d.awaitProgress()
				require.Equal(t, -1, d.Stop(syscall.SIGKILL), d)

				d.start("--checkpoint.interval=20ms")
				d.Find(regexp.MustCompile(`msg="(following stream)"`))
				require.Equal(t, -1, d.Stop(syscall.SIGKILL), d) // while it catches up

				d.start("--checkpoint.interval=" + interval)
			}
			finish()
			s.requireAllChats(d)
		})
	}
}

// withQuietStream adds an empty stream to the list, so that every message is held back for the longest time.
func withQuietStream(s *services) *daemon {
	s.createStream("QUIET")
	return s.newExporter(allStreams + ",QUIET")
}

// withUnrelatedTraffic follows every event with a message in the bot's stream that the exporter must filter out.
func withUnrelatedTraffic(s *services) *daemon {
	s.send = func(ctx context.Context, subject, data string) error {
		if err := s.store(ctx, subject, data); err != nil {
			return err
		}
		return s.store(ctx, unrelatedSubject, data)
	}
	return s.newExporter(allStreams, "--nats.subjects=ASSISTANT.chats,DESK.>,SURVEY.>")
}

// awaitProgress waits until the exporter has caught up, and has then counted another chat.
func (d *daemon) awaitProgress() {
	d.t.Helper()
	d.Ready()
	before := max(d.events("chat.started"), 0)
	d.Until("another chat is counted", func() bool { return d.events("chat.started") > before })
}

// NATS restarts. Then the exporter is frozen until NATS has deleted its consumers, while it has fetched messages that it still holds back.
func TestListSurvivesRestartAndExpiredConsumers(t *testing.T) {
	inParallel(t)
	// The low limit makes a short outage outlast the consumers.
	s, server := servicesOnOneServer(t, func(c *api.StreamConfig) { c.ConsumerLimits.InactiveThreshold = 3 * time.Second })
	d := withQuietStream(s).start()
	d.scrapeUntilEnd()
	finish := s.startChats()
	d.awaitProgress()

	server.Stop(syscall.SIGTERM)
	server.Start()
	s.awaitNewEvent(d)

	d.Signal(syscall.SIGSTOP)
	for _, step := range chatSteps {
		d.Until("the consumer of "+step.stream+" is deleted", func() bool { return s.streamInfo(step.stream).State.Consumers == 0 })
	}
	d.Signal(syscall.SIGCONT)
	finish()
	s.requireAllChats(d)
}
