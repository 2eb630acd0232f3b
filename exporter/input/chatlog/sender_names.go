package chatlog

import "cmp"

// namesSenders reports whether c says who wrote each message. Unlike an assignee, a customer is then never named in a reply.
func (l *layout) namesSenders(c *column) bool {
	if c == nil || l.roles == nil || textNames.has(c) || c.mostly(looksLikeSentence) {
		return false
	}
	inReplies := map[string]bool{}
	for _, row := range l.replies(l.roles) {
		inReplies[c.cell(row)] = true
	}
	questions := l.userRows()
	customers := 0
	for _, row := range questions {
		if name := c.cell(row); !inReplies[name] && !l.namesNobody(name) {
			customers++
		}
	}
	if hasWord(c.name, "sender", "author", "from", "speaker") {
		return customers > 0 // most customers may be anonymous
	}
	return len(inReplies) > 0 && isMost(customers, len(questions))
}

// flagsForSenders returns the flags that tell human agents from the bot by a column of senders. A sender who replies in nearly every
// chat is taken for the bot.
func (l *layout) flagsForSenders(c *column) string {
	id := cmp.Or(l.column(colChat), l.column(colUser))
	chats := map[string]bool{}
	chatsOf := map[string]map[string]bool{}
	busiest := ""
	for _, row := range l.replies(l.roles) {
		name := c.cell(row)
		if chatsOf[name] == nil {
			chatsOf[name] = map[string]bool{}
		}
		chats[id.cell(row)] = true
		chatsOf[name][id.cell(row)] = true
		if len(chatsOf[name]) > len(chatsOf[busiest]) {
			busiest = name
		}
	}
	flag := columnFlag(colOperator, c)
	switch {
	case l.namesNobody(busiest):
		return flag + " instead"
	case len(chats) > 1 && exceeds(len(chatsOf[busiest]), len(chats), maxEscalatedShare) && !mayBePersonal(busiest):
		return flag + " " + roleFlag(busiest, "bot") + " instead, provided that this sender is the bot"
	}
	return flag + " and --role VALUE=bot for each name of the bot"
}
