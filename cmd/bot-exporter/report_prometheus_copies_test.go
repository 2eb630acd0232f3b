package main

import (
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// scrapedTarget describes a target whose stream has 5 user messages an hour and 7 unique users.
type scrapedTarget struct {
	labels      string
	firstEvent  int
	from, until time.Duration // hours since 10 March 2026
}

func (s scrapedTarget) write(page *strings.Builder, series string, value func(hours float64) float64) {
	start := time.Date(2026, 3, 10, 0, 0, 0, 0, time.UTC)
	for at := s.from * time.Hour; at <= s.until*time.Hour; at += 2 * time.Minute {
		fmt.Fprintf(page, "%s%s} %v %d\n", series, s.labels, value(at.Hours()), start.Add(at).Unix())
	}
}

func (s scrapedTarget) writeExporter(page *strings.Builder) {
	s.write(page, "bot_exporter_ready{", constantly(1))
	s.write(page, "bot_exporter_first_event_timestamp_seconds{", constantly(s.firstEvent))
	s.write(page, `bot_users_active{bot="shop",channel="web",window="1d",`, constantly(7))
	s.write(page, `bot_messages_total{bot="shop",channel="web",sender="user",`, func(hours float64) float64 { return 1000 + 5*hours })
}

func constantly(v int) func(float64) float64 { return func(float64) float64 { return float64(v) } }

func prometheusWith(t *testing.T, page string) (flag string) {
	t.Helper()
	data := t.TempDir()
	proctest.Run(t, exec.Command(proctest.Tool(t, "PROMTOOL"), "tsdb", "create-blocks-from", "openmetrics", "--quiet",
		"--max-block-duration=5000h", testutil.TempFile(t, "page.om", page+"# EOF\n"), data))
	p := startPrometheus(t, data, "{}", "--storage.tsdb.retention.time=100y")
	p.Ready()
	return "--prometheus.url=" + p.URL()
}

func TestReportCountsEachStreamOnceAtAnyTime(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	always := func(labels string, firstEvent int) scrapedTarget { return scrapedTarget{labels, firstEvent, -1, 73} }
	cases := map[string]struct {
		streams float64
		merged  string
		targets []scrapedTarget
	}{
		"Prometheus pair":     {1, `{replica="0"}, {replica="1"}`, []scrapedTarget{always(`replica="0"`, 5), always(`replica="1"`, 5)}},
		"younger replica":     {1, `{pod="a"}, {pod="b"}`, []scrapedTarget{always(`pod="a"`, 5), {`pod="b"`, 6, 30, 73}}},
		"removed replica":     {1, `{pod="a"}, {pod="b"}`, []scrapedTarget{always(`pod="a"`, 5), {`pod="b"`, 5, -1, 30}}},
		"new address":         {1, "", []scrapedTarget{{`instance="a"`, 5, -1, 46}, {`instance="b"`, 5, 46, 73}}},
		"new node":            {1, `{node="a"}, {node="b"}`, []scrapedTarget{{`node="a"`, 5, -1, 46}, {`node="b"`, 5, 46, 73}}},
		"overlapping jobs":    {1, `{job="new"}, {job="old"}`, []scrapedTarget{{`job="old"`, 5, -1, 40}, {`job="new"`, 5, 30, 73}}},
		"other streams":       {2, "", []scrapedTarget{always(`job="a"`, 5), always(`job="b"`, 6)}},
		"unknown first event": {2, "", []scrapedTarget{always(`job="a"`, 0), always(`job="b"`, 0)}},
		"partitions":          {2, "", []scrapedTarget{always(`partition="0"`, 5), always(`partition="1"`, 5)}},
		"copies beside another stream": {2, `{node="$1"}, {node="a.c"}`, []scrapedTarget{
			always(`node="$1"`, 5), always(`node="a.c"`, 5), always(`node="abc"`, 6),
		}},
		"rolling restart": {1, `{pod="a"}, {pod="b"}, {pod="c"}, {pod="d"}`, []scrapedTarget{
			{`pod="a"`, 5, -1, 30}, {`pod="b"`, 5, -1, 31}, {`pod="c"`, 5, 30, 73}, {`pod="d"`, 5, 31, 73},
		}},
		"alternating outages": {1, `{replica="0"}, {replica="1"}`, []scrapedTarget{
			{`replica="0"`, 5, -1, 20}, {`replica="0"`, 5, 30, 73}, {`replica="1"`, 5, -1, 40}, {`replica="1"`, 5, 50, 73},
		}},
	}
	var page strings.Builder
	for name, c := range cases {
		for _, target := range c.targets {
			target.labels += fmt.Sprintf(",case=%q", name)
			target.writeExporter(&page)
		}
	}
	server := prometheusWith(t, page.String())
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			selector := fmt.Sprintf("--prometheus.selector=case=%q", name)
			values := func(kpi, flags string, column int) (list []float64) {
				text, rows := runReport(t, kpi, append(strings.Fields(flags), server, selector)...)
				if c.merged == "" {
					assert.NotContains(t, text, "merged")
				} else {
					assert.Contains(t, strings.Join(strings.Fields(text), " "), "the same stream: "+c.merged)
				}
				for _, row := range rows {
					v, err := strconv.ParseFloat(strings.Fields(row)[column], 64)
					require.NoError(t, err)
					list = append(list, v/c.streams)
				}
				require.NotEmpty(t, list, text)
				return list
			}
			assert.InDelta(t, 360, values("User messages", "--from=2026-03-10 --to=2026-03-12", 0)[0], 1)
			assert.InDeltaSlice(t, []float64{120, 120, 120}, values("User messages", "--from=2026-03-10 --to=2026-03-12 --by=day", 1), 1)
			assert.InDelta(t, 7, values("Unique users (last 1d)", "--from=2026-03-11 --to=2026-03-11", 0)[0], 0)
		})
	}
	code, _, notes := runProgram(t, "", "report", server, `--prometheus.selector=case="Prometheus pair"`, "--from=2026-03-11", "--to=2026-03-11", "--format=json")
	require.Zero(t, code, notes)
	assert.Contains(t, notes, `{replica="0"}, {replica="1"}`)
}

func TestReportCountsReplicasOnceInTheirFirstMinute(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	var page strings.Builder
	noon := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC).Unix()
	for _, pod := range []string{"a", "b"} {
		for second := int64(5); second <= 35; second += 5 {
			fmt.Fprintf(&page, "bot_exporter_ready{pod=%q} 1 %d\n", pod, noon+second)
			fmt.Fprintf(&page, "bot_exporter_first_event_timestamp_seconds{pod=%q} 5 %d\n", pod, noon+second)
			fmt.Fprintf(&page, `bot_users_active{bot="shop",channel="web",window="1d",pod=%q} 7 %d`+"\n", pod, noon+second)
			fmt.Fprintf(&page, `bot_messages_total{bot="shop",channel="web",sender="user",pod=%q} %d %d`+"\n", pod, min(second/10*20, 40), noon+second)
		}
	}
	server := prometheusWith(t, page.String())
	text, rows := runReport(t, "User messages", server, "--from=2026-03-10T12:00:00Z", "--to=2026-03-10T12:00:40Z")
	require.NotEmpty(t, rows, text)
	messages, err := strconv.ParseFloat(strings.Fields(rows[0])[0], 64)
	require.NoError(t, err)
	assert.InDelta(t, 40, messages, 15, "Prometheus extrapolates the 40 messages of each replica")
}

func TestReportSelectorKeepsOnlyTheAlertsOfItsInstallation(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	var page strings.Builder
	for i, labels := range []string{`job="j",namespace="prod",pod="a",env="live"`, `job="j",namespace="test",pod="b"`, `job="k",pod="c"`} {
		scrapedTarget{labels, i + 1, -1, 25}.writeExporter(&page)
	}
	scrapedTarget{`job="k",pod="c"`, 0, -1, 25}.write(&page, collectors.LLMMonthCost.Name+`{bot="foreign3",`, constantly(1))
	for _, labels := range []string{
		`bot="own",job="j",namespace="prod"`, `bot="oldrules",job="j"`, `bot="budget"`,
		`bot="foreign1",job="j",namespace="test"`, `bot="foreign2",job="k"`, `bot="foreign3"`, `bot="foreign4",namespace="test"`,
	} {
		scrapedTarget{labels, 0, 3, 4}.write(&page, `ALERTS{alertname="BotSilent",alertstate="firing",module="chats",`, constantly(1))
	}
	server := prometheusWith(t, page.String())
	for _, selector := range []string{`namespace="prod"`, `pod="a"`, `job="j",env=~"li.+"`, `env!=""`, `pod!~"b|c"`} {
		text, _ := runReport(t, "", server, "--from=2026-03-10", "--to=2026-03-10", "--prometheus.selector="+selector)
		for _, bot := range []string{"own", "oldrules", "budget"} {
			assert.Contains(t, text, bot+": Not Responding", selector)
		}
		assert.NotContains(t, text, "foreign", selector)
	}
}
