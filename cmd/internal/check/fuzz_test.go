package check

import (
	"bytes"
	"context"
	"io"
	"os"
	"strings"
	"testing"

	"github.com/alecthomas/kingpin/v2"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/cmd/internal/check/emptypanels"
	"github.com/bot-exporter/bot-exporter/cmd/internal/check/explain"
	"github.com/bot-exporter/bot-exporter/cmd/internal/cli"
	"github.com/bot-exporter/bot-exporter/cmd/internal/inputflags"
	"github.com/bot-exporter/bot-exporter/collectors/event/lint"
	"github.com/bot-exporter/bot-exporter/exporter/config"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/watchdog"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// checkText runs the checker on the content of a file, with all analyses enabled.
func checkText(text string) (*checker, error) {
	cfg := config.Defaults()
	c := &checker{Linter: lint.New(cfg.Events), out: io.Discard, kpis: cfg.KPIs, explainer: explain.New(cfg.KPIs), explainEach: true, seen: emptypanels.New(), patternCounts: map[string]int{}}
	app := kingpin.New("", "")
	flags := cli.AddAnalysisFlags(app.Command("check", ""), cli.AnalysisCommand{})
	kingpin.MustParse(app.Parse([]string{"check", "-"}))
	file, err := inputflags.NewFile(flags, &cli.SettingFlags{}, cfg, console.Stdio{In: strings.NewReader(text)}, nil)
	if err == nil {
		err = c.checkFile(context.Background(), file, io.Discard)
	}
	c.printSummary()
	return c, err
}

// FuzzCheck verifies that check neither panics nor hangs on any file of events or spans.
func FuzzCheck(f *testing.F) {
	events, err := os.ReadFile("../../bot-exporter/testdata/sample.ndjson")
	require.NoError(f, err)
	f.Add(string(events[:bytes.LastIndexByte(events[:8<<10], '\n')]))
	f.Add(`[{"resourceSpans":[{"scopeSpans":[{"spans":[{"traceId":"0AF7651916CD43DD8448EB211C80319C","spanId":"0000000000000001","attributes":[` +
		`{"key":"gen_ai.operation.name","value":{"stringValue":"chat"}}]}]}]}]}]`)
	f.Add("chat_id,timestamp,role,text\n1,2026-03-09T10:00:00Z,user,hi\n1,2026-03-09T10:00:02Z,bot,hello\n")
	f.Add("\x00\x00\x00\x02\x0a\x00")
	f.Fuzz(func(t *testing.T, text string) {
		defer watchdog.Watch(text)()
		c, _ := checkText(text)
		require.LessOrEqual(t, c.rejected, c.events)
	})
}

func TestCheckDoesNotHangOnLongInvalidFiles(t *testing.T) {
	testutil.Slow(t)
	const event = `{"specversion":"1.0","id":"1","source":"/b","type":"bot.custom","data":{"bot":"shop",`
	for _, text := range watchdog.Long(1<<19,
		[3]string{event, `"chanel":1,`, `"a":1}}`}, [3]string{event, `"a":1,`, ``}, [3]string{"", event + "\n", ""}, [3]string{"", event + "}}", ""}, [3]string{event + `"`, "a", `":1}}`},
		[3]string{`{"resourceSpans":`, `[{"scopeSpans":`, ``}, [3]string{`{"resourceSpans":[`, `{},`, `{}]}`}, [3]string{"", `{"resourceSpans":[]}`, ""},
	) {
		done := watchdog.Watch(text)
		_, _ = checkText(text)
		done()
	}
}
