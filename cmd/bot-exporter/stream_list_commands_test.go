package main

import (
	"fmt"
	"regexp"
	"syscall"
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/desksim"
)

const (
	chatsInSmallList = 50
	serviceSubjects  = "--nats.subjects=assistant.>,desk.>,survey.>"
)

func newSmallHistory() *supportHistory { return newSupportHistory(2, chatsInSmallList/2) }

// startSmallList starts a NATS server with two days of chats in the threeStreams.
func startSmallList(t *testing.T) *teamNATS {
	t.Helper()
	testutil.Slow(t)
	return startTeamNATS(t).withList(newSmallHistory())
}

// streamConfigs returns the configuration of every stream, by name.
func (n *teamNATS) streamConfigs() map[string]jetstream.StreamConfig {
	configs := map[string]jetstream.StreamConfig{}
	streams := n.js.ListStreams(n.t.Context())
	for info := range streams.Info() {
		configs[info.Config.Name] = info.Config
	}
	require.NoError(n.t, streams.Err())
	return configs
}

func TestListCannotBeCombinedWithTheBuiltInReceiver(t *testing.T) {
	flags := append(desksim.Flags(t, listMapping, ""), "--nats.stream="+threeStreams, "--storage.path="+t.TempDir())
	code, _, stderr := runCommand(t, "", append(flags, "--receive", "--nats.embedded", serviceSubjects)...)
	assert.Equal(t, 2, code)
	assert.Contains(t, stderr, "--receive cannot be combined with --mapping.file; run bot-exporter receive as a separate process")
}

func TestReceiveRefusesAListAndCreatesNoStream(t *testing.T) {
	team := startSmallList(t)
	before := team.streamConfigs()
	code, _, stderr := runProgram(t, "", "receive", "--receive.listen-address=127.0.0.1:0", "--nats.url="+team.URL(), "--nats.stream="+threeStreams)
	assert.Equal(t, 2, code)
	assert.Contains(t, stderr, "the receiver cannot publish to the list --nats.stream="+threeStreams+"; name the one stream that stores bot.events.>")
	assert.Equal(t, before, team.streamConfigs())
}

func TestListWithoutAMappingNamesTheFlag(t *testing.T) {
	const advice = "a list of streams requires --mapping.file"
	team := startSmallList(t)
	list := team.readers(threeStreams)
	for _, command := range [][]string{{"report"}, {"why", "BotHandoverRateHigh"}, {"chats"}, {"check", "--nats"}} {
		t.Run(command[0], func(t *testing.T) {
			code, _, stderr := runCommand(t, "", append(command, list.url, list.streams)...)
			assert.Equal(t, 1, code)
			assert.Contains(t, stderr, advice)
		})
	}
	t.Run("serve", func(t *testing.T) {
		code, _, stderr := runProgram(t, "", list.url, list.streams, "--storage.path="+t.TempDir(), "--web.listen-address=127.0.0.1:0")
		assert.Equal(t, 1, code)
		assert.Contains(t, stderr, advice)
		assert.NotContains(t, stderr, "does not exist")
	})
}

// Earlier releases created such a stream too, whether or not its name includes the names of other streams.
func TestStreamWithACommaIsStillCreatedOnFreeSubjects(t *testing.T) {
	for name, flags := range map[string][]string{"events": nil, "mapping": append(desksim.Flags(t, listMapping, ""), "--nats.subjects=free.>")} {
		t.Run(name, func(t *testing.T) {
			team := startSmallList(t)
			list := team.readers(threeStreams)
			d := startServe(t, append(flags, "--nats.create-stream", list.url, list.streams, "--storage.path="+t.TempDir())...)
			assert.Equal(t, threeStreams, d.Find(regexp.MustCompile(`msg="following stream" stream=(\S+) `)))
			assert.Contains(t, team.streamConfigs(), threeStreams)
			assert.Contains(t, d.Err.String(), "if you meant a list of streams, delete this stream")
		})
	}
}

func TestCreateStreamLeavesTheStreamsOfAListAlone(t *testing.T) {
	team := startSmallList(t)
	before := team.streamConfigs()
	d := team.readers(threeStreams, serviceSubjects).serve("--nats.create-stream")
	assert.InDelta(t, chatsInSmallList, d.value("bot_chats_started_total"), 0)
	require.Zero(t, d.Stop(syscall.SIGTERM))
	assert.Equal(t, before, team.streamConfigs())
}

func TestErrorAboutOverlappingSubjectsNamesTheList(t *testing.T) {
	d := startSmallList(t).readers("NEW", serviceSubjects).start("--nats.create-stream")
	assert.Equal(t, threeStreams, d.Find(regexp.MustCompile(`to read these streams, set --nats.stream=(\S+)"`)))
}

func TestRejectedMessageIsNamedByItsOwnStreamAndSequence(t *testing.T) {
	testutil.Slow(t)
	h := newSmallHistory()
	h.messages = append(h.messages, embedded.Message{Subject: "desk.case", Stored: h.end, Data: []byte("not JSON")})
	seq := len(h.messagesOf("DESK"))
	list := startTeamNATS(t).withList(h).readers(threeStreams)

	code, out, _ := runCommand(t, "", list.flags("check", "--nats")...)
	assert.Equal(t, 1, code)
	assert.Contains(t, out, fmt.Sprintf("message %d of DESK: ", seq))
	_, out, _ = runCommand(t, "", list.flags("check", "--nats", "--format=json")...)
	assert.Regexp(t, fmt.Sprintf(`"stream": ?"DESK",\s*"sequence": ?%d,`, seq), out)

	d := list.serve()
	assert.Contains(t, d.page("/"), fmt.Sprintf("<td>DESK %d</td><td>malformed</td>", seq))
	assert.Regexp(t, fmt.Sprintf(`msg="rejected event" stream=DESK reason=malformed .*sequence=%d `, seq), d.Err.String())
}

// The exporters of all steps run side by side, because a list holds back a new chat for some seconds.
func TestListContinuesAtItsPosition(t *testing.T) {
	team := startSmallList(t)
	t.Parallel()
	mustRun := func(stdin string, args ...string) string {
		code, out, stderr := runCommand(t, stdin, args...)
		require.Zero(t, code, stderr)
		return out
	}
	// A step changes the data directory of a stopped exporter, and returns the flags for the next start.
	steps := map[string]func(*streamReaders) []string{
		"restart without --mapping.file": func(list *streamReaders) []string {
			return []string{list.url, list.streams}
		},
		"users erase": func(list *streamReaders) []string {
			mustRun("user c1\n", "users", "erase", "--bot=shop", list.storage)
			return list.flags()
		},
		"relearn": func(list *streamReaders) []string {
			mustRun("", "relearn", "--bot=shop", list.storage)
			return list.flags()
		},
		"backup and restore": func(list *streamReaders) []string {
			backup := mustRun("", "checkpoint", "backup", list.storage)
			list.storage = "--storage.path=" + t.TempDir()
			mustRun(backup, "checkpoint", "restore", "-", list.storage)
			return list.flags()
		},
	}
	restarted := map[string]*serverProcess{}
	for name, step := range steps {
		list := team.readers(threeStreams)
		d := startServe(t, list.flags(list.storage)...)
		d.Ready()
		require.Zero(t, d.Stop(syscall.SIGTERM))
		flags := step(list)
		restarted[name] = startServe(t, append(flags, list.storage)...)
		restarted[name].Ready()
	}
	uninterrupted := team.readers(threeStreams).serve()
	accepted := uninterrupted.acceptedHandovers()
	awaitNewChat := func(d *serverProcess) {
		d.Until("the new chat is counted", func() bool { return d.acceptedHandovers() > accepted })
	}
	team.publishHandover("new")
	awaitNewChat(uninterrupted)
	require.InDelta(t, chatsInSmallList+1, uninterrupted.value("bot_chats_started_total"), 0)
	for name, d := range restarted {
		t.Run(name, func(t *testing.T) {
			awaitNewChat(d)
			assert.Contains(t, d.Err.String(), `msg="restored checkpoint" stream=`+threeStreams)
			assert.Regexp(t, `msg="following stream" .* after_sequence=[1-9]\d* .* pending=0\n`, d.Err.String())
			assert.NotContains(t, d.Err.String(), "switching to other streams")
			for _, metric := range []string{"bot_events_total", "bot_chats_started_total", "bot_csat_score_count", "bot_events_lost_total"} {
				assert.InDelta(t, uninterrupted.value(metric), d.value(metric), 0, metric)
			}
		})
	}
}

func TestStreamWithACommaInItsNameIsNotAList(t *testing.T) {
	team := startSmallList(t)
	const name = "ASSISTANT,DESK"
	question := `{"event":"question","chat":"c","user":"u","bot":"bank","channel":"web"}`
	team.restore(jetstream.StreamConfig{Name: name, Subjects: []string{"bank"}},
		[]embedded.Message{{Subject: "bank", Stored: today.Add(-oneDay), Data: []byte(question)}})
	one := team.readers(name)

	d := one.serve()
	assert.InDelta(t, 1, d.value("bot_events_total"), 0)
	assert.InDelta(t, 1, d.value("bot_chats_started_total", `bot="bank"`), 0)
	for _, command := range [][]string{{"check", "--nats"}, {"chats"}} {
		out := runOnDesk(t, one.flags(), command...)
		assert.Contains(t, out, "bank", command)
		assert.NotContains(t, out, "shop", command)
	}
}

func TestWrongNameInAListShowsTheStreamsOfTheServer(t *testing.T) {
	team := startSmallList(t)
	d := startServe(t, team.readers("assistant,desk").flags("--storage.path="+t.TempDir())...)
	d.Find(regexp.MustCompile(`(stopped following) stream.*\n`))
	assert.Contains(t, d.Err.String(), "or create the stream; the server has the streams ASSISTANT, DESK, SURVEY")
	assert.NotContains(t, d.Err.String(), "at risk")
	assert.NotContains(t, d.Err.String(), "remove it from the list")
}
