package chatlog

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

// envelopeWords occur in the names of IDs that belong to an API response or to its owner, rather than to a chat.
var envelopeWords = strings.Fields("request reqid response trace correlation meta page paging pagination cursor first last next prev " +
	"export batch job query account tenant org workspace project appid botid assistantid agentid")

// fewResponses is the number of responses that any chat can fill.
const fewResponses = 3

// responsesAreChats reports whether each API response is a chat rather than a page of rows, given a preview in both forms.
func (o Options) responsesAreChats(pageRows, chatRows *rows.Reader) bool {
	pages, _, pagesErr := chooseLayout(pageRows, o)
	chats, _, chatsErr := chooseLayout(chatRows, o)
	if chatsErr != nil {
		return pagesErr != nil && !errors.Is(chatsErr, errNoRows)
	}
	given := chats.givenColumns()
	if pagesErr == nil && !slices.EqualFunc(pages.givenColumns(), given, func(a, b *column) bool { return a.name == b.name }) {
		return false // the numbers of columns refer to a page
	}
	if slices.ContainsFunc(given, func(c *column) bool { return c.outer }) {
		return true
	}
	id := chats.column(colChat)
	if !chats.given[colChat] {
		id = cmp.Or(id, chats.column(colUser))
	}
	return id != nil && slices.ContainsFunc(chats.columns, chats.mayIdentifyList) && !chats.mixesChats(id, pages)
}

// givenColumns returns the columns that the options name.
func (l *layout) givenColumns() (columns []*column) {
	for m := range numMeanings {
		if l.given[m] {
			columns = append(columns, l.of[m]...)
		}
	}
	for _, score := range l.scores {
		if score.given {
			columns = append(columns, score.column)
		}
	}
	return columns
}

// mayIdentifyList reports whether c has an ID that makes a list of messages a chat.
func (l *layout) mayIdentifyList(c *column) bool {
	if !c.outer || !hasIDs(c) || c.mostly(isBoolWord) {
		return false
	}
	if chatNames.has(c) {
		return true
	}
	name := c.keys[0]
	describesEnvelope := slices.ContainsFunc(envelopeWords, func(word string) bool { return strings.Contains(name, word) })
	if describesEnvelope || !strings.HasSuffix(name, "id") {
		return false
	}
	// An ID of unknown meaning belongs to a bot, a flow or the like if a few values cover many responses each.
	isKnown := c.name == "chat.id" || userNames.has(c)
	values := c.distinct()
	return isKnown || l.lookUp(rows.ChatNumber).distinct() <= values*max(values, fewResponses)
}

// distinct returns the number of different values of c in the sample.
func (c *column) distinct() int { return len(slices.Compact(slices.Sorted(slices.Values(c.values)))) }

// responseIDs returns the ID that tells the most responses apart, or their numbers if every ID is missing somewhere. It returns no
// column for the user's ID, because a user's history has several chats.
func (l *layout) responseIDs() []*column {
	best := l.lookUp(rows.ChatNumber)
	most := 0
	for _, c := range l.columns {
		distinct := c.distinct()
		winsTie := distinct == most && userNames.has(best)
		if l.mayIdentifyList(c) && len(c.values) == len(l.sample) && (distinct > most || winsTie) {
			best = c
			most = distinct
		}
	}
	if userNames.has(best) {
		return nil
	}
	return []*column{best}
}

// mixesChats reports whether a list has the messages of several chats. The layout of the pages is nil if they were refused.
func (l *layout) mixesChats(chat *column, pages *layout) bool {
	mayBeAPISession := chat.outer && strings.HasPrefix(chat.keys[0], "session")
	switch {
	case pages != nil && pages.column(colChat) != nil:
		return l.variesWithinList(l.lookUp(pages.column(colChat).name))
	case chatNames.has(chat) && !mayBeAPISession:
		return l.variesWithinList(chat) // a chat that is named as such can have several users
	case pages != nil:
		return pages.column(colUser) != nil && l.variesWithinList(l.lookUp(pages.column(colUser).name))
	}
	return l.roles != nil && slices.ContainsFunc(l.columns, func(c *column) bool { return l.mayIdentifyChats(c) && l.variesWithinList(c) })
}

// variesWithinList reports whether the users' messages in any list of the sample have different values in c.
func (l *layout) variesWithinList(c *column) bool {
	list := l.lookUp(rows.ChatNumber)
	seen := map[string]string{}
	for _, row := range l.userRows() {
		number := list.cell(row)
		value := c.cell(row)
		seen[number] = cmp.Or(seen[number], value)
		if value != "" && value != seen[number] {
			return true
		}
	}
	return false
}
