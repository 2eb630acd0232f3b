package history

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/bot-exporter/bot-exporter/collectors"
)

func seriesName(parts ...string) string { return strings.Join(parts, labelSeparator) }

var (
	botStream  = seriesName(messagesSeries, "BOT", "1")
	deskStream = seriesName(messagesSeries, "DESK", "1")
	questions  = seriesName(collectors.Events.Name, "message.user")
	ratings    = seriesName(collectors.Events.Name, "csat.submitted")
	hrMessages = seriesName(collectors.Messages.Name, "hr", "web", "user")
	rejections = seriesName(collectors.EventsRejected.Name, "mapping", "")
)

func TestWhichStepsHaveTheSameMessages(t *testing.T) {
	for name, c := range map[string]struct {
		stored, replayed     tally
		automatic, requested bool
	}{
		"no messages":              {nil, nil, true, true},
		"other events":             {tally{botStream: 5, questions: 10}, tally{botStream: 5, ratings: 1}, true, true},
		"lost message":             {tally{botStream: 5, questions: 5}, tally{botStream: 4, questions: 5}, false, false},
		"added stream":             {tally{botStream: 5, questions: 5}, tally{botStream: 5, deskStream: 1, questions: 6}, false, true},
		"added stream hides loss":  {tally{botStream: 5, questions: 5}, tally{botStream: 4, deskStream: 1, questions: 5}, false, false},
		"busy bot hides loss":      {tally{botStream: 1, hrMessages: 1}, tally{botStream: 9, questions: 9}, false, false},
		"busy subject hides loss":  {tally{botStream: 1, ratings: 1}, tally{botStream: 9, questions: 9}, false, false},
		"old, same events":         {tally{questions: 5}, tally{botStream: 5, questions: 5}, true, true},
		"old, other rules":         {tally{questions: 5, ratings: 1}, tally{botStream: 6, questions: 5, ofUnknownChats: 1}, true, true},
		"old, no longer ignored":   {tally{questions: 5, ignoredByMapping: 1}, tally{botStream: 6, questions: 5, ratings: 1}, true, true},
		"old, ignored not counted": {tally{questions: 5}, tally{botStream: 6, questions: 5, ignoredByMapping: 1}, true, true},
		"old, lost rating":         {tally{questions: 500, ratings: 1}, tally{botStream: 500, questions: 500}, false, false},
		"old, lost everything":     {tally{questions: 5}, nil, false, false},
		"old, more events":         {tally{questions: 5}, tally{botStream: 5, questions: 5, ratings: 5}, false, true},
		"old, gain hides loss":     {tally{questions: 5, ratings: 1}, tally{botStream: 5, questions: 10}, false, false},
	} {
		assert.Equal(t, c.automatic, hasSameMessages(c.stored, c.replayed, false), "%s, automatic", name)
		assert.Equal(t, c.requested, hasSameMessages(c.stored, c.replayed, true), "%s, requested", name)
	}
}

func TestWhichDaysAreMisread(t *testing.T) {
	stored := tally{questions: 1000, ratings: 20, rejections: 30}
	for name, c := range map[string]struct {
		replayed tally
		want     bool
	}{
		"nothing counted":        {tally{ignoredByMapping: 1050}, true},
		"rare kind rejected":     {tally{questions: 1000, rejections: 50}, true},
		"rare kind ignored":      {tally{questions: 1000, rejections: 30, ignoredByMapping: 20}, false},
		"one event rejected":     {tally{questions: 999, ratings: 20, rejections: 31}, true},
		"transcripts rejected":   {tally{questions: 500, ratings: 20, rejections: 40}, true},
		"fewer rejections":       {tally{questions: 1000, rejections: 20, ignoredByMapping: 30}, true},
		"no rejections":          {tally{questions: 500, ratings: 50}, false},
		"duplicates are removed": {tally{questions: 500, ratings: 20, rejections: 30}, false},
		"only more rejections":   {tally{questions: 1000, ratings: 20, rejections: 40}, false},
	} {
		correction := &Correction{IsRequested: true, Recount: Recount{OtherMappingUntil: 1}}
		days := comparison{Correction: correction, stored: stepTallies{1: stored}, replayed: stepTallies{1: c.replayed}}
		assert.Equal(t, c.want, days.isMisread(Range{0, Step(9).Start()}), name)
	}
}

func TestBacklogThatWasCountedLaterIsNotAddedToItsOwnDay(t *testing.T) {
	c := comparison{
		Correction: &Correction{IsRequested: true},
		stored:     stepTallies{1: {botStream: 5}, 3: {botStream: 5, deskStream: 2}, 5: {botStream: 5}},
		replayed:   stepTallies{1: {botStream: 5, deskStream: 2, questions: 7}, 3: {botStream: 5}, 5: {botStream: 6}},
	}
	c.compareMessages(Range{0, Step(9).Start()})
	assert.Equal(t, []doubt{
		{Range{Step(3).Start(), Step(4).Start()}, otherMessages},
		{Range{Step(1).Start(), Step(2).Start()}, otherMessages},
	}, c.doubts)
}

func TestOnlyACorrectionOfTheSameMessagesRemovesEvents(t *testing.T) {
	old := tally{ratings: 5}
	recent := tally{ratings: 5, botStream: 5}
	for name, c := range map[string]struct {
		stored                           tally
		otherMapping, otherSubjects, may bool
	}{
		"same mapping":                 {recent, false, false, false},
		"other mapping":                {old, true, false, true},
		"other subjects":               {recent, true, true, true},
		"other subjects on an old day": {old, true, true, false},
	} {
		correction := &Correction{IsRequested: true, HasOtherSubjects: c.otherSubjects}
		if c.otherMapping {
			correction.Recount.OtherMappingUntil = 1
		}
		assert.Equal(t, c.may, (&comparison{Correction: correction}).mayRemoveEvents(c.stored), name)
	}
}
