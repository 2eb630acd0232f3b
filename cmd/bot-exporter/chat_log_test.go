package main

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// chatLog has three chats, newest first. The last one is never answered and ends just before
// midnight.
const chatLog = `conversation_id,user_id,role,created_at,text
c3,ann,user,2026-03-03 23:58:00,Secret question
c2,bob,assistant,2026-03-03 10:00:00,Secret answer
c2,bob,user,2026-03-03 10:00:00,Secret question
c1,ann,assistant,2026-03-02 09:00:05,Secret answer
c1,ann,user,2026-03-02 09:00:00,Secret question
`

func TestEveryCommandReadsAChatLog(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("GOGC", "100") // Otherwise, the chats command would change the GC setting of the test process.
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := io.WriteString(w, chatLog)
	require.NoError(t, err)
	require.NoError(t, w.Close())
	require.NoError(t, os.WriteFile("shop.csv.gz", compressed.Bytes(), 0o600))
	for command, want := range testutil.SampleMap(4, map[string][]string{
		"replay": {`bot_chats_outcome_total{bot="shop",channel="web",outcome="abandoned"} 1`,
			`bot_chats_recontacted_total{bot="shop",channel="web",outcome="contained"} 1`},
		"replay --bot=bank --channel=whatsapp":          {`bot_chats_outcome_total{bot="bank",channel="whatsapp",outcome="contained"} 2`},
		"replay --from=2026-03-03 --format=openmetrics": {`bot_users_new_total{bot="shop",browser="unknown",channel="web",device="unknown"} 2`, "# EOF"},
		"replay --to=2026-03-02":                        {`bot_chats_started_total{bot="shop",channel="web",initiator="user"} 1`},
		"report --format=csv":                           {",Abandoned,ratio,0.333333"},
		"report --format=csv --from=2026-03-03":         {",Abandoned,ratio,0.5"},
		"report --format=csv --to=2026-03-02":           {",Abandoned,ratio,0.0,"},
		"chats":                                         {"shop,web,c3,2026-03-03T23:58:00Z,0.0,user,abandoned,0"},
		"why BotChatsAbandoned":                         {"33%"},
		"verdict --from=2026-03-03T09:30:00Z":           {"too few chats", "exit code 4"},
		"backfill --step=4m --to=2026-03-04":            {`bot_chats_outcome_total{bot="shop",channel="web",outcome="abandoned"} 1`},
		"check":                                         {"5 rows, 0 skipped"},
	}) {
		t.Run(command, func(t *testing.T) {
			got := transcript(t, command+" shop.csv.gz")
			for _, text := range want {
				require.Contains(t, got, text)
			}
			require.Equal(t, 1, strings.Count(got, "chat=conversation_id"), "the columns are printed once")
			require.NotContains(t, got, "Secret")
			require.Equal(t, got, transcript(t, command+" --events=shop.csv.gz"))
		})
	}
}

func TestWhyDoesNotReportAnUnknownKPIAsZero(t *testing.T) {
	file := testutil.TempFile(t, "shop.csv", chatLog)
	require.Contains(t, transcript(t, "why BotFallbackRateHigh "+file),
		"unknown, because no column was recognized for fallbacks. Add --column fallback=NAME if a column has this data\nexit code 1")
	require.Contains(t, transcript(t, "why BotHandoverRateHigh "+file), "unknown, because no column was recognized for handover requests")
	require.Contains(t, transcript(t, "why BotAnswersSlow "+file), "Overall, 0% of 2 bot responses")
}

func TestChatLogWithoutHumanAgentsHasNoMissedHandoverRate(t *testing.T) {
	got := transcript(t, "report --format=csv "+testutil.TempFile(t, "shop.csv", "chat,role,time,escalated\n"+
		"a,user,2026-03-02 09:00:00,true\na,bot,2026-03-02 09:00:05,true\nb,user,2026-03-02 10:00:00,false\nb,bot,2026-03-02 10:00:05,false\n"))
	require.Contains(t, got, "Handover,Handover rate of chats,ratio,0.5,")
	require.Contains(t, got, "Handover,Unanswered,ratio,,")
}

// Every chat ends well, but the export was taken while the last chats were in progress.
func TestChatsThatAnExportCutsOffAreNoIncident(t *testing.T) {
	first := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	cut := first.Add(73 * time.Hour)
	log := strings.Builder{}
	log.WriteString("chat,role,time,fallback\n")
	for chat := range 4 * 720 {
		start := first.AddDate(0, 0, chat/720).Add(time.Duration(chat%720) * 10 * time.Second)
		for i, seconds := range []time.Duration{0, 30, 100, 130, 200, 230} {
			if at := start.Add(seconds * time.Second); at.Before(cut) {
				fmt.Fprintf(&log, "%d,%s,%s,%t\n", chat, []string{"user", "bot"}[i%2], at.Format(time.DateTime), i%2 == 1 && i < 5 && chat%2 == 1)
			}
		}
	}
	file := testutil.TempFile(t, "shop.csv", log.String())
	require.NotContains(t, transcript(t, "verdict --from=2026-03-05T09:30:00Z "+file), "exit code 3")
	require.Contains(t, transcript(t, "why BotChatsAbandoned "+file), "Overall, 0% of")
}

func TestReportByDayHasNoBreakdowns(t *testing.T) {
	command := "report --format=csv " + testutil.TempFile(t, "shop.csv", chatLog)
	require.Contains(t, transcript(t, command), "Weekdays and hours")
	require.NotContains(t, transcript(t, command+" --by=day"), "Weekdays and hours")
}

func TestLastChatsOfAChatLogStayOpenUntilTheirTimeout(t *testing.T) {
	now := time.Now().Add(-time.Minute).UTC().Format(time.RFC3339)
	code, metrics, _ := runCommand(t, "chat,role,time\nc,user,"+now+"\n", "replay", "--channel=whatsapp", "-")
	require.Zero(t, code)
	require.Contains(t, metrics, `bot_chats_open{bot="bot",channel="whatsapp"} 1`)
}

func TestHTMLReportRepeatsTheWarningsAboutItsInput(t *testing.T) {
	events := `{"specversion":"1.0","id":"1","source":"/b","type":"bot.message.user","time":"2026-03-02T09:00:00Z",` +
		`"data":{"bot":"shop","channel":"web","chat":"c","user":"u"}}` + "\n{}\n"
	code, page, log := runCommand(t, events, "report", "--from=2026-03-02", "--to=2026-03-02", "--format=html", "-")
	require.Zero(t, code, log)
	require.Contains(t, log, "rejected events are missing")
	require.Contains(t, page, "ejected events are missing")
}

func TestVariableForOneCommandDoesNotStopAnother(t *testing.T) {
	t.Setenv("BOT_EXPORTER_FORMAT", "html")
	file := testutil.TempFile(t, "shop.csv", chatLog)
	for _, command := range []string{"replay", "check", "why BotChatsAbandoned", "backfill --step=4m --dry-run"} {
		require.NotContains(t, transcript(t, command+" "+file), "exit code", command)
	}
}

func TestBackfillAcceptsAFormatOrATimeAfterTo(t *testing.T) {
	command := "backfill --step=4m --log.level=error " + testutil.TempFile(t, "shop.csv", chatLog)
	firstDay := transcript(t, command+" --to=openmetrics --until=2026-03-02")
	require.Contains(t, firstDay, "# EOF")
	require.Equal(t, firstDay, transcript(t, command+" --format=openmetrics --to=2026-03-02"))
	require.Less(t, len(firstDay), len(transcript(t, command+" --to=OpenMetrics")))
	require.Contains(t, transcript(t, command+" --to=blocks --format=openmetrics"), "select different formats")
}

// writeLargeChatLog writes chats of eight messages in no particular order. Each user has four chats
// on average, and all logs cover the same 90 days.
func writeLargeChatLog(b *testing.B, rows int) string {
	b.Helper()
	path := filepath.Join(b.TempDir(), "shop.csv")
	file, err := os.Create(path)
	require.NoError(b, err)
	w := bufio.NewWriter(file)
	fmt.Fprintln(w, "conversation_id,user_id,role,created_at,text")
	first := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	for i := range rows {
		hash := uint64(i/8+1) * 0x9e3779b97f4a7c15
		at := first.Add(time.Duration(hash>>20%(90*86400)+uint64(i%8)*15) * time.Second)
		fmt.Fprintf(w, "chat-%016x,user-%012d,%s,%s,\"Where is my parcel, please?\"\n", hash, hash>>8%uint64(rows/32),
			[]string{"user", "assistant"}[i%2], at.Format(time.DateTime))
	}
	require.NoError(b, w.Flush())
	require.NoError(b, file.Close())
	return path
}

// BenchmarkLargeChatLog creates a report from one million rows and from ten million rows. It reports
// the peak memory of each run, and the ratio of their CPU times.
func BenchmarkLargeChatLog(b *testing.B) {
	small, large := writeLargeChatLog(b, 1e6), writeLargeChatLog(b, 1e7)
	report := func(file string) (seconds, megabytes float64) {
		cmd := proctest.Self(asProgram+"=1", "report", "--format=html", file)
		require.Contains(b, proctest.Run(b, cmd), "Containment rate")
		megabytes = float64(cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) / 1e6
		if runtime.GOOS != "darwin" { // other systems report kibibytes instead of bytes
			megabytes *= 1024
		}
		return (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds(), megabytes
	}
	for b.Loop() {
		smallTime, smallMemory := report(small)
		largeTime, largeMemory := report(large)
		b.ReportMetric(smallTime, "cpu-s/1M")
		b.ReportMetric(largeTime/smallTime, "cpu-ratio")
		b.ReportMetric(smallMemory, "MB/1M")
		b.ReportMetric(largeMemory, "MB/10M")
		require.Less(b, smallMemory, 100.0)
		require.Less(b, largeMemory, 1000.0)
	}
}
