package chatlog

import (
	"cmp"
	"maps"
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

// A sampledMessage is a row of the sample that has an author, a time and text.
type sampledMessage struct {
	row    rows.Row
	at     int64
	byUser bool
}

// dialogEvidence counts the rows of a skipped kind by whether the dialog has a gap without them.
type dialogEvidence struct {
	questions int // rows of users between two answers
	answers   int // rows that are the only reaction to a question
	others    int
}

// reconsiderSkippedKinds looks for kinds that are named like events but act like messages. If the bot answers the clicks of some kind,
// they are its users' way to ask, and count. A row that takes the place of an answer may just as well be a failure, so it causes a warning.
func (l *layout) reconsiderSkippedKinds(o Options) {
	const maxExceptions = 0.2
	if l.roles == nil || l.kinds == nil {
		return
	}
	chats := l.sampleChats(o)
	for _, c := range l.kinds {
		evidence := map[string]dialogEvidence{}
		for _, chat := range chats {
			c.collectEvidence(chat, evidence)
		}
		for _, value := range slices.Sorted(maps.Keys(evidence)) {
			switch e := evidence[value]; {
			case exceeds(e.others, e.questions+e.answers, maxExceptions):
			case e.answers == 0 && (e.questions > 1 || namesButton(value)):
				c.given[roleKey(value)] = roleUser
			case e.answers > 1 && !mayBePersonal(value):
				l.warn("Rows of the kind %s are skipped, although nothing else answers their questions. "+
					"Add %s if users saw them as answers, or %s if they did not.", display(value), roleFlag(value, "bot"), roleFlag(value, "skip"))
			}
		}
	}
}

// sampleChats groups the sample by chat, and sorts each chat by time.
func (l *layout) sampleChats(o Options) map[string][]sampledMessage {
	parser := sampleTimes(l.column(colTime), o)
	hasTimes := parser.Decide() == nil // otherwise, the order of the file must do
	id := cmp.Or(l.column(colChat), l.column(colUser))
	chats := map[string][]sampledMessage{}
	for _, row := range l.sample {
		author := l.roles.roleIn(row)
		lacksText := len(l.of[colText]) > 0 && anyCell(l.of[colText], row) == "" && anyCell(l.media, row) == ""
		if !author.writes() || lacksText {
			continue
		}
		m := sampledMessage{row: row, byUser: author == roleUser}
		if hasTimes {
			m.at, _ = parser.Parse(l.column(colTime).cell(row))
		}
		chats[id.cell(row)] = append(chats[id.cell(row)], m)
	}
	for _, chat := range chats {
		slices.SortStableFunc(chat, func(a, b sampledMessage) int { return cmp.Compare(a.at, b.at) })
	}
	return chats
}

// collectEvidence adds the rows of a chat that c would skip because of the name of their kind.
func (c *kindColumn) collectEvidence(chat []sampledMessage, evidence map[string]dialogEvidence) {
	if c.messages != nil || c.onlyGiven {
		return
	}
	for i, m := range chat {
		value := c.cell(m.row)
		if parseKind(value) != kindInternal || c.given[roleKey(value)] != roleUnknown {
			continue
		}
		followsUser := i > 0 && chat[i-1].byUser
		precedesAnswer := i+1 < len(chat) && !chat[i+1].byUser
		e := evidence[value]
		switch {
		case i == 0 && !namesButton(value): // a greeting follows a join just as an answer follows a question
			continue
		case m.byUser && !followsUser && precedesAnswer && isPossibleQuestion(value):
			e.questions++
		case !m.byUser && followsUser && !precedesAnswer:
			e.answers++
		default:
			e.others++
		}
		evidence[value] = e
	}
}

func namesButton(kind string) bool {
	return hasWord(kind, "button", "reply", "suggestion", "chip", "option", "choice", "menu")
}

// isPossibleQuestion tells the kinds that can be input from those that a bot's message follows anyway, such as the result of a tool.
func isPossibleQuestion(kind string) bool { return hasWord(kind, "click", "clicked", "feedback") }
