package main

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// A calculated cell without a value is NaN, with which Grafana cannot sort a table.
func TestEveryRowOfAWorstFirstTableHasARank(t *testing.T) {
	for _, c := range []struct {
		label, title, rank string
		rows               int
	}{{"segment", segmentTable, "Not contained (adj.)", 6}, {"topic", "Topics, worst first", "Containment lost", 3}} {
		t.Run(c.label, func(t *testing.T) {
			var past promtest.History
			chats := func(name, outcome string, n int) {
				past.Load(t, window/2, fmt.Sprintf("bot_%s_chats_total{%[1]s=%q,outcome=%q} _ 0 %d", c.label, name, outcome, n))
			}
			chats("fine", "contained", 90)
			chats("idle", "contained", 0)
			chats("silent", "unengaged", 8)
			chats("tiny", "abandoned", 1)
			chats("worst", "escalated", 50)
			past.Load(t, window/2, `bot_segment_cost_total{segment="only costs",currency="USD"} _ 0 3`)

			board, table := dashboardPanel(t, "bot-"+c.label+"s", c.title)
			s := newRenderer(t, board, past, time.Unix(0, 0).Add(window))
			rows := s.TableOf(table, s.Query).Rows
			assert.Len(t, rows, c.rows)
			assert.Equal(t, "worst", rows[0][c.label])
			for _, row := range rows {
				assert.NotNil(t, row[c.rank], row[c.label])
			}
		})
	}
}

func TestOnlyTopicsWithEngagedChatsAreRanked(t *testing.T) {
	var past promtest.History
	for _, series := range []string{
		`{topic="mixed",outcome="contained"} _ 0 5`, `{topic="mixed",outcome="unengaged"} _ 0 5`,
		`{topic="silent",outcome="contained"} _ 0 0`, `{topic="silent",outcome="unengaged"} _ 0 8`,
		`{topic="banner",outcome="unengaged"} _ 0 20`, `{topic="idle",outcome="unengaged"} _ 0 0`,
	} {
		past.Load(t, window/2, "bot_topic_chats_total"+series)
	}
	board, table := dashboardPanel(t, "bot-topics", "Topics, worst first")
	s := newRenderer(t, board, past, time.Unix(0, 0).Add(window))
	var topics []any
	for _, row := range s.TableOf(table, s.Query).Rows {
		topics = append(topics, row["Topic"])
	}
	assert.Equal(t, []any{"mixed"}, topics)
}
