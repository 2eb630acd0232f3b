package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/alecthomas/kingpin/v2"
	"github.com/nats-io/nats.go"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func TestSimulatePublishesOnlyToTheSelectedStream(t *testing.T) {
	url, nc := startBroker(t)
	js, err := nc.JetStream()
	require.NoError(t, err)
	_, err = js.AddStream(&nats.StreamConfig{Name: "CHATS", Subjects: []string{"chat.>"}})
	require.NoError(t, err)
	into := func(flags ...string) (int, string) {
		code, _, text := runProgram(t, "", append([]string{"simulate", "--nats.url=" + url, "--events=20", "--rate=10000"}, flags...)...)
		return code, text
	}
	code, text := into("--nats.stream=CHATS", "--nats.subjects=chat.>")
	require.Equal(t, 0, code, text)
	require.Contains(t, text, `msg="published events" stream=CHATS events=20 took=`)
	info, err := js.StreamInfo("CHATS", &nats.StreamInfoRequest{SubjectsFilter: "chat.*.*"})
	require.NoError(t, err)
	require.EqualValues(t, 20, info.State.Msgs)
	for subject := range info.State.Subjects { // The set of subjects depends on the time of day.
		require.Regexp(t, `^chat\.(shop|bank)\.(web|whatsapp|voice)$`, subject)
	}

	code, text = into("--nats.stream=CHATS")
	require.Equal(t, 1, code)
	require.Contains(t, text, "another stream than CHATS stores the subject; set --nats.stream or --nats.subjects")
	code, text = into("--nats.subjects=nobody.>")
	require.Equal(t, 1, code)
	require.Contains(t, text, "no stream stores the subject")
	code, text = into("--nats.subjects=*.*.*.*")
	require.Equal(t, 2, code)
	require.Contains(t, text, "--nats.subjects")
	_, err = js.AddStream(&nats.StreamConfig{Name: "FULL", Subjects: []string{"full.>"}, MaxMsgs: 1, Discard: nats.DiscardNew})
	require.NoError(t, err)
	code, _, text = runProgram(t, "", "simulate", "--nats.url="+url, "--events=2", "--rate=10000", "--nats.stream=FULL", "--nats.subjects=full.>")
	require.Equal(t, 1, code, "the first event is stored, the last is not")
	require.Contains(t, text, "maximum messages exceeded")
	for name, messages := range map[string]uint64{"CHATS": 20, "BOT_EVENTS": 0} {
		info, err := js.StreamInfo(name)
		require.NoError(t, err)
		require.Equal(t, messages, info.State.Msgs, name)
	}
}

// The demo shows a nonzero value for every module, continues with live traffic, and removes its
// files when it stops.
func TestDemoFillsEveryModuleAndCleansUp(t *testing.T) {
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)
	d := waitForListener(t, startProgram(t, "demo", "--web.listen-address=127.0.0.1:0", "--nats.embedded.address=127.0.0.1:0", "--receive.listen-address=127.0.0.1:0", "--chats-per-hour=300", "--log.level=info",
		"--time.zone=Asia/Tokyo", "--config.file="+writeTempFile(t, "c.yml", "limits: {series: 12345}")))
	for _, m := range collectors.Catalogue() {
		d.Until(m.Name+" shows a number", func() bool {
			_, text := d.Get("/metrics")
			for _, def := range m.Defs {
				if metricValue(text, def.Name) > 0 || metricValue(text, def.Name+"_count") > 0 {
					return true
				}
			}
			return false
		})
	}
	d.Ready()
	_, page := d.Get("/")
	for _, title := range []string{"Users", "Messages", "Chats", "Handover", "Engagement", "Feedback", "User satisfaction", "Traffic", "Clicks", "Agents and workflows", "Custom events"} {
		require.Contains(t, page, ">"+title+"</h2>")
	}
	require.EqualValues(t, 12345, d.value("bot_exporter_series_limit"))
	require.EqualValues(t, 1, d.value("bot_exporter_time_zone_info", `"Asia/Tokyo"`))
	out := d.Out.String()
	require.Contains(t, out, d.Address+"/metrics", "the demo must print its URL")
	require.Contains(t, out, "nats://127.0.0.1:")

	caughtUp := d.value("bot_exporter_applied_sequence")
	d.Until("live traffic arrives", func() bool { return d.value("bot_exporter_applied_sequence") > caughtUp })
	require.Equal(t, 0, d.End(os.Interrupt))
	left, err := filepath.Glob(filepath.Join(tmp, "*"))
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestDemoCanBeInterruptedDuringStartup(t *testing.T) {
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)
	p := startProgram(t, "demo", "--web.listen-address=127.0.0.1:0", "--nats.embedded.address=127.0.0.1:0", "--receive.listen-address=127.0.0.1:0")
	p.Until("the demo has created its directory", func() bool { left, _ := filepath.Glob(filepath.Join(tmp, "*")); return len(left) > 0 })
	require.Equal(t, 0, p.End(os.Interrupt))
	left, err := filepath.Glob(filepath.Join(tmp, "*"))
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestDemoFallsBackToAFreePort(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	first := waitForListener(t, startProgram(t, "demo", "--web.listen-address=127.0.0.1:0", "--nats.embedded.address=127.0.0.1:0", "--receive.listen-address=127.0.0.1:0", "--chats-per-hour=10", "--log.level=info"))
	second := waitForListener(t, startProgram(t, "demo", "--web.listen-address="+first.Address, "--nats.embedded.address=127.0.0.1:0", "--receive.listen-address=127.0.0.1:0", "--chats-per-hour=10", "--log.level=info"))
	require.NotEqual(t, first.Address, second.Address)
	require.Equal(t, 0, second.End(syscall.SIGTERM))
	require.Equal(t, 0, first.End(syscall.SIGTERM))
}

// With --rate, simulate prints events until it reaches --events or is interrupted.
func TestSimulatePrintsEventsAtARate(t *testing.T) {
	code, out, _ := runProgram(t, "", "simulate", "--output=-", "--events=50", "--rate=1000")
	require.Equal(t, 0, code)
	require.Len(t, lines(out), 50)

	p := startProgram(t, "simulate", "--output=-", "--rate=200")
	p.Until("events are printed", func() bool { return strings.Count(p.Out.String(), "\n") > 3 })
	require.Equal(t, 0, p.End(os.Interrupt))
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
	require.True(t, runSimulate(t, "--events=1").begin.Before(time.Now()), "the first event must be due immediately")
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
	covered := []string{"output", "rate", "speed", "ai", "outage-length", "log.level", "log.format", "help"} // These flags do not affect the events, or are covered by another row.
	for flag, right := range rows {
		require.True(t, right(runSimulate(t, "--"+flag)), "--%s", flag)
		name, _, _ := strings.Cut(flag, "=")
		covered = append(covered, name)
	}
	app := kingpin.New("", "")
	name, _ := simulateCommand(app)
	for _, f := range app.GetCommand(name).Model().Flags {
		if !strings.HasPrefix(f.Name, "nats.") {
			require.Contains(t, covered, f.Name, "add a row that shows the effect of --%s", f.Name)
		}
	}
}
