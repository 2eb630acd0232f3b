package main

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/mapping"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

const controlStream = "SUPPORT"

// listCase says what the streams have besides a complete history.
type listCase struct {
	name       string
	hasGaps    bool // messages have been deleted
	isFiltered bool // two streams have busy subjects that --nats.subjects excludes
}

var listCases = []listCase{
	{name: "all messages"},
	{name: "deleted messages", hasGaps: true},
	{name: "excluded subjects and deleted messages", hasGaps: true, isFiltered: true},
}

// listAndControl compares a list with one stream that has the same messages.
type listAndControl struct {
	listCase
	*supportHistory
	list, control *streamReaders
}

func (c listCase) store(t *testing.T, h *supportHistory) listAndControl {
	var flags []string
	if c.isFiltered {
		h.addNoise("assistant.debug", 5*time.Minute)
		h.addNoise("desk.presence", 2*time.Minute)
		flags = []string{"--nats.subjects=assistant.chat,desk.case,survey.>"}
	}
	list := startTeamNATS(t).withList(h)
	control := startTeamNATS(t).withCombined(controlStream, h)
	if c.hasGaps {
		deleteFromBoth(h, list, control)
	}
	return listAndControl{c, h, list.readers(threeStreams, flags...), control.readers(controlStream, flags...)}
}

// deleteFromBoth deletes some hours of the help desk's messages, the last hours of two streams, and some single messages.
func deleteFromBoth(h *supportHistory, list, control *teamNATS) {
	deletedAtEnd := map[string]time.Duration{"DESK": time.Hour, "SURVEY": 5 * time.Hour}
	sequences := map[string]uint64{}
	for i, m := range h.messages {
		name := streamOf(m)
		sequences[name]++
		age := h.end.Sub(m.Stored)
		isInOutage := name == "DESK" && age > 46*time.Hour && age < 52*time.Hour
		if isInOutage || age < deletedAtEnd[name] || i%500 == 499 {
			list.deleteMessage(name, sequences[name])
			control.deleteMessage(controlStream, uint64(i+1))
		}
	}
}

func (n *teamNATS) deleteMessage(name string, seq uint64) {
	s, err := n.js.Stream(n.t.Context(), name)
	require.NoError(n.t, err)
	require.NoError(n.t, s.DeleteMsg(n.t.Context(), seq))
}

// requireSame checks that the list yields the same text as the control, and returns it. Some texts change with the wall clock, so
// the comparison is repeated if the control's text has changed meanwhile.
func (p listAndControl) requireSame(t *testing.T, ofControl, ofList func() string) string {
	t.Helper()
	asList := strings.NewReplacer(p.control.url, p.list.url, p.control.mapping, p.list.mapping, controlStream, threeStreams)
	want := asList.Replace(ofControl())
	for range 5 {
		got := ofList()
		if got == want {
			return got
		}
		earlier := want
		want = asList.Replace(ofControl())
		if want == earlier {
			require.Equal(t, want, got)
		}
	}
	require.FailNow(t, "the control's text keeps changing", want)
	return ""
}

func (p listAndControl) requireSamePage(t *testing.T, control, list *serverProcess, path string) string {
	t.Helper()
	return p.requireSame(t, func() string { return control.page(path) }, func() string { return list.page(path) })
}

func (p listAndControl) requireSameOutput(t *testing.T, ofControl, ofList []string) string {
	t.Helper()
	return p.requireSame(t, func() string { return outcomeOf(t, ofControl...) }, func() string { return outcomeOf(t, ofList...) })
}

var logTime = regexp.MustCompile(`(?m)^time=\S+ `)

// messagePosition matches where check has found a message. Each stream of a list has its own sequence numbers.
var messagePosition = regexp.MustCompile(`(?m)^message \d+ (on|of) \S+:`)

// outcomeOf runs a command, and returns its exit code, its output and its log.
func outcomeOf(t *testing.T, args ...string) string {
	code, out, log := runCommand(t, "", args...)
	out = messagePosition.ReplaceAllString(out, "message:")
	return fmt.Sprintf("exit code %d\n%s%s", code, out, logTime.ReplaceAllString(log, ""))
}

func TestListAgreesWithOneStreamOfTheSameMessages(t *testing.T) {
	testutil.Slow(t)
	for _, c := range testutil.Sample(1, listCases) {
		t.Run(c.name, func(t *testing.T) {
			p := c.store(t, newSupportHistory(21, 150))
			control := p.control.serveDownloads()
			list := p.list.serveDownloads()
			p.compareCommands(t)
			p.compareExporters(t, control, list)
			require.Zero(t, control.Stop(syscall.SIGTERM))
			require.Zero(t, list.Stop(syscall.SIGTERM))
			p.compareSavedReports(t)
		})
	}
}

// serveDownloads works like serve, but enables chat downloads. The requests of the result have the password.
func (r *streamReaders) serveDownloads() *serverProcess {
	d := r.start("--web.enable-chat-downloads", "--web.config.file="+testutil.TempFile(r.t, "web.yml", basicAuthUsers(r.t)))
	d.Address = credentials + d.Address
	d.Ready()
	return d
}

func (p listAndControl) reportCommand() []string {
	return []string{"report", "--from=" + p.date(8), "--to=" + p.date(2), "--by=day"}
}

func (p listAndControl) compareCommands(t *testing.T) {
	const cause = `Likely cause: topic "refund"`
	const sampled = "only these periods were analyzed"
	incident := "--from=" + p.incident.Format(time.RFC3339)
	end := "--to=" + p.end.Format(time.RFC3339)
	why := func(flags ...string) []string { return append([]string{"why", "BotHandoverRateHigh", end}, flags...) }
	for _, c := range []struct {
		name string
		args []string
		want string
	}{
		{"report", p.reportCommand(), "\nHANDOVER"},
		{"why", why(), cause},
		{"why from the smallest sample", why(incident, "--max-events=1"), sampled},
		{"verdict", []string{"verdict", incident, end}, "exit code 3"},
		{"chats", []string{"chats"}, "\nshop,web,"},
		{"backfill", []string{"backfill", "--step=1d", end}, "\nbot_handover_wait_seconds_count{"},
		{"check", []string{"check", "--nats", "--last=500"}, "these events for 500 messages"},
	} {
		t.Run(c.name, func(t *testing.T) {
			require.Contains(t, p.requireSameOutput(t, p.control.flags(c.args...), p.list.flags(c.args...)), c.want)
		})
	}
	t.Run("why from a sample", func(t *testing.T) {
		args := why("--max-events=4000")
		var text string
		if p.hasGaps { // The size of a sample is estimated from sequence numbers, so gaps can change its periods.
			text = outcomeOf(t, p.list.flags(args...)...)
		} else {
			text = p.requireSameOutput(t, p.control.flags(args...), p.list.flags(args...))
		}
		require.Contains(t, text, sampled)
		require.Contains(t, text, cause)
	})
}

func (p listAndControl) compareExporters(t *testing.T, control, list *serverProcess) {
	t.Run("likely cause", func(t *testing.T) { // This comes first, because the report page shows the cause once it is known.
		require.Contains(t, p.requireSame(t, control.handoverCause, list.handoverCause), "refund")
	})
	t.Run("metrics", func(t *testing.T) {
		kpis := p.requireSame(t, control.kpis, list.kpis)
		require.Positive(t, metricValue(kpis, collectors.BaselineExpected.Name, `kpi="handover"`))
		require.Positive(t, metricValue(kpis, "bot_handover_wait_seconds_count"))
		require.Positive(t, metricValue(kpis, "bot_csat_score_count"))
	})
	week := "/report?from=" + p.date(8) + "&to=" + p.date(2)
	hours := fmt.Sprintf("/report?from=%d&to=%d", p.end.Add(-49*time.Hour-7*time.Minute).Unix(), p.end.Add(-7*time.Minute).Unix())
	for _, c := range []struct{ name, path, want string }{
		{"report page of a week", week, `id="handover"`},
		{"report page of some hours", hours + "&format=csv", "\nHandover,"},
		{"download of a week", week + "&format=chats", "\nshop,web,"},
		{"download of some hours", hours + "&format=chats", "\nshop,web,"},
	} {
		t.Run(c.name, func(t *testing.T) {
			require.Contains(t, p.requireSamePage(t, control, list, c.path), c.want)
		})
	}
}

// handoverCause waits for the likely cause of the incident in the handover rate, and returns its series.
func (d *serverProcess) handoverCause() (series string) {
	pattern := regexp.MustCompile(collectors.IncidentCause.Name + `\{.*channel="web".*kpi="handover".*`)
	d.Until("the incident has a likely cause", func() bool {
		series = pattern.FindString(d.page("/metrics"))
		return series != ""
	})
	return series
}

func (p listAndControl) compareSavedReports(t *testing.T) {
	ofControl := append(p.reportCommand(), p.control.url, p.control.storage)
	ofList := append(p.reportCommand(), p.list.url, p.list.storage)
	t.Run("report with only --storage.path", func(t *testing.T) {
		text := p.requireSameOutput(t, ofControl, ofList)
		require.Contains(t, text, "\nHANDOVER")
		require.NotContains(t, text, "instead of the exporter's history")
	})
	t.Run("report with the list in another order", func(t *testing.T) {
		p.requireSameOutput(t, ofControl, slices.Concat(ofList, p.list.more, []string{"--nats.stream=SURVEY,ASSISTANT,DESK"}))
	})
}

// The ranges begin and end at or right after the stored times of messages, which may be deleted or excluded.
func TestListReadsTheSameRangesAsOneStream(t *testing.T) {
	testutil.Slow(t)
	for _, c := range testutil.Sample(1, listCases) {
		t.Run(c.name, func(t *testing.T) {
			p := c.store(t, newSupportHistory(3, 60))
			random := rand.New(rand.NewPCG(3, 4))
			for range testutil.SampleSize(2, 10) {
				ranges := p.randomRanges(random)
				require.Equal(t, p.control.countRanges(ranges), p.list.countRanges(ranges), "%v", ranges)
			}
		})
	}
}

// randomRanges returns three sorted ranges. The first two can touch, and the last one can be open.
func (h *supportHistory) randomRanges(random *rand.Rand) []timetext.TimeRange {
	times := make([]time.Time, 6)
	for i := range times {
		m := h.messages[random.IntN(len(h.messages))]
		times[i] = m.Stored.Add(time.Duration(random.IntN(2)))
	}
	slices.SortFunc(times, time.Time.Compare)
	if random.IntN(3) == 0 {
		times[2] = times[1]
	}
	if random.IntN(3) == 0 {
		times[5] = time.Time{}
	}
	return []timetext.TimeRange{{From: times[0], To: times[1]}, {From: times[2], To: times[3]}, {From: times[4], To: times[5]}}
}

// countRanges reads ranges as the commands do, and returns the values of all counters.
func (r *streamReaders) countRanges(ranges []timetext.TimeRange) map[string][]float64 {
	in := input.Events{Config: config.Defaults(), Log: slog.New(slog.DiscardHandler)}
	var err error
	in.Config.Mapping, err = mapping.Parse(listMapping)
	require.NoError(r.t, err)
	in.NATS.URLs = []string{valueOfFlag(r.url)}
	in.Stream.Stream = valueOfFlag(r.streams)
	in.Stream.MappingIsConfigured = true
	if len(r.more) > 0 {
		in.Stream.Subjects = strings.Split(valueOfFlag(r.more[0]), ",")
	}
	var o input.ReadOptions
	o.Ranges = ranges
	o.Progress = func(_, _ uint64) {}
	set := collectors.New(in.Config.KPIs)
	_, err = in.Read(r.t.Context(), set, o)
	require.NoError(r.t, err)
	values := map[string][]float64{}
	for _, f := range set.Families() {
		if scalars, ok := f.(metric.Scalars); ok && strings.HasSuffix(f.Def().Name, "_total") {
			values[f.Def().Name] = scalars.Read(nil, 0)
		}
	}
	require.NotEmpty(r.t, values[collectors.Events.Name])
	return values
}

func valueOfFlag(flag string) string {
	_, value, _ := strings.Cut(flag, "=")
	return value
}
