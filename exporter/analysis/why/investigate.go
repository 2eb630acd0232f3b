package why

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/analysis/chats"
	"github.com/bot-exporter/bot-exporter/exporter/input"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// ErrEmptyPeriod indicates that the period to analyze is outside the time that the input covers.
var ErrEmptyPeriod = errors.New("no events in the selected period")

// Investigation is an Answer, together with what was read to find it.
type Investigation struct {
	Answer
	Bot, Channel, Segment string // the names in the scope, after any URL decoding
	Read                  input.ReadResult
	Coverage              Coverage

	From          time.Time      // the start of the scope; zero if it has none, or if LacksPast is set
	LacksPast     bool           // there are no cases before the start of the scope
	Release       *chats.Release // release near the time of the change; nil if there is none
	ExcludedAfter time.Time      // chats that were active after this time have no outcome yet; zero if none is left out
	ExcludedChats int            // the number of those chats
	UnknownReason string         // set if the input cannot measure the KPI
}

// Investigate reads the events in a scope, and answers the question.
func Investigate(ctx context.Context, in *input.Events, question *Question, scope Scope) (Investigation, error) {
	scope.mayBeEncoded = true
	read, err := readCases(ctx, in, question, scope)
	if err != nil {
		return Investigation{}, err
	}
	cases := read.cases
	stored := read.Stored
	span := scope.Span
	end := time.Unix(0, read.set.Clock()).In(stored.To.Location())
	if in.File != nil {
		end = stored.To
		cases.AssumeQuietUntil(time.Now())
	}
	if span.To.IsZero() {
		span.To = end
	}
	startsTooLate := span.From.After(stored.To) && !question.Traffic // if all traffic has stopped, the period has no events
	if startsTooLate || span.From.After(span.To) || span.To.Before(stored.From) {
		return Investigation{}, fmt.Errorf("%w; the available events are %s", ErrEmptyPeriod, stored)
	}
	if err := cases.CheckFilterMatched(read.set); err != nil {
		return Investigation{}, err
	}
	log := in.DescribeChatLog()
	if err := checkKPIIsKnown(question, cases, log); err != nil {
		return Investigation{}, err
	}
	found := Investigation{Bot: cases.Bot, Channel: cases.Channel, Segment: cases.Segment, Read: read.ReadResult, Coverage: read.coverage}
	found.explain(cases, question, span, in.File != nil)
	switch {
	case found.UsuallyClosed:
	case found.Now.All+found.Before.All == 0:
		return Investigation{}, noCasesError(question, log)
	case found.Before.All == 0 && question.Traffic:
		return Investigation{}, fmt.Errorf("no earlier day to compare the traffic with; the events must include the same hours of an "+
			"earlier day, but are %s", stored)
	}
	if !found.Since.IsZero() {
		found.Release = cases.NearestRelease(found.Since)
	}
	found.UnknownReason, err = explainUnknownResult(in, cases, &found.Answer)
	return found, err
}

// explain sets the answer, and the fields that say which period it covers.
func (found *Investigation) explain(cases *Cases, question *Question, span timetext.TimeRange, isFile bool) {
	found.From = span.From
	found.Answer = cases.Explain(found.From, span.To)
	found.LacksPast = found.lacksPast() && !question.Traffic
	if found.LacksPast {
		found.From = time.Time{}
		found.Answer = cases.Explain(found.From, span.To)
	}
	judgedUntil := cases.JudgedUntil()
	// An export can end in the middle of chats, which then look abandoned. A problem that seems to
	// begin only in those last minutes is therefore not reported.
	stored := found.Read.Stored
	cut := stored.To.Add(-cases.IdleTime())
	if isFile && found.From.IsZero() && found.Since.After(cut) && cut.After(stored.From) {
		found.Answer = cases.Explain(found.From, cut)
		judgedUntil = cut
	}
	if judgedUntil.Before(span.To) {
		found.ExcludedAfter = judgedUntil
		found.ExcludedChats = cases.ActiveAfter(judgedUntil)
	}
}
