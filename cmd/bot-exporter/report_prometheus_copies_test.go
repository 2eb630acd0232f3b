package main

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promserver"
)

func prometheusWith(t *testing.T, page string) (flag string) {
	t.Helper()
	return "--prometheus.url=" + promserver.StartWithSamples(t, page).URL()
}

// The package inputflags tests the other ways in which targets can share a stream.
func TestReportCountsAPrometheusPairOnceAndSaysSo(t *testing.T) {
	proctest.Tool(t, "PROMETHEUS")
	var page strings.Builder
	for _, labels := range []string{`replica="0"`, `replica="1"`} {
		promserver.NewTarget(labels, 5, -1, 73).WriteExporter(&page)
	}
	server := prometheusWith(t, page.String())
	const merged = `the same stream: {replica="0"}, {replica="1"}`

	text, rows := runReport(t, "User messages", server, "--from=2026-03-10", "--to=2026-03-12", "--by=day")
	assert.Contains(t, strings.Join(strings.Fields(text), " "), merged)
	require.Len(t, rows, 3, text)
	for _, row := range rows {
		messages, err := strconv.ParseFloat(strings.Fields(row)[1], 64)
		require.NoError(t, err)
		assert.InDelta(t, 120, messages, 1)
	}

	code, _, notes := runProgram(t, "", "report", server, "--from=2026-03-11", "--to=2026-03-11", "--format=json")
	require.Zero(t, code, notes)
	assert.Contains(t, notes, merged)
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
		promserver.NewTarget(labels, i+1, -1, 25).WriteExporter(&page)
	}
	promserver.NewTarget(`job="k",pod="c"`, 0, -1, 25).Write(&page, collectors.LLMMonthCost.Name+`{bot="foreign3",`, promserver.Constantly(1))
	for _, labels := range []string{
		`bot="own",job="j",namespace="prod"`, `bot="oldrules",job="j"`, `bot="budget"`,
		`bot="foreign1",job="j",namespace="test"`, `bot="foreign2",job="k"`, `bot="foreign3"`, `bot="foreign4",namespace="test"`,
	} {
		promserver.NewTarget(labels, 0, 3, 4).Write(&page, `ALERTS{alertname="BotSilent",alertstate="firing",module="chats",`, promserver.Constantly(1))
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
