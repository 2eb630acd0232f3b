package session

import (
	"errors"
	"sort"

	"github.com/bot-exporter/bot-exporter/collectors/codec"
	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/collectors/session/internal/table"
)

// StateVersion must be incremented whenever the encoding of a section changes. All released
// versions can still be read: 1 (see migrate.go), 3 and 4. To add a field, write it last, and
// read it only if codec.Reader.Version is recent enough.
const StateVersion = 4

// ContactsSection is the name of the checkpoint section for repeat contacts. Releases up to 0.4.0
// do not write it, and they ignore it when they read a checkpoint.
const ContactsSection = "session.contacts"

// Sections takes a snapshot of the current state for a checkpoint.
func (t *State) Sections() []codec.Section {
	small := codec.NewWriter(nil)
	t.saveSmall(small)
	section := func(name string, write func(*codec.Writer)) codec.Section {
		return codec.Section{Name: name, Version: StateVersion, Write: write}
	}
	list := []codec.Section{
		section("session", func(w *codec.Writer) { w.Raw(small.Bytes()) }),
		section("session.users", t.users.known.Freeze(putUser)),
		section("session.days", t.days.sent.Freeze(func(w *codec.Writer, n *uint32) { w.Uint(uint64(*n)) })),
		section("session.persons", t.users.persons.Freeze(putPerson)),
		section("session.chats", t.chats.Freeze(putChat)),
		section(ContactsSection, t.contacts.Freeze(putContact)),
		section(SegmentsSection, t.segments.freeze()),
		section(VisitsSection, t.users.pastMidnight.Freeze(putPastMidnight)),
		section(HandledSection, t.handled.freeze()),
		section(FailuresSection, t.failures.freeze()),
		section("session.messages", t.ratings.messages.Freeze(putRatedMessage)),
		section("session.votes", t.ratings.csat.Freeze(func(w *codec.Writer, v *csatRating) { w.Uint(uint64(v.score)) })),
		section("session.dedup", t.dedup.known.Freeze()),
		section("session.ended", t.ended.Freeze(func(w *codec.Writer, at *int64) { w.Int(*at) })),
		section(PostscriptsSection, t.endings.Freeze(putEnding)),
	}
	if t.origins.count > 0 {
		list = append(list, section(OriginsSection, t.origins.freeze()))
	}
	return list
}

// Restore loads checkpoint sections into an empty State. The State must have the same configuration
// and the same (bot, channel) pairs as when the sections were saved. If the checkpoint lacks
// a section, read must return an error that wraps [codec.ErrMissingSection].
func (t *State) Restore(read func(section string, version uint64, get func(*codec.Reader)) error) error {
	version := uint64(0)
	for _, s := range []struct {
		name  string
		get   func(*codec.Reader)
		since uint64 // first version that has the section
	}{
		{"session", func(r *codec.Reader) {
			version = r.Version
			t.loadSmall(r)
		}, 1},
		{"session.users", func(r *codec.Reader) { t.users.known.Restore(r, t.getUser) }, 1},
		{"session.days", func(r *codec.Reader) {
			t.days.sent.Restore(r, func(r *codec.Reader, n *uint32) { *n = uint32(r.Uint()) })
		}, 1},
		{"session.persons", func(r *codec.Reader) { t.users.persons.Restore(r, t.getPerson) }, 3},
		{"session.chats", t.loadChats, 1},
		{"session.messages", func(r *codec.Reader) { t.ratings.messages.Restore(r, t.getRatedMessage) }, 3},
		{"session.votes", func(r *codec.Reader) { t.ratings.csat.Restore(r, getCSATRating) }, 3},
		{"session.dedup", t.dedup.known.Restore, 1},
		{"session.ended", func(r *codec.Reader) { t.ended.Restore(r, func(r *codec.Reader, at *int64) { *at = r.Int() }) }, 4},
	} {
		if version > 0 && version < s.since {
			continue
		}
		if err := read(s.name, StateVersion, s.get); err != nil {
			return err
		}
	}
	for _, s := range []struct {
		name string
		get  func(*codec.Reader)
	}{
		{SegmentsSection, t.segments.load},
		{VisitsSection, func(r *codec.Reader) { t.users.pastMidnight.Restore(r, getPastMidnight) }},
		{HandledSection, t.loadHandled},
		{FailuresSection, t.failures.load},
		{OriginsSection, t.origins.load},
		{PostscriptsSection, func(r *codec.Reader) { t.endings.Restore(r, getEnding) }},
	} {
		if err := read(s.name, StateVersion, s.get); err != nil && !errors.Is(err, codec.ErrMissingSection) {
			return err
		}
	}
	err := read(ContactsSection, StateVersion, func(r *codec.Reader) { t.contacts.Restore(r, getContact) })
	if errors.Is(err, codec.ErrMissingSection) {
		t.assignOpenChats()
		return nil
	}
	return err
}

func (t *State) saveSmall(w *codec.Writer) {
	w.Int(t.clock)
	w.Bool(t.doubted)
	w.Uint(uint64(t.chats.opened))
	t.devices.Save(w)
	t.browsers.Save(w)
	t.names.Save(w)
	t.agents.Save(w)
	t.chats.topics.save(w)
	u := &t.users
	w.Uint(uint64(u.hour))
	w.Uint(uint64(u.sweep))
	w.Uint(uint64(u.next))
	w.Uint(uint64(len(u.groups)))
	for i := range u.groups {
		g := &u.groups[i]
		w.Uint(uint64(g.pair))
		w.Uint(uint64(g.device))
		w.Uint(uint64(g.browser))
		g.active.save(w)
	}
	w.Uint(uint64(len(u.cohorts)))
	for i := range u.cohorts {
		for _, h := range u.cohorts[i].all() {
			h.save(w)
		}
	}
	w.Int(t.days.end)
	cells := make([]dayCell, 0, len(t.days.users))
	for c := range t.days.users {
		cells = append(cells, c)
	}
	sort.Slice(cells, func(i, j int) bool {
		a, b := cells[i], cells[j]
		if a.pair != b.pair {
			return a.pair < b.pair
		}
		return a.messages < b.messages
	})
	w.Uint(uint64(len(cells)))
	for _, c := range cells {
		w.Uint(uint64(c.pair))
		w.Uint(uint64(c.messages))
		w.Uint(t.days.users[c])
	}
}

func (t *State) loadSmall(r *codec.Reader) {
	t.clock = r.Int()
	if r.Version >= 3 {
		t.doubted = r.Bool()
		t.chats.opened = uint32(r.Uint())
	}
	t.devices.Load(r)
	t.browsers.Load(r)
	t.names.Load(r)
	t.agents.Load(r)
	if r.Version >= 3 {
		t.chats.topics.load(r)
	}
	u := &t.users
	u.hour = uint32(r.Uint())
	u.sweep = uint32(r.Uint())
	u.next = uint32(r.Uint())
	wrongHour := u.hour > 0 && u.hour != hourOf(t.clock)
	if t.clock < 0 || wrongHour || int(u.next) >= u.known.Shards() {
		r.Fail()
		return
	}
	for range r.Len(3) {
		k := groupKey{metric.Pair(r.Uint()), label(r.Uint()), label(r.Uint())}
		i := u.groupOf(k)
		u.groups[i].active.load(r, u)
		if int(k.pair) >= t.pairs.Len() || int(k.device) > t.devices.Len() || int(k.browser) > t.browsers.Len() {
			r.Fail()
			return
		}
	}
	u.grow(t.pairs.Len())
	if r.Len(3) != len(u.cohorts) {
		r.Fail()
		return
	}
	for i := range u.cohorts {
		for _, h := range u.cohorts[i].all() {
			h.load(r, u)
		}
	}
	t.days.end = r.Int()
	for range r.Len(3) {
		c := dayCell{metric.Pair(r.Uint()), uint32(r.Uint())}
		t.days.users[c] = r.Uint()
		if int(c.pair) >= t.pairs.Len() {
			r.Fail()
			return
		}
	}
}

func (c *cohort) all() []*hourly { return []*hourly{&c.fresh, &c.returned, &c.asked} }

func (h *hourly) save(w *codec.Writer) {
	w.Uint(uint64(len(h.hours)))
	for _, c := range h.hours {
		w.Uint(uint64(c.hour))
		w.Uint(uint64(c.n))
	}
}

func (h *hourly) load(r *codec.Reader, u *users) {
	for range r.Len(2) {
		c := hourCount{uint32(r.Uint()), uint32(r.Uint())}
		h.hours = append(h.hours, c)
		for w := range h.sums {
			h.sums[w] += c.n
		}
	}
	h.roll(u.hour, u.windows)
}

func putUser(w *codec.Writer, u *user) {
	w.Word(uint64(u.last) | uint64(u.first)<<32)
	w.Word(uint64(u.returned) | uint64(u.asked)<<32)
}

func (t *State) getUser(r *codec.Reader, u *user) {
	a := r.Word()
	b := r.Word()
	*u = user{uint32(a), packedHour(a >> 32), packedHour(b), packedHour(b >> 32)}
	if r.Version < 3 {
		*u = u.fromV1()
	}
	if int(u.group()) >= len(t.users.groups) {
		r.Fail()
	}
}

// nameBits is the number of bits for a device or browser index in a saved person record.
const nameBits = 20

func putPerson(w *codec.Writer, p *person) {
	w.Word(uint64(p.hour)<<(2*nameBits) | uint64(p.device)<<nameBits | uint64(p.browser))
	w.Uint(uint64(p.lastChat))
}

func (t *State) getPerson(r *codec.Reader, p *person) {
	const mask = 1<<nameBits - 1
	v := r.Word()
	*p = person{hour: uint32(v >> (2 * nameBits)), device: name(v >> nameBits & mask), browser: name(v & mask)}
	if r.Version >= 4 {
		p.lastChat = lastChat(r.Uint())
	}
	if !t.validName(p.device) || !t.validName(p.browser) || p.lastChat.outcome() > Contained {
		r.Fail()
	}
}

func putContact(w *codec.Writer, c *contact) {
	w.Uint(uint64(c.nextStart))
	if c.nextStart == 0 {
		w.Word(c.person.Hi)
		w.Word(c.person.Lo)
	}
}

func getContact(r *codec.Reader, c *contact) {
	c.nextStart = uint32(r.Uint())
	if c.nextStart == 0 {
		c.person = table.Key{Hi: r.Word(), Lo: r.Word()}
	}
}

// validName reports whether a device or browser index from a checkpoint is valid. It must be 0 (not
// reported), the index of a known name, or the shared index for names beyond maxNames.
func (t *State) validName(n name) bool { return int(n) <= t.names.Len() || n == maxNames+1 }

func putRatedMessage(w *codec.Writer, m *ratedMessage) {
	w.Uint(uint64(m.session))
	w.Uint(uint64(m.agent))
}

func (t *State) getRatedMessage(r *codec.Reader, m *ratedMessage) {
	*m = ratedMessage{uint32(r.Uint()), agentRating(r.Uint())}
	if r.Version < 4 { // before version 4, the rating took two bits instead of three
		m.agent = packRating(uint32(m.agent>>4), event.AgentKind(m.agent>>2&3), event.Rating(m.agent&3))
	}
	if agent := m.agent.agent(); int(agent) > t.agents.Len() && agent != otherAgent {
		r.Fail()
	}
}

func getCSATRating(r *codec.Reader, v *csatRating) {
	v.score = event.Score(r.Uint())
	if v.score < 1 || v.score > 5 {
		r.Fail()
	}
}

func putChat(w *codec.Writer, c *chat) {
	if c.session == 0 { // unused record
		w.Uint(0)
		return
	}
	w.Uint(uint64(c.session))
	w.Word(c.user.Hi)
	w.Word(c.user.Lo)
	for _, v := range []int64{c.start, c.last, c.touched, c.unanswered, c.answer.at, c.answer.clock, c.handover.at, c.handover.clock,
		c.requested} {
		w.Int(v)
	}
	for _, v := range []uint64{uint64(c.messages), uint64(c.positive), uint64(c.negative), uint64(c.device), uint64(c.browser),
		uint64(c.topic),
		uint64(c.pair), uint64(c.flags), uint64(c.class), uint64(c.lastMessage[0]), uint64(c.lastMessage[1]), uint64(c.lastMessage[2])} {
		w.Uint(v)
	}
}

func getChat(r *codec.Reader, c *chat) {
	c.session = uint32(r.Uint())
	if c.session == 0 {
		return
	}
	c.user = table.Key{Hi: r.Word(), Lo: r.Word()}
	for _, v := range []*int64{&c.start, &c.last, &c.touched, &c.unanswered, &c.answer.at, &c.answer.clock, &c.handover.at,
		&c.handover.clock, &c.requested} {
		*v = r.Int()
	}
	c.messages = uint32(r.Uint())
	c.positive = uint32(r.Uint())
	c.negative = uint32(r.Uint())
	c.device = name(r.Uint())
	c.browser = name(r.Uint())
	c.topic = topic(r.Uint())
	c.pair = metric.Pair(r.Uint())
	c.flags = chatFlags(r.Uint())
	c.class = uint8(r.Uint())
	if r.Version >= 4 {
		c.lastMessage = [3]uint32{uint32(r.Uint()), uint32(r.Uint()), uint32(r.Uint())}
	}
}

// loadChats reads the chats and rebuilds the data derived from them, namely the counts, the set of
// waiting chats and the timers.
func (t *State) loadChats(r *codec.Reader) {
	cs := &t.chats
	if r.Version < 3 {
		t.loadLegacyChats(r)
	} else {
		cs.Restore(r, getChat)
	}
	cs.started = make([]uint32, t.pairs.Len())
	for i, used := range cs.Used() {
		if r.Err() != nil {
			return
		}
		if !used {
			continue
		}
		c := cs.Edit(uint32(i))
		if !t.validChat(c) || !cs.topics.retain(c.topic) {
			r.Fail()
			return
		}
		if c.has(flagStarted) {
			cs.started[c.pair]++
		}
		if c.has(flagWaiting) {
			c.handover.clock = 0 // must be 0 for a waiting request, but checkpoint version 3 could hold a stale value
			cs.startWait(uint32(i), c)
		}
	}
	cs.rebuildTimers()
}

// validChat reports whether a chat from a checkpoint is consistent, and refers only to entries that exist.
func (t *State) validChat(c *chat) bool {
	if c.has(flagWaiting) && !c.has(flagTakeover) {
		return false
	}
	validIndexes := int(c.pair) < t.pairs.Len() && int(c.class) < len(t.chats.timeouts)
	validNames := t.validName(c.device) && t.validName(c.browser)
	validTimes := c.touched <= t.clock && c.start <= c.last
	return c.session != 0 && validIndexes && validNames && validTimes
}
