package analysis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// describeChatLog returns what was recognized in the open chat log, or nil if the input is not a chat log.
func (in *eventInput) describeChatLog() *report.ChatLog {
	if !in.isChatLog() {
		return nil
	}
	s := &in.file.Log.Summary
	log := &report.ChatLog{
		NoUsers: !s.HasUsers, HasFallbacks: s.HasFallbacks, NoHandovers: !s.HasHandovers,
		AlwaysAnswered: s.AlwaysAnswered, RowsAreChats: s.RowsAreChats,
	}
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
func (in *eventInput) whyOutcomesAreUnknown() (string, error) {
	log := in.describeChatLog()
	if log == nil || !log.AlwaysAnswered || log.HasFallbacks {
		return "", nil
	}
	hasHandovers := false
	err := in.file.Log.Each(func(_ int, e *event.Event) error {
		hasHandovers = hasHandovers || e.Kind == event.HandoverRequested || e.Kind == event.MessageOperator
		return nil
	})
	if err != nil || hasHandovers {
		return "", err
	}
	return log.Explain(&collectors.Signal{HiddenBy: collectors.AlwaysAnswered}), nil
}

// whyLayoutDictates returns the reason if the layout of a chat log dictates the KPI with the given name, and "" otherwise.
func (in *eventInput) whyLayoutDictates(kpi string) (string, error) {
	log := in.describeChatLog()
	switch kpi {
	case collectors.Containment.Name:
		if log != nil && !log.AlwaysAnswered && log.HasOnlyDialog() {
			return log.Explain(&collectors.Signal{HiddenBy: collectors.OnlyDialog}), nil
		}
		return in.whyOutcomesAreUnknown()
	case chats.SingleMessageRate.Name, chats.BotMessagesPerChat.Name, chats.RepeatedRate.Name:
		if log != nil && log.RowsAreChats {
			return log.Explain(&collectors.Signal{Name: "chat IDs", Columns: []string{"chat"}, HiddenBy: collectors.RowsAreChats}), nil
		}
	}
	return "", nil
}

// whyResultIsUnknown returns the reason if the layout of a chat log dictates the result of the why command, and "" otherwise.
func (in *eventInput) whyResultIsUnknown(r *whyResult) (string, error) {
	switch {
	case !r.question.AboutOutcomes():
		return in.whyLayoutDictates(r.question.Name())
	case r.Overall.Bad > 0: // A chat can still fail if its answer is missing or very late.
		return "", nil
	case r.question.Name() == collectors.Containment.Name:
		return in.whyLayoutDictates(r.question.Name())
	default:
		return in.whyOutcomesAreUnknown()
	}
}

// hideDictatedKPIs lists the KPIs that the layout of a chat log dictates as not measured. The verdict stays the same,
// because the other KPIs can still be compared.
func (in *eventInput) hideDictatedKPIs(r *verdict.Result) error {
	for _, kpi := range []string{collectors.Containment.Name, chats.SingleMessageRate.Name} {
		reason, err := in.whyLayoutDictates(kpi)
		if err != nil {
			return err
		}
		if reason == "" {
			continue
		}
		markNotMeasured(&r.Comparison, kpi)
		state := "is unknown"
		if slices.ContainsFunc(r.KPIs, func(k verdict.Change) bool { return k.Name == kpi }) {
			state = "has changed, but its values may be too high"
		}
		in.std.Warn(fmt.Sprintf("The KPI %q %s, because %s", kpi, state, reason))
		for i := range r.Bots {
			markNotMeasured(&r.Bots[i].Comparison, kpi)
		}
	}
	if in.isChatLog() {
		hideResponseTimes(&r.Comparison)
		for i := range r.Bots {
			hideResponseTimes(&r.Bots[i].Comparison)
		}
	}
	return nil
}

// hideResponseTimes lists the response times as not measured if they are all 0, as they are if a chat log does not record them.
func hideResponseTimes(c *verdict.Comparison) {
	isUntimed := func(k verdict.Change) bool { return k.Name == collectors.TimeToAnswer.Name && k.Old == 0 && k.New == 0 }
	if slices.ContainsFunc(c.KPIs, isUntimed) {
		markNotMeasured(c, collectors.TimeToAnswer.Name)
		markNotMeasured(c, "Slow reply rate")
	}
}

// markNotMeasured moves a KPI to c.NotMeasured, unless it is clearly better or worse. It copies the slices, because
// comparisons can share them.
func markNotMeasured(c *verdict.Comparison, kpi string) {
	i := slices.IndexFunc(c.KPIs, func(k verdict.Change) bool { return k.Name == kpi && !isWorse(k) && k.Assessment != verdict.Better })
	if i >= 0 {
		c.KPIs = slices.Delete(slices.Clone(c.KPIs), i, i+1)
		c.NotMeasured = append(slices.Clone(c.NotMeasured), kpi)
	}
}
