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
	"export batch job query account tenant org workspace project appid botid")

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
	hasID := chats.column(colChat) != nil && slices.ContainsFunc(chats.columns, mayIdentifyList)
	return hasID && !chats.mixesChats(pages)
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
func mayIdentifyList(c *column) bool {
	if !c.outer || !hasIDs(c) || c.mostly(isBoolWord) {
		return false
	}
	name := c.keys[0]
	describesEnvelope := slices.ContainsFunc(envelopeWords, func(word string) bool { return strings.Contains(name, word) })
	return chatNames.has(c) || strings.HasSuffix(name, "id") && !describesEnvelope
}

// mixesChats reports whether a list has the messages of several chats. The layout of the pages is nil if they were refused.
func (l *layout) mixesChats(pages *layout) bool {
	chat := l.column(colChat)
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
