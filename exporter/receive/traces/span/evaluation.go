package span

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Evaluation is a judgment of a bot's reply, made by a user or by an automatic evaluator.
type Evaluation struct {
	name, label string
	response    string // ID of the evaluated response; may be empty

	byUser           bool    // the evaluation is feedback from the user
	value            float64 // the score as it was sent
	hasValue         bool
	minimum, maximum float64 // valid only if hasRange is true
	hasRange         bool    // the sender has declared the range
	withdrawn        bool    // the user has taken the feedback back
	namedAsStars     bool    // the name stands for a rating from 1 to 5, whatever its scores are

	// These fields are set by ScoreScales.Decide.
	scale   scale // the scale that the name's scores support
	guessed bool  // the sender should be asked to declare the range
}

const (
	evaluationPrefix    = "gen_ai.evaluation"
	evaluationAnnotator = evaluationPrefix + ".annotator_kind"
	scoreMin            = evaluationPrefix + ".score.min"
	scoreMax            = evaluationPrefix + ".score.max"
	errorTypeAttribute  = "error.type"
	humanAnnotator      = "HUMAN"
)

// addTo appends the attributes from which [evaluations] extracts e.
func (e *Evaluation) addTo(attrs *attributes) {
	attrs.add(evaluationPrefix+".name", e.name)
	attrs.add(evaluationPrefix+".score.label", e.label)
	if e.byUser {
		attrs.add(evaluationAnnotator, humanAnnotator)
	}
	if e.hasValue {
		attrs.add(evaluationPrefix+".score.value", e.value)
	}
	if e.hasRange {
		attrs.add(scoreMin, e.minimum)
		attrs.add(scoreMax, e.maximum)
	}
}

// evaluationSuffixes lists the endings that evaluation attributes have in all conventions. For
// example, an evaluation's name can be in gen_ai.evaluation.name, evaluation.name,
// evaluations.0.evaluation.name or annotation.name.
var evaluationSuffixes = []string{
	".annotator_kind", ".name", ".score.label", ".label", ".score.value", ".score", ".score.min", ".score.max",
}

func isEvaluationAttribute[T string | []byte](name T) bool {
	if !strings.Contains(string(name), "tion.") { // fast path for most attribute names
		return false
	}
	for _, end := range evaluationSuffixes {
		of, ok := strings.CutSuffix(string(name), end)
		if !ok {
			continue
		}
		if strings.HasSuffix(of, "evaluation") || strings.HasSuffix(of, "annotation") {
			return true
		}
	}
	return false
}

// isEvaluationName reports whether an attribute holds the name of an evaluation.
func isEvaluationName(attribute string) bool {
	return strings.HasSuffix(attribute, ".name") && isEvaluationAttribute(attribute)
}

// hasEvaluationOf reports whether the evaluation to which the given attribute belongs has a name.
// Without a name, the evaluation is not counted.
func (attrs attributes) hasEvaluationOf(attribute string) bool {
	return slices.ContainsFunc(evaluationSuffixes, func(end string) bool {
		of, ok := strings.CutSuffix(attribute, end)
		return ok && attrs.get(of+".name") != nil
	})
}

// evaluations extracts all evaluations from a list of attributes.
func evaluations(attrs attributes) (found []Evaluation) {
	var keys []string
	for i := range attrs {
		if name := attrs[i].name; isEvaluationName(name) {
			keys = append(keys, name)
		}
	}
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		of := strings.TrimSuffix(key, ".name")
		e := Evaluation{name: TruncateName(attrs.text(key)), label: TruncateName(cmp.Or(attrs.text(of+".score.label"), attrs.text(of+".label")))}
		e.byUser = strings.EqualFold(attrs.text(of+".annotator_kind"), humanAnnotator) ||
			separators.Replace(strings.ToLower(e.name)) == "userfeedback"
		e.value, e.hasValue = attrs.number(of + ".score.value")
		if !e.hasValue {
			e.value, e.hasValue = attrs.number(of + ".score")
		}
		e.readRange(attrs, of)
		e.response = attrs.text(responseIDAttribute)
		found = append(found, e)
	}
	return found
}

// starName matches the names of ratings that are always on the scale from 1 to 5, in lower case and without separators.
var starName = regexp.MustCompile(`^(?:enduser|user|customer)?(?:explicit)?(?:csat|stars|starrating)(?:score|rating)?$`)

// interpretScoreNames marks the ratings whose name implies their scale.
func (s *Step) interpretScoreNames() {
	for i := range s.evaluations {
		e := &s.evaluations[i]
		if s.IsScore() { // the decoder has already judged whether the name stands for a user's rating
			e.byUser = s.attrs.text(evaluationAnnotator) == humanAnnotator
		}
		if e.byUser || s.IsScore() {
			e.namedAsStars = starName.MatchString(separators.Replace(strings.ToLower(e.name)))
		}
	}
}

// withoutFailures removes the evaluations that have no result, if their evaluator has failed. The GenAI
// conventions allow such evaluations, so they are not rejected.
func withoutFailures(list []Evaluation, failed bool) []Evaluation {
	return slices.DeleteFunc(list, func(e Evaluation) bool { return failed && !e.hasValue && e.label == "" })
}

// readRange reads the declared range from the attributes with the given prefix. The minimum defaults to 0.
func (e *Evaluation) readRange(attrs attributes, prefix string) {
	e.minimum, _ = attrs.number(prefix + ".score.min")
	e.maximum, e.hasRange = attrs.number(prefix + ".score.max")
	e.hasRange = e.hasRange && e.maximum > e.minimum
}

// setBoolean sets a score that is true or false, and therefore has a known range.
func (e *Evaluation) setBoolean(value bool) {
	e.value = 0
	e.hasValue = true
	e.minimum = 0
	e.maximum = 1
	e.hasRange = true
	if value {
		e.value = 1
	}
}

// defaultScale returns the scale that a score without a declared range is expected to have.
func (e *Evaluation) defaultScale() scale {
	if e.namedAsStars {
		return starScale
	}
	return unitScale
}

// fitsDefaultScale reports whether the score lies in the range of its default scale.
func (e *Evaluation) fitsDefaultScale() bool {
	least, most := e.defaultScale().bounds()
	return least <= e.value && e.value <= most
}

// assumedScale returns the scale that applies if the sender declares no range.
func (e *Evaluation) assumedScale() scale {
	if e.namedAsStars {
		return starScale
	}
	return e.scale
}

// isThumbsDown reports whether the score is a user's rating of -1, which many applications send instead of 0.
func (e *Evaluation) isThumbsDown() bool { return e.byUser && e.value == -1 }

// scoreRange returns the declared range, or else the assumed range.
func (e *Evaluation) scoreRange() (least, most float64) {
	switch {
	case e.hasRange:
		return e.minimum, e.maximum
	case e.isThumbsDown() && e.assumedScale() == unitScale:
		return -1, 0
	}
	return e.assumedScale().bounds()
}

// hasScore reports whether the evaluation has a score that lies in its declared or assumed range.
func (e *Evaluation) hasScore() bool {
	least, most := e.scoreRange()
	return e.hasValue && least <= e.value && e.value <= most
}

// Score returns the score on a scale from 0 to 1, and whether there is a usable score.
func (e *Evaluation) Score() (float64, bool) {
	if !e.hasScore() {
		return 0, false
	}
	least, most := e.scoreRange()
	// Halving keeps the differences finite for any range.
	return (e.value/2 - least/2) / (most/2 - least/2), true
}

// Problem explains why nothing of an evaluation with a score can be counted. It returns "" if the score or the label counts.
func (e *Evaluation) Problem() string {
	switch {
	case !e.hasValue || e.hasScore() || e.label != "":
		return ""
	case e.hasRange:
		return fmt.Sprintf("the score %v of %q is outside its declared range of %v to %v", e.value, e.name, e.minimum, e.maximum)
	}
	remedy := fmt.Sprintf("send %s and %s with each score", scoreMin, scoreMax)
	if e.assumedScale() == unknownScale {
		return fmt.Sprintf("the scale of %q is unknown, because its scores fit neither 0 to 1 nor 1 to 5; %s", e.name, remedy)
	}
	least, most := e.scoreRange()
	return fmt.Sprintf("the score %v of %q is outside its assumed scale of %v to %v; %s", e.value, e.name, least, most, remedy)
}

const responseIDAttribute = "gen_ai.response.id"

// OnlyEvaluates reports whether the step reports evaluations and nothing else.
func (s *Step) OnlyEvaluates() bool { return s.evaluationOnly && s.dedupKey == "" }
