package rules

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/dashboards/promql"
)

// records defines the recording rules of each module. A series must not be removed once it has been
// released.
var records = []struct {
	module string
	record func(b *builder, windows []Duration)
}{
	{"totals", (*builder).firstSeen},
	{"handover", func(b *builder, windows []Duration) {
		b.kpi(collectors.ChatsHandoverRate, hour, 6*hour, day)
		wait := count(collectors.WaitForOperator.Denominator)
		unanswered := collectors.UnansweredRequests
		b.ratio(windows, count(unanswered.Numerator), count(unanswered.Denominator).as(collectors.HandoverRequests, "_takeover"), 6*hour)
		b.increases(windows, wait)
		b.users(collectors.UsersHandoverRate.Numerator)
		b.quantile(collectors.WaitForOperator, 0.9, hour)
		b.record(perBot, collectors.HandoverOldestWait.Name, "max", 0, b.scope.Of(collectors.HandoverOldestWait).Now().Max(perBot...))
	}},
	{"chats", func(b *builder, windows []Duration) {
		b.increase(count(collectors.Chats.Numerator), 5*minute)
		b.kpi(collectors.FallbackRate, hour)
		b.kpi(collectors.AbandonedChats, 6*hour)
		b.kpi(collectors.Containment)
		ended := collectors.All(collectors.ChatsOutcome).Is("outcome", session.Contained, session.Resolved) // excludes transferred chats
		b.ratio(windows, count(ended), count(collectors.Containment.Denominator))
	}},
	{"messages", func(b *builder, windows []Duration) {
		sent := count(collectors.UserMessageCount.Numerator)
		b.increases(append([]Duration{5 * minute}, windows...), sent, count(collectors.BotMessageCount.Numerator),
			count(collectors.HumanAgentMessageCount.Numerator))
		for _, w := range windows {
			if slices.Contains(collectors.Window.Values, w.String()) {
				active := b.scope.Of(collectors.UsersActive).Is(collectors.Window, w.String()).Now().Sum(perBot...)
				b.derived(perBot, sent.name+"_per_"+withoutPrefix(collectors.UsersActive.Name), "ratio",
					w, "%s / (%s > 0)", b.increase(sent, w), mustPromQL(active))
			}
		}
	}},
	{"engagement", func(b *builder, _ []Duration) {
		b.users(collectors.ReturningUsers.Numerator)
		b.users(collectors.NewUsers.Numerator)
	}},
	{"feedback", func(b *builder, windows []Duration) {
		changes := collectors.All(collectors.FeedbackChanges)
		for _, r := range []event.Rating{event.Negative, event.Positive} {
			b.increases(windows, count(collectors.All(collectors.Feedback).Is(collectors.Rating.Name, r)),
				count(changes.Is("to", r)).as(collectors.FeedbackChanges, "_to_"+r.String()),
				count(changes.Is("from", r)).as(collectors.FeedbackChanges, "_from_"+r.String()))
		}
		rated := count(collectors.PositiveShare.Denominator).as(collectors.Feedback, "_standing_rated")
		b.ratio(windows, count(collectors.NegativeShare.Numerator).as(collectors.Feedback, "_standing_negative"), rated, day)
		b.ratio(windows, count(collectors.PositiveShare.Numerator).as(collectors.Feedback, "_standing_positive"), rated)
	}},
	{"satisfaction", (*builder).satisfaction},
	{"llm", func(b *builder, windows []Duration) {
		calls := count(collectors.AllLLMCalls.Numerator)
		cost := count(collectors.Cost.Numerator, collectors.Currency)
		failed := count(collectors.FailedLLMCalls.Numerator)
		failed.whole = &calls
		b.ratio(append([]Duration{15 * minute}, windows...), failed, calls, 15*minute, 6*hour)
		b.increases(windows, cost)
		b.quantile(collectors.MeanLLMCallDuration, 0.95, hour)
		b.derived(cost.by, cost.name, "usual2x", day, "(%[1]s offset 7d + %[1]s offset 14d) / 2 or %[1]s offset 7d", b.increase(cost, day))
	}},
	{"tools", func(b *builder, _ []Duration) {
		b.kpi(collectors.ToolErrorRate)
		calls := count(collectors.ToolCallCount.Numerator, collectors.Tool)
		failed := count(collectors.ToolErrorRate.Numerator, collectors.Tool)
		failed.whole = &calls
		b.ratio([]Duration{hour}, failed, calls, hour)
	}},
	{"quality", func(b *builder, windows []Duration) {
		b.kpi(collectors.BlockedChecks, hour)
		sum := count(collectors.AverageEvaluationScore.Numerator, collectors.Evaluator)
		n := count(collectors.AverageEvaluationScore.Denominator, collectors.Evaluator)
		name := collectors.EvaluationScore.Name
		for _, w := range windows {
			b.derived(n.by, name, "mean", w, "%s / (%s > 0)", b.increase(sum, w), b.increase(n, w))
		}
		b.wilsonBound(sum, n, name, "mean_upper", "+", day)
	}},
	{"stream", func(b *builder, windows []Duration) {
		events := count(collectors.All(collectors.Events))
		rejected := count(collectors.RejectedEvents.Numerator)
		b.increases(append([]Duration{5 * minute}, windows...), events, rejected)
		b.ratio(windows, rejected, count(collectors.RejectedEvents.Denominator).as(collectors.Events, "_judged"), hour)
		b.quantile(collectors.AverageEventDelay, 0.9, 15*minute)
		b.increase(count(collectors.All(collectors.EventsLost)), hour)
		b.increase(count(collectors.All(collectors.LabelOverflow), collectors.LabelOverflow.Labels...), day)
	}},
	{"exporter", func(b *builder, _ []Duration) {
		b.record(perJob, self.Ready.Name, "min", 0, b.scope.Of(self.Ready).Each().Max(promql.Job, promql.Partition).Min(promql.Job))
		b.record(perJob, self.Lag.Name, "max", 0, b.scope.Of(self.Lag).Each().Min(promql.Job, promql.Partition).Max(promql.Job))
	}},
}

func (b *builder) satisfaction(windows []Duration) {
	votes := count(collectors.Votes.Numerator)
	name := collectors.CSATScore.Name
	score := collectors.CSATVotes.Label("score").Name
	changes := count(collectors.All(collectors.CSATChanges), collectors.CSATChanges.Label("from"), collectors.CSATChanges.Label("to"))
	standing := count(collectors.AverageCSAT.Numerator).as(collectors.CSATScore, "_standing_sum")
	offered := count(collectors.ResponseRate.Denominator)
	response := b.ratio(windows, votes, offered)
	given := collectors.Mean("", "", 0, collectors.Votes.Numerator)
	b.increases(windows, count(given.Numerator), changes, standing)
	for _, w := range windows {
		b.buckets(given, w)
		b.derived(perBot, name, "mean", w, "%s / (%s > 0)", b.increase(standing, w), b.increase(votes, w))
		b.derived(perBot, name+"_top_two", "ratio", w, "%s / (%s > 0)",
			mustPromQL(b.scope.Count(collectors.SatisfiedUsers.Numerator, w.window(), "", perBot...)), b.increase(votes, w))
	}
	var squares []string
	for _, v := range collectors.CSATVotes.Label("score").Values {
		squares = append(squares,
			v+"^2 * "+mustPromQL(b.scope.Count(collectors.AverageCSAT.Denominator.Is(score, v), week.window(), "", perBot...)))
	}
	n := b.increase(votes, week)
	mean := "job_bot_channel:" + name + ":mean" + week.String()
	variance := b.derived(perBot, name, "variance", week, "clamp_min((%s) / (%s > 0) - %s^2, 0)", strings.Join(squares, " + "), n, mean)
	b.derived(perBot, name, "mean_upper", week, "%s + %v * sqrt(%s / (%s - 1 > 0))", mean, b.zScore(), variance, n)
	b.derived(perBot, name, "mean_before2x", week, "(%[1]s offset 7d + %[1]s offset 14d) / (%[2]s offset 7d + %[2]s offset 14d > 0) or "+
		"%[3]s offset 7d", b.increase(standing, week), n, mean)
	b.wilsonBound(votes, offered, response, "ratio_upper", "+", day)
}

// firstSeen records the initial values of series that did not exist ten minutes earlier.
func (b *builder) firstSeen([]Duration) {
	const newFor promql.Window = "10m"
	add := func(s promql.Selector, name string) {
		e := s.EachOver("min_over_time", newFor).Unless(s.Ago(newFor).Each())
		b.add(Record{Name: "instance:" + name + ":new", Expr: mustPromQL(e), Slow: true})
	}
	add(b.scope.Of(self.FirstEvent), self.FirstEvent.Name)
	for _, m := range catalog() {
		for _, d := range m.Defs {
			switch s := b.scope.Of(d); d.Type {
			case metric.TypeCounter:
				add(s, d.Name)
			case metric.TypeHistogram:
				add(s.Buckets(), d.Name+"_bucket")
				add(s.Sum(), d.Name+"_sum")
				add(s.Count(), d.Name+"_count")
			case metric.TypeGauge:
			}
		}
	}
}
