package main

import (
	"html"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// The demo must show a nonzero metric for every KPI module, keep publishing live traffic, and
// remove its temporary files when it stops.
func TestDemoFillsEveryModuleAndCleansUp(t *testing.T) {
	testutil.Slow(t)
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)
	d := waitForListener(t, startProgram(t, "demo", "--web.listen-address=127.0.0.1:0", "--nats.embedded.address=127.0.0.1:0", "--receive.listen-address=127.0.0.1:0", "--chats-per-hour=300", "--log.level=info",
		"--time.zone=Asia/Tokyo", "--config.file="+testutil.TempFile(t, "c.yml", "limits: {series: 12345}")))
	d.waitForLongCatchUp()
	for _, m := range collectors.Catalog() {
		d.Until(m.Name+" has a nonzero metric", func() bool {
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
	require.Contains(t, page, ">shop<")
	require.Contains(t, page, ">bank<")
	_, page = d.Get("/report")
	for _, title := range []string{"Users", "Messages", "Chats", "Handover", "Engagement", "Feedback", "User satisfaction", "Traffic",
		"Clicks", "Agents and workflows", "Custom events"} {
		require.Contains(t, page, ">"+title+"</h2>")
	}
	require.Regexp(t, `(?s)Worst segment.{1,200}business`, page)
	require.EqualValues(t, 12345, d.value("bot_exporter_series_limit"))
	require.EqualValues(t, 1, d.value("bot_exporter_time_zone_info", `"Asia/Tokyo"`))
	d.Find(regexp.MustCompile(`(Press Ctrl-C)`))
	out := d.Out.String()
	require.Contains(t, out, d.Address+"/metrics", "the demo must print its URL")
	require.Contains(t, out, "nats://127.0.0.1:")

	caughtUp := d.value("bot_exporter_applied_sequence")
	d.Until("live traffic arrives", func() bool { return d.value("bot_exporter_applied_sequence") > caughtUp })
	require.Equal(t, 0, d.Stop(os.Interrupt))
	left, err := filepath.Glob(filepath.Join(tmp, "*"))
	require.NoError(t, err)
	require.Empty(t, left)
}

// waitForLongCatchUp waits until the process is ready, for as long as it makes progress. Under the race detector, counting the
// demo's history takes most of proctest.Timeout.
func (d *serverProcess) waitForLongCatchUp() {
	d.t.Helper()
	for isReady, applied := false, 0.0; !isReady; {
		before := applied
		d.Until("the exporter is ready or has applied more messages", func() bool {
			_, text := d.Get("/metrics")
			isReady = metricValue(text, "bot_exporter_ready") == 1
			applied = metricValue(text, "bot_exporter_applied_sequence")
			return isReady || applied > before+10_000
		})
	}
}

// The printed commands must work in another directory, without the program in the PATH, and with
// the demo's own port, time zone and configuration file. Nothing may cause a warning. The zone has no
// daylight saving time, so that the simulated chats are the same on every day that the test runs.
func TestDemoPrintsCommandsThatFindTheBadRelease(t *testing.T) {
	testutil.Slow(t)
	t.Setenv("TMPDIR", t.TempDir())
	p := startProgram(t, "demo", "--web.listen-address=127.0.0.1:0", "--nats.embedded.address=127.0.0.1:0",
		"--receive.listen-address=127.0.0.1:0", "--time.zone=America/Phoenix",
		"--config.file="+testutil.TempFile(t, "my settings.yml", "events: {type_prefix: com.acme.}"))
	d := &proctest.Server{Process: p, Address: p.Find(regexp.MustCompile(`Open the report: http://(\S+)/report\?token=\w+\n`))}
	require.True(t, strings.HasPrefix(p.Out.String(), "Open the report"), "the report's address must come first")
	const cause = `<strong>Likely cause: [^<]*(?i:account)`
	_, page := d.Get("/")
	require.Regexp(t, cause, page, "the cause must be known as soon as the demo is ready")
	require.Equal(t, d.Address, p.Find(regexp.MustCompile(`make prometheus SCRAPE_TARGET=(\S+)\n`)))
	paste := func(command string, wantCode int) string {
		shell := exec.Command("sh", "-c", p.Find(regexp.MustCompile(`(?m)^  (.* `+command+` .*)\n`)))
		shell.Dir, shell.Env = t.TempDir(), append(os.Environ(), asProgram+"=1")
		pasted := proctest.Start(t, shell)
		require.Equal(t, wantCode, pasted.ExitCode(), pasted)
		require.Empty(t, pasted.Err.String())
		return pasted.Out.String()
	}
	require.Regexp(t, `(?s)Likely cause: tool "orders".*The bot shop had a release at \S+ 20:00 MST`, paste("why", 0))
	require.Regexp(t, `Containment rate .* worse\n`, paste("verdict", 3))
	require.Regexp(t, `Likely cause: [^\n]*(?i:account)`, paste("why BotToolErrorsHigh", 0))

	require.Contains(t, page, "Tool error rate of accounts is up")
	link := regexp.MustCompile(`<h3><a href="(report\?bot=bank&amp;from=[^"]+)">`).FindStringSubmatch(page)
	require.NotNil(t, link, "each affected bot must link to its report")
	_, report := d.Get("/" + html.UnescapeString(link[1]))
	require.Contains(t, report, ">tool accounts<", "the linked report must show the problem")
	require.Regexp(t, cause, report)
	require.Contains(t, page, ">shop<")
	incidents := regexp.MustCompile(`(?s)<section id="incidents">.*?</section>`)
	require.NotContains(t, incidents.ReplaceAllString(page, ""), `class="bad"`)
	require.Equal(t, 0, p.Stop(os.Interrupt))
	require.Empty(t, p.Err.String())
}

func TestDemoCanBeInterruptedDuringStartup(t *testing.T) {
	tmp := t.TempDir()
	t.Setenv("TMPDIR", tmp)
	p := startProgram(t, "demo", "--web.listen-address=127.0.0.1:0", "--nats.embedded.address=127.0.0.1:0", "--receive.listen-address=127.0.0.1:0")
	p.Until("the demo has created its directory", func() bool { left, _ := filepath.Glob(filepath.Join(tmp, "*")); return len(left) > 0 })
	require.Equal(t, 0, p.Stop(os.Interrupt))
	left, err := filepath.Glob(filepath.Join(tmp, "*"))
	require.NoError(t, err)
	require.Empty(t, left)
}

func TestDemoFallsBackToAFreePort(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	first := waitForListener(t, startProgram(t, "demo", "--web.listen-address=127.0.0.1:0", "--nats.embedded.address=127.0.0.1:0", "--receive.listen-address=127.0.0.1:0", "--chats-per-hour=0.01", "--log.level=info"))
	second := waitForListener(t, startProgram(t, "demo", "--web.listen-address="+first.Address, "--nats.embedded.address=127.0.0.1:0", "--receive.listen-address=127.0.0.1:0", "--chats-per-hour=0.01", "--log.level=info"))
	require.NotEqual(t, first.Address, second.Address)
	require.Equal(t, 0, second.Stop(syscall.SIGTERM))
	require.Equal(t, 0, first.Stop(syscall.SIGTERM))
}
