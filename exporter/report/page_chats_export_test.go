package report

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

func TestPageSaysWhyDownloadsCanDifferFromATable(t *testing.T) {
	start := time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)
	r := &Report{DownloadsSince: start, IsFromPrometheus: true}
	r.Period.From, r.Period.To = start, start.AddDate(0, 0, 1)
	b := pageBuilder{Report: r, controls: &htmlpage.Form{}}
	table := htmlpage.Table{Rows: []htmlpage.Row{
		{Cells: []htmlpage.Cell{{Text: "a&b"}}}, {Cells: []htmlpage.Cell{{Text: "(other)"}}},
	}}
	b.linkToChats(&table, &Table{download: "segment=", items: []string{"a&b", metric.Other}})

	assert.Equal(t, "report?format=chats-excel&from=2026-03-02T00%3A00%3A00Z&to=2026-03-03T00%3A00%3A00Z&segment=a%26b",
		table.Rows[0].Cells[0].URL)
	assert.Empty(t, table.Rows[1].Cells[0].URL)
	assert.Equal(t, "Chats beyond the limit on names are counted as (other), but downloads have them under their own names.", table.Note)
	assert.Contains(t, b.downloadsNote(), "Totals can differ, because the tables come from Prometheus")
}
