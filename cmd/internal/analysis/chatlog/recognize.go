package chatlog

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chatlog/rows"
	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chatlog/times"
)

// findAuthors decides whether a row is one message with a role, or a question with its answer.
func (l *layout) findAuthors() error {
	pairGiven := len(l.of[colQuestion])+len(l.of[colAnswer]) > 0
	if c := l.column(colRole); c != nil {
		if pairGiven {
			return l.refuse("a row is either one message or a question with its answer; remove either --column role, " +
				"or --column question and --column answer")
		}
		l.roles, _ = l.sampleRoles(c)
	} else {
		var roles *roleTable
		var others []*roleTable
		if !pairGiven && !l.given[colRole] {
			roles, others = l.bestRoles()
		}
		// In a table of questions and answers, a column with values such as "user" and "admin" describes the account.
		hasBothSides := roles != nil && roles.has(roleUser) && roles.has(roleBot)
		if !hasBothSides && l.findPair() {
			return nil
		}
		if roles == nil {
			return l.refuse("cannot tell who wrote each message; add --column role=NAME, or --column question=NAME --column answer=NAME " +
				"if each row has a question and its answer")
		}
		l.roles = roles
		l.use(colRole, roles.column, roles.recipient)
		l.tolerant = roles.recipient != nil
		l.warnAboutRoleColumn(others)
	}
	if l.open(colText) {
		for _, c := range l.columns {
			if !c.used && !c.outer && textNames.has(c) {
				l.use(colText, c)
			}
		}
		if !slices.ContainsFunc(l.of[colText], (*column).filled) {
			l.of[colText] = nil // the text was removed from the export
		}
	}
	return nil
}

// findPair looks for a question and an answer, and uses them only if it finds both.
func (l *layout) findPair() bool {
	question, questionParent := l.findContent(colQuestion, questionNames, vagueQuestionNames)
	answer, answerParent := l.findContent(colAnswer, answerNames, vagueAnswerNames)
	hasQuestion := len(l.of[colQuestion])+len(question) > 0 || questionParent != ""
	hasAnswer := len(l.of[colAnswer])+len(answer) > 0 || answerParent != ""
	isIncomplete := !hasQuestion || !hasAnswer
	if isIncomplete && !l.given[colQuestion] && !l.given[colAnswer] && !slices.ContainsFunc(l.columns, textNames.has) {
		// If no other column has text, a pair such as "user" and "bot" must hold the messages, however short they are.
		isText := func(c *column) bool { return c.filled() && !c.outer && !c.mostly(isNumber) && !c.mostly(isBool) }
		question = vagueQuestionNames.best(l.columns, isText)
		answer = vagueAnswerNames.best(l.columns, isText)
		hasQuestion = len(question) > 0
		hasAnswer = len(answer) > 0
	}
	if !hasQuestion || !hasAnswer {
		return false
	}
	l.use(colQuestion, question...)
	l.use(colAnswer, answer...)
	for m, parent := range map[meaning]string{colQuestion: questionParent, colAnswer: answerParent} {
		if parent != "" {
			l.useParent(m, parent)
		}
	}
	return true
}

// findContent returns either the columns of a question or an answer, or the key of the JSON object that contains it.
func (l *layout) findContent(m meaning, names, vague vocabulary) (columns []*column, parent string) {
	if !l.open(m) {
		return nil, ""
	}
	columns = names.best(l.columns, func(c *column) bool { return c.filled() && !c.outer })
	if len(columns) == 1 && !strings.Contains(columns[0].name, ".") {
		return nil, columns[0].name // other rows may have an object in its place
	}
	if len(columns) > 0 {
		return columns, ""
	}
	for _, c := range l.columns {
		key, _, _ := strings.Cut(c.name, ".")
		mayHaveContent := c.filled() || m == colAnswer
		if _, ok := names[fold(key)]; ok && !c.used && !c.outer && mayHaveContent {
			return nil, key
		}
	}
	return vague.best(l.columns, func(c *column) bool { return slices.ContainsFunc(c.values, looksLikeSentence) }), ""
}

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
		return l.refuse("cannot find the time of each message; add --column time=NAME, or export the messages with their times")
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

// only returns the unused column that passes the test, or nil unless there is exactly one.
func (l *layout) only(test func(*column) bool) *column {
	var found *column
	for _, c := range l.columns {
		if !c.used && test(c) {
			if found != nil {
				return nil
			}
			found = c
		}
	}
	return found
}

func hasIDs(c *column) bool { return c.filled() && !c.mostly(looksLikeSentence) }

// hasPlainIDs is the stricter test for columns whose name could also stand for text.
func hasPlainIDs(c *column) bool {
	return c.filled() && !slices.ContainsFunc(c.values, looksLikeSentence)
}

func (l *layout) findChat() error {
	if !l.open(colChat) {
		return nil
	}
	candidates := chatNames.best(l.columns, func(c *column) bool {
		return hasIDs(c) && (!l.nested || len(c.values) == len(l.sample))
	})
	c := first(candidates)
	id := l.lookUp("chat.id")
	isVisit := c != nil && c.outer && strings.HasPrefix(c.keys[0], "session")
	if isVisit && id != nil && id.outer && !equivalent(c, id, l.sample) {
		candidates = nil // a visit to a website can have several chats
	}
	if len(candidates) == 0 && l.nested {
		for _, name := range []string{"chat.id", "chat.uuid", "chat.sender_id", rows.ChatNumber} {
			if c := l.lookUp(name); c != nil && c.outer && len(c.values) == len(l.sample) {
				candidates = []*column{c}
				break
			}
		}
	}
	if len(candidates) == 0 && l.roles != nil {
		candidates = senderIDNames.best(l.columns, l.joinsBothSides)
	}
	return l.useUnambiguous(colChat, candidates, l.sample)
}

// joinsBothSides reports whether a value of c occurs in both a row of the user and a row of the bot.
func (l *layout) joinsBothSides(c *column) bool {
	seen := map[string]role{}
	for _, row := range l.sample {
		r := l.roles.roleIn(row)
		id := c.cell(row)
		if id != "" && (r == roleUser || r == roleBot) {
			if cmp.Or(seen[id], r) != r {
				return true
			}
			seen[id] = r
		}
	}
	return false
}

// userRows returns the rows of the sample in which a user wrote.
func (l *layout) userRows() []rows.Row {
	if l.roles == nil {
		return l.sample
	}
	return slices.DeleteFunc(slices.Clone(l.sample), func(row rows.Row) bool { return l.roles.roleIn(row) != roleUser })
}

func (l *layout) findUser() error {
	own := l.userRows()
	if l.open(colUser) {
		inOwnRows := func(c *column) bool {
			return slices.ContainsFunc(own, func(row rows.Row) bool { return c.cell(row) != "" })
		}
		candidates := userNames.best(l.columns, func(c *column) bool {
			namesBot := l.roles != nil && c.describesRecipient() && !l.joinsBothSides(c)
			return hasIDs(c) && inOwnRows(c) && !namesBot
		})
		if len(candidates) == 0 { // the column may have values after the sample
			candidates = userNames.best(l.columns, func(c *column) bool { return !c.filled() })
		}
		if len(candidates) == 0 {
			candidates = vagueUserNames.best(l.columns, func(c *column) bool {
				// "name" can also be the name of a chat, a step or a tool.
				isSameInAllChats := l.column(colChat) != nil && !c.varies()
				if c.keys[0] == "name" && (l.roles != nil || isSameInAllChats) {
					return false
				}
				isRole := func(v string) bool { return knownRoles[fold(v)] != roleUnknown }
				hasName := slices.ContainsFunc(own, func(row rows.Row) bool { return c.cell(row) != "" && !isRole(c.cell(row)) })
				return hasPlainIDs(c) && hasName && !c.mostly(isRole)
			})
		}
		if len(candidates) == 0 && l.roles != nil && l.roles.roleOf(anyOther) == roleUser {
			candidates = []*column{l.roles.column}
		}
		if err := l.useUnambiguous(colUser, candidates, own); err != nil {
			return err
		}
	}
	l.findRecipient()
	if l.roles != nil && l.column(colUser) == l.roles.column && l.column(colChat) == nil && l.column(colRecipient) == nil {
		l.of[colUser] = nil // as the chat, the author would separate every answer from its question
		return nil
	}
	if l.lacksIDs() && !l.given[colChat] && slices.ContainsFunc(l.columns, l.mayIdentifyChats) {
		return l.refuse("cannot tell which messages belong to the same chat; add --column chat=NAME or --column user=NAME, " +
			"or --column chat= to separate the chats by pauses")
	}
	return nil
}

// idWords end the names of columns that hold some kind of ID.
var idWords = []string{"id", "uuid", "ref", "reference", "key", "no", "nr", "number", "ticket", "case"}

// mayIdentifyChats reports whether c has IDs of unknown meaning that questions share with answers.
func (l *layout) mayIdentifyChats(c *column) bool {
	if c.used || !hasPlainIDs(c) || optionalNames[colBot].has(c) {
		return false
	}
	parts := splitWords(c.name)
	isNamedLikeID := len(parts) == 0 || slices.Contains(idWords, parts[len(parts)-1])
	return isNamedLikeID && l.joinsBothSides(c)
}

// useUnambiguous uses the first candidate, provided that the others would group the rows in the same way.
func (l *layout) useUnambiguous(m meaning, candidates []*column, sample []rows.Row) error {
	c := first(candidates)
	l.use(m, c)
	i := slices.IndexFunc(candidates, func(other *column) bool { return other != c && !equivalent(c, other, sample) })
	if i < 0 {
		return nil
	}
	other := candidates[i]
	if l.tolerant {
		l.warnAboutTie(m, other)
		return nil
	}
	return l.refuse("both %s and %s could identify the %s; add %s or %s",
		display(c.name), display(other.name), m, columnFlag(m, c), columnFlag(m, other))
}

func (l *layout) findResponseTime() error {
	cellsHaveUnit := func(c *column) bool {
		return c.mostly(func(v string) bool { _, ok := parseDuration(v, 0); return ok })
	}
	remedy := func(c *column) string {
		flag := func(unit string) string { return "--column " + shellWord("response_time="+c.name+":"+unit) }
		return fmt.Sprintf("add %s or %s", flag("ms"), flag("s"))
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

// findOptional recognizes the optional columns among the candidates.
func (l *layout) findOptional(candidates []*column) {
	for m := range numMeanings {
		names := optionalNames[m]
		switch {
		case names == nil || l.given[m]:
		case m == colIntent:
			for _, c := range candidates {
				// The intent can be nested in the answer, so a used column qualifies too.
				if names.has(c) && !c.outer && !l.given[colFallback] {
					l.use(m, c)
				}
			}
		case l.open(m):
			l.use(m, cmp.Or(
				first(names.best(candidates, func(c *column) bool { return c.filled() && l.suits(m, c) })),
				first(names.best(candidates, func(c *column) bool { return !c.filled() && !c.outer && m != colKind && !outcomeNames.has(c) }))))
		}
	}
	for _, c := range candidates {
		switch {
		case csatNames.has(c) && !c.used && !l.given[colCSAT]:
			l.addScore(c, colCSAT, false)
		case ratingNames.has(c) && !c.used && !l.given[colRating]:
			l.addScore(c, colRating, false)
		case c.outer:
		case mediaNames.has(c) || mediaObjectNames.hasParentOf(c):
			l.media = append(l.media, c)
		case toolCallNames.has(c) || toolCallNames.hasParentOf(c):
			l.toolCalls = append(l.toolCalls, c)
		}
	}
	l.findHidden(candidates)
	l.findKinds(candidates)
}

// suits reports whether the sampled values of c fit an optional meaning.
func (l *layout) suits(m meaning, c *column) bool {
	switch m {
	case colBot, colChannel:
		return hasPlainIDs(c) && !c.mostly(func(v string) bool { return isBool(v) && !isNumber(v) })
	case colSegment:
		return l.suitsSegment(c)
	case colFallback, colPrivate:
		return !c.outer && c.mostly(isBool)
	case colHandover:
		isFlag := !outcomeNames.has(c) && c.mostly(isBool)
		return isFlag || slices.ContainsFunc(c.values, isHandoverWord)
	case colPosition:
		return !c.outer && c.mostly(isNumber)
	case colKind:
		return !c.outer && l.roles != nil && slices.ContainsFunc(c.values, isKnownKind) && !l.excludesEveryRow(c)
	case colMessageID:
		return !c.outer && l.identifiesMessages(c)
	default:
		return !c.mostly(func(v string) bool { return strings.ContainsAny(v, "?\n") || len(v) > 100 })
	}
}

// identifiesMessages reports whether the rows of a chat that share a value of c, and a role, nearly always share their time too.
func (l *layout) identifiesMessages(c *column) bool {
	timeOf := map[[3]string]string{}
	conflicts := 0
	for _, row := range l.sample {
		id := [3]string{l.column(colChat).cell(row), l.column(colRole).cell(row), c.cell(row)}
		at := l.column(colTime).cell(row)
		if id[2] != "" && cmp.Or(timeOf[id], at) != at {
			conflicts++
		}
		timeOf[id] = at
	}
	// After a join, "id" can be the ID of the chat. That causes no conflicts if the messages of a chat share one time.
	chat := l.column(colChat)
	isChatID := c.keys[0] == "id" && chat != nil && l.roles != nil && equivalent(c, chat, l.sample)
	return 10*conflicts <= len(c.values) && !isChatID
}
