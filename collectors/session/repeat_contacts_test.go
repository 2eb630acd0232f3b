package session

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// step is one event, at a minute after the start of a test.
type step struct {
	minute     int
	kind       event.Kind
	chat, user string
}

// exchange returns a question and its answer.
func exchange(minute int, chat string) []step {
	return []step{{minute, event.MessageUser, chat, "ada"}, {minute, event.MessageBot, chat, ""}}
}

// opening returns the start of a chat without a message.
func opening(minute int, chat string) []step { return []step{{minute, event.ChatStarted, chat, "ada"}} }

// contactLog applies steps to a State and lists the chats that came back.
type contactLog struct {
	state    *State
	repeats  RepeatContacts
	names    map[uint32]string
	outcomes []Outcome // what the metric counts
	chats    []string  // what RepeatContacts reports
}

func newContactLog() *contactLog {
	return &contactLog{state: New(Defaults(), metric.NewPairs(10, 10)), names: map[uint32]string{}}
}

func minuteAt(minute int) int64 { return time.Date(2026, 3, 2, 9, minute, 0, 0, time.UTC).UnixNano() }

func (l *contactLog) observe(f *Fact) {
	if f == nil {
		return
	}
	l.names[f.Session] = f.Chat
	for _, c := range f.Closed {
		if c.CameBack {
			l.outcomes = append(l.outcomes, c.Outcome)
		}
	}
	if f.Recontacts != 0 {
		l.outcomes = append(l.outcomes, f.Recontacts)
	}
	l.repeats.Observe(f, func(session uint32) { l.chats = append(l.chats, l.names[session]) })
}

func (l *contactLog) apply(s step) {
	at := minuteAt(s.minute)
	l.observe(l.state.Advance(at))
	l.observe(l.state.Apply(&event.Event{Kind: s.kind, Bot: "shop", Channel: "web", Chat: s.chat, User: s.user}, at))
}

func (l *contactLog) closeAll() { l.observe(l.state.Advance(minuteAt(30 * 24 * 60))) }

// restart replaces the state with a copy from a checkpoint that lacks the named section.
func (l *contactLog) restart(t *testing.T, without string) {
	t.Helper()
	if without == ContactsSection { // The releases without that section did not link a person to an open chat either.
		if p, _ := l.state.users.persons.Put(l.state.hash.hash('u', "shop", "web", "ada")); p.lastChat.outcome() == 0 {
			p.lastChat = 0
		}
	}
	saved := map[string][]byte{}
	for _, s := range l.state.Sections() {
		w := codec.NewWriter(nil)
		s.Write(w)
		saved[s.Name] = w.Bytes()
	}
	l.state = New(l.state.cfg, l.state.pairs)
	require.NoError(t, l.state.Restore(func(name string, version uint64, get func(*codec.Reader)) error {
		if _, isSaved := saved[name]; !isSaved || name == without {
			return codec.ErrMissingSection
		}
		r := codec.NewVersionReader(version, saved[name])
		get(r)
		return r.Close()
	}))
}

func TestEachChatIsJudgedOnceAgainstTheNextChat(t *testing.T) {
	const day = 24 * 60
	question := func(minute int, chat, user string) []step { return []step{{minute, event.MessageUser, chat, user}} }
	for name, c := range map[string]struct {
		steps    [][]step
		chats    []string
		outcomes []Outcome
	}{
		"several chats within minutes": {
			[][]step{exchange(0, "A"), question(day, "B", "ada"), exchange(day+5, "C"), exchange(day+10, "D")},
			[]string{"A", "B", "C"}, []Outcome{Contained, Abandoned, Contained},
		},
		"the earlier chat continues in another tab": {
			[][]step{exchange(0, "A"), exchange(5, "B"), exchange(6, "A")}, nil, nil,
		},
		"the chat that closes last is not the latest chat": {
			[][]step{exchange(0, "A"), question(5, "B", "ada"), exchange(20, "A"), exchange(day, "C")},
			[]string{"B"}, []Outcome{Abandoned},
		},
		"the next chat starts in the minute of the last activity": {
			[][]step{exchange(0, "A"), exchange(0, "B")}, []string{"A"}, []Outcome{Contained},
		},
		"the window is exclusive": {
			[][]step{exchange(0, "A"), exchange(3*day-1, "B"), exchange(6*day-1, "C")}, []string{"A"}, []Outcome{Contained},
		},
		"a chat belongs to its first user": {
			[][]step{exchange(0, "A"), question(1, "A", "bob"), exchange(day, "B"), question(day, "C", "bob")},
			[]string{"A"}, []Outcome{Abandoned},
		},
		"a visitor comes back, and logs in before writing": {
			[][]step{exchange(0, "A"), opening(60, "B"), question(61, "B", "bob")}, []string{"A"}, []Outcome{Contained},
		},
		"opening the widget is no next chat": {
			[][]step{exchange(0, "A"), opening(60, "B"), exchange(day, "C")}, []string{"A"}, []Outcome{Contained},
		},
		"opening the widget does not extend the window": {
			[][]step{exchange(0, "A"), opening(2*day, "B"), exchange(4*day, "C")}, nil, nil,
		},
		"the window applies to the opening, and not to the first message": {
			[][]step{exchange(0, "A"), opening(3*day-1, "B"), exchange(3*day+5, "B")}, []string{"A"}, []Outcome{Contained},
		},
		"a visitor logs in before the first message": {
			[][]step{exchange(0, "A"), {{day, event.ChatStarted, "B", "visitor"}}, exchange(day+1, "B")},
			[]string{"A"}, []Outcome{Contained},
		},
		"a chat that no user started is no next chat": {
			[][]step{exchange(0, "A"), {{day, event.MessageBot, "B", "ada"}}}, nil, nil,
		},
	} {
		for _, restarts := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s/restarts=%t", name, restarts), func(t *testing.T) {
				l := newContactLog()
				for _, steps := range c.steps {
					for _, s := range steps {
						if l.apply(s); restarts {
							l.restart(t, "")
						}
					}
				}
				l.closeAll()
				require.Equal(t, c.chats, l.chats)
				require.Equal(t, c.outcomes, l.outcomes)
			})
		}
	}
}

func TestOpenChatsOfAnOlderCheckpointAreJudgedOnce(t *testing.T) {
	l := newContactLog()
	for i, chat := range []string{"B", "C", "D"} {
		l.apply(step{5 * i, event.MessageUser, chat, "ada"})
	}
	l.restart(t, ContactsSection)
	l.apply(step{15, event.MessageUser, "E", "ada"})
	l.closeAll()
	require.Equal(t, []string{"B", "C", "D"}, l.chats)
}

func TestAChatThatAnOlderReleaseAssignedAtItsStartIsNotAssignedAgain(t *testing.T) {
	for _, without := range []string{"", ContactsSection} {
		t.Run("without="+without, func(t *testing.T) {
			l := newContactLog()
			l.apply(step{0, event.MessageUser, "A", "ada"})
			l.apply(step{1, event.ChatEnded, "A", "ada"})
			l.apply(step{5, event.MessageUser, "B", "ada"})
			l.apply(step{6, event.MessageUser, "C", "ada"})
			// Up to 0.11.0, chat.started left a chat that belonged to its user and had no further flag.
			b := l.state.chats.Edit(l.state.chats.Get(l.state.hash.hash('c', "shop", "web", "B").Hi))
			b.messages = 0
			b.flags = flagStarted
			l.restart(t, without)
			l.apply(step{7, event.MessageUser, "B", "ada"})
			l.apply(step{120, event.MessageUser, "D", "ada"})
			l.closeAll()
			require.Equal(t, []string{"A", "C"}, l.chats)
		})
	}
}

func TestAChatIsIdentifiedOnceEvenWithoutAMessage(t *testing.T) {
	describe := func(f *Fact) []string {
		if !f.Identified {
			return nil
		}
		return []string{f.Kind.String()}
	}
	checkScripts(t, Defaults(), describe, map[string]scriptCase{
		"a visitor never writes":    {"open 1m end", "chat.started"},
		"a visitor writes later":    {"open 1m ask", "chat.started"},
		"an anonymous visitor":      {"open-unnamed 1m ask-unnamed", ""},
		"a login without a message": {"open-unnamed 1m log-in 1m ask", "element.clicked"},
		"a login after a message":   {"ask-unnamed 1m log-in 1m ask", "element.clicked"},
		"another user":              {"ask 1m bob-asks", "message.user"},
		"an answered postscript":    {"ask answer end 1m ask 1s answer", "message.user, message.bot"},
	})
}

func TestAUserWhoIsErasedDuringASilentChatMakesNoRepeatContact(t *testing.T) {
	l := newContactLog()
	l.apply(step{0, event.MessageUser, "A", "ada"})
	l.apply(step{60, event.ChatStarted, "B", "ada"})
	l.state.Eraser().Erase("shop", "web", "ada")
	key := l.state.hash.hash('u', "shop", "web", "ada")
	require.Zero(t, countHashes(bytesOf(l.state), []uint64{key.Hi, key.Lo}))
	l.apply(step{61, event.MessageUser, "B", "ada"})
	l.closeAll()
	require.Empty(t, l.outcomes)
}

func TestAChatThatReusesAStaleIndexIsNotItsOwnRepeatContact(t *testing.T) {
	l := newContactLog()
	l.apply(step{0, event.MessageUser, "A", "ada"})
	l.apply(step{1, event.ChatEnded, "A", "ada"})
	p, _ := l.state.users.persons.Put(l.state.hash.hash('u', "shop", "web", "ada"))
	p.lastChat = lastChatOpen(1) // an older release leaves the index in place when it closes the chat
	l.restart(t, ContactsSection)
	l.apply(step{5, event.MessageUser, "B", "ada"})
	l.closeAll()
	require.Empty(t, l.outcomes)
}

func TestErasingAUserClearsTheChatThatBelongsToThem(t *testing.T) {
	l := newContactLog()
	l.apply(step{0, event.MessageUser, "A", "ada"})
	l.apply(step{1, event.MessageUser, "A", "bob"})
	key := l.state.hash.hash('u', "shop", "web", "ada")
	require.Equal(t, 1, l.state.Eraser().Erase("shop", "web", "ada").Chats)
	require.Zero(t, countHashes(bytesOf(l.state), []uint64{key.Hi, key.Lo}))
}

// Checkpoints contain these keys, so they must not change.
func TestKeysOfContactsAndHandledChatsAreStable(t *testing.T) {
	l := newContactLog()
	l.apply(step{0, event.MessageUser, "A", "ada"})
	chat := l.state.chats.Key(1)
	key := l.state.contactKey(1)
	require.Equal(t, []uint64{chat, 1}, []uint64{key.Hi, key.Lo})
	require.Equal(t, key, handledKey(chat))
}
