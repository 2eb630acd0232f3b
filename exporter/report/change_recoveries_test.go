package report

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
)

func TestReportSaysWhichKPIsAreBackToUsual(t *testing.T) {
	const note = "These KPIs have recovered from an incident or a holiday in the previous period. Bot shop: Tool error rate."
	outage := onDays(anyChat, failTool, 3, 4)
	for name, c := range map[string]struct {
		edit   chatEditor
		isBack bool
	}{
		"a fix":           {outage, true},
		"no incident":     {combined(), false},
		"a partial fix":   {combined(outage, onDays(usesOrders, failTool, 10, 11)), false},
		"a relapse":       {combined(outage, onDays(anyChat, failTool, 11)), false},
		"growing traffic": {onDays(usesWeb, dropChat, 2, 3, 4), false},
	} {
		t.Run(name, func(t *testing.T) {
			r := chartedReport(t, editedWeeks(t, c.edit), "2026-03-10", "2026-03-11")
			if !c.isBack {
				assert.Empty(t, r.findings.recoveryNote)
				return
			}
			s := r.summary()
			assert.Equal(t, Table{Title: "Back to usual", Note: note}, s.asTables()[0])
			assert.Equal(t, []htmlpage.ChangeList{{Title: "Back to usual", Note: note}}, r.page(nil).Overview.Changes)
		})
	}
}
