package main

import (
	"encoding/json"
	"fmt"
	"math"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/reference"
)

// referencePeriod holds the expected results for one bot in one report period. They come from the
// reference model, an independent implementation of the metrics for tests.
type referencePeriod struct {
	before, after map[string]float64 // series values at the start and at the end of the period
	events        []event.Event
	bot           string
	// The fields item and window are parts of the name of the report row being checked. For the row
	// "Unique users by device (last 1d): mobile", item is "mobile" and window is "1d".
	item, window string
}

// sum adds up the bot's series of a metric that have all the given labels, such as sender="user".
func (c *referencePeriod) sum(series map[string]float64, name string, labels []string) (sum float64) {
	for id, v := range series {
		all := strings.HasPrefix(id, name+"{") && strings.Contains(id, `bot="`+c.bot+`"`)
		for _, l := range labels {
			all = all && strings.Contains(id, l)
		}
		if all {
			sum += v
		}
	}
	return sum
}

func (c *referencePeriod) increase(name string, labels ...string) float64 {
	return c.sum(c.after, name, labels) - c.sum(c.before, name, labels)
}

// gauge returns a gauge's value at the end of the period. It selects the series whose window label,
// such as "1d", matches the report row being checked.
func (c *referencePeriod) gauge(name string, labels ...string) float64 {
	return c.sum(c.after, name, append(labels, `window="`+c.window+`"`))
}

func (c *referencePeriod) mean(name string, labels ...string) float64 {
	return c.increase(name+"_sum", labels...) / c.increase(name+"_count", labels...)
}

// countEvents counts the bot's events of type k for which the match function returns true.
func (c *referencePeriod) countEvents(k event.Kind, match func(*event.Event) bool) (n float64) {
	for i := range c.events {
		if e := &c.events[i]; e.Kind == k && e.Bot == c.bot && match(e) {
			n++
		}
	}
	return n
}

// average returns the mean of a number, such as a duration, over the bot's events of type k. The
// value function extracts the number from an event, or returns false to skip the event.
func (c *referencePeriod) average(k event.Kind, value func(*event.Event) (float64, bool)) float64 {
	sum, n := 0.0, 0.0
	for i := range c.events {
		if e := &c.events[i]; e.Kind == k && e.Bot == c.bot {
			if v, ok := value(e); ok {
				sum, n = sum+v, n+1
			}
		}
	}
	return sum / n
}

// itemLabels returns the labels of the row's item, followed by more. The label names are separated by spaces.
func (c *referencePeriod) itemLabels(names string, more ...string) []string {
	values := strings.Split(c.item, ", ")
	for i, name := range strings.Fields(names) {
		more = append(more, name+`="`+values[i]+`"`)
	}
	return more
}

// ofItem returns a copy of c with only the bot's calls of the model or tool that the row's item names.
func (c *referencePeriod) ofItem() *referencePeriod {
	calls := *c
	calls.events = nil
	for i := range c.events {
		e := &c.events[i]
		if model := e.Provider + ", " + e.Model; e.Bot == c.bot && (c.item == e.Tool || c.item == model || c.item == model+", "+e.Currency) {
			calls.events = append(calls.events, *e)
		}
	}
	return &calls
}

// total adds up a number, such as the cost, over all events.
func (c *referencePeriod) total(value func(*event.Event) float64) (sum float64) {
	for i := range c.events {
		sum += value(&c.events[i])
	}
	return sum
}

func topicChats(c *referencePeriod, outcome string) float64 {
	return c.increase("bot_topic_chats_total", `topic="`+c.item+`"`, `outcome="`+outcome+`"`)
}

func containedWithTopic(c *referencePeriod) float64 {
	return topicChats(c, "contained") + topicChats(c, "resolved")
}

func segmentChats(c *referencePeriod, outcomes ...string) (sum float64) {
	for _, outcome := range outcomes {
		sum += c.increase("bot_segment_chats_total", c.itemLabels("segment", `outcome="`+outcome+`"`)...)
	}
	return sum
}

func engagedWithSegment(c *referencePeriod) float64 {
	return segmentChats(c, "contained", "resolved", "escalated", "abandoned")
}

func segmentVotes(c *referencePeriod) float64 {
	return c.increase("bot_segment_csat_votes_total", c.itemLabels("segment")...)
}

func chatsWithRequests(c *referencePeriod) float64 {
	return c.increase("bot_handover_chats_total") - c.increase("bot_handover_unrequested_total")
}

func requestsVia(c *referencePeriod, via string) float64 {
	return c.increase("bot_handover_requests_total", `cause="`+strings.ReplaceAll(c.item, " ", "_")+`"`, `via="`+via+`"`)
}

var weekdays = map[string]int{"Monday": 1, "Tuesday": 2, "Wednesday": 3, "Thursday": 4, "Friday": 5, "Saturday": 6, "Sunday": 7}

func duration(e *event.Event) (float64, bool) { return float64(e.Duration) / 1e9, e.HasDuration }

func anyEvent(*event.Event) bool { return true }
func failed(e *event.Event) bool { return e.Error != "" }

func engagedChats(c *referencePeriod) float64 {
	return c.increase("bot_chats_outcome_total") - c.increase("bot_chats_outcome_total", `outcome="unengaged"`)
}

func csatOfHandler(c *referencePeriod, handler string) float64 {
	points := c.increase("bot_csat_handler_points_total", handler) - c.increase("bot_csat_handler_reduced_points_total", handler)
	return points / c.increase("bot_csat_handler_votes_total", handler)
}

func csatPoints(c *referencePeriod) (sum, votes float64) {
	for score := range 6 {
		n := c.increase("bot_csat_votes", fmt.Sprintf(`score="%d"`, score))
		sum, votes = sum+float64(score)*n, votes+n
	}
	return sum, votes
}

// strippedURLParts matches the parts that are removed from click destinations: the query, the
// fragment, parameters and the user name.
var strippedURLParts = regexp.MustCompile(`[?#;].*|\buser@`)

// kpiRules maps each KPI name in a report to a function that computes its expected value. The
// functions use only the reference model's metrics and the raw events, so they are independent of
// the report code.
var kpiRules = map[string]func(*referencePeriod) float64{
	"Unique users":                  func(c *referencePeriod) float64 { return c.gauge("bot_users_active") },
	"Users seen for the first time": func(c *referencePeriod) float64 { return c.increase("bot_users_new_total") },
	"Unique users by device":        func(c *referencePeriod) float64 { return c.gauge("bot_users_active", `device="`+c.item+`"`) },
	"Unique users by browser":       func(c *referencePeriod) float64 { return c.gauge("bot_users_active", `browser="`+c.item+`"`) },

	"Messages":                  func(c *referencePeriod) float64 { return c.increase("bot_messages_total") },
	"Messages of users":         func(c *referencePeriod) float64 { return c.increase("bot_messages_total", `sender="user"`) },
	"Messages of the assistant": func(c *referencePeriod) float64 { return c.increase("bot_messages_total", `sender="bot"`) },
	"Messages of operators":     func(c *referencePeriod) float64 { return c.increase("bot_messages_total", `sender="operator"`) },
	"Messages of users by input": func(c *referencePeriod) float64 {
		return c.increase("bot_message_inputs_total", `input="`+c.item+`"`)
	},

	"Chats":                         func(c *referencePeriod) float64 { return c.increase("bot_chats_started_total") },
	"Average length of a chat":      func(c *referencePeriod) float64 { return c.mean("bot_chat_duration_seconds") },
	"Messages of the user per chat": func(c *referencePeriod) float64 { return c.mean("bot_chat_user_messages") },
	"Containment": func(c *referencePeriod) float64 {
		failed := c.increase("bot_chats_outcome_total", `outcome="escalated"`) + c.increase("bot_chats_outcome_total", `outcome="abandoned"`)
		return 1 - failed/(engagedChats(c)-c.increase("bot_chats_outcome_total", `outcome="transferred"`))
	},
	"Abandoned": func(c *referencePeriod) float64 {
		return c.increase("bot_chats_outcome_total", `outcome="abandoned"`) / engagedChats(c)
	},
	"Fallback rate": func(c *referencePeriod) float64 {
		replies := c.increase("bot_messages_total", `sender="bot"`) - c.increase("bot_proactive_messages_total")
		return c.increase("bot_fallbacks_total") / replies
	},
	"Average time to the assistant's answer": func(c *referencePeriod) float64 { return c.mean("bot_response_seconds", `sender="bot"`) },
	"Reply rate of outreach": func(c *referencePeriod) float64 {
		return c.increase("bot_outreach_total", `result="replied"`) / c.increase("bot_outreach_total")
	},

	"Chats by topic": func(c *referencePeriod) float64 { return c.increase("bot_topic_chats_total", `topic="`+c.item+`"`) },

	"Human handover rate": func(c *referencePeriod) float64 {
		return c.gauge("bot_handover_users_active") / c.gauge("bot_users_active")
	},
	"Handover rate of chats": func(c *referencePeriod) float64 {
		return c.increase("bot_handover_chats_total") / c.increase("bot_chats_started_total")
	},
	"Chats with requests": chatsWithRequests,
	"Chats without requests": func(c *referencePeriod) float64 {
		return c.increase("bot_chats_started_total") - chatsWithRequests(c)
	},
	"Direct requests": func(c *referencePeriod) float64 { return c.increase("bot_handover_requests_total", `cause="direct"`) },
	"Requests after fallback": func(c *referencePeriod) float64 {
		return c.increase("bot_handover_requests_total", `cause="after_fallback"`)
	},
	"Requests after operator button": func(c *referencePeriod) float64 {
		return c.increase("bot_handover_requests_total", `cause="operator_button"`)
	},
	"Average wait for an operator": func(c *referencePeriod) float64 { return c.mean("bot_handover_wait_seconds") },
	"Service level": func(c *referencePeriod) float64 {
		decided := c.increase("bot_handover_wait_seconds_count") + c.increase("bot_handover_unanswered_total")
		return min(1, c.increase("bot_handover_wait_seconds_bucket", `le="300"`)/(decided+c.increase("bot_handover_overdue")))
	},
	"Unanswered": func(c *referencePeriod) float64 {
		none := c.increase("bot_handover_unanswered_total")
		return none / (none + c.increase("bot_handover_wait_seconds_count"))
	},

	"Returning rate": func(c *referencePeriod) float64 {
		return c.gauge("bot_users_cohort", `cohort="returning"`) / c.gauge("bot_users_active")
	},
	"New users":       func(c *referencePeriod) float64 { return c.gauge("bot_users_cohort", `cohort="new"`) },
	"Returning users": func(c *referencePeriod) float64 { return c.gauge("bot_users_cohort", `cohort="returning"`) },
	"Distinct users: seen before": func(c *referencePeriod) float64 {
		return c.gauge("bot_users_active") - c.gauge("bot_users_cohort", `cohort="new"`)
	},
	"Return visits": func(c *referencePeriod) float64 { return c.increase("bot_user_returns_total") },

	"All reviewable requests": func(c *referencePeriod) float64 { return c.increase("bot_feedback_ratings") },
	"Positive feedback":       func(c *referencePeriod) float64 { return c.increase("bot_feedback_ratings", `rating="positive"`) },
	"Negative feedback":       func(c *referencePeriod) float64 { return c.increase("bot_feedback_ratings", `rating="negative"`) },
	"Neutral feedback":        func(c *referencePeriod) float64 { return c.increase("bot_feedback_ratings", `rating="neutral"`) },
	"No feedback": func(c *referencePeriod) float64 {
		return c.increase("bot_reviewable_responses_total") - c.increase("bot_feedback_ratings")
	},
	"Positive share": func(c *referencePeriod) float64 {
		good, bad := c.increase("bot_feedback_ratings", `rating="positive"`), c.increase("bot_feedback_ratings", `rating="negative"`)
		return good / (good + bad)
	},
	"Chats by feedback": func(c *referencePeriod) float64 {
		return c.increase("bot_chats_feedback_total", `mix="`+strings.ReplaceAll(c.item, " ", "_")+`"`)
	},

	"CSAT score":                 func(c *referencePeriod) float64 { sum, votes := csatPoints(c); return sum / votes },
	"CSAT without a human agent": func(c *referencePeriod) float64 { return csatOfHandler(c, `handler="bot"`) },
	"CSAT with a human agent":    func(c *referencePeriod) float64 { return csatOfHandler(c, `handler="operator"`) },
	"Total number of votes":      func(c *referencePeriod) float64 { return c.increase("bot_csat_score_count") },
	"Satisfied users": func(c *referencePeriod) float64 {
		_, votes := csatPoints(c)
		return (c.increase("bot_csat_votes", `score="4"`) + c.increase("bot_csat_votes", `score="5"`)) / votes
	},
	"Response rate of surveys": func(c *referencePeriod) float64 {
		unoffered := c.increase("bot_csat_unoffered_total", `stage="rated"`) - c.increase("bot_csat_unoffered_total", `stage="offered_later"`)
		return (c.increase("bot_csat_score_count") - unoffered) / c.increase("bot_csat_offered_total")
	},

	"Messages by weekday": func(c *referencePeriod) float64 {
		return c.increase("bot_traffic_messages_total", fmt.Sprintf(`weekday="%d"`, weekdays[c.item]))
	},
	"Messages by hour of the day": func(c *referencePeriod) float64 {
		return c.increase("bot_traffic_messages_total", `hour="`+c.item[:2]+`"`)
	},

	"Clicks": func(c *referencePeriod) float64 { return c.countEvents(event.ElementClicked, anyEvent) },
	"Clicks by title, type, target and destination": func(c *referencePeriod) float64 {
		return c.countEvents(event.ElementClicked, func(e *event.Event) bool {
			to := strippedURLParts.ReplaceAllString(e.Destination, "")
			what := fmt.Sprintf("%s, %s, %s, %s", e.Title, e.Element, e.Target, to)
			return strings.TrimSuffix(strings.ReplaceAll(what, "_", " "), ", ") == c.item
		})
	},

	"Views":       func(c *referencePeriod) float64 { return c.increase("bot_agent_views_total") },
	"Thumbs up":   func(c *referencePeriod) float64 { return c.increase("bot_agent_feedback_total", `rating="positive"`) },
	"Thumbs down": func(c *referencePeriod) float64 { return c.increase("bot_agent_feedback_total", `rating="negative"`) },
	"Goals reached": func(c *referencePeriod) float64 {
		return c.increase("bot_agent_outcomes_total", `result="success"`) / c.increase("bot_agent_outcomes_total")
	},
	"Views by agent": func(c *referencePeriod) float64 { return c.increase("bot_agent_views_total", `agent="`+c.item+`"`) },
	"Thumbs up by agent": func(c *referencePeriod) float64 {
		return c.increase("bot_agent_feedback_total", `rating="positive"`, `agent="`+c.item+`"`)
	},
	"Thumbs down by agent": func(c *referencePeriod) float64 {
		return c.increase("bot_agent_feedback_total", `rating="negative"`, `agent="`+c.item+`"`)
	},

	"Custom events": func(c *referencePeriod) float64 { return c.countEvents(event.Custom, anyEvent) },
	"Custom events by name": func(c *referencePeriod) float64 {
		return c.countEvents(event.Custom, func(e *event.Event) bool { return e.Key == c.item })
	},

	"Model calls": func(c *referencePeriod) float64 { return c.countEvents(event.LLMCalled, anyEvent) },
	"Failed model calls": func(c *referencePeriod) float64 {
		return c.countEvents(event.LLMCalled, failed) / c.countEvents(event.LLMCalled, anyEvent)
	},
	"Average duration of a call": func(c *referencePeriod) float64 {
		return c.average(event.LLMCalled, duration)
	},
	"Calls without a price": func(c *referencePeriod) float64 {
		return c.countEvents(event.LLMCalled, func(e *event.Event) bool { return !e.HasCost && e.Tokens != event.Tokens{} })
	},
	"Cost by currency": func(c *referencePeriod) (sum float64) {
		for i := range c.events {
			if e := &c.events[i]; e.Bot == c.bot && e.Currency == c.item {
				sum += float64(e.Cost) / 1e9
			}
		}
		return sum
	},

	"Tool calls": func(c *referencePeriod) float64 { return c.countEvents(event.ToolCalled, anyEvent) },
	"Failed tool calls": func(c *referencePeriod) float64 {
		return c.countEvents(event.ToolCalled, failed) / c.countEvents(event.ToolCalled, anyEvent)
	},

	"Safety checks": func(c *referencePeriod) float64 { return c.countEvents(event.GuardrailChecked, anyEvent) },
	"Flagged": func(c *referencePeriod) float64 {
		return c.countEvents(event.GuardrailChecked, func(e *event.Event) bool { return e.Verdict == event.Flagged }) / c.countEvents(event.GuardrailChecked, anyEvent)
	},
	"Blocked": func(c *referencePeriod) float64 {
		return c.countEvents(event.GuardrailChecked, func(e *event.Event) bool { return e.Verdict == event.Blocked }) / c.countEvents(event.GuardrailChecked, anyEvent)
	},
	"Evaluations": func(c *referencePeriod) float64 { return c.countEvents(event.EvaluationGiven, anyEvent) },
	"Average score, 0 to 1": func(c *referencePeriod) float64 {
		return c.average(event.EvaluationGiven, func(e *event.Event) (float64, bool) { return float64(e.Grade) / 1e9, e.HasGrade })
	},
	"Score by evaluator": func(c *referencePeriod) float64 {
		return c.average(event.EvaluationGiven, func(e *event.Event) (float64, bool) {
			return float64(e.Grade) / 1e9, e.HasGrade && e.Evaluator == c.item
		})
	},

	"Messages of a user on one day": func(c *referencePeriod) float64 { return c.mean("bot_user_messages") },

	"Devices and browsers, Users": func(c *referencePeriod) float64 {
		return c.gauge("bot_users_active", c.itemLabels("device browser")...)
	},
	"Devices and browsers, First-time users": func(c *referencePeriod) float64 {
		return c.increase("bot_users_new_total", c.itemLabels("device browser")...)
	},
	"Chat outcomes, Chats": func(c *referencePeriod) float64 {
		return c.increase("bot_chats_outcome_total", c.itemLabels("outcome")...)
	},
	"Topic outcomes, Contained": containedWithTopic,
	"Topic outcomes, Escalated": func(c *referencePeriod) float64 {
		return topicChats(c, "escalated")
	},
	"Topic outcomes, Abandoned": func(c *referencePeriod) float64 {
		return topicChats(c, "abandoned")
	},
	"Topic outcomes, Containment rate": func(c *referencePeriod) float64 {
		return containedWithTopic(c) / (containedWithTopic(c) + topicChats(c, "escalated") + topicChats(c, "abandoned"))
	},
	"Chats by segment": func(c *referencePeriod) float64 {
		return engagedWithSegment(c) + segmentChats(c, "unengaged", "transferred")
	},
	"Segments, Containment rate": func(c *referencePeriod) float64 {
		return segmentChats(c, "contained", "resolved") / engagedWithSegment(c)
	},
	"Segments, Escalation rate": func(c *referencePeriod) float64 { return segmentChats(c, "escalated") / engagedWithSegment(c) },
	"Segments, Abandonment rate": func(c *referencePeriod) float64 {
		return segmentChats(c, "abandoned") / (engagedWithSegment(c) + segmentChats(c, "transferred"))
	},
	"Segments, Engaged chats": engagedWithSegment,
	"Segments, Votes":         segmentVotes,
	"Segments, CSAT score": func(c *referencePeriod) float64 {
		points := c.increase("bot_segment_csat_points_total", c.itemLabels("segment")...)
		points += c.increase("bot_segment_csat_changed_points_total", c.itemLabels("segment", `direction="up"`)...)
		points -= c.increase("bot_segment_csat_changed_points_total", c.itemLabels("segment", `direction="down"`)...)
		return points / segmentVotes(c)
	},
	"Segments, Cost": func(c *referencePeriod) float64 {
		return c.increase("bot_segment_cost_total", c.itemLabels("segment currency")...)
	},
	"Handover requests, Requests": func(c *referencePeriod) float64 { return requestsVia(c, "takeover") + requestsVia(c, "ticket") },
	"Handover requests, Takeover": func(c *referencePeriod) float64 { return requestsVia(c, "takeover") },
	"Handover requests, Ticket":   func(c *referencePeriod) float64 { return requestsVia(c, "ticket") },
	"CSAT distribution, Votes": func(c *referencePeriod) float64 {
		return c.increase("bot_csat_votes", c.itemLabels("score")...)
	},
	"Weekdays and hours, Messages": func(c *referencePeriod) float64 {
		day, hour, _ := strings.Cut(c.item, ", ")
		return c.increase("bot_traffic_messages_total", fmt.Sprintf(`weekday="%d"`, weekdays[day]), `hour="`+hour[:2]+`"`)
	},
	"Most clicked titles, Clicks": func(c *referencePeriod) float64 {
		return c.countEvents(event.ElementClicked, func(e *event.Event) bool {
			return e.Title+", "+strings.ReplaceAll(e.Element.String(), "_", " ") == c.item
		})
	},
	"Agents and workflows, Views": func(c *referencePeriod) float64 {
		return c.increase("bot_agent_views_total", c.itemLabels("agent kind")...)
	},
	"Agents and workflows, Thumbs up": func(c *referencePeriod) float64 {
		return c.increase("bot_agent_feedback_total", c.itemLabels("agent kind", `rating="positive"`)...)
	},
	"Agents and workflows, Thumbs down": func(c *referencePeriod) float64 {
		return c.increase("bot_agent_feedback_total", c.itemLabels("agent kind", `rating="negative"`)...)
	},
	"Agents and workflows, Success rate": func(c *referencePeriod) float64 {
		return c.increase("bot_agent_outcomes_total", c.itemLabels("agent kind", `result="success"`)...) /
			c.increase("bot_agent_outcomes_total", c.itemLabels("agent kind")...)
	},
	"Models, Calls": func(c *referencePeriod) float64 {
		return c.ofItem().countEvents(event.LLMCalled, anyEvent)
	},
	"Models, Errors": func(c *referencePeriod) float64 {
		return c.ofItem().countEvents(event.LLMCalled, failed)
	},
	"Models, Error rate": func(c *referencePeriod) float64 {
		return c.ofItem().countEvents(event.LLMCalled, failed) / c.ofItem().countEvents(event.LLMCalled, anyEvent)
	},
	"Models, Average latency": func(c *referencePeriod) float64 {
		return c.ofItem().average(event.LLMCalled, duration)
	},
	"Tools, Calls": func(c *referencePeriod) float64 {
		return c.ofItem().countEvents(event.ToolCalled, anyEvent)
	},
	"Tools, Errors": func(c *referencePeriod) float64 {
		return c.ofItem().countEvents(event.ToolCalled, failed)
	},
	"Tools, Error rate": func(c *referencePeriod) float64 {
		return c.ofItem().countEvents(event.ToolCalled, failed) / c.ofItem().countEvents(event.ToolCalled, anyEvent)
	},
	"Tools, Average duration": func(c *referencePeriod) float64 {
		return c.ofItem().average(event.ToolCalled, duration)
	},
	"Models, Input tokens": func(c *referencePeriod) float64 {
		return c.ofItem().total(func(e *event.Event) float64 { return float64(e.Tokens.Input) })
	},
	"Models, Output tokens": func(c *referencePeriod) float64 {
		return c.ofItem().total(func(e *event.Event) float64 { return float64(e.Tokens.Output) })
	},
	"Models, Cost": func(c *referencePeriod) float64 {
		return c.ofItem().total(func(e *event.Event) float64 { return float64(e.Cost) / 1e9 })
	},
}

// rowName splits the name of a report row into three parts. For example, "Unique users by device
// (last 1d): mobile" has the KPI "Unique users by device", the window "1d" and the item "mobile".
var rowName = regexp.MustCompile(`^(Distinct users: seen before|.+?)(?: \(last (\w+)\))?(?:: (.*))?$`)

func TestReportMatchesTheReferenceModel(t *testing.T) {
	testutil.Slow(t)
	code, ndjson, text := runCommand(t, "", "simulate", "--output=-", "--events=6000", "--chats-per-hour=5", "--start=2026-03-02T00:00:00Z")
	require.Zero(t, code, text)
	output := testutil.TempFile(t, "events.ndjson", ndjson)
	messages := reference.Messages([]byte(ndjson))
	begin := messages[0].Stored.Truncate(24 * time.Hour)
	decoder := event.NewDecoder(event.Config{})
	seen, events := map[string]bool{}, make([]event.Event, len(messages))
	for i, m := range messages {
		var e event.Event
		if require.NoError(t, decoder.Decode(m.Header, m.Payload, &e)); !seen[e.ID] && e.Env != "test" {
			events[i] = e
		}
		seen[e.ID] = true
	}
	var ends []int // for each day, the number of messages stored by its end
	for i, m := range messages {
		for !m.Stored.Before(begin.AddDate(0, 0, len(ends)+1)) {
			ends = append(ends, i)
		}
	}
	require.GreaterOrEqual(t, len(ends), 3)
	days := make([]map[string]float64, len(ends))
	for i, n := range ends[:3] {
		days[i] = reference.ComputeBefore(begin.AddDate(0, 0, i+1), messages[:n], reference.Defaults())
	}
	day := func(i int) referencePeriod {
		return referencePeriod{before: days[i-1], after: days[i], events: events[ends[i-1]:ends[i]]}
	}

	date := begin.AddDate(0, 0, 2).Format(time.DateOnly)
	code, out, text := runCommand(t, "", "report", "--events="+output, "--from="+date, "--to="+date, "--by=bot", "--format=json")
	require.Zero(t, code, text)
	var rows []struct {
		KPI, Bot        string
		Value, Previous *float64
	}
	require.NoError(t, json.Unmarshal([]byte(out), &rows))
	require.Equal(t, "Previous period: 2026-03-03T00:00:00Z/2026-03-04T00:00:00Z", rows[len(rows)-1].KPI)
	require.Contains(t, rows[0].KPI, "Chosen period: 2026-03-04T00:00:00Z/2026-03-05T00:00:00Z")
	used := map[string]bool{}
	for _, r := range rows[1 : len(rows)-1] {
		// The period is one day, so its users are those of the rolling window.
		parts := rowName.FindStringSubmatch(strings.Replace(r.KPI, " (in period)", " (last 1d)", 1))
		name := parts[1]
		rule := kpiRules[name]
		require.NotNil(t, rule, "add %q to kpiRules", r.KPI)
		used[name] = true
		for i, have := range []*float64{r.Previous, r.Value} {
			c := day(i + 1)
			c.bot, c.window, c.item = r.Bot, parts[2], parts[3]
			want := rule(&c)
			if have == nil {
				if !math.IsNaN(want) {
					require.Zero(t, want, "%s of %s is missing", r.KPI, r.Bot)
				}
			} else {
				require.InDelta(t, want, *have, 1e-6, "%s of %s", r.KPI, r.Bot)
			}
		}
	}
	for name := range kpiRules {
		require.True(t, used[name], "the report has no row for %s", name)
	}
}
