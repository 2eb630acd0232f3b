package main

import (
	"fmt"
	"testing"
	"time"

	prom "github.com/prometheus/prometheus/promql"
	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/dashboards"
	"github.com/bot-exporter/bot-exporter/dashboards/grafanatest"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/promtest"
)

// A bot has a large healthy topic, a topic that always needs many handovers, and a small topic that breaks in the last hour of
// eight days. The series have a sample every 20 minutes.
func TestBrokenTopicIsFirstDuringItsAlert(t *testing.T) {
	const (
		steps, brokenSteps = 8 * 72, 3
		incident           = `bot_incident_start_timestamp_seconds{kpi="handover"}`
		thresholdAlert     = `ALERTS{alertname="BotHandoverRateHigh",alertstate="firing",module="handover"}`
	)
	type counts struct{ contained, escalated, abandoned, handovers int } // in each step
	small := counts{contained: 5, escalated: 1, handovers: 1}
	brokenFirst, calm := []any{"small", "difficult", "large"}, []any{"difficult", "small", "large"}
	for name, c := range map[string]struct {
		before, broken counts
		signal         string
		length         time.Duration
		want           []any
	}{
		"escalated chats are still open": {small, counts{escalated: 1, handovers: 6}, incident, 4 * time.Hour, brokenFirst},
		"the bot sends chat.ended":       {small, counts{escalated: 6, handovers: 6}, incident, 4 * time.Hour, brokenFirst},
		"users give up":                  {small, counts{abandoned: 5, escalated: 1, handovers: 1}, incident, 4 * time.Hour, brokenFirst},
		"a new topic has no closed chat": {counts{}, counts{handovers: 6}, incident, 4 * time.Hour, brokenFirst},
		"a threshold alert opens a day":  {small, counts{escalated: 1, handovers: 6}, thresholdAlert, oneDay, brokenFirst},
		"the incident has another cause": {small, small, incident, 4 * time.Hour, calm},
		"there is no incident":           {small, counts{escalated: 1, handovers: 6}, "", 4 * time.Hour, calm},
		"a week is selected":             {small, counts{escalated: 1, handovers: 60}, incident, week, calm},
	} {
		t.Run(name, func(t *testing.T) {
			var past promtest.History
			grow := func(series string, before, after int) {
				const healthy = steps - brokenSteps
				past.Load(t, 20*time.Minute, fmt.Sprintf("%s 0+%dx%d %d+%dx%d", series, before, healthy-1, before*healthy, after, brokenSteps))
			}
			topic := func(name string, before, after counts) {
				chats := `bot_topic_chats_total{bot="shop",topic="` + name + `",outcome=`
				grow(chats+`"contained"}`, before.contained, after.contained)
				grow(chats+`"escalated"}`, before.escalated, after.escalated)
				grow(chats+`"abandoned"}`, before.abandoned, after.abandoned)
				grow(`bot_topic_handovers_total{bot="shop",topic="`+name+`"}`, before.handovers, after.handovers)
			}
			topic("large", counts{300, 30, 5, 30}, counts{300, 30, 5, 36}) // chance adds more handovers than the small topic does
			topic("difficult", counts{20, 20, 0, 20}, counts{20, 20, 0, 20})
			topic("small", c.before, c.broken)
			grow("bot_chats_started_total", 381, 381)
			if c.signal != "" {
				grow(c.signal, 0, 1)
			}

			v := dashboards.View{Range: c.length, Smoothing: time.Hour, End: time.Unix(0, 0).Add(8 * oneDay)}
			board, table := dashboardPanel(t, "bot-topics", "Topics, worst first")
			r := grafanatest.Renderer{T: t, Board: board}
			var topics []any
			for _, row := range r.TableOf(table, func(expr string) prom.Vector { return past.At(t, v.Fill(expr), v.End) }).Rows {
				topics = append(topics, row["Topic"])
			}
			assert.Equal(t, c.want, topics)
		})
	}
}
