package chatlog

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/times"
)

func hasTimes(c *column) bool { return c.mostly(times.Looks) }

// resemblesTime also accepts a time that is invalid, so that package times can explain what is wrong with it.
func resemblesTime(cell string) bool {
	if times.Looks(cell) {
		return true
	}
	return mayBeTime(cell) && !looksLikeSentence(cell)
}

// findTimes finds the time of a row, which may be split into a date and a time of day, and the time of its answer.
func (l *layout) findTimes() error {
	if l.open(colTime) {
		l.use(colTime, l.bestTime())
	}
	c := l.column(colTime)
	switch {
	case c == nil:
		return l.refuse("cannot find the time of each message; add --column time=NAME or export the messages with their times")
	case !c.mostly(resemblesTime):
		return l.refuse("column %s does not contain times; add --column time=NAME", display(c.name))
	case c.outer:
		l.warn("The messages have no times of their own, so the duration of chats and the response times are unknown.")
	}
	if l.open(colDate) && !hasTimes(c) && c.mostly(times.LooksLikeClock) {
		isDate := func(c *column) bool { return c.mostly(times.LooksLikeDate) }
		l.use(colDate, cmp.Or(first(timeNames.best(l.columns, isDate)), l.only(isDate)))
		if l.open(colDate) {
			return l.refuse("column %s has only the time of day; add --column date=NAME", display(c.name))
		}
	}
	if l.roles == nil && l.open(colAnswerTime) {
		l.use(colAnswerTime, first(answerTimeNames.best(l.columns, func(c *column) bool { return !c.outer && hasTimes(c) })))
	}
	return nil
}

func (l *layout) bestTime() *column {
	own := func(c *column) bool { return !c.outer && hasTimes(c) }
	isClock := func(c *column) bool { return c.mostly(times.LooksLikeClock) }
	isOther := func(c *column) bool {
		// A column of numbers may hold IDs or phone numbers, so it needs a telling name.
		isTelling := !c.mostly(isNumber) || !l.hasHeader || strings.Contains(c.keys[0], "time") || strings.Contains(c.keys[0], "date")
		return own(c) && !lateTimeNames.has(c) && !answerTimeNames.has(c) && isTelling
	}
	// A column that is mostly empty, such as "sent_at" of only the outgoing messages, cannot date the rows.
	complete := func(c *column) bool { return own(c) && 10*len(c.values) >= 9*len(l.sample) }
	return cmp.Or(
		first(timeNames.best(l.columns, complete)),
		first(timeNames.best(l.columns, own)),
		first(timeNames.best(l.columns, isClock)),
		l.only(isOther),
		l.only(isClock),
		first(lateTimeNames.best(l.columns, own)),
		first(timeNames.best(l.columns, hasTimes)),
		first(timeNames.best(l.columns, (*column).filled)), // package times explains what is wrong with it
	)
}

func (l *layout) findResponseTime() error {
	cellsHaveUnit := func(c *column) bool {
		return c.mostly(func(v string) bool { _, ok := parseDuration(v, 0); return ok })
	}
	remedy := func(c *column) string {
		return fmt.Sprintf("add %s if it has response times in milliseconds, or %s if they are in seconds",
			flagFor(colResponseTime, c.name+":ms"), flagFor(colResponseTime, c.name+":s"))
	}
	if c := l.column(colResponseTime); c != nil {
		named, _ := responseTimeUnit(c)
		l.unit = cmp.Or(l.unit, named, unitOfName(c.name))
		if l.unit == 0 && !cellsHaveUnit(c) {
			return l.refuse("column %s does not state its unit; %s", display(c.name), remedy(c))
		}
	}
	var withoutUnit *column
	for _, c := range l.columns {
		unit, ok := responseTimeUnit(c)
		switch {
		case !ok || c.used || !l.open(colResponseTime):
		case unit != 0 || cellsHaveUnit(c):
			l.use(colResponseTime, c)
			l.unit = unit
		case c.filled():
			withoutUnit = c
		}
	}
	if c := l.column(colResponseTime); c != nil {
		l.groupingDots = dotsGroupThousands(c.values, l.unit, l.semicolons)
	}
	if c := withoutUnit; c != nil && l.open(colResponseTime) && l.column(colAnswerTime) == nil {
		l.warn("Column %s is not used, because it does not state its unit; %s.", display(c.name), remedy(c))
	}
	return nil
}
