package main

import (
	"strings"
	"testing"
	"time"

	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

func TestCalculatedTablesHandleMissingSeriesAndResets(t *testing.T) {
	topics := []string{
		`bot_topic_chats_total{topic="fine",outcome="resolved"} _ 0 50 50`,
		`bot_topic_chats_total{topic="reset",outcome="escalated"} _ 0 20 10`,
		`bot_topic_chats_total{topic="reset",outcome="abandoned"} _ 0 10 10`,
		`bot_topic_chats_total{topic="reset",outcome="transferred"} _ 0 10 10`,
		`bot_topic_chats_total{topic="reset",outcome="unengaged"} _ 0 5 5`,
		`bot_topic_chats_total{topic="silent",outcome="unengaged"} _ 0 8 8`,
		`bot_topic_chats_total{topic="idle",outcome="escalated"} _ 3 3 3`,
	}
	const ranking = "Topics, worst first"
	for name, c := range map[string]struct {
		uid, title string
		series     []string
		selected   map[string]string
		want       []string
	}{
		"all topics": {
			uid: "bot-topics", title: ranking, series: topics,
			want: []string{"reset | – | 55 | incomplete | 75.0 % | 25.0 % | 24.7 pp", "fine | – | 50 | incomplete | 0.0 % | 0.0 % | -24.7 pp"},
		},
		"one topic is compared with all": {
			uid: "bot-topics", title: ranking, series: topics, selected: map[string]string{"topic": "fine"},
			want: []string{"fine | – | 50 | incomplete | 0.0 % | 0.0 % | -24.7 pp"},
		},
		"no lost chats": {
			uid: "bot-topics", title: ranking, series: topics[:1], want: []string{"fine | – | 50 | incomplete | 0.0 % | 0.0 % | 0.0 pp"},
		},
		"no contained chats": {
			uid: "bot-topics", title: ranking, series: topics[1:2], want: []string{"reset | – | 30 | incomplete | 100.0 % | 0.0 % | 0.0 pp"},
		},
		"tools": {
			uid: "bot-llm", title: "Tools",
			series: []string{
				`bot_tool_calls_total{tool="broken",error="503"} _ 0 4 4`,
				`bot_tool_calls_total{tool="reset"} _ 0 20 10`,
				`bot_tool_calls_total{tool="reset",error="503"} _ 0 8 2`,
				`bot_tool_calls_total{tool="fine"} _ 0 9 9`,
				`bot_tool_calls_total{tool="idle"} _ 3 3 3`,
			},
			want: []string{"broken | 4 | 100.0 %", "reset | 40 | 25.0 %", "fine | 9 | 0.0 %", "idle | 0 | –"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			var past promtest.History
			for _, series := range c.series {
				past.Load(t, window/3, series)
			}
			board, table := dashboardPanel(t, c.uid, c.title)
			r := grafanatest.Renderer{T: t, Board: board, Query: func(expr string) prom.Vector {
				return past.At(t, grafanatest.SelectValues(view, expr, c.selected), time.Unix(0, 0).Add(window))
			}}
			lines := strings.Split(strings.TrimSpace(r.RenderTable(table)), "\n\t")
			assert.Equal(t, c.want, lines[1:])
		})
	}
}
