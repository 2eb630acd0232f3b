package main

import (
	"fmt"
	"html"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The commands are split by a real shell. They run while the exporter has no checkpoint yet, and in
// another directory than the exporter.
func TestSuggestedCommandsCountLikeTheExporter(t *testing.T) {
	testutil.Slow(t)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile("it's my.yml", []byte("events: {include_test: true}"), 0o600))
	d := startServe(t, "--nats.embedded", "--nats.embedded.address=127.0.0.1:0", "--storage.path=data", "--checkpoint.interval=1h",
		"--receive", "--receive.listen-address=127.0.0.1:0", "--time.zone=Asia/Tokyo", "--config.file=it's my.yml", "--partition=0/1")
	receiver := "http://" + d.Find(receiverAddress) + "/"
	post := func(url string, id int) (int, string) {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader(fmt.Sprintf(
			`{"specversion":"1.0","id":"%d","source":"/b","type":"bot.message.user",`+
				`"data":{"bot":"shop","channel":"web","chat":"c-%[1]d","user":"u-%[1]d","env":"test"}}`, id)))
		require.NoError(t, err)
		return proctest.Do(http.DefaultClient, request)
	}
	_, hint := post(d.URL()+"/", 0)
	require.Contains(t, hint, "send them to the receiver at "+receiver+";")
	for id := range 4 {
		status, text := post(receiver, id)
		require.Equal(t, http.StatusAccepted, status, text)
	}
	var page string
	d.Until("the page shows four chats", func() bool {
		_, page = d.Get("/")
		return strings.Contains(page, `"Chats">4<`)
	})
	d.NextSecond() // A report ends at a whole second.

	dir := t.TempDir()
	t.Chdir(dir)
	run := func(name string, more ...string) string {
		command := regexp.MustCompile(`<pre><code>/\S+ (` + name + ` .*?)</code>`).FindStringSubmatch(page)
		require.NotNil(t, command, page)
		require.Contains(t, command[1], "--nats.url=")
		args := lines(proctest.Run(t, exec.Command("sh", "-c", `printf '%s\n' `+html.UnescapeString(command[1]))))
		code, out, text := runProgram(t, "", append(args, more...)...)
		require.Zero(t, code, text)
		return out
	}
	require.NotContains(t, run("check"), "ignored")
	run("report", "--format=csv", "--by=bot,channel")
	report := testutil.ReadText(t, filepath.Join(dir, "report.html"))
	_, current := d.Get("/kpis.csv")
	rows := regexp.MustCompile(`(?m)^(Chats,Chats|Traffic,Messages by [^,]*),count,shop,web,[1-4]`)
	require.GreaterOrEqual(t, len(rows.FindAllString(current, -1)), 3, "chats, a weekday and an hour")
	require.Equal(t, rows.FindAllString(current, -1), rows.FindAllString(report, -1))
}
