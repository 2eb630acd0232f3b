package traces

import (
	"math"
	"regexp"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// rating interprets an evaluation as either thumbs up or down, or a score on a scale. If the sender
// gave no range, an integer from 2 to 5 is on a five-point scale, and an integer from 6 to 10 is on
// a ten-point scale. A 1 is thumbs up, unless its label starts with "very" or "strongly", which
// indicates a five-point scale.
func (e *evaluation) rating() (thumbs event.Rating, score, scale int) {
	if e.withdrawn {
		return event.Withdrawn, 0, 0
	}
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
