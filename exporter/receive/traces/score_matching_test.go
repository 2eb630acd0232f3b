package traces

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

// scoreScenario feeds turns and scores to a TurnAssembler, and records the events of the scores.
type scoreScenario struct {
	*testing.T
	chats  *TurnAssembler
	now    time.Time
	path   Path // path of the requests with scores
	seen   map[string]bool
	events []string
}

func newScoreScenario(t *testing.T) *scoreScenario {
	t.Helper()
	return &scoreScenario{T: t, chats: NewTurnAssembler(), now: time.Unix(1_800_000_000, 0), seen: map[string]bool{}}
}

// turn sends a turn of the conversation "c". Its trace ID and span ID end with the given digits.
func (s *scoreScenario) turn(bot string, trace, span int) {
	var resource attributes
	resource.add("service.name", bot)
	root := newResource(resource).newSpan("app")
	root.id, root.start, root.end = fmt.Sprintf("%032d/%016d", trace, span), uint64(s.now.UnixNano())-1e9, uint64(s.now.UnixNano())
	root.attrs.add("gen_ai.conversation.id", "c")
	s.chats.Add(repack(s, []*Span{root}), Path{}, s.now.UnixNano())
}

// score sends a score. The placeholders T1 and T2 stand for trace IDs.
func (s *scoreScenario) score(fields string) {
	fields = strings.NewReplacer("T1", fmt.Sprintf("%032d", 1), "T2", fmt.Sprintf("%032d", 2)).Replace(fields)
	score, err := DecodeScore([]byte("{"+fields+"}"), s.now)
	require.NoError(s, err)
	s.send(score.Span)
}

func (s *scoreScenario) withdraw(id string) { s.send(ScoreDeletion(id, s.now)) }

func (s *scoreScenario) send(span *Span) {
	s.chats.Add(repack(s, []*Span{span}), s.path, s.now.UnixNano())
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
		translator.TranslateCompleted(s.chats.Complete(at, HandoverToolMatcher(nil)), &Memory{})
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

func TestMemoryForScoresIsLimited(t *testing.T) {
	s := newScoreScenario(t)
	s.turn("shop", 1, 1)
	s.pass(time.Minute)
	var spans []*Span
	for i := range maxWithdrawableVotes + 1 {
		for _, target := range []string{fmt.Sprintf(`"traceId": "%032d"`, 1), `"sessionId": "unknown"`} {
			score, err := DecodeScore(fmt.Appendf(nil, `{"id": "%d", %s, "name": "thumbs", "value": 1}`, i, target), s.now)
			require.NoError(t, err)
			spans = append(spans, score.Span)
		}
	}
	s.chats.Add(spans, Path{}, s.now.UnixNano())
	s.chats.Complete(s.now.UnixNano(), HandoverToolMatcher(nil))
	require.Equal(t, 2*maxPendingVotes, s.chats.Waiting())
	require.Len(t, s.chats.votes.scores.withdrawable, maxWithdrawableVotes)
}
