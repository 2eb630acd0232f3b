package analysis

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/verdict"
	"github.com/bot-exporter/bot-exporter/cmd/internal/input"
	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/report"
)

// unknownKPIError returns the error for a KPI whose signal was not recognized in a chat log.
func unknownKPIError(log *report.ChatLog, s *collectors.Signal) error {
	return fmt.Errorf("this KPI is unknown, because %s", strings.TrimSuffix(log.Explain(s), "."))
}

// whyOutcomesAreUnknown returns the reason if the input is a chat log in which no chat can fail, and "" otherwise.
func whyOutcomesAreUnknown(in *input.Events) (string, error) {
	log := in.DescribeChatLog()
	if log == nil || !log.AlwaysAnswered || log.HasFallbacks {
		return "", nil
	}
	hasHandovers := false
	err := in.File.Log.Each(func(_ int, e *event.Event) error {
		hasHandovers = hasHandovers || e.Kind == event.HandoverRequested || e.Kind == event.MessageOperator
		return nil
	})
	if err != nil || hasHandovers {
		return "", err
	}
	return log.Explain(&collectors.Signal{HiddenBy: collectors.AlwaysAnswered}), nil
}

// whyLayoutDictates returns the reason if the layout of a chat log dictates the KPI with the given name, and "" otherwise.
func whyLayoutDictates(in *input.Events, kpi string) (string, error) {
	log := in.DescribeChatLog()
	switch kpi {
	case collectors.Containment.Name:
		if log != nil && !log.AlwaysAnswered && log.HasOnlyDialog() {
			return log.Explain(&collectors.Signal{HiddenBy: collectors.OnlyDialog}), nil
		}
		return whyOutcomesAreUnknown(in)
	case chats.SingleMessageRate.Name, chats.BotMessagesPerChat.Name, chats.RepeatedRate.Name:
		if log != nil && log.RowsAreChats {
			return log.Explain(&collectors.Signal{Name: "chat IDs", Columns: []string{"chat"}, HiddenBy: collectors.RowsAreChats}), nil
		}
	}
	return "", nil
}

// whyResultIsUnknown returns the reason if the layout of a chat log dictates the result of the why command, and "" otherwise.
func whyResultIsUnknown(in *input.Events, r *whyResult) (string, error) {
	switch {
	case !r.question.AboutOutcomes():
		return whyLayoutDictates(in, r.question.Name())
	case r.Overall.Bad > 0: // A chat can still fail if its answer is missing or very late.
		return "", nil
	case r.question.Name() == collectors.Containment.Name:
		return whyLayoutDictates(in, r.question.Name())
	default:
		return whyOutcomesAreUnknown(in)
	}
}

// hideDictatedKPIs lists the KPIs that the layout of a chat log dictates as not measured. The verdict stays the same,
// because the other KPIs can still be compared.
func hideDictatedKPIs(in *input.Events, r *verdict.Result) error {
	for _, kpi := range []string{collectors.Containment.Name, chats.SingleMessageRate.Name} {
		reason, err := whyLayoutDictates(in, kpi)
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
		in.Std.Warn(fmt.Sprintf("The KPI %q %s, because %s", kpi, state, reason))
		for i := range r.Bots {
			markNotMeasured(&r.Bots[i].Comparison, kpi)
		}
	}
	if in.IsChatLog() {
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
