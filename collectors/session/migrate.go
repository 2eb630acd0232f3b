package session

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// This file reads the checkpoints of earlier releases, whose sections have version 1, 3, 4, 5 or 6.

// firstVersion lists the sections that earlier versions lack. Their tables start empty. Version 1
// had no person records, and kept ratings only within open chats.
var firstVersion = map[string]uint64{personsSection: 3, messagesSection: 3, votesSection: 3, endedSection: 4}

// laterSections lists the sections that a checkpoint of any version may lack. Their tables start empty.
var laterSections = []string{
	ContactsSection,    // missing up to release 0.4.0
	SegmentsSection,    // missing up to release 0.4.0
	VisitsSection,      // missing up to release 0.5.0
	HandledSection,     // missing up to release 0.5.0
	FailuresSection,    // missing up to release 0.6.0
	PostscriptsSection, // missing up to release 0.10.0
}

// withMigrations returns a reader that also accepts the sections of earlier releases. The caller
// must read mainSection first, and ContactsSection after the chats and the persons.
func (t *State) withMigrations(read sectionReader) sectionReader {
	var mainVersion uint64
	return func(section string, version uint64, get func(*codec.Reader)) error {
		if mainVersion < firstVersion[section] {
			return nil
		}
		err := read(section, version, func(r *codec.Reader) {
			if section == mainSection {
				mainVersion = r.Version
			}
			if !t.loadOldVersion(section, r) {
				get(r)
			}
		})
		if !errors.Is(err, codec.ErrMissingSection) || !slices.Contains(laterSections, section) {
			return err
		}
		if section == ContactsSection {
			t.assignOpenChats()
		}
		return nil
	}
}

// loadOldVersion reads a section if its encoding differs from the current encoding, and reports whether it has done so.
func (t *State) loadOldVersion(section string, r *codec.Reader) bool {
	switch {
	case section == VisitsSection && r.Version < 7:
		t.users.dates.Restore(r, t.getHoursPastMidnight)
	case section == mainSection && r.Version < 3:
		t.loadSmallV1(r)
	case section == mainSection && r.Version < 5: // only messages moved the clock
		t.loadFromClock(r)
		t.messageClock = t.clock
	case section == usersSection && r.Version < 3:
		t.users.known.Restore(r, t.getUserV1)
	case section == chatsSection && r.Version < 3:
		t.loadLegacyChats(r)
		t.indexChats(r)
	case section == chatsSection && r.Version < 6:
		t.chats.Restore(r, getChatV5)
		t.indexChats(r)
	case section == PostscriptsSection && r.Version < 6:
		t.endings.Restore(r, getEndingV5)
	case section == personsSection && r.Version < 4:
		t.users.persons.Restore(r, t.getPersonProfile)
	case section == messagesSection && r.Version < 4:
		t.ratings.messages.Restore(r, t.getRatedMessageV3)
	default:
		return false
	}
	return true
}

// getChatV5 reads a chat of versions 3 to 5, which lack the time of the human agent's latest event. They also have the stream
// times of the answer and the handover, and version 3 has no message IDs.
func getChatV5(r *codec.Reader, c *chat) {
	var unused int64
	isUsed := getChatState(r, c, &c.start, &c.last, &c.touched, &c.unanswered, &c.answer, &unused, &c.handover, &unused, &c.requested)
	if isUsed && r.Version > 3 {
		getLastMessages(r, c)
	}
	c.acted = c.unanswered
	// This flag used to be set by the events of human agents too, although only a request counted the handover.
	c.set(flagHandover, c.has(flagRequested))
	wasAccepted := c.has(flagTakeover) && !c.has(flagWaiting)
	switch {
	case c.has(flagSteppedIn):
		migrateStepIn(c)
	case wasAccepted:
		c.agent = c.last // the best estimate
	}
}

// migrateStepIn converts a chat of versions 3 to 5 in which a human agent has stepped in. These versions kept only the agent's last
// event, in c.handover, and did not clear the flag when the bot resumed the chat.
func migrateStepIn(c *chat) {
	c.agent = c.handover
	if c.has(flagOperatorWrote) {
		c.setEarlyMessage(c.handover)
	}
	isResumed := c.has(flagStarted) && c.agent < c.unanswered && c.unanswered <= c.answer
	c.set(flagSteppedIn, !isResumed)
}

// getEndingV5 reads an ending of version 4 or 5, which also says whether the chat was escalated.
func getEndingV5(r *codec.Reader, at *int64) {
	*at = r.Int()
	_ = r.Bool()
}

// getRatedMessageV3 reads a message of version 3, in which the rating took two bits instead of three.
func (t *State) getRatedMessageV3(r *codec.Reader, m *ratedMessage) {
	m.session = uint32(r.Uint())
	packed := agentRating(r.Uint())
	m.agent = packRating(uint32(packed>>4), event.AgentKind(packed>>2&3), event.Rating(packed&3))
	t.checkRatedMessage(r, m)
}

// loadSmallV1 reads mainSection in version 1, which had no doubted clock, chat numbers or topics.
func (t *State) loadSmallV1(r *codec.Reader) {
	t.clock = r.Int()
	t.messageClock = t.clock
	t.loadNames(r)
	t.loadUserCounts(r)
}

// getUserV1 reads a user of version 1, which stored the last activity as an hour instead of a minute.
// It also kept the group index in the top bytes of the first three fields instead of the last three.
func (t *State) getUserV1(r *codec.Reader, u *user) {
	old := readUser(r)
	last := packedHour(old.last)
	*u = old
	u.last = last.hour()*60 + 59
	u.setGroup(last.upper() | old.first.upper()<<8 | old.returned.upper()<<16)
	t.checkUser(r, u)
}

// legacyChat is an open chat in version 1.
type legacyChat struct {
	key, user                        table.Key
	start, last, unanswered, waiting int64
	messages                         uint32
	positive, negative               uint32
	device, browser                  name
	pair                             metric.Pair
	flags                            uint64
}

// Chat flags in version 1.
const (
	legacyUnanswered = 1 << iota
	legacyWaiting
	legacyRequested
	legacyFallback
	legacyOperatorButton
)

func getLegacyChat(r *codec.Reader, c *legacyChat) {
	c.key = (table.Key{Hi: r.Word(), Lo: r.Word()})
	if c.key == (table.Key{}) { // unused record
		return
	}
	c.user = table.Key{Hi: r.Word(), Lo: r.Word()}
	c.start = r.Int()
	c.last = r.Int()
	c.unanswered = r.Int()
	c.waiting = r.Int()
	c.messages = uint32(r.Uint())
	_, _ = r.Uint(), r.Uint() // skip two fields about ratings, which are no longer used
	c.positive = uint32(r.Uint())
	c.negative = uint32(r.Uint())
	c.device = name(r.Uint())
	c.browser = name(r.Uint())
	c.pair = metric.Pair(r.Uint())
	c.flags = r.Uint()
	_ = r.Uint() // skip the timeout, which is now derived from the channel
}

// loadLegacyChats converts the open chats of version 1. They are all marked as started, because
// version 1 counted a chat as started when it opened.
func (t *State) loadLegacyChats(r *codec.Reader) {
	var slab table.Slab[legacyChat]
	slab.Restore(r, getLegacyChat)
	for i, used := range slab.Used() {
		if !used || r.Err() != nil {
			continue
		}
		c := slab.At(uint32(i))
		if c.key.Hi == 0 || t.chats.Get(c.key.Hi) != 0 || int(c.pair) >= t.pairs.Len() {
			r.Fail()
			return
		}
		_, channel := t.pairs.Labels(c.pair)
		converted := t.chats.Edit(t.chats.Add(c.key.Hi))
		t.chats.opened++
		*converted = chat{
			user: c.user, start: min(c.start, c.last), last: c.last, touched: min(c.last, t.clock), unanswered: c.unanswered,
			handover: c.waiting, requested: c.waiting, messages: c.messages, session: t.chats.opened, positive: c.positive,
			negative: c.negative,
			device:   c.device, browser: c.browser, pair: c.pair, flags: flagStarted | flagNewReply,
			class: t.chats.classes[strings.ToLower(channel)],
		}
		for flag, flags := range map[uint64]chatFlags{
			legacyUnanswered:     flagUnanswered,
			legacyWaiting:        flagWaiting | flagTakeover,
			legacyRequested:      flagRequested | flagHandover,
			legacyFallback:       flagFallback | flagLastFallback,
			legacyOperatorButton: flagOperatorButton,
		} {
			converted.set(flags, c.flags&flag != 0)
		}
		converted.set(flagUserSession, t.chats.userSessions[strings.ToLower(channel)])
	}
}

// assignOpenChats assigns the open chats to their users, in the order in which the chats started.
// It is needed after loading a checkpoint from a release up to 0.4.0. That release has already
// compared each open chat with the user's last closed chat, so those repeat contacts are not
// counted again.
func (t *State) assignOpenChats() {
	var open []uint32
	for i, used := range t.chats.Used() {
		if used && t.chats.At(uint32(i)).hasPerson() {
			open = append(open, uint32(i))
		}
	}
	slices.SortFunc(open, func(i, j uint32) int {
		a, b := t.chats.At(i), t.chats.At(j)
		return cmp.Or(cmp.Compare(a.start, b.start), cmp.Compare(a.session, b.session))
	})
	for _, i := range open {
		t.assignPerson(i, t.chats.At(i).user, t.chats.At(i).last)
	}
}

// LastSeen calls f for each hour in which some user was last seen. It passes the user's (bot,
// channel) pair and the start of the hour in Unix nanoseconds. Only the hours that are kept for the
// rolling windows are available. It supplies the times of the last events if a checkpoint lacks them.
func (t *State) LastSeen(f func(metric.Pair, int64)) {
	for i := range t.users.groups {
		for _, h := range t.users.groups[i].active.hours {
			if h.n > 0 {
				f(t.users.groups[i].pair, int64(h.hour-1)*nanosPerHour)
			}
		}
	}
}

// getHoursPastMidnight reads the hours of a user's latest return and handover request, which were stored only if they spanned
// midnight and the event came after it.
func (t *State) getHoursPastMidnight(r *codec.Reader, d *visitDates) {
	endOf := func(hour uint64) Date {
		if hour == 0 {
			return Never
		}
		return t.dateOf(60*uint32(hour) + 59)
	}
	d.first = Never
	d.returned = endOf(r.Uint())
	d.asked = endOf(r.Uint())
	d.seen = max(d.returned, d.asked)
}
