package chatlog

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
)

// counted is what the collectors make of a table.
type counted struct {
	outcomes string // of each chat
	requests int
	scores   string // the last score of each chat that has one
}

// countScript counts the rows of one ID. A row such as "bot@5!=4" has a role, a minute, an optional handover mark and an optional score.
func countScript(t *testing.T, cfg collectors.Config, idColumn, script string) (c counted) {
	t.Helper()
	table := idColumn + ",role,time,escalated,csat\n"
	for row := range strings.FieldsSeq(script) {
		row, score, _ := strings.Cut(row, "=")
		row, marked := strings.CutSuffix(row, "!")
		author, at, _ := strings.Cut(row, "@")
		minute, err := strconv.Atoi(at)
		require.NoError(t, err)
		table += fmt.Sprintf("c,%s,%d,%t,%s\n", author, 1740823200+60*minute, marked, score)
	}
	set := collectors.New(cfg)
	set.OnFact(func(f *session.Fact) {
		for _, chat := range f.Closed {
			if chat.Started {
				c.outcomes = strings.TrimSpace(c.outcomes + " " + chat.Outcome.String())
			}
		}
	})
	var rated uint32
	for _, e := range eventsOf(t, mustRead(t, strings.NewReader(table), Options{Session: &cfg.Session})) {
		set.Apply(e.Time, &e, nil)
		switch e.Kind {
		case event.HandoverRequested:
			c.requests++
		case event.CSATSubmitted:
			require.NotEqual(t, rated, set.LastFact().Session, "want at most one score in each open chat of %s", script)
			rated = set.LastFact().Session
			if !set.LastFact().FirstCSAT { // A conversation with the help desk can outlast its chat.
				c.scores = c.scores[:len(c.scores)-1]
			}
			c.scores += fmt.Sprint(e.Score)
		}
	}
	set.AdvanceTo(set.Clock() + int64(cfg.Session.LongestTimeout()))
	return c
}

func TestAHumanAgentsReplyWithinTheOperatorTimeoutEscalatesItsChat(t *testing.T) {
	for _, test := range []struct{ name, script, want string }{
		{"just inside", "user@0 bot@1 agent@240 user@241 agent@242", "escalated"},
		{"just outside", "user@0 bot@1 agent@241 user@242 agent@243", "contained"},
		{"the user writes again", "user@0 bot@1 user@40 user@80 agent@120", "escalated"},
		{"the bot asks for patience", "user@0 bot@1 bot@40 agent@120", "escalated"},
		{"the second reply is late", "user@0 bot@1 agent@2 user@3 agent@90 user@91", "escalated"},
		{"the bot answers a new question", "user@0 bot@1 user@60 bot@61 agent@62", "contained escalated"},
		{"a follow-up after a prompt reply", "user@0 bot@1 agent@2 user@60 agent@61", "escalated"},
		{"a new question after a prompt reply", "user@0 bot@1 agent@2 user@60 bot@61 agent@62", "escalated escalated"},
		{"the bot greets a returning user", "user@0 bot@1 bot@100 user@101 agent@105", "contained escalated"},
		{"an old greeting", "bot@0 user@60 agent@61 user@120 bot@121", "escalated contained"},
	} {
		t.Run(test.name, func(t *testing.T) {
			for _, idColumn := range []string{"chat_id", "user_id"} {
				require.Equal(t, counted{outcomes: test.want}, countScript(t, collectors.Defaults(), idColumn, test.script), idColumn)
			}
		})
	}
	t.Run("no IDs", func(t *testing.T) {
		require.Equal(t, counted{outcomes: "escalated"}, countScript(t, collectors.Defaults(), "x", "user@0 bot@1 agent@240"))
	})
	t.Run("configured timeout", func(t *testing.T) {
		cfg := collectors.Defaults()
		cfg.Session.OperatorTimeout = 8 * time.Hour
		require.Equal(t, counted{outcomes: "escalated"}, countScript(t, cfg, "chat_id", "user@0 bot@1 agent@480"))
	})
}

func TestHandoversAndScoresCountForEachChatOfAnID(t *testing.T) {
	for _, test := range []struct {
		name, script string
		want         counted
	}{
		{"a score on every row of the bot", "user@0 bot@1=4 user@100 bot@101=4 user@102 bot@103=4", counted{"contained contained", 0, "4"}},
		{"separate results", "user@0 bot@1!=2 user@500 bot@501=5 user@900 bot@901!=1", counted{"escalated contained escalated", 2, "251"}},
		{"equal scores", "user@0 bot@1=4 user@500 bot@501=4", counted{"contained contained", 0, "44"}},
		{"results on every row of the ID", "user@0!=4 bot@1!=4 user@500!=4 bot@501!=4", counted{"contained escalated", 1, "4"}},
		{"a marked ID with a human agent", "user@0! bot@1! user@500! agent@501! user@900! bot@901!", counted{"contained escalated contained", 1, ""}},
		{"a marked ID with two human agents", "user@0! agent@1! user@500! agent@501! user@900! bot@901!", counted{"escalated escalated contained", 2, ""}},
		{"a marked ID with a very late reply", "user@0! bot@1! bot@400! agent@800! user@1200! bot@1201!", counted{"escalated contained", 1, ""}},
		{"a marked ID that a human agent opens", "agent@0! user@500! bot@501!", counted{"escalated", 1, ""}},
		{"a marked ID with a wait", "user@0! bot@1! user@60! bot@61! agent@62!", counted{"escalated", 1, ""}},
		{"a marked ID with close visits", "user@0! bot@1! user@60! bot@61! user@900! agent@901!", counted{"contained contained escalated", 1, ""}},
		{"scores on every row of a chat", "user@0=4 bot@1=4 user@500=3 bot@501=3", counted{"contained contained", 0, "43"}},
		{"a pause after a request", "user@0 bot@1!=1 user@200 bot@201!=3", counted{"escalated", 1, "3"}},
		{"marked notifications", "bot@0! user@500! bot@501! bot@1000!", counted{"escalated", 1, ""}},
		{"a mark on a very late reply", "user@0 bot@1 agent@500!", counted{"escalated", 1, ""}},
		{"a mark during the wait", "user@0 bot@1 user@50! agent@100", counted{"escalated", 1, ""}},
		{"results in a late row", "user@0 bot@1 system@90!=2 user@500 bot@501=5", counted{"escalated contained", 1, "25"}},
		{"a score on a late message", "user@0 bot@1 bot@90=2 user@500 bot@501=5", counted{"contained contained", 0, "25"}},
		{"results in opening rows", "system@0=5 user@0 bot@1 system@500!=2 user@500 bot@501", counted{"contained escalated", 1, "52"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			require.Equal(t, test.want, countScript(t, collectors.Defaults(), "chat_id", test.script))
		})
	}
}

func TestALateAnswerKeepsTheOperatorTimeoutUntilItsChatStarts(t *testing.T) {
	const missed = "user@0! bot@1 agent@500 user@501 bot@502 "
	for _, test := range []struct {
		name, script string
		want         counted
	}{
		{"the bot answers thanks", missed + "user@600=4 user@700=5 bot@701", counted{"escalated contained", 1, "5"}},
		{"the bot answers a second message", missed + "user@503=4 bot@504 user@600=5 bot@601", counted{"escalated contained contained", 1, "45"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			require.Equal(t, test.want, countScript(t, collectors.Defaults(), "chat_id", test.script))
		})
	}
}

func TestEveryChatOfAUserCanBeAHandover(t *testing.T) {
	got := countScript(t, collectors.Defaults(), "user_id", "user@0! bot@1! user@500! bot@501!")
	require.Equal(t, counted{"escalated escalated", 2, ""}, got)
}

func TestEveryChatOfAnIDCanBeAHandoverIfTheMarksOfMostIDsVary(t *testing.T) {
	always := timedRows(0, "a,a,true", 90000, "a,a,true")
	once := timedRows(0, "a,a,true", 90000, "a,a,false")
	never := timedRows(0, "a,a,false", 90000, "a,a,false")
	short := timedRows(0, "a,a,true")
	for want, ids := range map[int][]string{1: {always, once, never}, 2: {always, once, once, short}} {
		table := strings.Replace(withChatIDs(ids), "role", "question,answer,escalated", 1)
		events := slices.DeleteFunc(eventsOf(t, readText(t, table)), func(e event.Event) bool {
			return e.Chat != "c0" || e.Kind != event.HandoverRequested
		})
		require.Len(t, events, want)
	}
}

func TestTheReaderSplitsAnIDWhereTheCollectorsDo(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range testutil.SampleSize(20, 100) {
		cfg := collectors.Defaults()
		cfg.Session.IdleTimeouts = map[string]time.Duration{"Web": time.Duration(1+random.IntN(6)) * time.Minute}
		cfg.Session.OperatorTimeout = time.Duration(1+random.IntN(12)) * time.Minute
		if random.IntN(2) == 0 {
			cfg.Session.UserSessions = []string{"WEB"}
		}
		scale := 1
		if random.IntN(2) == 0 { // messengers and email
			cfg.Session.FeedbackWindow = 30 * 24 * time.Hour
			scale = 40 << random.IntN(4)
			cfg.Session.IdleTimeouts["Web"] = time.Duration(1+2*random.IntN(2)) * 24 * time.Hour
			cfg.Session.OperatorTimeout = 4 * time.Hour
			cfg.Session.UserSessions = []string{"WEB"}
		}
		script := "user@0=5 bot@0"
		for minute := 0; minute < 100; minute += 1 + random.IntN(8) {
			rows := []string{" user@%d=3", " user@%d=3", " user@%d!=3", " bot@%d", " bot@%d", " agent@%d"}
			script += fmt.Sprintf(rows[random.IntN(len(rows))], scale*minute)
		}
		got := countScript(t, cfg, "chat_id", script)
		require.Len(t, got.scores, len(strings.Fields(got.outcomes)), "want one score for each chat of %s", script)
	}
}
