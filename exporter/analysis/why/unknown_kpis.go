package why

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
)

// checkKPIIsKnown returns an error if the input lacks the data for the question. The argument log is nil for events.
func checkKPIIsKnown(question *Question, cases *Cases, log *report.ChatLog) error {
	lacksSegments := question.AboutSegment && len(cases.Names(chats.Segment)) == 0
	switch {
	case lacksSegments && log == nil:
		return errors.New("found no segments to analyze; check that the bot sends the segment field")
	case lacksSegments:
		return unknownKPIError(log, &collectors.Signal{Name: "segments", Columns: []string{"segment"}})
	case log == nil, cases.Missing == "", cases.Missing == Fallbacks && log.HasFallbacks:
		return nil
	default:
		return unknownKPIError(log, cmp.Or(question.Signal(), &collectors.Signal{Name: cases.Missing}))
	}
}

// noCasesError returns the error for events that contain nothing to analyze yet.
func noCasesError(question *Question, log *report.ChatLog) error {
	signal := question.Signal()
	if log != nil && signal != nil && log.LacksColumn(signal) {
		return unknownKPIError(log, signal)
	}
	remedy := "check that the bot sends the events for this KPI"
	if log != nil {
		remedy = "check that the right columns were recognized"
	}
	later := ""
	if idle := question.IdleTimeout(); idle > 0 {
		later = ", or try again later, because a chat is analyzed only after it has been idle for " +
			console.Plural(int(idle.Minutes()), "minute")
	}
	return fmt.Errorf("found no %s to analyze; %s%s", question.Cases, remedy, later)
}

// unknownKPIError returns the error for a KPI whose signal was not recognized in a chat log.
func unknownKPIError(log *report.ChatLog, s *collectors.Signal) error {
	return fmt.Errorf("this KPI is unknown, because %s", strings.TrimSuffix(log.Explain(s), "."))
}

// dropUnknownBots removes the cases of the channels that lack a signal that the KPI requires. If no case would remain, it sets c.lacked.
func (c *Cases) dropUnknownBots() {
	m := &c.question.measure
	isKnown := func(in judgedCase) bool { return c.Lacks(in.bot, in.channel, m) == nil }
	// A bot without fallbacks or handovers adds no failures, and the comparison with it shows that another bot is the cause.
	addsNoFailures := c.question.needs != ""
	if len(c.judged) > 0 && !slices.ContainsFunc(c.judged, isKnown) {
		c.lacked = c.Lacks(c.judged[0].bot, c.judged[0].channel, m)
	} else if !addsNoFailures {
		c.judged = slices.DeleteFunc(c.judged, func(in judgedCase) bool { return !isKnown(in) })
	}
}

// explainUnknownResult returns the reason if a missing signal or the layout of a chat log dictates the result, and "" otherwise.
func explainUnknownResult(in *input.Events, cases *Cases, a *Answer) (string, error) {
	switch {
	case cases.lacked != nil && cases.sendersExpired:
		return in.DescribeChatLog().Explain(cases.lacked) + " " + report.ExpiredSignalAdvice, nil
	case cases.lacked != nil:
		return in.DescribeChatLog().Explain(cases.lacked), nil
	case !a.Question.AboutOutcomes():
		return chats.ExplainDictatedKPI(in, a.Question.Name())
	case a.Overall.Bad > 0: // A chat can still fail if its answer is missing or very late.
		return "", nil
	case a.Question.Name() == collectors.Containment.Name:
		return chats.ExplainDictatedKPI(in, a.Question.Name())
	default:
		return chats.ExplainUnknownOutcomes(in)
	}
}
