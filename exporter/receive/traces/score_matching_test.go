package traces

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/internal/spantest"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/turns"
)

// scoreScenario feeds turns and scores to a Assembler, and records the events of the scores.
type scoreScenario struct {
	*testing.T
	chats  *turns.Assembler
	now    time.Time
	path   span.Path // path of the requests with scores
	seen   map[string]bool
	events []string
}

func newScoreScenario(t *testing.T) *scoreScenario {
	t.Helper()
	return &scoreScenario{T: t, chats: turns.NewAssembler(), now: time.Unix(1_800_000_000, 0), seen: map[string]bool{}}
}

// turn sends a turn of the conversation "c". Its trace ID and span ID end with the given digits.
func (s *scoreScenario) turn(bot string, trace, id int) {
	end := s.now.UnixNano()
	request := fmt.Appendf(nil, `{"resourceSpans": [{"resource": {%s}, "scopeSpans": [{"scope": {"name": "app"}, "spans": [{
		"traceId": "%032d", "spanId": "%016d", "startTimeUnixNano": "%d", "endTimeUnixNano": "%d", %s}]}]}]}`,
		spantest.JSONAttributes("service.name", bot), trace, id, end-1e9, end, spantest.JSONAttributes("gen_ai.conversation.id", "c"))
	spans, err := span.ReadAll(request, true)
	require.NoError(s, err)
	s.chats.Add(repack(s, spans), span.Path{}, end)
}

// score sends a score. The placeholders T1 and T2 stand for trace IDs.
func (s *scoreScenario) score(fields string) {
	fields = strings.NewReplacer("T1", fmt.Sprintf("%032d", 1), "T2", fmt.Sprintf("%032d", 2)).Replace(fields)
	score, err := span.DecodeScore([]byte("{"+fields+"}"), s.now)
	require.NoError(s, err)
	s.send(score.Span)
}

func (s *scoreScenario) withdraw(id string) { s.send(span.ScoreDeletion(id, s.now)) }

func (s *scoreScenario) send(decoded *span.Span) {
	s.chats.Add(repack(s, []*span.Span{decoded}), s.path, s.now.UnixNano())
	s.pass(time.Second)
}

// pass advances the time. Like the exporter, it ignores an event whose ID it has seen before.
func (s *scoreScenario) pass(d time.Duration) {
	translator := Translator{
		Emit: func(_ *Step, e *event.Event, _ []byte) {
			if s.seen[e.ID] {
				return
			}
			switch s.seen[e.ID] = true; e.Kind {
			case event.FeedbackGiven:
				s.events = append(s.events, fmt.Sprint(e.Bot, " ", e.Rating, " ", strings.ReplaceAll(e.Message, "0", "")))
			case event.CSATSubmitted:
				s.events = append(s.events, fmt.Sprint(e.Bot, " CSAT in ", e.Chat))
			case event.EvaluationGiven:
				s.events = append(s.events, fmt.Sprintf("%s evaluation in %q", e.Bot, e.Chat))
			}
		},
		Reject: func(_ *Step, why *event.Reject, _ string) { s.events = append(s.events, "rejected for "+why.Field) },
	}
	s.now = s.now.Add(d)
	for at, ok := s.chats.NextDeadline(); ok && at <= s.now.UnixNano(); at, ok = s.chats.NextDeadline() {
		translator.TranslateCompleted(s.chats.Complete(at, turns.HandoverToolMatcher(nil)), &Memory{})
	}
}

func TestScoresFindTheirTurns(t *testing.T) {
	const (
		up    = `"id": "s", "traceId": "T1", "name": "user-feedback", "value": 1`
		down  = `"id": "s", "traceId": "T1", "name": "user-feedback", "value": 0`
		judge = `"id": "j", "traceId": "T1", "name": "accuracy", "value": 0.5`
	)
	counted := func(s *scoreScenario) {
		s.turn("shop", 1, 1)
		s.pass(time.Minute)
	}
	for name, c := range map[string]struct {
		steps func(s *scoreScenario)
		want  []string
	}{
		"after the turn":  {func(s *scoreScenario) { counted(s); s.score(up) }, []string{"shop positive 1/1"}},
		"before the turn": {func(s *scoreScenario) { s.score(down); s.pass(time.Minute); counted(s) }, []string{"shop negative 1/1"}},
		"hours later":     {func(s *scoreScenario) { counted(s); s.pass(20 * time.Hour); s.score(up) }, []string{"shop positive 1/1"}},
		"the turn's bot takes precedence over the path": {func(s *scoreScenario) {
			s.path.Bot = "other"
			counted(s)
			s.score(up)
		}, []string{"shop positive 1/1"}},
		"the turn's bot also decides the scale": {func(s *scoreScenario) {
			counted(s)
			s.score(`"traceId": "T1", "name": "user-feedback", "value": 4`)
			s.path.Bot = "other"
			s.score(up)
		}, []string{"shop CSAT in c", "shop CSAT in c"}},
		"retry": {func(s *scoreScenario) {
			counted(s)
			for range 2 {
				s.score(up + `, "timestamp": "2027-01-15T08:01:00Z"`)
				s.score(judge)
			}
		}, []string{"shop positive 1/1", `shop evaluation in "c"`}},
		"changed and changed back": {func(s *scoreScenario) { counted(s); s.score(up); s.score(down); s.score(up) },
			[]string{"shop positive 1/1", "shop negative 1/1", "shop positive 1/1"}},
		"withdrawn": {func(s *scoreScenario) { counted(s); s.score(up); s.withdraw("s") }, []string{"shop positive 1/1", "shop none 1/1"}},
		"withdrawn before the turn": {func(s *scoreScenario) { s.score(up); s.withdraw("s"); counted(s) },
			[]string{"shop positive 1/1", "shop none 1/1"}},
		"a deletion does not affect a later vote": {func(s *scoreScenario) {
			counted(s)
			s.withdraw("s")
			s.score(up)
			s.score(`"traceId": "T2", "name": "thumbs", "value": 0`) // its turn causes all waiting scores to be matched again
			s.turn("shop", 2, 1)
		}, []string{"shop positive 1/1", "shop negative 2/1"}},
		"deleting an evaluation has no effect": {func(s *scoreScenario) { counted(s); s.score(judge); s.withdraw("j") },
			[]string{`shop evaluation in "c"`}},
		"a reviewer's annotation": {func(s *scoreScenario) { counted(s); s.score(up + `, "source": "ANNOTATION"`) },
			[]string{`shop evaluation in "c"`}},
		"a trace with two turns": {func(s *scoreScenario) {
			counted(s)
			s.turn("shop", 1, 2)
			s.pass(time.Minute)
			s.score(up)
			s.score(down + `, "observationId": "0000000000000001"`)
		}, []string{"shop positive 1/2", "shop negative 1/1"}},
		"a session whose last turn is still on its way": {func(s *scoreScenario) {
			counted(s)
			s.score(`"sessionId": "c", "name": "thumbs", "value": true`)
			s.turn("shop", 2, 1)
		}, []string{"shop positive 2/1"}},
		"a session before its first turn": {func(s *scoreScenario) {
			s.score(`"sessionId": "c", "name": "csat", "value": 4`)
			s.pass(time.Minute)
			counted(s)
		}, []string{"shop CSAT in c"}},
		"the path selects one of two bots with the same session": {func(s *scoreScenario) {
			counted(s)
			s.turn("bank", 2, 1)
			s.path.Bot = "shop"
			s.score(`"sessionId": "c", "name": "csat", "value": 4`)
		}, []string{"shop CSAT in c"}},
		"another bot has the session while the path's turn is still on its way": {func(s *scoreScenario) {
			counted(s)
			s.turn("bank", 2, 1)
			s.path.Bot = "bank"
			s.score(`"sessionId": "c", "name": "csat", "value": 4`)
		}, []string{"bank CSAT in c"}},
		"without a path, the session's last turn is still on its way": {func(s *scoreScenario) {
			counted(s)
			s.turn("bank", 2, 1)
			s.score(`"sessionId": "c", "name": "csat", "value": 4`)
		}, []string{"bank CSAT in c"}},
		"no turn":                  {func(s *scoreScenario) { s.path.Bot = "shop"; s.score(up); s.score(up) }, []string{`shop evaluation in ""`}},
		"neither a turn nor a bot": {func(s *scoreScenario) { s.score(up) }, []string{"rejected for data.bot"}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScoreScenario(t)
			c.steps(s)
			s.pass(time.Hour)
			require.Equal(t, c.want, s.events)
			require.Zero(t, s.chats.Waiting())
		})
	}
}

// FuzzDecodeScore checks that every accepted score produces one valid event, or is rejected once for its value.
func FuzzDecodeScore(f *testing.F) {
	f.Add([]byte(`{"id": "s", "traceId": "d53f67364f873e786c175204b179509f", "name": "user-feedback", "value": 1.0, "dataType": "BOOLEAN"}`))
	f.Add([]byte(`{"sessionId": "c", "name": "csat", "value": 3.5, "timestamp": "9999-01-01T00:00:00Z", "environment": "test"}`))
	f.Add([]byte(`{"traceId": "a/b", "observationId": "?", "name": "tone", "value": "formal", "timestamp": "0001-01-01T00:00:00Z"}`))
	f.Fuzz(func(t *testing.T, text []byte) {
		s := newScoreScenario(t)
		score, err := span.DecodeScore(text, s.now)
		if err != nil {
			require.ErrorAs(t, err, new(span.ScoreError))
			return
		}
		s.path.Bot = "shop"
		s.turn("shop", 1, 1)
		s.send(score.Span)
		s.pass(time.Hour)
		require.Len(t, s.events, 1)
		if s.events[0] != "rejected for data.score" {
			require.NotContains(t, s.events[0], "rejected")
		}
	})
}

func TestSessionScoreFindsItsBotAfterManyOtherBots(t *testing.T) {
	s := newScoreScenario(t)
	for i := range 1000 {
		s.turn(fmt.Sprint("bot", i), i+2, 1)
	}
	s.pass(time.Minute)
	s.turn("shop", 1, 1)
	s.score(`"sessionId": "c", "name": "thumbs", "value": 1`)
	s.pass(time.Minute)
	require.Equal(t, []string{"shop positive 1/1"}, s.events)
}

func TestScoreWithoutAResultIsIgnored(t *testing.T) {
	failed := attrMap{"name": "gen_ai.evaluation.result", "begins": false, "gen_ai.evaluation.name": "tone", "error.type": "Timeout"}
	require.Empty(t, chatEvents((&pipeline{}).spans(shop, testSpan{"langfuse.score/1", 0, 9, failed})))
}
