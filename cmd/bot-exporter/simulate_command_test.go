package main

import (
	"context"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"
)

func TestSimulatePublishesOnlyToTheSelectedStream(t *testing.T) {
	url, nc := startBroker(t)
	js, err := nc.JetStream()
	require.NoError(t, err)
	_, err = js.AddStream(&nats.StreamConfig{Name: "CHATS", Subjects: []string{"chat.>"}})
	require.NoError(t, err)
	into := func(flags ...string) (int, string) {
		code, _, text := runCommand(t, "", append([]string{"simulate", "--nats.url=" + url, "--events=20", "--rate=10000"}, flags...)...)
		return code, text
	}
	code, text := into("--nats.stream=CHATS", "--nats.subjects=chat.>")
	require.Equal(t, 0, code, text)
	require.Contains(t, text, `msg="published events" stream=CHATS events=20 took=`)
	info, err := js.StreamInfo("CHATS", &nats.StreamInfoRequest{SubjectsFilter: "chat.*.*"})
	require.NoError(t, err)
	require.EqualValues(t, 20, info.State.Msgs)
	// Which subjects occur depends on the time of day, so check only their pattern.
	for subject := range info.State.Subjects {
		require.Regexp(t, `^chat\.(shop|bank)\.(web|whatsapp|voice)$`, subject)
	}

	code, text = into("--nats.stream=CHATS")
	require.Equal(t, 1, code)
	require.Contains(t, text, "the event's subject belongs to a stream other than CHATS; correct --nats.stream or --nats.subjects")
	code, text = into("--nats.subjects=nobody.>")
	require.Equal(t, 1, code)
	require.Contains(t, text, "no stream is configured for the event's NATS subject")
	code, text = into("--nats.subjects=*.*.*.*")
	require.Equal(t, 2, code)
	require.Contains(t, text, "--nats.subjects")
	_, err = js.AddStream(&nats.StreamConfig{Name: "FULL", Subjects: []string{"full.>"}, MaxMsgs: 1, Discard: nats.DiscardNew})
	require.NoError(t, err)
	code, _, text = runCommand(t, "", "simulate", "--nats.url="+url, "--events=2", "--rate=10000", "--nats.stream=FULL", "--nats.subjects=full.>")
	require.Equal(t, 1, code, "the command must fail if the stream rejects the last event")
	require.Contains(t, text, "maximum messages exceeded")
	for name, messages := range map[string]uint64{"CHATS": 20, "BOT_EVENTS": 0} {
		info, err := js.StreamInfo(name)
		require.NoError(t, err)
		require.Equal(t, messages, info.State.Msgs, name)
	}
}

// The server chooses the stream of a partition, so the stream's name need not match --nats.stream.
func TestSimulateRefusesAStreamWithRealEvents(t *testing.T) {
	url, nc := startBroker(t)
	js, err := nc.JetStream()
	require.NoError(t, err)
	_, err = js.AddStream(&nats.StreamConfig{Name: "CHATS", Subjects: []string{"chat.>"}})
	require.NoError(t, err)
	simulate := func(flags ...string) (int, string) {
		common := []string{"simulate", "--nats.url=" + url, "--nats.stream=CHATS", "--nats.subjects=chat.>", "--events=5", "--rate=10000"}
		code, _, text := runCommand(t, "", append(common, flags...)...)
		return code, text
	}
	for _, seed := range []string{"--seed=1", "--seed=2"} {
		code, text := simulate(seed)
		require.Zero(t, code, text)
	}
	_, err = js.Publish("chat.shop.web", []byte(`{"text": "Hello"}`))
	require.NoError(t, err)

	code, text := simulate("--seed=3", "--force")
	require.Zero(t, code, text)
	code, text = simulate("--seed=4")

	require.Equal(t, 1, code)
	require.Contains(t, text, "stream CHATS has real events")
	info, err := js.StreamInfo("CHATS")
	require.NoError(t, err)
	require.EqualValues(t, 16, info.State.Msgs)
}

func TestSimulateFillsAThirdWildcardWithThePartitionKey(t *testing.T) {
	url, nc := startBroker(t)
	js, err := nc.JetStream()
	require.NoError(t, err)
	_, err = js.AddStream(&nats.StreamConfig{Name: "KEYED", Subjects: []string{"keyed.*.*.*"}})
	require.NoError(t, err)

	code, _, text := runCommand(t, "", "simulate", "--nats.url="+url, "--events=3", "--rate=10000", "--nats.subjects=keyed.*.*.*")

	require.Equal(t, 0, code, text)
	info, err := js.StreamInfo("KEYED")
	require.NoError(t, err)
	require.EqualValues(t, 3, info.State.Msgs)
}

// interruptingOutput interrupts a command as soon as the command prints something.
type interruptingOutput struct{ interrupt func() }

func (o interruptingOutput) Write(p []byte) (int, error) {
	o.interrupt()
	return len(p), nil
}

func TestSimulateWithoutALimitPrintsEventsUntilItIsInterrupted(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var errOut strings.Builder
	code := run(ctx, []string{"simulate", "--output=-", "--start=2026-03-02T12:00:00Z"}, nil, interruptingOutput{cancel}, &errOut)
	require.Equal(t, 0, code, errOut.String())
	require.ErrorIs(t, ctx.Err(), context.Canceled, "the command must print events")
}

// With --rate, the simulate command prints events until it has printed as many as --events says, or
// until it is interrupted.
func TestSimulatePrintsEventsAtARate(t *testing.T) {
	code, out, _ := runCommand(t, "", "simulate", "--output=-", "--events=50", "--rate=1000")
	require.Equal(t, 0, code)
	require.Len(t, lines(out), 50)

	p := startProgram(t, "simulate", "--output=-", "--rate=200")
	p.Until("events are printed", func() bool { return strings.Count(p.Out.String(), "\n") > 3 })
	require.Equal(t, 0, p.Stop(os.Interrupt))
}

// simulationStats summarizes the output of a simulate run.
type simulationStats struct {
	begin, end                              time.Time
	events, requests, calls, failures, late int
	answers                                 int
	score                                   float64 // mean CSAT rating, scaled to the range 0 to 1
}

func runSimulate(t *testing.T, flags string) (s simulationStats) {
	t.Helper()
	var out, errOut strings.Builder
	code := run(t.Context(), strings.Fields("simulate --output=- "+flags), nil, &out, &errOut)
	require.Zero(t, code, errOut.String())
	votes := 0.0
	for _, line := range lines(out.String()) {
		var e struct {
			Type             string
			Time, StoredTime time.Time
			Data             struct {
				Score, Scale float64
				Error        string
			}
		}
		require.NoError(t, json.Unmarshal([]byte(line), &e))
		if s.events++; s.events == 1 {
			s.begin = e.StoredTime
		}
		s.end = e.StoredTime
		if e.StoredTime.Sub(e.Time) > time.Minute {
			s.late++
		}
		switch e.Type {
		case "bot.message.bot":
			s.answers++
		case "bot.handover.requested":
			s.requests++
		case "bot.llm.called":
			s.calls, s.failures = s.calls+1, s.failures+min(1, len(e.Data.Error))
		case "bot.csat.submitted":
			s.score, votes = s.score+(e.Data.Score-1)/(max(5, e.Data.Scale)-1), votes+1
		}
	}
	s.score /= max(1, votes)
	return s
}

// Each flag of simulate must change the output in the way that its help describes.
func TestEveryFlagOfSimulate(t *testing.T) {
	// Use a high chat rate, because at the default rate a whole minute can pass without a chat at
	// night.
	first := runSimulate(t, "--events=1 --chats-per-hour=100000").begin
	require.Negative(t, time.Until(first), "the first event must be due immediately")
	t.Setenv("BOT_EXPORTER_EVENTS", "1000")
	t.Setenv("BOT_EXPORTER_START", "2026-03-02T12:00:00Z")
	t.Setenv("BOT_EXPORTER_CHATS_PER_HOUR", "300")
	plain := runSimulate(t, "")
	require.Equal(t, 1000, plain.events)
	require.Zero(t, plain.late)
	require.Equal(t, plain, runSimulate(t, ""), "the same seed must give the same events")
	rows := map[string]func(simulationStats) bool{
		"seed=4":                             func(s simulationStats) bool { return s != plain && s.begin.Sub(plain.begin).Abs() < time.Minute },
		"start=2026-03-03T12:00:00Z":         func(s simulationStats) bool { return s.begin.Sub(plain.begin).Round(time.Hour) == 24*time.Hour },
		"chats-per-hour=30":                  func(s simulationStats) bool { return s.end.Sub(s.begin) > 2*plain.end.Sub(plain.begin) },
		"events=10":                          func(s simulationStats) bool { return s.events == 10 },
		"no-ai":                              func(s simulationStats) bool { return s.calls == 0 && plain.calls > 50 },
		"handover-share=1":                   func(s simulationStats) bool { return s.requests > 3*plain.requests },
		"csat-mean=1":                        func(s simulationStats) bool { return s.score < 0.3 && plain.score > 0.5 },
		"model-error-share=1":                func(s simulationStats) bool { return s.failures > s.calls/3 && plain.failures < plain.calls/10 },
		"outage-every=4m --outage-length=2m": func(s simulationStats) bool { return s.late > 100 },
		"incident=silent-bot@2026-03-02T12:00:00Z/2h": func(s simulationStats) bool { return s.answers < plain.answers/4 },
	}
	// These flags need no entry in the table above. They either do not affect the events, or are
	// tested together with another flag.
	covered := []string{"output", "force", "rate", "speed", "ai", "outage-length", "log.level", "log.format", "help"}
	for flag, hasEffect := range rows {
		t.Run(flag, func(t *testing.T) {
			require.True(t, hasEffect(runSimulate(t, "--"+flag)), "--%s", flag)
			name, _, _ := strings.Cut(flag, "=")
			covered = append(covered, name)
		})
	}
	app := kingpin.New("", "")
	name, _ := simulateCommand(app)
	for _, f := range app.GetCommand(name).Model().Flags {
		if !strings.HasPrefix(f.Name, "nats.") {
			require.Contains(t, covered, f.Name, "add a row that shows the effect of --%s", f.Name)
		}
	}
}
