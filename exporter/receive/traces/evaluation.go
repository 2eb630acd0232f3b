package traces

import (
	"cmp"
	"slices"
	"strings"
)

// evaluation is a judgment of a bot's reply, made by a user or by an automatic evaluator.
type evaluation struct {
	name, label string
	score       *float64 // scaled to 0..1 if the sender gave a range; nil if there is no usable score

	byUser           bool    // the evaluation is feedback from the user
	value            float64 // the score as it was sent
	hasValue         bool
	minimum, maximum float64 // valid only if hasRange is true
	hasRange         bool
	withdrawn        bool // the user has taken the feedback back
}

const (
	evaluationPrefix    = "gen_ai.evaluation"
	evaluationAnnotator = evaluationPrefix + ".annotator_kind"
	humanAnnotator      = "HUMAN"
)

// addTo appends the attributes from which [evaluations] extracts e.
func (e *evaluation) addTo(attrs *attributes) {
	attrs.add(evaluationPrefix+".name", e.name)
	attrs.add(evaluationPrefix+".score.label", e.label)
	if e.byUser {
		attrs.add(evaluationAnnotator, humanAnnotator)
	}
	if e.hasValue {
		attrs.add(evaluationPrefix+".score.value", e.value)
	}
	if e.hasRange {
		attrs.add(evaluationPrefix+".score.min", e.minimum)
		attrs.add(evaluationPrefix+".score.max", e.maximum)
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
		if of, ok := strings.CutSuffix(string(name), end); ok && (strings.HasSuffix(of, "evaluation") || strings.HasSuffix(of, "annotation")) {
			return true
		}
	}
	return false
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
func evaluations(attrs attributes) (found []evaluation) {
	var keys []string
	for i := range attrs {
		if name := attrs[i].name; strings.HasSuffix(name, ".name") && isEvaluationAttribute(name) {
			keys = append(keys, name)
		}
	}
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		of := strings.TrimSuffix(key, ".name")
		e := evaluation{name: TruncateName(attrs.text(key)), label: TruncateName(cmp.Or(attrs.text(of+".score.label"), attrs.text(of+".label")))}
		e.byUser = strings.EqualFold(attrs.text(of+".annotator_kind"), humanAnnotator) ||
			separators.Replace(strings.ToLower(e.name)) == "userfeedback"
		if e.value, e.hasValue = attrs.number(of + ".score.value"); !e.hasValue {
			e.value, e.hasValue = attrs.number(of + ".score")
		}
		e.minimum, _ = attrs.number(of + ".score.min")
		e.maximum, e.hasRange = attrs.number(of + ".score.max")
		e.hasRange = e.hasRange && e.maximum > e.minimum
		e.normalize()
		found = append(found, e)
	}
	return found
}

// normalize sets e.score, scaled to the range 0 to 1 if the sender gave a minimum and maximum. If
// the score is out of range and the evaluation has a label, only the label is kept.
func (e *evaluation) normalize() {
	score := e.value
	if e.hasRange {
		score = (score - e.minimum) / (e.maximum - e.minimum)
	}
	// Without a label, keep even an out-of-range score, so that validation reports it to the
	// sender.
	if e.hasValue && (0 <= score && score <= 1 || e.label == "") {
		e.score = &score
	}
}
