package chatlog

import (
	"cmp"
	"slices"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/spool"
)

// A converter interprets the entries of a scanner once the whole table is known, and sorts them by chat and time.
type converter struct {
	*scanner
	summary       *Summary
	ratings, csat chosenScale
	order         orderDetector
	byChat        spool.Sorter

	messageRows, withoutTime int
	withoutAnswer            int
	firstWithoutTime         int64 // line
}

// A chosenScale is the scale of the column with the given index in layout.scores. The scale is nil if no column was chosen.
type chosenScale struct {
	*scale
	index int
}

// newConverter makes the decisions that depend on whole columns.
func newConverter(s *scanner, summary *Summary) (*converter, error) {
	if s.allRoles != nil {
		s.allRoles.decide()
		if problem := s.allRoles.unknown(); problem != "" {
			return nil, s.refuse("%s", problem)
		}
	}
	if err := s.times.Decide(); err != nil {
		return nil, s.refuse("cannot read the times in column %s: %v", display(s.column(colTime).name), err)
	}
	if s.filled[colAnswerTime] {
		if err := s.answerTime.Decide(); err != nil {
			return nil, s.refuse("cannot read the times in column %s: %v; to ignore the column, add --column answer_time=",
				display(s.column(colAnswerTime).name), err)
		}
	}
	c := &converter{scanner: s, summary: summary}
	if err := c.chooseScales(); err != nil {
		return nil, err
	}
	return c, nil
}

// chooseScales picks at most one column of ratings and one of CSAT scores.
func (c *converter) chooseScales() error {
	candidates := slices.Clone(c.scores)
	slices.SortStableFunc(candidates, func(a, b *scoreColumn) int {
		return cmp.Or(cmp.Compare(b.meaning, a.meaning), cmp.Compare(len(a.keys), len(b.keys))) // CSAT first, nested keys last
	})
	var done [numMeanings]bool
	for _, candidate := range candidates {
		if done[candidate.meaning] {
			continue
		}
		s, problem := candidate.scale(c.rows)
		chosen := &c.ratings
		if s != nil && s.meaning == colCSAT {
			chosen = &c.csat
		}
		switch name := display(candidate.name); {
		case problem != "" && candidate.given:
			return c.refuse("cannot use column %s as the %s, because %s", name, candidate.meaning, problem)
		case problem != "":
			c.warn("Column %s is not used, because %s.", name, problem)
		case s == nil || c.given[s.meaning] && !candidate.given:
		case chosen.scale != nil:
			c.warn("Column %s is not used, because another column has the CSAT scores.", name)
		default:
			*chosen, done[candidate.meaning] = chosenScale{s, slices.Index(c.scores, candidate)}, true
			c.of[s.meaning], c.filled[s.meaning] = []*column{candidate.column}, true
			c.unreadable[s.meaning] = candidate.counts[markText]
		}
	}
	return nil
}

func (c *converter) convert(record []byte) error {
	var e entry
	e.decode(record)
	if c.ratings.scale != nil {
		e.rating = c.ratings.ratings[e.marks[c.ratings.index]]
		e.set(isChatRating, c.scores[c.ratings.index].outer)
	}
	if c.csat.scale != nil {
		e.score = c.csat.scores[e.marks[c.csat.index]]
	}
	if c.allRoles != nil {
		e.role = roleOfRow(c.allRoles.values[e.roleValue], &e)
	}
	at, hasTime := c.times.Parse(e.timeCell)
	reason := c.whyNoMessage(&e)
	if reason == "" {
		c.messageRows++
		if !hasTime {
			reason, c.firstWithoutTime = "no readable time", cmp.Or(c.firstWithoutTime, e.line)
			c.withoutTime++
		} else if e.chat == "" {
			reason = "no chat ID"
		}
	}
	if reason != "" {
		c.summary.Skipped[reason]++
		// A row that is not a message can still carry a rating, a survey, a handover or the bot's decision to fall back.
		if !hasTime || e.chat == "" || e.rating == 0 && e.score == 0 && !e.is(isFallback|isHandover) {
			return c.keepSegment(&e, at)
		}
		e.role, e.flags = roleSkip, e.flags&^(hasText|hasAnswer)
	}
	if e.answerTimeCell != "" && !e.is(hasDelay) {
		if answered, ok := c.answerTime.Parse(e.answerTimeCell); ok && answered >= at && answered-at <= int64(maxResponseTime) {
			e.delay, e.flags = answered-at, e.flags|hasDelay
		} else {
			c.unreadable[colAnswerTime]++
		}
	}
	e.at, e.timeCell, e.answerTimeCell = at, "", ""
	chat := hash(e.chat)
	if reason == "" {
		c.order.observe(chat, &e)
		if !e.is(hasAnswer) {
			c.withoutAnswer++
		}
	}
	c.record = e.appendTo(c.record[:0])
	return c.byChat.Add(spool.Key{chat, at}, c.record)
}

// keepSegment passes on the segment of a row that is otherwise dropped, such as a system message at the start of a chat.
func (c *converter) keepSegment(row *entry, at int64) error {
	if row.segment == "" || row.chat == "" {
		return nil
	}
	// Without hasPosition, the row would stop the rows with the same time from being sorted by their positions.
	e := entry{at: at, chat: row.chat, segment: row.segment, flags: row.flags&userIsChat | onlySegment | hasPosition}
	e.bot, e.channel = row.bot, row.channel // different bots and channels can use the same chat IDs
	c.record = e.appendTo(c.record[:0])
	return c.byChat.Add(spool.Key{hash(e.chat), at}, c.record)
}

// whyNoMessage returns the reason why a row is not a message, or the empty string if it is one.
func (c *converter) whyNoMessage(e *entry) string {
	switch {
	case e.is(isPrivate):
		return "private note"
	case c.allRoles == nil && !e.is(hasText|hasAnswer):
		return "neither a question nor an answer"
	case c.allRoles == nil:
		return ""
	case e.role == roleSkip && c.allRoles.values[e.roleValue].value == "":
		return "no role"
	case e.role == roleSkip:
		return "not written by a user, bot or human agent"
	case e.is(isInternal):
		return "note, tool call or other internal record"
	// Exports often leave out what a user uploaded or clicked, whereas an empty row of a bot is a tool call or a failure.
	case !e.is(hasText|hasMedia) && (e.role != roleUser || e.is(isUnknownKind)):
		return "no text or attachment"
	}
	return ""
}

// checkTimes refuses a table in which more than 5% of the messages have no time.
func (c *converter) checkTimes() error {
	if 20*c.withoutTime <= c.messageRows {
		return nil
	}
	return c.refuse("%d of %d messages have no readable time in column %s, the first in line %d; "+
		"correct the times, or add --column time=NAME", c.withoutTime, c.messageRows, display(c.column(colTime).name), c.firstWithoutTime)
}
