package chatlog

import (
	"fmt"
	"math"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// A mark is a cell of a rating or CSAT column, reduced to one byte. Its meaning depends on the other cells of the column.
type mark uint8

const (
	noMark mark = iota
	markUp
	markDown
	markNeutral
	markText     // probably a comment
	markOffScale // a number that is not a whole number from -1 to 10
	markMinusOne
	markZero // the number n is markZero+n
	numMarks = markZero + 11
)

var markWords = words(map[mark]string{
	markUp: "positive pos up thumbsup thumbup upvote upvoted like liked good helpful useful satisfied yes y true t",
	markDown: "negative neg down thumbsdown thumbdown downvote downvoted dislike disliked bad nothelpful unhelpful notuseful " +
		"dissatisfied unsatisfied no n",
	markZero:    "false f",
	markNeutral: "neutral",
	noMark:      "none na unrated notrated nofeedback offered unoffered ratingunspecified",
})

func parseMark(cell string) mark {
	cell = strings.Trim(cell, `[]"`) // Langfuse exports a score as a list
	if n, ok := parseNumber(strings.TrimSuffix(cell, "/5")); ok {
		if n != math.Trunc(n) || n < -1 || n > 10 {
			return markOffScale
		}
		return markMinusOne + mark(n+1)
	}
	isJSON := strings.HasPrefix(cell, "{")
	word := fold(cell)
	switch m, known := markWords[word]; {
	case strings.HasPrefix(cell, "👍"), isJSON && strings.Contains(cell, `"THUMBS_UP"`):
		return markUp
	case strings.HasPrefix(cell, "👎"), isJSON && strings.Contains(cell, `"THUMBS_DOWN"`):
		return markDown
	case known || cell == "" || cell == "-":
		return m
	}
	return markText
}

// maxScoreColumns limits the columns that are examined for ratings and CSAT scores.
const maxScoreColumns = 8

// A scoreColumn is a column that may hold ratings of answers or CSAT scores of chats.
type scoreColumn struct {
	*column
	meaning meaning // colRating or colCSAT, according to the name or the flag
	given   bool
	parsed  memo[mark]
	counts  [numMarks]int

	inUserRow [numMarks]bool
}

// zeroIsDefault reports whether 0 stands for a missing rating, because the messages of users have it but never have a positive rating.
func (c *scoreColumn) zeroIsDefault() bool {
	return !c.outer && c.inUserRow[markZero] && !c.inUserRow[markZero+1] && !c.inUserRow[markUp]
}

// A scale translates the marks of one column.
type scale struct {
	meaning meaning
	note    string
	ratings [numMarks]event.Rating
	scores  [numMarks]uint8
	points  uint8 // the CSAT scale
}

// scale decides what the values of the column mean. If they cannot be used, it returns the reason, which is empty for an empty column.
func (c *scoreColumn) scale(rows int) (s *scale, problem string) {
	thumbs := c.counts[markUp] + c.counts[markDown] + c.counts[markNeutral]
	numbers := 0
	highest := 0
	for m := markMinusOne; m < numMarks; m++ {
		numbers += c.counts[m]
		if c.counts[m] > 0 {
			highest = int(m) - int(markZero)
		}
	}
	minusOne := c.counts[markMinusOne] > 0
	zero := c.counts[markZero] > 0
	zeroIsNoVote := !zero || c.meaning == colCSAT || c.zeroIsDefault() || numbers == rows
	endsAtTwo := c.meaning == colRating && highest == 2
	isBinary := zero && highest == 1
	switch {
	case c.counts[markOffScale] > 0, minusOne && highest > 1:
		return nil, "its numbers are neither 1, 0 and -1 nor whole scores from 0 to 10"
	case thumbs+numbers == 0 && c.counts[markText] > 0:
		return nil, "its values are neither thumbs nor scores"
	case thumbs+numbers == c.counts[markZero] && zeroIsNoVote:
		return nil, ""
	case thumbs > 0 && highest > 1:
		return nil, "it mixes thumbs and scores"
	case c.meaning == colRating && highest <= 1:
		return c.thumbScale(), ""
	case thumbs > 0 || minusOne:
		s = &scale{meaning: colCSAT, note: "good counts as 5 and bad as 1", points: 3}
		s.scores[markUp] = 3
		s.scores[markZero+1] = 3
		s.scores[markNeutral] = 2
		s.scores[markDown] = 1
		s.scores[markMinusOne] = 1
		if c.counts[markDown] == 0 && !minusOne {
			s.scores[markZero] = 1
		}
		return s, ""
	case !c.given && (endsAtTwo || isBinary):
		return nil, "its values fit both thumbs and scores; add " + columnFlag(colCSAT, c.column) + " if they are scores from 1 to 5"
	case highest <= 5 && zero:
		return pointScale(1, 5, "1 to 5; 0 is no vote"), ""
	case highest <= 5:
		return pointScale(1, 5, "1 to 5"), ""
	case highest <= 7:
		return nil, fmt.Sprintf("its highest score, %d, does not reveal the scale", highest)
	case zero:
		return pointScale(0, 10, "0 to 10"), ""
	}
	return pointScale(1, 10, "1 to 10"), ""
}

func (c *scoreColumn) thumbScale() *scale {
	s := &scale{meaning: colRating, note: "thumbs"}
	s.ratings[markUp] = event.Positive
	s.ratings[markZero+1] = event.Positive
	s.ratings[markDown] = event.Negative
	s.ratings[markMinusOne] = event.Negative
	s.ratings[markNeutral] = event.Neutral
	switch {
	case c.counts[markZero] == 0:
	case c.counts[markMinusOne]+c.counts[markDown] > 0 || c.zeroIsDefault():
		s.note = "thumbs; 0 or false is no rating"
	default:
		s.note = "thumbs; 0 or false is thumbs down"
		s.ratings[markZero] = event.Negative
	}
	return s
}

func pointScale(lowest, highest uint8, note string) *scale {
	s := &scale{meaning: colCSAT, note: note, points: highest - lowest + 1}
	for n := lowest; n <= highest; n++ {
		s.scores[markZero+mark(n)] = n - lowest + 1
	}
	return s
}
