package chatlog

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/input/spool"
)

// maxChatRows limits the rows of one chat that are held in memory. A longer chat is assembled in parts.
const maxChatRows = 50_000

// visitGap separates the chats in a table without chat IDs.
const visitGap = int64(30 * time.Minute)

// An assembler receives the rows grouped by chat and sorted by time, and adds the messages of each chat to a Log.
type assembler struct {
	log          *Log
	options      Options
	timeouts     func(channel string) session.Timeouts
	pairs        bool // each row is a question with its answer
	reversed     bool
	usePositions bool
	hasUsers     bool
	lacksIDs     bool
	marksIDs     bool // see markTally.belongsToIDs
	direction    int  // see orderDetector.direction

	key      int64
	rows     []entry
	messages []entry
	record   []byte

	visits int64 // number of chats so far, if only pauses separate them
	lastAt int64

	stats        chatStats
	earlyAnswers int
}

func (a *assembler) add(key spool.Key, record []byte) error {
	e := entry{serial: key[2]}
	e.decode(record)
	if a.lacksIDs {
		gap := visitGap
		if e.role == roleOperator {
			gap = max(gap, int64(a.options.Session.OperatorTimeout))
		}
		if a.visits == 0 || e.at-a.lastAt >= gap {
			a.visits++
		}
		a.lastAt = e.at
		e.chat = "visit:" + strconv.FormatInt(a.visits, 10)
		key[0] = a.visits
	}
	if key[0] != a.key || len(a.rows) == maxChatRows {
		if err := a.flush(); err != nil {
			return err
		}
	}
	a.key = key[0]
	a.rows = append(a.rows, e)
	return nil
}

// flush assembles the rows that share a chat ID. They are several chats if they name different bots or channels.
func (a *assembler) flush() error {
	rest := a.rows
	a.rows = a.rows[:0]
	a.orderTies(rest)
	inherit(rest, func(e *entry) *string { return &e.bot }, a.options.Bot)
	clearForeignChannels(rest)
	inherit(rest, func(e *entry) *string { return &e.channel }, a.options.Channel)
	if lengthOfChat(rest) < len(rest) {
		slices.SortStableFunc(rest, compareChats)
	}
	for len(rest) > 0 {
		n := lengthOfChat(rest)
		if err := a.assemble(rest[:n]); err != nil {
			return err
		}
		rest = rest[n:]
	}
	return nil
}

func compareChats(a, b entry) int {
	return cmp.Or(cmp.Compare(a.chat, b.chat), cmp.Compare(a.bot, b.bot), cmp.Compare(a.channel, b.channel))
}

// lengthOfChat returns the number of leading rows that belong to one chat.
func lengthOfChat(rows []entry) int {
	n := min(1, len(rows))
	for n < len(rows) && rows[n].chat == rows[0].chat && rows[n].bot == rows[0].bot && rows[n].channel == rows[0].channel {
		n++
	}
	return n
}

// inherit fills in a field in the rows where it is empty. Such a row gets the most recent value before it, or the first value in the
// chat if there is no earlier value. If no row has a value, all rows get the given default value. Rows that are kept only for their
// segment do not pass their values on.
func inherit(rows []entry, field func(*entry) *string, value string) {
	for i := range rows {
		if v := *field(&rows[i]); v != "" && !rows[i].is(onlySegment) {
			value = v
			break
		}
	}
	for i := range rows {
		if f := field(&rows[i]); *f == "" {
			*f = value
		} else if !rows[i].is(onlySegment) {
			value = *f
		}
	}
}

// assemble adds the messages of one chat ID to the log.
func (a *assembler) assemble(rows []entry) error {
	timeouts := a.timeouts(rows[0].channel)
	rows = a.dropDuplicates(spreadSegments(rows))
	a.restoreEarlyAnswers(rows)
	moveOpeningResults(rows, timeouts.Idle)
	a.toMessages(rows)
	if len(a.messages) == 0 {
		return nil
	}
	anonymous := rows[0].chat
	if a.hasUsers {
		anonymous = cleanName("chat:" + anonymous) // the prefix keeps chat 7 apart from user 7
	}
	inherit(a.messages, func(e *entry) *string { return &e.user }, anonymous)
	a.applyDelays()
	chats := splitChats(a.messages, timeouts)
	if a.marksIDs && repeatsHandover(a.messages) {
		narrowHandover(chats)
		chats = splitChats(a.messages, timeouts)
	}
	if len(chats) > 1 {
		a.stats.pausedChats++
	}
	a.stats.addReturnVisits(chats)
	for _, chat := range chats {
		a.stats.visits.add(chat, anonymous)
	}
	if repeatsScore(a.messages, len(chats)) {
		chats = [][]entry{a.messages}
	}
	placeScores(chats)
	a.stats.add(a.messages, a.pairs, anonymous)
	for i := range a.messages {
		m := &a.messages[i]
		a.record = m.appendTo(a.record[:0])
		if err := a.log.add(spool.Key{m.at, a.messages[0].at}, m, a.record); err != nil {
			return err
		}
	}
	return nil
}

// dropDuplicates removes the rows that repeat the message ID, role and time of an earlier row. It keeps their ratings.
func (a *assembler) dropDuplicates(rows []entry) []entry {
	kept := rows[:0]
	var index map[[2]int64]int // the kept rows that have the current time
	for i := range rows {
		e := &rows[i]
		if len(kept) > 0 && kept[len(kept)-1].at != e.at {
			index = nil
		}
		id := [2]int64{e.id, int64(e.role)}
		if j, ok := index[id]; ok {
			kept[j].rating = cmp.Or(e.rating, kept[j].rating)
			kept[j].score = cmp.Or(e.score, kept[j].score)
			if e.role != roleSkip {
				a.log.Summary.Skipped["duplicate message ID"]++
			}
			continue
		}
		if e.id != 0 && i+1 < len(rows) && rows[i+1].at == e.at {
			if index == nil {
				index = map[[2]int64]int{}
			}
			index[id] = len(kept)
		}
		kept = append(kept, *e)
	}
	return kept
}

// toMessages converts the rows of a chat into a.messages, and moves each fallback, rating and CSAT score to the message that carries it.
func (a *assembler) toMessages(rows []entry) {
	a.messages = a.messages[:0]
	a.moveRatingsToAnswers(rows)
	var fallback bool
	var topic string
	for i := range rows {
		row := &rows[i]
		topic = cmp.Or(row.topic, topic)
		m := *row
		m.rating = event.Unrated
		m.topic = topic
		m.flags = row.flags &^ isFallback
		if row.hasQuestion() {
			m.role = roleUser
			fallback = false
			a.messages = append(a.messages, m)
		}
		fallback = fallback || row.is(isFallback)
		if row.byBot() {
			m.role = roleBot
			m.rating = row.rating
			m.set(isFallback, fallback)
		} else if row.role != roleOperator {
			if n := len(a.messages); n > 0 {
				a.messages[n-1].takeResults(row)
			}
			continue
		}
		if !a.pairs {
			m.user = "" // it may be the ID of the bot or the human agent
		}
		a.messages = append(a.messages, m)
		fallback = false
	}
}

// moveRatingsToAnswers puts the ratings that other rows carry on the rows of the bot.
func (a *assembler) moveRatingsToAnswers(rows []entry) {
	// A rating that is repeated on every row, even those of the user, is about the chat. It counts once, for the last answer.
	i := slices.IndexFunc(rows, func(e entry) bool { return e.role == roleUser || e.is(isChatRating) })
	ofChat := i >= 0 && rows[i].rating != event.Unrated &&
		!slices.ContainsFunc(rows, func(e entry) bool { return e.role != roleSkip && e.rating != rows[i].rating })
	// If the bot's rows have no ratings, a rating on a question belongs to its answer. Otherwise, it only repeats the answer's rating.
	onQuestions := !slices.ContainsFunc(rows, func(e entry) bool { return e.byBot() && e.rating != event.Unrated })
	var answer *entry
	pending := event.Unrated
	for i := range rows {
		switch row := &rows[i]; {
		case row.byBot():
			if ofChat && answer != nil {
				answer.rating = event.Unrated
			}
			answer = row
			row.rating = cmp.Or(row.rating, pending)
			pending = event.Unrated
		case row.role == roleUser && onQuestions:
			pending = row.rating
		case row.role == roleSkip && answer != nil:
			answer.rating = cmp.Or(row.rating, answer.rating)
		}
	}
	if answer != nil {
		answer.rating = cmp.Or(answer.rating, pending) // the user's last word
	}
}

// applyDelays dates each answer by its response time. If that moves an answer past later messages, they move too, so that the order of
// the conversation and every response time are preserved.
func (a *assembler) applyDelays() {
	var question *entry // the first unanswered message of the user
	earliest := a.messages[0].at
	for i := range a.messages {
		m := &a.messages[i]
		if m.role != roleUser && m.is(hasDelay) && question != nil {
			m.at = question.at + m.delay
			if a.pairs {
				m.at = earliest + m.delay // the delay counts from the question in the same row
			}
		}
		m.at = max(m.at, earliest)
		switch {
		case m.role == roleUser && question == nil:
			question = m
		case m.role == roleBot && question != nil:
			a.log.timings.add(m, time.Duration(m.at-earliest), a.pairs)
			question = nil
		case m.role == roleOperator:
			a.log.timings.addAgent(m, time.Duration(m.at-earliest))
			question = nil
		}
		earliest = m.at
	}
}
