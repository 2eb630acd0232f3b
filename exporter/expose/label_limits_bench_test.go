package expose

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/prometheus/common/expfmt"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/baseline"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// BenchmarkBotAtLabelLimits measures one bot and channel that has used the default number of names of each kind every day,
// for as long as the baselines learn.
func BenchmarkBotAtLabelLimits(b *testing.B) {
	for b.Loop() {
		before := liveHeap()
		set := collectors.New(collectors.Defaults())
		at := int64(1e18)
		for chat := range (baseline.Days + 1) * collectors.MaxNames {
			at += int64(24 * time.Hour / collectors.MaxNames)
			for i, e := range chatWithNames(fmt.Sprintf("typical-name-%03d", chat%collectors.MaxNames)) {
				e.Bot, e.Channel, e.User = "shop", "web", "ada"
				e.Chat = strconv.Itoa(chat)
				e.ID = fmt.Sprint(chat, i)
				set.Apply(at, &e, nil)
			}
		}
		snapshot := NewSnapshot(set, at)
		b.ReportMetric(float64(liveHeap()-before)/1e6, "MB-memory")
		text := render(b, snapshot, Options{Format: expfmt.FmtText})
		b.ReportMetric(float64(len(text))/1e6, "MB-scrape")
		b.ReportMetric(float64(metric.Samples(set.Families())), "series")
	}
}

func chatWithNames(name string) []event.Event {
	agent := event.Agent{Name: name, Kind: event.KindAgent}
	return []event.Event{
		{Kind: event.MessageUser, Input: event.InputText, Topic: name, Segment: name},
		{Kind: event.LLMCalled, Provider: "p", Model: name, Operation: event.OperationChat, HasDuration: true, HasCost: true, Cost: 1, Currency: "USD"},
		{Kind: event.ToolCalled, Tool: name, HasDuration: true},
		{Kind: event.ToolCalled, Tool: name, HasDuration: true, Error: name},
		{Kind: event.GuardrailChecked, Guardrail: name, Side: 1, Verdict: event.Flagged},
		{Kind: event.MessageBot, Message: "m", Agent: agent, Reviewable: true},
		{Kind: event.FeedbackGiven, Message: "m", Rating: event.Positive},
		{Kind: event.EvaluationGiven, Evaluator: name, Label: "pass", HasGrade: true},
		{Kind: event.ElementClicked, Element: event.Link, Target: event.TargetURL, Title: name, Destination: "https://example.com/" + name},
		{Kind: event.Custom, Key: name},
		{Kind: event.ChatEnded},
	}
}
