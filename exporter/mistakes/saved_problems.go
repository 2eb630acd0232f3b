package mistakes

import (
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/mistakes/chatsample"
)

// SavedProblem is a problem that an earlier process has found in its sample of chats. A new sample can take days to show it again.
type SavedProblem struct {
	Kind    Kind
	Problem chatsample.Problem
	Until   int64
}

// judgedTime has the time over which the chats are judged. An hour has too few handovers and ratings.
var judgedTime = map[Kind]int64{EventFields: int64(24 * time.Hour), Handovers: chatsample.Week}

// ChatProblems returns the current problems of a kind in the sample of chats, including the saved problems.
func (d *Detector) ChatProblems(kind Kind, now int64) (list []chatsample.Problem) {
	problems := d.problemsOfKind(kind, now)
	for i := range problems {
		list = append(list, problems[i].Problem)
	}
	return list
}

// ProblemsToSave returns the value of Detector.Saved for the next process.
func (d *Detector) ProblemsToSave(now int64) []SavedProblem {
	return slices.Concat(d.problemsOfKind(EventFields, now), d.problemsOfKind(Handovers, now))
}

func (d *Detector) problemsOfKind(kind Kind, now int64) (list []SavedProblem) {
	var found []chatsample.Problem
	switch kind {
	case EventFields:
		found = d.Chats.Problems(now - judgedTime[kind])
	case Handovers:
		found = d.Chats.Handovers(now - judgedTime[kind])
	}
	for _, p := range found {
		list = append(list, SavedProblem{Kind: kind, Problem: p, Until: now + judgedTime[kind]})
	}
	for i := range d.Saved {
		saved := &d.Saved[i]
		isFoundAgain := slices.ContainsFunc(found, func(p chatsample.Problem) bool {
			return p.Bot == saved.Problem.Bot && p.Channel == saved.Problem.Channel
		})
		if saved.Kind == kind && now < saved.Until && !isFoundAgain {
			list = append(list, *saved)
		}
	}
	return list
}
