package collectors

import (
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Metrics of the agents module, which tracks runs of agents and workflows, their results and the
// ratings of their responses.
var (
	Agent      = metric.FreeFormLabel("agent", MaxNames, metric.PerBotAndChannel)
	AgentKind  = metric.EnumLabel[event.AgentKind]("kind")
	AgentViews = metric.Counter("bot_agent_views_total",
		"Number of times that an AI agent or workflow was triggered.",
		Agent, AgentKind)
	AgentOutcomes = metric.Counter("bot_agent_outcomes_total",
		"Number of finished runs of AI agents and workflows, by result.",
		Agent, AgentKind, metric.EnumLabel[event.Result]("result"))
	AgentFeedback = metric.Counter("bot_agent_feedback_total",
		"Number of feedback ratings for responses from AI agents and workflows. Only the first rating of each response is "+
			"counted.",
		Agent, AgentKind, Rating)
)

const firstRatings = "first ratings, whereas Feedback counts the latest"

// KPIs of agents and workflows.
var (
	Views = Number("Views",
		"Number of times that an AI agent or workflow was triggered.",
		All(AgentViews))
	ThumbsUp = Number("Thumbs up",
		"Number of responses from AI agents and workflows whose first feedback rating was positive. Later changes to a rating "+
			"are ignored.",
		All(AgentFeedback).Is(Rating.Name, event.Positive)).remark(firstRatings)
	ThumbsDown = Number("Thumbs down",
		"Number of responses from AI agents and workflows whose first feedback rating was negative. Later changes to a rating "+
			"are ignored.",
		All(AgentFeedback).Is(Rating.Name, event.Negative)).remark(firstRatings)
	GoalsReached = Ratio("Run success rate",
		"Percentage of finished AI agent and workflow runs whose result was \"success\". For a run that is derived from a trace, "+
			"this only means that its span had no error. It does not show that the user got what they needed.",
		All(AgentOutcomes).Is("result", event.Success), All(AgentOutcomes)).formerly("Goals reached").missingIsZero().lowIsBad().
		perChat(successfulRuns, agentRuns)
	ViewsByAgent    = Views.groupBy("Views by agent", Agent)
	LikesByAgent    = ThumbsUp.groupBy("Thumbs up by agent", Agent)
	DislikesByAgent = ThumbsDown.groupBy("Thumbs down by agent", Agent)
)

// The numerators and denominators of the KPIs for a single chat.
var (
	agentRuns      = kindTally("agent_runs", event.AgentFinished)
	successfulRuns = EventTally("successful_runs", func(f *session.Fact) bool {
		return f.Kind == event.AgentFinished && f.Result == event.Success
	})
)

var agentTable = breakdown("Agents and workflows",
	"The thumbs count the first rating of each response. The success rate is the percentage of finished runs that reported success.",
	Dimension{"Name", Agent}, Dimension{"Kind", AgentKind}).
	column("Views", Views).
	column("Thumbs up", ThumbsUp).
	column("Thumbs down", ThumbsDown).
	column("Success rate", GoalsReached)

func newAgents(d deps) *Module {
	limit := metric.NewLabelLimit("admitted", d.cfg.MaxAgents, Agent)
	views := metric.NewFreeFormCounterVec(AgentViews, d.pairs, d.overflow, limit)
	results := metric.NewFreeFormCounterVec(AgentOutcomes, d.pairs, d.overflow, limit)
	ratings := metric.NewFreeFormCounterVec(AgentFeedback, d.pairs, d.overflow, limit)
	return &Module{
		Name: "agents", Title: "Agents and workflows",
		families: []metric.Family{views, results, ratings},
		kinds:    []event.Kind{event.AgentTriggered, event.AgentFinished, event.FeedbackGiven},
		count: func(f *session.Fact) {
			switch {
			case f.Kind == event.AgentTriggered:
				views.Inc(f.Pair, f.Clock, f.Agent.Label(), f.Agent.Kind.String())
			case f.Kind == event.AgentFinished:
				results.Inc(f.Pair, f.Clock, f.Agent.Label(), f.Agent.Kind.String(), f.Result.String())
			case f.FirstRating && f.RatedAgent.ID != "":
				ratings.Inc(f.Pair, f.Clock, f.RatedAgent.Label(), f.RatedAgent.Kind.String(), f.Rating.String())
			}
		},
		Signals: []Signal{
			signal("AI agent runs", All(AgentViews)).from(event.AgentTriggered),
			signal("results of AI agent runs", All(AgentOutcomes)).from(event.AgentFinished),
			signal("ratings of AI agents", All(AgentFeedback)).from(event.FeedbackGiven),
		},
		KPIs:       []KPI{Views, ThumbsUp, ThumbsDown, GoalsReached, ViewsByAgent, LikesByAgent, DislikesByAgent},
		Breakdowns: []Breakdown{agentTable},
		Headlines:  []KPI{Views, GoalsReached, ViewsByAgent},
	}
}
