package span

import (
	"hash/maphash"
	"iter"
	"math"
	"sync"

	"github.com/bot-exporter/bot-exporter/exporter/util/bounded"
)

// This file chooses the scale of scores that declare no range. A single score cannot show its scale,
// because 1 is the top score from 0 to 1 but the lowest from 1 to 5. Each name therefore has the scale
// that its scores have supported so far.

// scale is a range that scores without a declared range can lie in.
type scale uint8

const (
	unitScale    scale = iota // 0 to 1, which for a user's rating means thumbs
	starScale                 // 1 to 5
	unknownScale              // neither of them, so no score can be recorded
)

// bounds returns the lowest and the highest score. For unknownScale, the range is empty.
func (s scale) bounds() (least, most float64) {
	switch s {
	case unitScale:
		return 0, 1
	case starScale:
		return 1, 5
	default:
		return 1, 0
	}
}

// These weights say how strongly a score supports a scale. A scale gives way if the scores that
// contradict it outweigh its support. So a whole number from 2 to 5 overrules a single 0 or nine
// scores of 1, but neither a fraction nor a 0 together with a 1.
const (
	weightOfOne      = 1  // fits both scales
	weightOfOutlier  = 5  // fits neither scale
	weightOfTen      = 8  // an outlier that fits the common scale from 1 to 10
	weightOfZero     = 9  // also of -1; senders on any scale use these for "no score"
	weightOfStars    = 10 // a whole number from 2 to 5
	weightOfFraction = 11 // between 0 and 1

	// maxSupport lets the third contradicting score in a row change any scale.
	maxSupport = 25
	// toleratedOutliers keeps one or two outliers from silencing a name that has no support yet.
	toleratedOutliers = 12
)

// warnedScores is the number of ordinary scores after which a name is removed from the warning.
const warnedScores = 100

// scaleHistory summarizes the scores of one name. The zero value belongs to a name without scores.
type scaleHistory struct {
	scale   scale
	support int

	rival        scale // the scale that the latest contradicting scores support
	rivalSupport int
	outliers     int      // support for unknownScale; kept apart, because a wider scale also has scores that fit
	lastStray    textHash // the span of the latest contradicting score, so that its retries add no support

	warnFor int // number of further scores that are reported as guessed
}

// evidence returns the scale that a score supports, and how strongly. The weight is 0 if it supports none.
func (h *scaleHistory) evidence(e *Evaluation) (supported scale, weight int) {
	v := e.value
	switch {
	case e.hasRange && e.minimum == 1 && e.maximum == 5:
		return starScale, weightOfStars
	case e.hasRange && e.maximum > 1:
		return unknownScale, weightOfTen
	case e.hasRange, v == 1 && h.scale == starScale:
		return h.scale, 0
	case v == 1:
		return unitScale, weightOfOne
	case v == 0, e.isThumbsDown():
		return unitScale, weightOfZero
	case 0 < v && v < 1:
		return unitScale, weightOfFraction
	case 2 <= v && v <= 5 && v == math.Trunc(v):
		return starScale, weightOfStars
	case 1 < v && v < 5 && h.scale == starScale: // an average of several ratings
		return starScale, weightOfOne
	case 5 < v && v <= 10:
		return unknownScale, weightOfTen
	}
	return unknownScale, weightOfOutlier
}

// learn takes a score of the given span into account.
func (h *scaleHistory) learn(e *Evaluation, span textHash) {
	supported, weight := h.evidence(e)
	if supported != unknownScale {
		h.outliers = max(h.outliers-1, 0)
	}
	switch {
	case supported == h.scale:
		h.confirm(weight)
	case span == h.lastStray:
	case supported == unknownScale:
		h.lastStray = span
		h.addOutlier(weight)
	default:
		h.lastStray = span
		h.contradict(supported, weight)
	}
}

func (h *scaleHistory) confirm(weight int) {
	h.support = min(h.support+weight, maxSupport)
	if weight > 0 {
		h.rivalSupport = 0
	}
}

func (h *scaleHistory) contradict(rival scale, weight int) {
	if rival != h.rival {
		h.rival = rival
		h.rivalSupport = 0
	}
	h.rivalSupport += weight
	if h.rivalSupport > h.support {
		h.changeTo(rival, h.rivalSupport)
	}
}

func (h *scaleHistory) addOutlier(weight int) {
	h.outliers += weight
	if h.outliers > max(h.support, toleratedOutliers) {
		h.changeTo(unknownScale, h.outliers)
		h.outliers = 0
	}
}

func (h *scaleHistory) changeTo(s scale, support int) {
	h.scale = s
	h.support = min(support, maxSupport)
	h.rivalSupport = 0
}

// updateWarning keeps a name in the warning until it declares its range, or has long sent only ordinary scores.
func (h *scaleHistory) updateWarning(e *Evaluation) {
	switch {
	case e.hasRange:
		h.warnFor = 0
	case e.fitsDefaultScale():
		h.warnFor = max(h.warnFor-1, 0)
	default:
		h.warnFor = warnedScores
	}
}

// maxScoreNames limits the number of names in a [ScoreScales]. Above the limit, the least recently used name is forgotten.
const maxScoreNames = 10_000

// ScoreScales holds the history of each evaluator and feedback name. The zero value is ready to use,
// and it is safe for concurrent use.
type ScoreScales struct {
	mu        sync.Mutex
	histories bounded.Map[scoreName, *scaleHistory]
}

// scoreName identifies an evaluator or feedback name of one bot.
type scoreName struct {
	bot, name textHash
	byUser    bool
}

// stepScore is an evaluation with a value, together with its step.
type stepScore struct {
	*Evaluation
	step *Step
}

// scoresOf returns the scores in the steps.
func scoresOf(steps []*Step) (scores []stepScore) {
	for _, s := range steps {
		for i := range s.evaluations {
			if s.evaluations[i].hasValue {
				scores = append(scores, stepScore{&s.evaluations[i], s})
			}
		}
	}
	return scores
}

// Decide sets the scale of the scores in one request. It first learns from all of them, so that a 4
// also corrects the reading of a 1 that precedes it.
func (scales *ScoreScales) Decide(steps []*Step) {
	scores := scoresOf(steps)
	if len(scores) == 0 {
		return
	}
	scales.mu.Lock()
	defer scales.mu.Unlock()
	histories := make([]*scaleHistory, len(scores))
	for i, s := range scores {
		h := scales.historyOf(scoreName{hashOf(s.step.bot), hashOf(s.name), s.byUser})
		h.learn(s.Evaluation, hashOf(s.step.id))
		h.updateWarning(s.Evaluation)
		histories[i] = h
	}
	for i, s := range scores {
		s.scale = histories[i].scale
		if !s.hasRange {
			s.guessed = histories[i].warnFor > 0 || s.assumedScale() != s.defaultScale()
		}
	}
}

func (scales *ScoreScales) historyOf(name scoreName) *scaleHistory {
	h, ok := scales.histories.Get(name)
	if !ok {
		h = &scaleHistory{}
		scales.histories.Put(name, h, maxScoreNames)
	}
	return h
}

// Scores yields the name of each score in the step, and whether the score's scale is known rather than guessed.
func (s *Step) Scores() iter.Seq2[string, bool] {
	return func(yield func(string, bool) bool) {
		for _, e := range s.evaluations {
			if e.hasValue && !yield(e.name, !e.guessed) {
				return
			}
		}
	}
}

// textHash stands for a name or an ID, which would keep a part of its request in memory.
type textHash uint64

func hashOf(text string) textHash { return textHash(maphash.String(textSeed, text)) }
