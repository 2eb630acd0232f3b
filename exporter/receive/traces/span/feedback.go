package span

import (
	"math"
	"regexp"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// Rating interprets an evaluation as either thumbs up or down, or a score on a scale. If there is no
// usable score, the label decides.
func (e *Evaluation) Rating() (thumbs event.Rating, score, scale int) {
	least, most := e.scoreRange()
	steps := most - least
	scored := e.hasScore()
	switch {
	case e.withdrawn:
		return event.Withdrawn, 0, 0
	case scored && steps >= 2 && steps < 100 && steps == math.Trunc(steps) && e.value == math.Trunc(e.value):
		return 0, int(e.value-least) + 1, int(steps) + 1
	case !scored:
		return ratingOfLabel(e.label), 0, 0
	case e.value < (least+most)/2:
		return event.Negative, 0, 0
	}
	return event.Positive, 0, 0
}

// ratingOfLabel interprets the label of a rating that has no usable score.
func ratingOfLabel(label string) event.Rating {
	switch {
	case negativeLabel.MatchString(label):
		return event.Negative
	case isPraise(label):
		return event.Positive
	}
	return event.Unrated
}

var (
	negativeLabel = regexp.MustCompile(`(?i)down($|[^a-z])|(^|[^a-z])(fail|negative|bad|false|dislike|not?($|[^a-z])|unhelpful)|👎`)
	// labelWord matches a word of a label in any common spelling, such as THUMBS_UP or thumbsUp. The symbols are words too.
	labelWord = regexp.MustCompile(`\p{Lu}?\p{Ll}+|\p{Lu}+|[\pL\pN]+|[👍?]`)

	praiseWord = regexp.MustCompile(`^(👍|(thumbs?|vote)?up|upvoted?|pass(ed|es|ing)?|positive|good|true|like[ds]?|helpful|yes)$`)
	// fillerWord matches the words that cannot turn praise into anything else.
	fillerWord = regexp.MustCompile(`^(thumbs?|voted?|rating|rated|feedback|user|answer|response|reply|result|job|bot|` +
		`very|really|extremely|super|so|most|quite|strongly|i|it|this|that|the|a|is|was|looks|thanks?|you)$`)
)

// isPraise reports whether a label consists of praise and nothing else. A single unknown word can
// reverse its meaning, as in "gave up" or "hardly helpful".
func isPraise(label string) bool {
	praises := false
	for _, word := range labelWord.FindAllString(label, -1) {
		word = strings.ToLower(word)
		switch {
		case praiseWord.MatchString(word):
			praises = true
		case !fillerWord.MatchString(word):
			return false
		}
	}
	return praises
}
