package verdict

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
)

const (
	// evaluatorsAlpha is the accepted probability of reporting a change by chance, summed over all bots
	// and evaluators. Such a change never fails a release, so it takes nothing from the budget of the KPIs.
	evaluatorsAlpha = 0.01
	// maxEvaluators limits the work for a bot that puts IDs into the names of its evaluators.
	maxEvaluators = 50
)

// evaluatorScores holds the scores that one evaluator gave to a part of a chat.
type evaluatorScores struct {
	evaluator  string
	sum, count float64
}

func (p *part) addScore(evaluator string, score float64) {
	for i := range p.scores {
		if s := &p.scores[i]; s.evaluator == evaluator {
			s.sum += score
			s.count++
			return
		}
	}
	p.scores = append(p.scores, evaluatorScores{evaluator, score, 1})
}

// compareEvaluators records the evaluators whose scores rose or fell significantly. A change does not
// affect the verdict, because it is just as likely to be the improvement that the release was made for.
func (c *comparer) compareEvaluators(budget float64) {
	evaluators := busiestEvaluators(c.new)
	for _, evaluator := range evaluators {
		// Each direction is tested as if it were the bad direction, and gets half of the evaluator's budget.
		alpha := budget * evaluatorsAlpha / float64(2*len(evaluators))
		k := scoreOf(evaluator)
		predictions, inflation := c.strata.predict(&k, c.periods)
		for _, falls := range []bool{false, true} {
			k.LowIsBad = falls
			if t, ok := c.testKPI(&k, predictions, inflation, alpha); ok && t.Assessment == Worse {
				t.Assessment = Changed
				c.KPIs = append(c.KPIs, t.Change)
				break
			}
		}
	}
}

// busiestEvaluators returns the evaluators that gave the most scores in a period, in alphabetical order.
func busiestEvaluators(p *period) []string {
	counts := map[string]float64{}
	for i := range p.samples {
		for _, s := range p.samples[i].scores {
			counts[s.evaluator] += s.count
		}
	}
	names := slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), strings.Compare(a, b))
	})
	names = names[:min(len(names), maxEvaluators)]
	slices.Sort(names)
	return names
}

// scoreOf returns the average score from one evaluator, under the name that it has in reports.
func scoreOf(evaluator string) kpi {
	return kpi{
		KPI:   collectors.KPI{Name: "Score by evaluator: " + evaluator, Unit: collectors.UnitScore},
		scale: proportion{0, 1}, tolerance: absolute(0),
		of: func(s *sample) (sum, count float64) {
			for _, given := range s.scores {
				if given.evaluator == evaluator {
					return given.sum, given.count
				}
			}
			return 0, 0
		},
	}
}
