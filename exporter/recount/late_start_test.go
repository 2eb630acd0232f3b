package recount

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/exporter/jetstream/embedded"
)

// script collects messages that are events in the form that a mapping yields.
type script []embedded.Message

// add appends an event of a chat on WhatsApp.
func (s *script) add(n float64, chat, kind, fields string) {
	data := fmt.Appendf(nil, `{"type":%q,"bot":"shop","channel":"whatsapp","chat":%q,"user":%[2]q%s}`, kind, chat, fields)
	*s = append(*s, embedded.Message{Subject: "team.bot", Stored: dayNumber(n), Data: data})
}

// dailyChats returns a script with a short chat at noon of each day.
func dailyChats(days int) (s script) {
	for n := range days {
		s.add(float64(n)+0.5, fmt.Sprint("short-", n), "message.user", "")
		s.add(float64(n)+0.51, fmt.Sprint("short-", n), "chat.ended", "")
	}
	return s
}

func (s script) sorted() []embedded.Message {
	return slices.SortedStableFunc(slices.Values(s), func(a, b embedded.Message) int { return a.Stored.Compare(b.Stored) })
}

func TestDayThatDependsOnExpiredMessagesIsKept(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		extend func(*script)
		kept   []int
	}{
		"nothing": {func(*script) {}, daysFrom(0, 5)},
		"long chat": {func(s *script) {
			s.add(1.1, "long", "message.user", `,"topic":"refund"`)
			s.add(1.2, "long", "handover.requested", "")
			for n := 1.6; n < 9; n += 0.5 {
				s.add(n, "long", "message.user", "")
			}
		}, append(daysFrom(0, 5), 9)},
		"changed rating": {func(s *script) {
			s.add(1.505, "short-1", "csat.submitted", `,"score":5`)
			s.add(7.2, "short-1", "csat.submitted", `,"score":1`)
		}, append(daysFrom(0, 5), 7)},
		"reply to the help desk": {func(s *script) {
			s.add(1.502, "short-1", "message.operator", "")
			s.add(7.2, "short-1", "message.user", "")
		}, append(daysFrom(0, 5), 7, 8)},
		"repeated rating": {func(s *script) {
			s.add(1.505, "short-1", "csat.submitted", `,"score":5`)
			s.add(7.2, "short-1", "csat.submitted", `,"score":5`)
		}, append(daysFrom(0, 5), 7)},
		"late rating of an AI agent": {func(s *script) {
			s.add(1.505, "short-1", "message.bot", `,"message":"m","agent":{"id":"faq"}`)
			s.add(7.2, "short-1", "feedback.given", `,"message":"m","rating":"positive"`)
		}, append(daysFrom(0, 5), 7)},
		"late rating of a test": {func(s *script) {
			s.add(1.6, "trial", "chat.started", `,"env":"test"`)
			s.add(7.2, "trial", "csat.submitted", `,"score":1`)
		}, append(daysFrom(0, 5), 7, 8)},
		"late rating of a segment": {func(s *script) {
			s.add(1.505, "short-1", "message.bot", `,"segment":"gold"`)
			s.add(7.2, "short-1", "csat.submitted", `,"score":5`)
		}, append(daysFrom(0, 5), 7)},
	} {
		t.Run(name, func(t *testing.T) {
			s := dailyChats(12)
			c.extend(&s)
			b := startBroker(t, s.sorted())
			e := b.serve(t.TempDir(), withMapping(t, "."))
			days := e.days()
			dir := t.TempDir()
			b.serve(dir, withMapping(t, `{extra: 1} + . | del(.extra)`)).stop()
			edited := b.serve(dir, withMapping(t, "."))
			b.purge("", 2)
			for _, kind := range []bool{automatic, requested} {
				result := e.recount(kind)
				requireSameDays(t, days, e.days())
				require.Equal(t, c.kept, keptDays(result))
			}
			result := edited.recount(requested)
			requireSameDays(t, days, edited.days())
			require.Equal(t, c.kept, keptDays(result), "after an edit of the mapping")
		})
	}
}

func TestEventsOfExpiredChatsAreNoFaultOfTheMapping(t *testing.T) {
	t.Parallel()
	s := dailyChats(14)
	for chat := range 20 {
		s.add(1.1, fmt.Sprint("long-", chat), "message.user", "")
		for n := 1.6; n < 7; n += 0.5 {
			s.add(n, fmt.Sprint("long-", chat), "message.user", `,"inherits":true`)
		}
	}
	b := startBroker(t, s.sorted())
	e := b.serve(t.TempDir(), withMapping(t, `if .inherits then {type, chat} end`))
	days := e.days()
	usual := e.usualValues()
	b.purge("", 2)
	result := e.recount(automatic)
	requireSameDays(t, days, e.days())
	require.Equal(t, daysFrom(0, 7), keptDays(result))
	require.Equal(t, usual, e.usualValues())
}

func TestDayWithRetiredLabelValuesIsKept(t *testing.T) {
	t.Parallel()
	s := dailyChats(50)
	s.add(8.505, "short-8", "message.user", `,"topic":"summer sale"`)
	s.add(45.505, "short-45", "message.user", `,"topic":"winter sale"`)
	cfg := withMapping(t, ".")
	cfg.KPIs.MaxTopics = 1
	b := startBroker(t, s.sorted())
	e := b.serve(t.TempDir(), cfg)
	days := e.days()
	require.Empty(t, e.recount(automatic).Kept)
	b.purge("", 2)
	result := e.recount(automatic)
	requireSameDays(t, days, e.days())
	require.Equal(t, append(daysFrom(0, 5), 8), keptDays(result))
}

func TestSmallBotWhoseOldMessagesAreRejectedKeepsItsDays(t *testing.T) {
	t.Parallel()
	s := dailyChats(2)
	for i := range 400 {
		s.add(float64(i)/200+0.001, fmt.Sprint(i), "message.user", "")
	}
	s.add(0.7, "rare", "message.user", `,"old":true`)
	small := `if .old then del(.old) | .bot = "hr" end`
	b := startBroker(t, s.sorted())
	dir := t.TempDir()
	b.serve(dir, withMapping(t, small)).stop()
	e := b.serve(dir, withMapping(t, `if .old then error("unknown format") end`))
	days := e.days()
	result := e.recount(requested)
	requireSameDays(t, days, e.days())
	require.Contains(t, result.Kept[0].Reason, "the current mapping cannot read")
}

// without removes the numbers that begin with any of the prefixes.
func without(days map[int]dayCounts, prefixes ...string) map[int]dayCounts {
	for _, counts := range days {
		for key := range counts {
			if slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(key, prefix) }) {
				delete(counts, key)
			}
		}
	}
	return days
}

func TestWrongLabelValuesDoNotBlockTheirCorrection(t *testing.T) {
	t.Parallel()
	right := rightMapping + ` | if .type == "message.user" then .topic = "refund" end`
	b := startBroker(t, teamMessages(8, time.Minute))
	dir := t.TempDir()
	b.serve(dir, withMapping(t, strings.Replace(right, `"refund"`, ".chat", 1))).stop()
	e := b.serve(dir, withMapping(t, right))
	fresh := b.serve(t.TempDir(), withMapping(t, right))
	b.purge("", 1.5)
	e.recount(requested)
	require.Equal(t, daysFrom(5, 7), matchingDays(fresh.days(), e.days()))
}

// only keeps the numbers that contain the text.
func only(days map[int]dayCounts, text string) map[int]dayCounts {
	for _, counts := range days {
		maps.DeleteFunc(counts, func(key string, _ float64) bool { return !strings.Contains(key, text) })
	}
	return days
}

func TestMissingHandoverUsersAreCorrectedFromAShortStream(t *testing.T) {
	t.Parallel()
	const handoverVisits = "visit{ shop"
	b := startBroker(t, teamMessages(8, time.Minute))
	e, fresh := miscounted(t, b, rightMapping+` | select(.type | startswith("handover") | not)`)
	b.purge("", 1.5)
	require.Equal(t, daysFrom(0, 4), keptDays(e.recount(requested)))
	users := func(e *exporter) (n float64) {
		for _, users := range only(e.days(), handoverVisits)[6] {
			n += users
		}
		return n
	}
	require.Positive(t, users(e))
	require.Equal(t, users(fresh), users(e))
	others := func(e *exporter) map[int]dayCounts { return without(e.days(), handoverVisits, "level bot_handover") }
	require.Equal(t, daysFrom(5, 7), matchingDays(others(fresh), others(e)))
}

func TestOtherUsersOfAShortStreamAreKeptAndNamed(t *testing.T) {
	t.Parallel()
	for name, wrong := range map[string]string{
		"renamed channel": strings.Replace(rightMapping, `"web"`, `(if .user < "u2" then "app" else "web" end)`, 1),
		"anonymous users": strings.Replace(rightMapping, `user}`, `user: .chat}`, 1),
	} {
		t.Run(name, func(t *testing.T) {
			b := startBroker(t, teamMessages(8, time.Minute))
			e, _ := miscounted(t, b, wrong)
			visits := only(e.days(), "visit{")
			b.purge("", 1.5)
			result := e.recount(requested)
			requireSameDays(t, visits, only(e.days(), "visit{"))
			require.Equal(t, 3, result.ReplacedDays)
			require.Equal(t, daysFrom(0, 7), keptDays(result))
			require.Contains(t, result.Kept[len(result.Kept)-1].Reason, "only the numbers of users")
			require.NotEmpty(t, e.Engine.Status().Recount.OtherMapping(dayNumber(7), time.UTC))
		})
	}
}

func TestCorrectionForOneBotHidesNoLossOfAnother(t *testing.T) {
	t.Parallel()
	const right = `if .noise then empty elif .late then {type, chat, score} else . end`
	for name, wrong := range map[string]string{
		"added bot":        `select(.chat | startswith("hr") | not) | ` + right,
		"fewer rejections": `if .noise then error("unknown") else . end | ` + right,
	} {
		t.Run(name, func(t *testing.T) {
			s := dailyChats(12)
			s.add(7.2, "short-1", "csat.submitted", `,"score":5,"late":true`)
			for i := range 3 {
				s.add(7.3, fmt.Sprint("hr-", i), "message.user", "")
				s.add(7.31, fmt.Sprint("hr-", i), "csat.submitted", `,"score":1`)
				s.add(7.4, "noise", "custom", `,"noise":true`)
			}
			withBots := ` | if .chat | startswith("hr") then .bot = "hr" end`
			b := startBroker(t, s.sorted())
			dir := t.TempDir()
			b.serve(dir, withMapping(t, wrong+withBots)).stop()
			e := b.serve(dir, withMapping(t, right+withBots))
			days := e.days()
			b.purge("", 2)
			result := e.recount(requested)
			requireSameDays(t, days, e.days())
			require.Equal(t, append(daysFrom(0, 5), 7, 8), keptDays(result))
		})
	}
}

func TestDayWithDuplicatesOfExpiredEventsIsKept(t *testing.T) {
	t.Parallel()
	s := dailyChats(12)
	for _, n := range []float64{1.6, 7.2} {
		s.add(n, "repeated", "message.user", `,"id":"first"`)
	}
	cfg := withMapping(t, ".")
	cfg.KPIs.Session.DedupWindow = 7 * day
	b := startBroker(t, s.sorted())
	e := b.serve(t.TempDir(), cfg)
	days := e.days()
	b.purge("", 2)
	for _, kind := range []bool{automatic, requested} {
		result := e.recount(kind)
		requireSameDays(t, days, e.days())
		require.Equal(t, append(daysFrom(0, 5), 7, 8), keptDays(result))
	}
}

func TestRatingsOfARenamedChannelAreNoLoss(t *testing.T) {
	t.Parallel()
	s := dailyChats(12)
	s.add(7.502, "short-7", "csat.submitted", `,"score":5,"segment":"gold"`)
	s.add(7.504, "short-7", "csat.submitted", `,"score":1`)
	b := startBroker(t, s.sorted())
	dir := t.TempDir()
	b.serve(dir, withMapping(t, `.channel = "sms"`)).stop()
	e := b.serve(dir, withMapping(t, "."))
	b.purge("", 2)
	require.Equal(t, len(daysFrom(6, 11)), e.recount(requested).ReplacedDays)
}

func TestShorterMemoryRemovesNoRatings(t *testing.T) {
	t.Parallel()
	s := dailyChats(8)
	s.add(5.2, "short-1", "csat.submitted", `,"score":5,"late":true`)
	cfg := withMapping(t, `if .late then {type, chat, score} end`)
	b := startBroker(t, s.sorted())
	dir := t.TempDir()
	b.serve(dir, cfg).stop()
	cfg.KPIs.Session.FeedbackWindow = day
	e := b.serve(dir, cfg)
	days := e.days()
	require.Zero(t, e.recount(automatic).ReplacedDays)
	require.Contains(t, keptDays(e.recount(requested)), 5)
	requireSameDays(t, days, e.days())
}

func TestRepeatContactOfACutChatKeepsItsOutcome(t *testing.T) {
	t.Parallel()
	s := dailyChats(12)
	s.add(1.9, "cut", "handover.requested", "")
	for _, n := range []float64{2.6, 3.4, 6.2} {
		s.add(n, "cut", "message.user", "")
		s.add(n+0.001, "cut", "message.bot", "")
	}
	b := startBroker(t, s.sorted())
	e := b.serve(t.TempDir(), withMapping(t, "."))
	days := e.days()
	b.purge("", 2)
	require.Contains(t, keptDays(e.recount(automatic)), 6)
	requireSameDays(t, days, e.days())
}

func TestAddedBotHidesNoRepetitionOfAnother(t *testing.T) {
	t.Parallel()
	for kind, fields := range map[string]string{"csat.submitted": `,"score":5`, "message.operator": ""} {
		t.Run(kind, func(t *testing.T) {
			s := dailyChats(12)
			s.add(1.502, "short-1", kind, fields)
			s.add(7.2, "short-1", kind, fields)
			s.add(6.1, "hr", "message.user", "")
			s.add(6.101, "hr", kind, fields)
			s.add(7.3, "hr", kind, fields)
			const withBots = `if .chat == "hr" then .bot = "hr" end`
			b := startBroker(t, s.sorted())
			dir := t.TempDir()
			b.serve(dir, withMapping(t, `select(.chat != "hr") | `+withBots)).stop()
			e := b.serve(dir, withMapping(t, withBots))
			b.purge("", 2)
			require.Contains(t, keptDays(e.recount(requested)), 7)
		})
	}
}

func TestEventsOfAnExpiredChatAreNotCountedWhenItsUserReturns(t *testing.T) {
	t.Parallel()
	s := dailyChats(15)
	s.add(1.502, "short-1", "handover.requested", "")
	s.add(7.2, "short-1", "message.operator", `,"late":true`)
	s.add(12.2, "short-1", "message.user", "")
	b := startBroker(t, s.sorted())
	e := b.serve(t.TempDir(), withMapping(t, `if .late then {type, chat} end`))
	days := e.days()
	b.purge("", 2)
	e.recount(automatic)
	requireSameDays(t, days, e.days())
}

func TestLongConversationsOutlastAnEditOfTheMapping(t *testing.T) {
	t.Parallel()
	for name, extend := range map[string]func(*script){
		"late acceptance": func(s *script) {
			s.add(1.1, "long", "handover.requested", "")
			s.add(1.2, "long", "chat.ended", "")
			s.add(3.2, "long", "handover.accepted", "")
			s.add(3.2001, "long", "chat.ended", "")
			s.add(7.2, "long", "message.operator", "")
			s.add(7.3, "long", "message.user", "")
		},
		"alias": func(s *script) {
			s.add(1.1, "long", "handover.requested", `,"alias":1`)
			for _, n := range []float64{5.2, 10.2, 15.2} {
				s.add(n, "long", "message.operator", `,"alias":1,"late":true`)
			}
		},
		"bad rating": func(s *script) {
			s.add(1.502, "short-1", "message.bot", "")
			s.add(6.2, "short-1", "csat.submitted", `,"score":1`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			const program = `if .late then {type, alias} end`
			s := dailyChats(17)
			extend(&s)
			b := startBroker(t, s.sorted())
			dir := t.TempDir()
			b.serve(dir, withMapping(t, program)).stop()
			e := b.serve(dir, withMapping(t, `select(.type != "typing") | `+program))
			days := e.days()
			b.purge("", 2)
			require.Positive(t, e.recount(requested).ReplacedDays)
			requireSameDays(t, days, e.days())
		})
	}
}

// The first message of day 7 belongs to the remembered phone, whereas a replay would give it to the desktop.
func TestMessagesPerUserStayIfAnEarlierDeviceHasExpired(t *testing.T) {
	t.Parallel()
	s := dailyChats(9)
	s.add(1.2, "regular", "message.user", `,"device":"phone"`)
	s.add(7.2, "regular", "message.user", "")
	s.add(7.21, "regular", "message.user", `,"device":"desktop"`)
	b := startBroker(t, s.sorted())
	e := b.serve(t.TempDir(), withMapping(t, "."))
	days := e.days()
	b.purge("", 2)
	require.Equal(t, 3, e.recount(automatic).ReplacedDays)
	requireSameDays(t, days, e.days())
}
