package traces

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/dedup"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

const (
	scoreValue = "gen_ai.evaluation.score.value"
	scoreLabel = "gen_ai.evaluation.score.label"
)

// judgments sends requests either directly or through the span stream, and records the results of their evaluations.
type judgments struct {
	*testing.T
	chats  *turns.Assembler // nil if the requests are translated directly
	memory Memory
	now    int64
	ids    int
}

// send sends one request with a span for each set of attributes, and returns the sorted results.
func (j *judgments) send(bot, scope string, list ...attrMap) (results []string) {
	var sent []testSpan
	for _, attrs := range list {
		j.ids++
		sent = append(sent, testSpan{fmt.Sprint(scope, "/", j.ids), 0, 9, attrs})
	}
	spans := (&pipeline{}).spans(attrMap{"service.name": bot}, sent...)
	translator := Translator{
		Emit: func(_ *Step, e *event.Event, payload []byte) {
			if e.Kind == event.EvaluationGiven || e.Kind == event.FeedbackGiven || e.Kind == event.CSATSubmitted {
				fields := slices.DeleteFunc(strings.Fields(formatEvent(payload)), func(f string) bool {
					name, _, _ := strings.Cut(f, "=")
					return !slices.Contains([]string{"chat", "label", "score", "scale", "rating"}, name)
				})
				results = append(results, strings.Join(fields, " "))
			}
		},
		Reject: func(_ *Step, why *event.Reject, _ string) { results = append(results, why.Reason.String()) },
	}
	if j.chats == nil {
		translator.Translate(spans, &j.memory, dedup.AlreadyStored)
	} else {
		j.chats.Add(repack(j, spans), span.Path{}, j.now)
		j.now += int64(time.Minute)
		for at, ok := j.chats.NextDeadline(); ok && at <= j.now; at, ok = j.chats.NextDeadline() {
			translator.TranslateCompleted(j.chats.Complete(at, turns.HandoverToolMatcher(nil)), &j.memory)
		}
	}
	slices.Sort(results)
	return results
}

func onBothPaths(t *testing.T, test func(j *judgments)) {
	t.Helper()
	t.Run("direct", func(t *testing.T) { test(&judgments{T: t}) })
	t.Run("span stream", func(t *testing.T) { test(&judgments{T: t, chats: turns.NewAssembler()}) })
}

func judged(name string, value any, more attrMap) attrMap {
	attrs := attrMap{"gen_ai.evaluation.name": name, scoreValue: value}
	maps.Copy(attrs, more)
	return attrs
}

func TestScaleAppliesToTheWholeRequestInAnyOrder(t *testing.T) {
	for _, order := range [][]int{{1, 2, 3, 4, 5}, {5, 4, 3, 2, 1}, {4, 2, 1, 5, 3}} {
		onBothPaths(t, func(j *judgments) {
			var list []attrMap
			for _, value := range order {
				list = append(list, judged("relevance", value, nil))
			}
			require.Equal(j, []string{"score=0", "score=0.25", "score=0.5", "score=0.75", "score=1"}, j.send("shop", "app", list...))
		})
	}
}

// sendEach sends each of the values, which are separated by spaces, in its own request. It returns
// the results in the same form, with "x" for a rejection.
func (j *judgments) sendEach(name, values string, more attrMap) string {
	short := strings.NewReplacer("chat=c ", "", "invalid_value", "x", "rating=positive", "up", "rating=negative", "down",
		"scale=5 score=", "*", "score=", "")
	var results []string
	for value := range strings.FieldsSeq(values) {
		results = append(results, short.Replace(strings.Join(j.send("shop", "app", judged(name, value, more)), "+")))
	}
	return strings.Join(results, " ")
}

func TestEvaluatorsScaleFollowsItsScores(t *testing.T) {
	for name, c := range map[string]struct{ values, want string }{
		"rounding error":       {"0.9 0.8 1.0000001 0.7 1", "0.9 0.8 x 0.7 1"},
		"stray whole number":   {"0.9 3 0.7 1", "0.9 x 0.7 1"},
		"stray first number":   {"3 0.9 1", "0.5 0.9 1"},
		"outliers come first":  {"120 -1 1 0.5", "x x 1 0.5"},
		"1 to 5":               {"4 1 2.5 0 7 1", "0.75 0 0.375 x x 0"},
		"another scale":        {"8 9 7 10 6 1 3 9 4", "x x x x x x x x x"},
		"1 to 10":              {"8 2 1 10 5 9 1", "x 0.25 0 x x x x"},
		"several strays":       {"5 4 3 6 10 100 1", "1 0.75 0.5 x x x 0"},
		"the sender is fixed":  {"80 90 70 95 60 0.8 0.9 0.7 1", "x x x x x x x 0.7 1"},
		"the sender changes":   {"0.1 0.2 0.3 4 5 3 1", "0.1 0.2 0.3 x x 0.5 0"},
		"strays are scattered": {"0.1 0.2 4 0.3 5 0.4 3 1", "0.1 0.2 x 0.3 x 0.4 x 1"},
	} {
		t.Run(name, func(t *testing.T) {
			onBothPaths(t, func(j *judgments) { require.Equal(j, c.want, j.sendEach("tone", c.values, nil)) })
		})
	}
}

func TestRatingsScaleFollowsItsValues(t *testing.T) {
	for _, c := range []struct{ name, values, want string }{
		{"user_feedback", "1 -1 1 1 -1 0", "up down up up down down"},
		{"user_feedback", "5 4 1 3", "*5 *4 *1 *3"},
		{"user_feedback", "1 1 4 1", "up up *4 *1"},
		{"user_feedback", "0 5 1", "down *5 *1"},
		{"user_feedback", "1 0 4 1 0", "up down x up down"},
		{"user_feedback", "1 -1 100 -2 1", "up down x x up"},
		{"user_feedback", "1 1 1 1 1 1 1 1 1 1 3 1", "up up up up up up up up up up x up"},
		{"user_feedback", "1 0 5 1 5 1 5 1", "up down x up x up x up"},
		{"user_feedback", "4 0 1", "*4 x *1"},
		{"user_feedback", "5 4 -1 0 7 1", "*5 *4 x x x *1"},
		{"user_feedback", "4 0 1 0 1", "*4 x *1 down up"},
		{"rating", "1 2 1", "up *2 *1"},
		{"csat", "1 0 0 0 9 1", "*1 x x x x *1"},
		{"star_rating", "1 5", "*1 *5"},
	} {
		t.Run(c.name+" "+c.values, func(t *testing.T) {
			j := &judgments{T: t, chats: turns.NewAssembler()}
			j.send("shop", "app", answer("c", "r"))
			require.Equal(t, c.want, j.sendEach(c.name, c.values, attrMap{"about": "c/1", "gen_ai.evaluation.annotator_kind": "HUMAN"}))
		})
	}
}

func TestRetriesOfAStrayScoreDoNotChangeTheScale(t *testing.T) {
	onBothPaths(t, func(j *judgments) {
		j.sendEach("tone", "0.5", nil)
		for range 5 {
			j.sendEach("tone", "4", nil)
			j.ids--
		}
		j.ids++
		require.Equal(j, "1", j.sendEach("tone", "1", nil))
	})
}

func TestScaleIsDecidedForEachBotAndName(t *testing.T) {
	onBothPaths(t, func(j *judgments) {
		require.Equal(j, "0.75 0", j.sendEach("tone", "4 1", nil))
		require.Equal(j, []string{"score=1"}, j.send("bank", "app", judged("tone", 1, nil)))
		require.Equal(j, "1", j.sendEach("truth", "1", nil))
		require.Equal(j, "1", j.sendEach("tone", "1", attrMap{"gen_ai.evaluation.score.max": 1}), "a declared range takes precedence")
		require.Equal(j, []string{"score=0", "score=0"},
			j.send("shop", "app", judged("style", 1, nil), judged("style", 1, attrMap{"gen_ai.evaluation.score.min": 1, "gen_ai.evaluation.score.max": 5})))
	})
}

func TestDroppedScoreDoesNotAffectOtherEvaluationsOfItsSpan(t *testing.T) {
	onBothPaths(t, func(j *judgments) {
		require.Equal(j, []string{"invalid_value", "score=0.5"},
			j.send("shop", "app", attrMap{"event": judged("tone", 7, nil), "second event": judged("truth", 0.5, nil)}))
	})
}

// answer returns the attributes of an LLM call that forms a turn.
func answer(chat, response string) attrMap {
	return attrMap{"gen_ai.operation.name": "chat", "gen_ai.conversation.id": chat, "gen_ai.response.id": response, "trace": chat}
}

func TestVotesOfAllConventionsFindTheirScale(t *testing.T) {
	for _, c := range []struct {
		scope, rangeOf string
		vote           func(value int) attrMap
	}{
		{"app", "gen_ai.evaluation", func(v int) attrMap { return judged("user_feedback", v, nil) }},
		{"app", "annotation", func(v int) attrMap {
			return attrMap{"annotation.name": "quality", "annotation.annotator_kind": "HUMAN", "annotation.score": v}
		}},
		{"logfire.feedback", "gen_ai.evaluation", func(v int) attrMap { return attrMap{"logfire.feedback.name": "quality", "quality": v} }},
	} {
		j := &judgments{T: t, chats: turns.NewAssembler()}
		j.send("shop", "app", answer("c", "r"))
		worst, good := c.vote(1), c.vote(4)
		worst["about"], good["about"] = "c/1", "c/1"
		require.Equal(t, []string{"chat=c scale=5 score=1", "chat=c scale=5 score=4"}, j.send("shop", c.scope, worst, good))
		worst[c.rangeOf+".score.min"], worst[c.rangeOf+".score.max"] = 1, 3
		require.Equal(t, []string{"chat=c scale=3 score=1"}, j.send("shop", c.scope, worst))
	}
}

func TestLangfuseScoresHaveTheScaleOfTheirTurnsBot(t *testing.T) {
	for _, turnsComeFirst := range []bool{true, false} {
		s := newScoreScenario(t)
		sendTurns := func() {
			s.turn("shop", 1, 1)
			s.turn("bank", 2, 1)
			s.pass(time.Minute)
		}
		if turnsComeFirst {
			sendTurns()
		}
		s.score(`"traceId": "T1", "name": "feedback", "value": 4`)
		s.score(`"traceId": "T1", "name": "feedback", "value": 1`)
		s.score(`"traceId": "T2", "name": "feedback", "value": 1`)
		s.score(`"traceId": "T2", "name": "feedback", "value": 20`)
		if !turnsComeFirst {
			sendTurns()
		}
		require.ElementsMatch(t, []string{"shop CSAT in c", "shop CSAT in c", "bank positive 2/1", "rejected for data.score"}, s.events)
	}
}

func TestFailedEvaluationsAreSkipped(t *testing.T) {
	failed := attrMap{"gen_ai.evaluation.name": "relevance", "error.type": "timeout"}
	record := attrMap{"name": "gen_ai.evaluation.result", "begins": 0}
	maps.Copy(record, failed)
	onBothPaths(t, func(j *judgments) {
		require.Equal(j, []string{"score=0.5"}, j.send("shop", "app", failed, record, attrMap{"event": failed}, judged("relevance", 0.5, nil)))
		require.Equal(j, []string{"missing_field"}, j.send("shop", "app", attrMap{"gen_ai.evaluation.name": "relevance"}))
	})
}

func TestEvaluationsFindTheirTurnByResponseID(t *testing.T) {
	down := func(response string) attrMap {
		return judged("user_feedback", 0, attrMap{"gen_ai.response.id": response})
	}
	j := &judgments{T: t, chats: turns.NewAssembler()}
	require.Empty(t, j.send("shop", "app", down("r1")))
	require.Equal(t, []string{"chat=c rating=negative"}, j.send("shop", "app", answer("c", "r1")), "the vote came first")
	j.send("bank", "app", answer("b", "r1"))
	j.send("shop", "app", answer("d", "r2"))
	j.now += int64(20 * time.Hour)
	require.Equal(t, []string{"chat=c rating=negative"}, j.send("shop", "app", attrMap{"event": down("r1")}))
	require.Equal(t, []string{"chat=d rating=negative"}, j.send("feedback-api", "app", down("r2")))
	require.Equal(t, []string{"chat=d score=1"}, j.send("shop", "app", judged("tone", 1, attrMap{"gen_ai.response.id": "r2"})))
	j.now += int64(turns.VoteWindow)
	j.chats.Complete(j.now, turns.HandoverToolMatcher(nil))
	require.True(t, j.chats.IsEmpty(), "responses must expire with their turns")
}

func TestResponseIDOfSeveralBotsIdentifiesNoTurn(t *testing.T) {
	j := &judgments{T: t, chats: turns.NewAssembler()}
	j.send("shop", "app", answer("c", "r1"))
	j.send("bank", "app", answer("b", "r1"))
	require.Empty(t, j.send("feedback-api", "app", judged("user_feedback", 0, attrMap{"gen_ai.response.id": "r1"})))
}
