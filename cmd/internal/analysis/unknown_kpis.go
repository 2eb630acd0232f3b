package analysis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// describeChatLog returns what was recognized in the open chat log, or nil if the input is not a chat log.
func (p *eventInput) describeChatLog() *report.ChatLog {
	if p.file == nil || p.file.Log == nil {
		return nil
	}
	s := &p.file.Log.Summary
	log := &report.ChatLog{NoUsers: !s.HasUsers, HasFallbacks: s.HasFallbacks, AlwaysAnswered: s.AlwaysAnswered, RowsAreChats: s.RowsAreChats}
	for _, c := range s.Columns {
		log.Columns = append(log.Columns, c.Meaning)
	}
	return log
}

// unknownKPIError returns the error for a KPI whose signal was not recognized in a chat log.
func unknownKPIError(log *report.ChatLog, s *collectors.Signal) error {
	return fmt.Errorf("this KPI is unknown, because %s", strings.TrimSuffix(log.Explain(s), "."))
}

// whyOutcomesAreUnknown returns the reason if the input is a chat log in which no chat can fail, and "" otherwise.
func (p *eventInput) whyOutcomesAreUnknown() (string, error) {
	log := p.describeChatLog()
	if log == nil || !log.AlwaysAnswered || log.HasFallbacks {
		return "", nil
	}
	hasHandovers := false
	err := p.file.Log.Each(func(_ int, e *event.Event) error {
		hasHandovers = hasHandovers || e.Kind == event.HandoverRequested || e.Kind == event.MessageOperator
		return nil
	})
	if err != nil || hasHandovers {
		return "", err
	}
	return log.Explain(&collectors.Signal{HiddenBy: collectors.AlwaysAnswered}), nil
}

// hideUnknownContainment lists the containment rate as not measured if the layout of a chat log dictates it. The verdict
// stays the same, because the other KPIs can still be compared.
func (p *eventInput) hideUnknownContainment(r *verdict.Result) error {
	reason, err := p.whyOutcomesAreUnknown()
	if err != nil || reason == "" {
		return err
	}
	p.std.Warn("The containment rate is unknown, because " + reason)
	hide := func(c *verdict.Comparison) {
		name := collectors.Containment.Name
		i := slices.IndexFunc(c.KPIs, func(k verdict.Change) bool { return k.Name == name && !isWorse(k) })
		if i >= 0 { // The slices are copied, because a single bot shares them with the total.
			c.KPIs = slices.Delete(slices.Clone(c.KPIs), i, i+1)
			c.NotMeasured = append([]string{name}, c.NotMeasured...)
		}
	}
	hide(&r.Comparison)
	for i := range r.Bots {
		hide(&r.Bots[i].Comparison)
	}
	return nil
}
