package chats

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Numbers of a chat. Added up, they are those of the KPIs. After those of the list come costs, by currency.
type Numbers [len(numbers) + maxCurrencies]int64

// Places of some numbers.
const (
	Requests = iota
	CSAT
)

const maxCurrencies = 5

const nano = 1e9

var numbers = [...]struct {
	name string
	unit float64
	of   func(*session.Fact) int64
}{
	{"handover_requests", 1, func(f *session.Fact) int64 { return one(f.Kind == event.HandoverRequested) }},
	{"csat", 1, func(f *session.Fact) int64 {
		return one(f.FirstVote || f.VoteFrom != 0) * (int64(f.Vote) - int64(f.VoteFrom))
	}},
	{"handovers_accepted", 1, func(f *session.Fact) int64 { return one(f.Accepted) }},
	{"handover_wait_seconds", nano, func(f *session.Fact) int64 { return f.Wait }},
	{"user_messages", 1, func(f *session.Fact) int64 { return one(f.Kind == event.MessageUser && !f.Part) }},
	{"bot_messages", 1, func(f *session.Fact) int64 { return one(f.Kind == event.MessageBot && !f.Part) }},
	{"operator_messages", 1, func(f *session.Fact) int64 { return one(f.Kind == event.MessageOperator && !f.Part) }},
	{"answers", 1, func(f *session.Fact) int64 { return one(f.Answers && f.Kind != event.MessageOperator) }},
	{"answer_seconds", nano, func(f *session.Fact) int64 { return one(f.Kind != event.MessageOperator) * f.Response }},
	{"fallbacks", 1, func(f *session.Fact) int64 { return one(f.NewFallback) }},
	{"reviewable", 1, func(f *session.Fact) int64 { return one(f.NewReviewable) }},
	{"positive", 1, rated(event.Positive)},
	{"negative", 1, rated(event.Negative)},
	{"neutral", 1, rated(event.Neutral)},
	{"surveys", 1, func(f *session.Fact) int64 { return one(f.Kind == event.CSATOffered) }},
	{"tool_calls", 1, func(f *session.Fact) int64 { return one(f.Kind == event.ToolCalled) }},
	{"failed_tool_calls", 1, func(f *session.Fact) int64 { return one(f.Kind == event.ToolCalled && f.Error != "") }},
	{"model_calls", 1, func(f *session.Fact) int64 { return one(f.Kind == event.LLMCalled) }},
	{"failed_model_calls", 1, func(f *session.Fact) int64 { return one(f.Kind == event.LLMCalled && f.Error != "") }},
	{"input_tokens", 1, func(f *session.Fact) int64 { return int64(f.Tokens.Input) }},
	{"output_tokens", 1, func(f *session.Fact) int64 { return int64(f.Tokens.Output) }},
}

func one(yes bool) int64 {
	if yes {
		return 1
	}
	return 0
}

// rated counts ratings as they stand.
func rated(r event.Rating) func(*session.Fact) int64 {
	return func(f *session.Fact) int64 {
		return one((f.FirstRating || f.ChangedFrom != 0) && f.Rating == r) - one(f.ChangedFrom == r)
	}
}

// count calls a function with the place of each number that an event changes, and by how much.
func (r *Rows) count(f *session.Fact, add func(what int, by int64)) {
	for i := range numbers {
		if by := numbers[i].of(f); by != 0 {
			add(i, by)
		}
	}
	if f.Cost == 0 {
		return
	}
	i := slices.Index(r.currencies, f.Currency)
	if i < 0 && len(r.currencies) < maxCurrencies {
		i = len(r.currencies)
		r.currencies = append(r.currencies, strings.Clone(f.Currency))
	}
	if i >= 0 {
		add(len(numbers)+i, int64(f.Cost))
	}
}

// named calls a function with the name and value of each number.
func (r *Rows) named(n *Numbers, do func(name string, value float64)) {
	for i := range numbers {
		do(numbers[i].name, float64(n[i])/numbers[i].unit)
	}
	for i, currency := range r.currencies {
		do("cost_"+strings.ToLower(currency), float64(n[len(numbers)+i])/nano)
	}
}
