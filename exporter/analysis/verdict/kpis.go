package verdict

import (
	"fmt"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
)

const (
	minLatencyChange = 0.5    // seconds by which replies may always get slower
	minCostChange    = 0.0001 // amount by which a chat may always get more expensive
	minTokenChange   = 10     // tokens that a chat may always use in addition
	slowQuantile     = 0.95   // replies are slow if they exceed this quantile of the baseline by more than the tolerance
	minWaitChange    = 300    // seconds by which the wait for a human agent may always grow

	// StoppedShare is the share of its frequency that a kind of event must lose to count as stopped.
	StoppedShare = 0.9
)

// The KPIs of the catalog that are compared, apart from those with items.
var (
	containment      = chats.KPIOf("chats", "Containment rate")
	handoverRate     = chats.KPIOf("handover", "Chat handover rate")
	csatScore        = chats.KPIOf("satisfaction", "CSAT score")
	positiveFeedback = chats.KPIOf("feedback", "Positive feedback rate")
	fallbackRate     = chats.KPIOf("chats", "Fallback rate")
	llmErrors        = chats.KPIOf("llm", "LLM error rate")
	toolErrors       = chats.KPIOf("tools", "Tool error rate")
	responseTime     = chats.KPIOf("chats", "Average bot response time")
	missedHandovers  = chats.KPIOf("handover", "Missed handover rate")
	blockedChecks    = chats.KPIOf("quality", "Guardrail block rate")
	successfulRuns   = chats.KPIOf("agents", "Run success rate")
	handoverWait     = chats.KPIOf("handover", "Average handover wait time")
	flaggedChecks    = chats.KPIOf("quality", "Guardrail flag rate")
	surveyResponses  = chats.KPIOf("satisfaction", "Survey response rate")
)

// talliesToKeep returns the tallies of all measures that are compared.
func talliesToKeep() (list []*collectors.Tally) {
	measures := []*chats.Measure{
		&csatScore, &positiveFeedback, &fallbackRate, &llmErrors, &toolErrors, &responseTime, &missedHandovers, &blockedChecks,
		&successfulRuns, &chats.RepeatedRate, &chats.UnpricedRate, &chats.TokensPerChat, &chats.CostPerChat, &chats.ChatsWithCost,
		&chats.ChatsWithKind, &chats.ScoreByEvaluator, &chats.ChatsWithCustom, &chats.LabelShare, &handoverWait, &flaggedChecks,
		&surveyResponses, &chats.BotMessagesPerChat,
	}
	for _, m := range measures {
		for _, t := range []*collectors.Tally{m.PerChat.Numerator, m.PerChat.Denominator} {
			if t.OfEvent != nil && !slices.Contains(list, t) {
				list = append(list, t)
			}
		}
	}
	return list
}

// kpi defines how a KPI is compared. Its value is the sum of the numerators of all samples divided
// by the sum of their denominators.
type kpi struct {
	collectors.KPI
	scale scale
	of    func(*sample) (numerator, denominator float64)
	// tolerance returns the change for the worse that is acceptable, given the old value.
	tolerance func(old float64) float64
	// optional is set if a bot may be unable to report the numerator, so that 0 on both sides means
	// that the KPI is not measured.
	optional bool
	// isMain is set for the KPIs that mainKPIs returns.
	isMain bool
	// guard is set for checks that are shown only if they are significantly worse.
	guard bool
	// detectsStop is set for the guards that fail only if a kind of data has all but stopped.
	detectsStop bool
	// neverFails is set for the guards that depend more on other things than on the release, so that they only raise doubts.
	neverFails bool
	// doubt, if set, makes a failed check a doubt with this text rather than proof of harm.
	doubt string
	// showsFailure is set for the KPIs that an outage never improves, and twoSided for those that it can move either way.
	showsFailure, twoSided bool
	// skipped holds the times whose chats are ignored.
	skipped outages
	// rebuild, if set, returns the KPI without some outages. It is needed if the definition depends on the baseline.
	rebuild func(outages) kpi
}

func oneIf(yes bool) float64 {
	if yes {
		return 1
	}
	return 0
}

func absolute(limit float64) func(float64) float64 { return func(float64) float64 { return limit } }

func relative(share, floor float64) func(float64) float64 {
	return func(old float64) float64 { return max(share*old, floor) }
}

// quotient returns a function that reads the numerator and the denominator of a measure from a sample.
func (c *Collector) quotient(m chats.Measure) func(*sample) (float64, float64) {
	numerator, denominator := c.Counters(m)
	eventsPerChat := numerator.OfEvent != nil && denominator.OfEvent == nil
	return func(s *sample) (float64, float64) {
		if c.isUnknown(s, &m) {
			return 0, 0
		}
		amount := s.amount(numerator)
		if m.Once {
			amount = min(amount, 1)
		}
		if eventsPerChat { // each release has its share of the events, so it also gets its share of the chat
			return amount, s.share
		}
		return amount, s.amount(denominator)
	}
}

// isUnknown reports whether a sample lacks a signal that the measure requires. A channel without failures stays in a failure rate if its
// bot reports them on another channel. Otherwise, a release that fails on a new channel would have no baseline.
func (c *Collector) isUnknown(s *sample, m *chats.Measure) bool {
	lacked := c.Senders.Lacks(s.bot(), s.value(chats.Channel), m.RequiredPerBot())
	if lacked == nil || m.LowIsBad {
		return lacked != nil
	}
	for sender := range c.Senders[lacked] {
		if sender.Bot == s.bot() {
			return false
		}
	}
	return true
}

// rate returns a KPI that has an upper and a lower bound.
func (c *Collector) rate(m chats.Measure, tolerance float64) kpi {
	bounds := proportion{0, 1}
	if m.Bounds != nil {
		bounds = proportion{m.Bounds[0], m.Bounds[1]}
	}
	return kpi{KPI: m.KPI, scale: bounds, of: c.quotient(m), tolerance: absolute(tolerance)}
}

func (c *Collector) mean(m chats.Measure, tolerance, floor float64) kpi {
	return kpi{KPI: m.KPI, scale: logarithmic{floor / 10}, of: c.quotient(m), tolerance: relative(tolerance, floor)}
}

func (k kpi) asOptional() kpi {
	k.optional = true
	return k
}

func (k kpi) asGuard() kpi {
	k.guard = true
	return k
}

func (k kpi) asFailure() kpi {
	k.showsFailure = true
	return k
}

func (k kpi) asTwoSided() kpi {
	k.twoSided = true
	return k
}

func (k kpi) asWarning() kpi {
	k.neverFails = true
	return k.asGuard()
}

// missedHandovers has a wide tolerance, because the staffing of the service desk also moves this rate.
func (c *Collector) missedHandovers() kpi { return c.rate(missedHandovers, 0.25).asGuard() }

// mainKPIs returns the KPIs that are compared for each group too, starting with containment.
func (c *Collector) mainKPIs(t Tolerances) []kpi {
	list := []kpi{
		c.rate(containment, 0).asFailure(),
		c.rate(handoverRate, 0).asOptional(),
		c.rate(csatScore, 0),
		c.rate(positiveFeedback, 0.01),
		c.rate(fallbackRate, 0.01).asOptional(),
		c.rate(llmErrors, 0.01).asFailure(),
		c.rate(toolErrors, 0.01).asFailure(),
		c.mean(responseTime, t.Latency, minLatencyChange),
	}
	for i := range list {
		list[i].isMain = true
	}
	return list
}

// kpis returns the KPIs to compare for the group, starting with containment.
func (c *comparer) kpis(t Tolerances) []kpi {
	return slices.Concat(c.mainKPIs(t), []kpi{c.slowReplies(t, nil)}, c.costKPIs(t), []kpi{
		c.rate(chats.UnengagedRate, 0.03).asOptional(),
		c.rate(chats.SingleMessageRate, 0.1), // see judgeSingleMessages
		c.rate(chats.RepeatedRate, 0.1).asGuard(),
		c.mean(chats.BotMessagesPerChat, 1.5, 1).asGuard(),
		c.missedHandovers(),
		c.rate(chats.UnpricedRate, 0.05).asGuard(),
		c.rate(blockedChecks, 0.05).asGuard(),
		c.rate(successfulRuns, 0.05).asGuard(),
		c.mean(handoverWait, 1, minWaitChange).asWarning(),
		c.rate(flaggedChecks, 0.15).asWarning(),
		c.rate(surveyResponses, 0.15).asWarning(),
	}, c.stopGuards())
}

// replies calls do with each response time of a sample, in seconds.
func (s *sample) replies(do func(seconds float64)) {
	for i := range s.Cases {
		if reply := &s.Cases[i]; &s.Parts[reply.Part] == s.Part {
			do(chats.InUnit(responseTime.PerChat.Numerator, reply.Numerator))
		}
	}
}

// slowReplies returns the share of the replies that are slow. The threshold comes from the median period of the baseline, so that
// an incident does not raise it.
func (c *comparer) slowReplies(t Tolerances, skipped outages) kpi {
	var quantiles []float64
	for _, b := range c.baseline {
		var replies []float64
		for i := range b.samples {
			if s := &b.samples[i]; !skipped.in(b).has(b.slotOf(s)) {
				s.replies(func(seconds float64) { replies = append(replies, seconds) })
			}
		}
		slices.Sort(replies)
		if len(replies) > 0 {
			quantiles = append(quantiles, replies[int(slowQuantile*float64(len(replies)))])
		}
	}
	usual := median(quantiles)
	threshold := usual + max(t.Latency*usual, minLatencyChange)
	return kpi{
		KPI: collectors.KPI{Name: "Slow reply rate", Unit: collectors.UnitRatio}, scale: proportion{0, 1},
		// If all replies get slower by just the tolerance, 1-slowQuantile of them are slow.
		tolerance: func(old float64) float64 { return max(0.01, 1.25*(1-slowQuantile)-old) },
		of: func(s *sample) (slow, all float64) {
			s.replies(func(seconds float64) {
				slow += oneIf(seconds > threshold)
				all++
			})
			return slow, all
		},
		skipped: skipped,
		rebuild: func(o outages) kpi { return c.slowReplies(t, o) },
	}
}

// costKPIs returns the cost per chat in each currency. Without any costs in the baseline, tokens stand in for them.
func (c *comparer) costKPIs(t Tolerances) (list []kpi) {
	if !c.occurs(chats.ChatsWithCost, c.baseline...) {
		unknown := c.mean(chats.CostPerChat, t.Cost, minCostChange)
		unknown.of = func(*sample) (float64, float64) { return 0, 0 }
		if !c.occurs(chats.TokensPerChat, c.baseline...) {
			return []kpi{unknown}
		}
		return []kpi{unknown, c.mean(chats.TokensPerChat, t.Cost, minTokenChange).asTwoSided()}
	}
	currencies := c.itemsOf(chats.CostPerChat)
	wasFree := !slices.ContainsFunc(currencies, func(m *chats.Measure) bool { return c.occurs(*m, c.baseline...) })
	for _, m := range currencies {
		k := c.mean(*m, t.Cost, minCostChange).asTwoSided()
		switch {
		case wasFree || c.occurs(*m, c.baseline...):
			list = append(list, k)
		case c.occurs(*m, c.new):
			k.doubt = fmt.Sprintf("The release has costs in %s, which the baseline lacks, so costs cannot be compared.", m.Item)
			list = append(list, k.asGuard())
		}
	}
	return list
}

// itemsOf returns a measure for each item of m, in alphabetical order.
func (c *Collector) itemsOf(m chats.Measure) (list []*chats.Measure) {
	items := c.ItemsOf(m)
	slices.Sort(items)
	for _, item := range items {
		list = append(list, new(m.For(item)))
	}
	return list
}

// occurs reports whether the numerator of a measure is above 0 in any of the periods.
func (c *Collector) occurs(m chats.Measure, list ...*period) bool {
	numerator := c.Counter(m.PerChat.Numerator, m.Item)
	for _, p := range list {
		for i := range p.samples {
			if p.samples[i].amount(numerator) > 0 {
				return true
			}
		}
	}
	return false
}

func (c *Collector) stopGuard(m chats.Measure) kpi {
	k := c.rate(m, 0).asGuard()
	k.detectsStop = true
	k.tolerance = relative(StoppedShare, 0)
	return k
}

// stopGuards returns a check for each kind of data in the baseline, which fails if the data has all
// but stopped. Otherwise, a release that no longer reports handovers would look like an improvement.
func (c *comparer) stopGuards() (list []kpi) {
	add := func(m chats.Measure, ofWholeChat bool, doubt string) {
		if !c.occurs(m, c.baseline...) {
			return
		}
		k := c.stopGuard(m)
		k.doubt = doubt
		if events := c.Counter(m.PerChat.Numerator, m.Item); ofWholeChat {
			k.of = func(s *sample) (float64, float64) { return min(events.In(s.Record), 1), s.share }
		}
		list = append(list, k)
	}
	for _, kind := range event.Kinds() {
		belongsToTurn := chats.ServesTurn(kind) || kind == event.FeedbackGiven
		add(chats.ChatsWithKind.For(kind.String()), !belongsToTurn, "")
	}
	add(chats.ChatsWithCost, false, "")
	add(chats.ChatsWithFallback, false, "Fallbacks have all but stopped. If the release no longer reports them, containment is overstated.")
	return list
}
