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

// ratingOfLabel interprets the label of a rating that has no usable score. One word decides in either
// direction, because counting only one of an application's two labels would distort the rate.
func ratingOfLabel(label string) event.Rating {
	label = capitalizedWord.ReplaceAllString(label, " $0") // separates it from an acronym, as in UIThumbsUp
	words := strings.ToLower(strings.Join(labelWord.FindAllString(label, -1), " "))
	switch {
	case criticism.MatchString(words):
		return event.Negative
	case praise.MatchString(words) && !reservation.MatchString(words):
		return event.Positive
	}
	return event.Unrated
}

var (
	capitalizedWord = regexp.MustCompile(`\p{Lu}\p{Ll}`)
	// labelWord matches a word of a label in any common spelling, such as THUMBS_UP or thumbsUp. The symbols are words too.
	labelWord = regexp.MustCompile(`\p{Lu}?\p{Ll}+|\p{Lu}+|\p{Lo}+|\pN+|[👍👎?]`)

	criticism = anyPhrase(`👎|\S*down|downvoted?|(fail|negative|bad|false|dis ?like|un ?helpful)\S*|not?`)
	praise    = anyPhrase(
		`👍|upvoted?|pass(ed|es|ing)?|positive\S*|good|true|like[ds]?|helpful|yes`,
		// After other words, "up" is usually part of a verb, as in "gave up".
		`^up|\S*(thumb|vote|rat(e|ing)|feedback|reaction|score|result|direction|type|arrow|icon|button|btn|click|press|`+
			`user|bot|chat|message|answer|response|reply)(s|e?d)? ?up`,
	)
	// reservation matches the phrases that keep a word of praise from being a thumbs up.
	reservation = anyPhrase(
		`\S+n t|(did|do|does|is|was)nt|cannot|never|neither|nothing|non|un|nicht|pas|far from|^0|(helpful|liked?) 0$`,
		`hardly|barely|scarcely|less|least|almost|partly|partially|somewhat|maybe|(could|should) (be|have)|but|\?`,
		`wrong|incorrect|useless|poor|terrible`,
		`undo(ne)?|removed?|cancell?ed|retracted|withdrawn|cleared`,
		`(looks?|sounds?|seems?|feels?|felt|would|d) like|pass(ed)? to|good bye`,
	)
)

// anyPhrase returns an expression that finds any of the patterns as whole words.
func anyPhrase(patterns ...string) *regexp.Regexp {
	return regexp.MustCompile(`(^| )(` + strings.Join(patterns, "|") + `)( |$)`)
}
