package traces

import (
	"math"
	"regexp"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// vote is a user's feedback on a reply: thumbs up, thumbs down or a CSAT rating.
type vote struct {
	step      *Step
	index     int // index into step.evaluations
	arrivedAt int64
	turn      *turn // the rated turn, or nil if it is unknown
}

// resolveVotes matches pending user feedback to the turns that it rates. Feedback can arrive before
// its turn, because SDKs export logs sooner than spans. If the turn does not arrive within
// parentTimeout, the feedback is counted as a plain evaluation.
func (c *TurnAssembler) resolveVotes(w *Completed) {
	c.pendingVotes = append(c.pendingVotes, w.votes...)
	w.votes = nil
	c.pendingVotes = slices.DeleteFunc(c.pendingVotes, func(v vote) bool {
		v.turn = c.ratedTurn(v.step)
		if v.turn == nil && v.arrivedAt+int64(parentTimeout) > c.now {
			return false
		}
		w.votes = append(w.votes, v)
		return true
	})
}

// ratedTurn returns the turn that a feedback span refers to through a link or its parent span. A
// span without links falls back to the turn in which it was recorded. The result is nil if the turn
// is unknown.
func (c *TurnAssembler) ratedTurn(s *Step) *turn {
	for _, id := range append(slices.Clone(s.links), s.parent) {
		of, _, _ := strings.Cut(id, "/")
		t := c.traces[of]
		if t == nil {
			continue
		}
		if n := t.nodes[id]; n != nil && n.turn != nil && n.counted {
			return n.turn
		}
		for i := len(t.turns) - 1; i >= 0; i-- {
			if r := t.turns[i].request; t.turns[i].first != nil && (len(t.turns) == 1 || r != nil && r.id == id) {
				return t.turns[i]
			}
		}
	}
	if len(s.links) > 0 {
		return nil // the linked turn has not arrived yet
	}
	return s.turn
}

// rating interprets an evaluation as either thumbs up or down, or a score on a scale. If the sender
// gave no range, an integer from 2 to 5 is on a five-point scale, and an integer from 6 to 10 is on
// a ten-point scale. A 1 is thumbs up, unless its label starts with "very" or "strongly", which
// indicates a five-point scale.
func (e *evaluation) rating() (thumbs event.Rating, score, scale int) {
	value, least, most := e.value, e.minimum, e.maximum
	if !e.hasRange {
		least, most = 0, 1
		if value > 1 || value == 1 && (strings.HasPrefix(strings.ToLower(e.label), "very") ||
			strings.HasPrefix(strings.ToLower(e.label), "strongly")) {
			least, most = 1, 5
		}
		if value > 5 {
			most = 10
		}
	}
	if steps := most - least; e.hasValue && steps >= 2 && steps < 100 && steps == math.Trunc(steps) && value == math.Trunc(value) &&
		least <= value && value <= most {
		return 0, int(value-least) + 1, int(steps) + 1
	}
	switch {
	case e.hasValue && value < (least+most)/2, !e.hasValue && negativeLabel.MatchString(e.label):
		return event.Negative, 0, 0
	case e.hasValue, positiveLabel.MatchString(e.label):
		return event.Positive, 0, 0
	}
	return event.Unrated, 0, 0
}

// negativeLabel and positiveLabel classify evaluations that have a label but no score. Check
// negativeLabel first, because labels such as "not helpful" match both.
var (
	negativeLabel = regexp.MustCompile(`(?i)down($|[^a-z])|(^|[^a-z])(fail|negative|bad|false|dislike|not?($|[^a-z])|unhelpful)|👎`)
	positiveLabel = regexp.MustCompile(`(?i)up($|[^a-z])|(^|[^a-z])(pass|positive|good|true|like|helpful|yes($|[^a-z]))|👍`)
)
