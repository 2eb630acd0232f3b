package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/exp/api/remote"
	writev2 "github.com/prometheus/prometheus/prompb/io/prometheus/write/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
)

func TestBackfillEndsWithTheTotalsOfReplay(t *testing.T) {
	testutil.Slow(t)
	_, total, _ := runCommand(t, "", "replay", sample)
	path := filepath.Join(t.TempDir(), "history.txt")
	flags := []string{"backfill", "--events=" + sample, "--to=openmetrics", "--label=job=bots", "--step=10m"}
	code, out, _ := runCommand(t, "", append(flags, "--output="+path)...)
	require.Equal(t, 0, code)
	require.Empty(t, out)
	text, err := os.ReadFile(path)
	require.NoError(t, err)
	list, err := os.ReadDir(filepath.Dir(path))
	require.NoError(t, err)
	require.Len(t, list, 1, "no temporary file may remain")
	_, same, _ := runCommand(t, "", append(flags, "--output=-")...)
	require.Equal(t, string(text), same)
	for _, end := range []string{".gz", ".zst"} {
		code, _, log := runCommand(t, "", append(flags, "--output="+path+end)...)
		require.Equal(t, 0, code, log)
		require.Contains(t, log, " size=")
		packed, err := os.ReadFile(path + end)
		require.NoError(t, err)
		require.Less(t, len(packed), len(text)/10)
		unpacked, err := textinput.NewReader(bytes.NewReader(packed))
		require.NoError(t, err)
		again, err := io.ReadAll(unpacked)
		require.NoError(t, err)
		require.Equal(t, same, string(again))
	}

	last := ""
	for line := range strings.Lines(same) {
		if strings.HasPrefix(line, "bot_events_total{") {
			last = max(last, line[strings.LastIndexByte(line, ' '):])
		}
	}
	require.NotEmpty(t, last)
	page := ""
	for line := range strings.Lines(same) {
		if text, ok := strings.CutSuffix(line, last); ok {
			page += text + "\n"
		}
	}
	for _, name := range []string{"bot_events_total", "bot_messages_total", "bot_events_rejected_total", "bot_response_seconds_sum"} {
		require.InDelta(t, metricValue(total, name), metricValue(page, name), 1e-9, name)
	}
}

// A device whose clock was reset sends events that are decades old. Unless --from asks for it,
// backfill must not write samples for all the years between those events and the real traffic.
func TestBackfillSkipsIsolatedOldEvents(t *testing.T) {
	testutil.Slow(t)
	var lines strings.Builder
	for i, at := range []string{"2000-01-01T00:00:00", "2000-01-01T03:10:00", "2026-01-01T00:00:00", "2026-01-01T00:00:01", "2026-01-03T00:00:00"} {
		fmt.Fprintf(&lines, `{"specversion":"1.0","id":"%d","source":"/b","type":"bot.message.user","time":"%sZ","data":{"bot":"shop","channel":"web","chat":"c","user":"u"}}`+"\n", i, at)
	}
	flags := []string{"backfill", "--events=" + testutil.TempFile(t, "events.ndjson", lines.String()), "--step=24h"}
	times := regexp.MustCompile(`(?m)^bot_events_total{kind="message.user"} (\d+) (\d+)$`)
	code, out, log := runCommand(t, "", flags...)
	require.Equal(t, 0, code, log)
	require.Equal(t, [][]string{{"2", "1767139200"}, {"3", "1767225600"}, {"4", "1767312000"}, {"5", "1767398400"}}, submatches(times, out))
	require.Contains(t, log, "to include it, set --from")
	require.Contains(t, log, "first_event=2000-01-01T00:00:00")
	const aboutAYear = "--step=8765h36m" // Steps count from 1970, so the 30th is the start of 2000.
	code, out, log = runCommand(t, "", append(flags[:2:2], aboutAYear, "--from=2000-01-01T00:00:00Z")...)
	require.Equal(t, 0, code, log)
	require.Equal(t, []string{"1", "946684800"}, submatches(times, out)[0])
	require.NotContains(t, log, "to include it, set --from")
	_, out, _ = runCommand(t, "", append(flags, "--until=2000-01-02T00:00:00Z")...)
	require.Equal(t, [][]string{{"0", "946598400"}, {"1", "946684800"}, {"2", "946771200"}}, submatches(times, out))
	for zone, midnight := range map[string]string{"UTC": "1767225600", "America/New_York": "1767243600"} {
		t.Run(zone, func(t *testing.T) {
			_, out, log = runCommand(t, "", append(flags[:2:2], "--from=2026-01-01", "--until=2026-01-01", "--step=1h", "--time.zone="+zone)...)
			day := submatches(times, out)
			require.Len(t, day, 25, log)
			require.Equal(t, midnight, day[0][1])
		})
	}
}

// Backfilled TSDB blocks must end 3 hours before now, because Prometheus may still write newer
// samples itself. The command must suggest --from and --until flags for adding the rest later. The
// suggested --from must be the time of the last written sample.
func TestBackfillBlocksOmitTheLastThreeHours(t *testing.T) {
	const step = 10 * time.Minute
	begin, data, text := time.Now().Truncate(time.Second), t.TempDir(), ""
	for i := range 7 {
		text += fmt.Sprintf(`{"specversion":"1.0","id":"%d","source":"/b","type":"bot.message.user","time":"%s","data":{"bot":"shop","channel":"web","chat":"c","user":"u"}}`+"\n",
			i, begin.Add(time.Duration(i-6)*time.Hour).UTC().Format(time.RFC3339))
	}
	events := testutil.TempFile(t, "events.ndjson", text)
	backfill := func(more string) string {
		return transcript(t, "backfill --to=blocks --step=10m --events="+events+" --output="+data+more)
	}
	printed := backfill("")
	rest := regexp.MustCompile(`not_before=(\S+) flags="--from=(\S+) --until=(\S+)"`).FindStringSubmatch(printed)
	require.NotNil(t, rest, printed)
	last := func(now time.Time) string { return now.Add(-3 * time.Hour).Truncate(step).UTC().Format(time.RFC3339) }
	require.Contains(t, []string{last(begin), last(time.Now())}, rest[2])
	require.Equal(t, begin.UTC().Format(time.RFC3339), rest[3])
	require.Equal(t, begin.Add(3*time.Hour).UTC().Format(time.RFC3339), rest[1])
	require.Contains(t, printed, "! level=INFO msg=\"backfill is complete\"\n")
	require.Regexp(t, ` steps=(18|19|20) `, printed, "the samples must cover three hours")
	blocks, err := os.ReadDir(data)
	require.NoError(t, err)
	require.NotEmpty(t, blocks)

	printed = backfill(" --until=" + begin.Add(-4*time.Hour).UTC().Format(time.RFC3339))
	require.Contains(t, printed, "skipped blocks that already exist")
	require.NotContains(t, printed, "skipped the last 3 hours")
}

func submatches(re *regexp.Regexp, text string) (list [][]string) {
	for _, m := range re.FindAllStringSubmatch(text, -1) {
		list = append(list, m[1:])
	}
	return list
}

// Samples of other targets that exist only in the write-ahead log of Prometheus must survive a
// backfill, the compaction of its blocks and a restart.
func TestBackfillKeepsSamplesOfOtherTargets(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	events, data := writeLastDay(t), t.TempDir()
	start := func() *prometheus {
		p := startPrometheus(t, data, "", "--web.enable-remote-write-receiver", "--storage.tsdb.block-reload-interval=1s")
		p.Ready()
		return p
	}
	backfill := func(instance string, flags ...string) string {
		code, _, log := runCommand(t, "", append([]string{"backfill", "--events=" + events, "--step=5m", "--label=instance=" + instance}, flags...)...)
		require.Equal(t, 0, code, log)
		return log
	}
	p := start()
	backfill("other", "--to=remote-write", "--output="+p.URL())
	now := time.Now()
	const all = `sum(count_over_time(bot_events_total{instance="other"}[2d]))`
	before := p.queryAt(now, all)
	require.Len(t, before, 1)

	log := backfill("bots", "--to=blocks", "--output="+data, "--until="+now.Format(time.RFC3339))
	require.Regexp(t, `skipped the last 3 hours.* flags="--from=\S+ --until=\S+"`, log)
	p.Until("no blocks overlap", func() bool {
		list, err := filepath.Glob(filepath.Join(data, "*", "meta.json"))
		require.NoError(t, err)
		type block struct{ MinTime, MaxTime int64 }
		var blocks []block
		for _, path := range list {
			var b block
			if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &b) != nil {
				return false // Prometheus has just compacted the block.
			}
			blocks = append(blocks, b)
		}
		slices.SortFunc(blocks, func(a, b block) int { return cmp.Compare(a.MinTime, b.MinTime) })
		for i := range blocks[1:] {
			if blocks[i].MaxTime > blocks[i+1].MinTime {
				return false
			}
		}
		return true
	})
	require.Equal(t, 0, p.Stop(syscall.SIGTERM))
	p = start()
	require.Equal(t, before, p.queryAt(now, all))
	const ours = `count(bot_events_total{instance="bots"})`
	require.Len(t, p.queryAt(now.Add(-4*time.Hour), ours), 1)
	require.Empty(t, p.queryAt(now.Add(-150*time.Minute), ours))
}

// scrapedDataDir returns a Prometheus data directory that looks as if Prometheus had scraped an
// exporter while it counted the given event file. Samples from before the upgrade time imitate an
// older release of the exporter.
func scrapedDataDir(t *testing.T, events string, upgrade time.Time) string {
	t.Helper()
	promtool, data := proctest.Tool(t, "PROMTOOL"), t.TempDir()
	code, history, log := runCommand(t, "", "backfill", "--events="+events, "--label=job=bots", "--step=5m")
	require.Equal(t, 0, code, log)
	var page strings.Builder
	for _, m := range regexp.MustCompile(`(?m)^(?:# TYPE )?bot_(messages|chats_started|clicks|feedback_ratings|exporter_first_event_timestamp_seconds)(?:_total)?[ {].* (\w+)$`).FindAllStringSubmatch(history, -1) {
		line := m[0] + ".234" // Shift the timestamp, because real scrapes do not fall on whole seconds.
		// Samples from before the upgrade imitate an older release. It had no rating or first-event
		// metrics, no initiator label on chats, and no zero sample before the first click.
		if at, err := strconv.ParseInt(m[2], 10, 64); err != nil {
			line = m[0]
		} else if old := at < upgrade.Unix(); old && (m[1] == "feedback_ratings" || strings.HasPrefix(m[1], "exporter") || strings.Contains(line, `initiator="bot"`) || m[1] == "clicks" && strings.Contains(line, "} 0 ")) {
			continue
		} else if old {
			line = strings.Replace(line, `initiator="user",`, "", 1)
		}
		fmt.Fprintln(&page, line)
	}
	out, err := exec.Command(promtool, "tsdb", "create-blocks-from", "openmetrics", testutil.TempFile(t, "page.om", page.String()+"# EOF\n"), data).CombinedOutput()
	require.NoError(t, err, string(out))
	return data
}

// Backfill must refuse to write into a time range in which Prometheus already has samples of the
// same series. The two sets of samples would interleave, and Prometheus would treat every decrease
// as a counter reset. With --only-missing, backfill writes only up to the first existing sample.
// That must also work if the oldest events are no longer available.
func TestBackfillDoesNotOverlapExistingSamples(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	events, now := writeLastDay(t), time.Now()
	text := testutil.ReadText(t, events)
	lines := strings.SplitAfter(text, "\n")
	left := testutil.TempFile(t, "left.ndjson", strings.Join(lines[len(lines)/3:], ""))
	_, total, _ := runCommand(t, "", "replay", events)
	_, totalLeft, _ := runCommand(t, "", "replay", left)
	backfill := func(t *testing.T, code int, wantText, events string, flags ...string) {
		t.Helper()
		got, _, log := runCommand(t, "", append([]string{"backfill", "--events=" + events, "--label=job=bots", "--step=5m"}, flags...)...)
		require.Equal(t, code, got, log)
		require.Contains(t, log, wantText)
	}
	waitForValue := func(t *testing.T, p *prometheus, query string, want float64) {
		t.Helper()
		p.Until(fmt.Sprintf("%s is about %v", query, want), func() bool {
			got := p.queryAt(now.Add(10*time.Minute), query) // The last backfilled sample is slightly in the future.
			return len(got) == 1 && math.Abs(got[0]-want) < 0.02*want
		})
	}
	const messages, ratings = "sum(increase(bot_messages_total[2d]))", "sum(delta(bot_feedback_ratings[2d]))"

	t.Run("before an upgrade", func(t *testing.T) {
		data := scrapedDataDir(t, events, now.Add(-6*time.Hour))
		to := []string{"--to=blocks", "--output=" + data}
		backfill(t, 1, "already has different samples for these series, starting at ", events, to...)
		backfill(t, 1, `match --label; the exporter's series there have the labels {job="bots"}`, events, append(to, "--only-missing", "--label=instance=a")...)
		backfill(t, 0, "backfill is complete", left, append(to, "--only-missing")...)
		p := startPrometheus(t, data, "", "--storage.tsdb.block-reload-interval=1s")
		p.Ready()
		waitForValue(t, p, messages, metricValue(total, "bot_messages_total"))
		waitForValue(t, p, "count(min_over_time(bot_exporter_first_event_timestamp_seconds[2d]) == max_over_time(bot_exporter_first_event_timestamp_seconds[2d]))", 1)
		waitForValue(t, p, ratings, metricValue(totalLeft, "bot_feedback_ratings"))
		waitForValue(t, p, `sum(increase(bot_chats_started_total{initiator!="bot"}[2d]))`, metricValue(total, "bot_chats_started_total", `initiator="user"`))
		backfill(t, 0, "backfill is complete", events, append(to, "--only-missing")...)
		waitForValue(t, p, "sum(increase(bot_clicks_total[2d]))", metricValue(total, "bot_clicks_total"))
	})
	// In this case, Prometheus has the existing samples only in its write-ahead log, not yet in a
	// block.
	t.Run("scraped for two hours", func(t *testing.T) {
		data := t.TempDir()
		p := startPrometheus(t, data, "", "--web.enable-remote-write-receiver", "--storage.tsdb.block-reload-interval=1s")
		p.Ready()
		backfill(t, 0, "", events, "--to=remote-write", "--output="+p.URL(), "--from="+now.Add(-2*time.Hour).Format(time.RFC3339))
		to := []string{"--to=blocks", "--output=" + data}
		backfill(t, 0, "skipped the last 3 hours", left, append(to, "--only-missing")...)
		waitForValue(t, p, messages, metricValue(totalLeft, "bot_messages_total"))
		// Without an end, the command would write a further sample if the clock has passed a step in the meantime.
		until := now.Add(-3*time.Hour - 5*time.Minute).Truncate(5 * time.Minute)
		backfill(t, 0, "no samples to write", left, append(to, "--only-missing", "--until="+until.Format(time.RFC3339))...)
		backfill(t, 1, "already has different samples", events, to...)
	})
}

// A backfilled series must start with a zero sample, or increase() would miss its first events. The
// same applies to series whose label values come from events, such as topic or tool names.
func TestBackfillBeginsAtZero(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	flags := []string{"backfill", "--events=" + sample, "--step=10m"}
	_, text, _ := runCommand(t, "", flags...)
	text = strings.TrimSuffix(text, "\n# EOF\n")
	last, err := strconv.ParseInt(text[strings.LastIndexByte(text, ' ')+1:], 10, 64)
	require.NoError(t, err)
	_, total, _ := runCommand(t, "", "replay", sample)
	data := t.TempDir()
	p := startPrometheus(t, data, "", "--storage.tsdb.block-reload-interval=1s")
	p.Ready()
	code, _, log := runCommand(t, "", append(flags, "--to=blocks", "--output="+data)...)
	require.Equal(t, 0, code, log)
	for metric, query := range map[string]string{
		"bot_events_total":              "increase(bot_events_total[30d])",
		"bot_clicks_total":              "increase(bot_clicks_total[30d])",
		"bot_topic_chats_total":         "increase(bot_topic_chats_total[30d])",
		"bot_tool_duration_seconds_sum": "increase(bot_tool_duration_seconds_sum[30d])",
		"bot_response_seconds_count":    "histogram_count(increase(bot_response_seconds[30d]))",
	} {
		want := metricValue(total, metric)
		require.Positive(t, want, metric)
		p.Until(fmt.Sprintf("%s is %v", query, want), func() bool {
			grown := p.queryAt(time.Unix(last, 0), "sum("+query+")")
			return len(grown) == 1 && math.Abs(grown[0]-want) < 0.02*want
		})
	}
}

func TestBackfillDryRunCountsSamplesAndWritesNothing(t *testing.T) {
	testutil.Slow(t)
	flags := []string{"backfill", "--events=" + sample, "--step=10m"}
	_, text, _ := runCommand(t, "", flags...)
	samples := strings.Count(text, "\n") - strings.Count(text, "#")
	for to, output := range map[string]string{
		"openmetrics": "-", "blocks": filepath.Join(t.TempDir(), "none"), "remote-write": "http://127.0.0.1:1/",
	} {
		t.Run(to, func(t *testing.T) {
			code, out, _ := runCommand(t, "", append(flags, "--dry-run", "--to="+to, "--output="+output)...)
			require.Equal(t, 0, code)
			require.True(t, strings.HasPrefix(out, fmt.Sprintf("%d samples of ", samples)), out)
			if to == "openmetrics" {
				require.True(t, strings.HasSuffix(out, fmt.Sprintf(" %d bytes\n", len(text))), out)
			}
			require.NoFileExists(t, output)
		})
	}
}

// An interrupted remote write must resume at the last timestamp that the server accepted, and end
// with the same samples as an uninterrupted run. The --resume-file must be rejected if --label or
// --step has changed.
func TestBackfillResumesInterruptedRemoteWrite(t *testing.T) {
	testutil.Slow(t)
	type at struct {
		series string
		time   int64
	}
	var mu sync.Mutex
	samples, first, last, limit, native := map[at]float64{}, int64(math.MaxInt64), int64(0), int64(math.MaxInt64), 0
	server := httptest.NewServer(remote.SnappyDecodeMiddleware(slog.New(slog.DiscardHandler))(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		body, err := io.ReadAll(r.Body)
		var sent writev2.Request
		if err != nil || sent.Unmarshal(body) != nil || sent.Timeseries[0].Samples[0].Timestamp > limit {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		for _, s := range sent.Timeseries {
			series := ""
			for _, ref := range s.LabelsRefs {
				series += sent.Symbols[ref] + "|"
			}
			for _, v := range s.Samples {
				samples[at{series, v.Timestamp}] = v.Value
				first, last = min(first, v.Timestamp), max(last, v.Timestamp)
			}
			for _, h := range s.Histograms {
				samples[at{series, h.Timestamp}] = h.Sum
				native++
			}
		}
		w.Header().Set("X-Prometheus-Remote-Write-Samples-Written", "1")
	})))
	defer server.Close()
	mark := filepath.Join(t.TempDir(), "mark")
	flags := []string{"backfill", "--events=" + sample, "--to=remote-write", "--output=" + server.URL, "--resume-file=" + mark, "--step=30m"}
	code, _, text := runCommand(t, "", flags...)
	require.Equal(t, 0, code, text)
	require.NoError(t, os.Remove(mark))
	require.Positive(t, native, "native histograms must be sent")
	whole := samples
	samples, limit, last = map[at]float64{}, (first+last)/2, 0
	code, _, text = runCommand(t, "", flags...)
	require.Equal(t, 1, code, text)
	require.Less(t, len(samples), len(whole))
	first, limit = math.MaxInt64, math.MaxInt64
	reached := last
	code, _, text = runCommand(t, "", flags...)
	require.Equal(t, 0, code, text)
	require.Equal(t, reached, first, "the run must resume at the last written step")
	require.True(t, maps.Equal(whole, samples), "want %d samples, got %d", len(whole), len(samples))
	flags = flags[:len(flags)-1]
	for _, other := range []string{"--step=30m --label=job=other", "--step=1h"} {
		code, _, text = runCommand(t, "", append(flags, strings.Fields(other)...)...)
		require.Equal(t, 1, code)
		require.Contains(t, text, "was written by a backfill with different settings", other)
	}
}
