package chatlog

import (
	"math"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/input/chatlog/rows"
)

// scanMessage records whether a row with a role has content.
func (s *scanner) scanMessage(row rows.Row, e *entry) {
	text := anyCell(s.of[colText], row)
	e.set(hasText, text != "" || len(s.of[colText]) == 0)
	e.set(isInternal, isToolTraffic(text))
	e.set(hasToolCall, isSet(anyCell(s.toolCalls, row)))
	switch {
	case e.is(hasText):
	case anyCell(s.media, row) != "":
		e.input = event.InputAttachment
		e.flags |= hasMedia
	default:
		e.input = event.InputOther
		e.set(isInternal, e.is(hasToolCall))
	}
}

// scanPair records whether a row has a question and an answer.
func (s *scanner) scanPair(row rows.Row, e *entry) {
	answer := anyCell(s.of[colAnswer], row)
	e.set(hasText, anyCell(s.of[colQuestion], row) != "")
	e.set(hasAnswer, answer != "" && answer != "None")
}

// scanKinds records what the kinds of a row say about it. It needs the result of scanMessage or scanPair.
func (s *scanner) scanKinds(row rows.Row, e *entry) {
	isAnsweredQuestion := e.is(hasText) && e.is(hasAnswer) // its kind can only describe the topic
	fewestRows := math.MaxInt
	for _, c := range s.kinds {
		cell := c.cell(row)
		if cell == "" {
			continue
		}
		v := c.add(cell)
		describesTopic := isAnsweredQuestion && !v.isGiven
		switch {
		case v.kind == kindInternal && !describesTopic:
			e.flags |= isInternal
			s.skippedKinds[v.number]++
		case v.kind == kindUnknown && v.number != 0 && v.rows < fewestRows: // the rarest kind is the most specific
			fewestRows = v.rows
			e.unknownKind = v.number
		}
		if c.column == s.column(colKind) && s.allRoles != nil {
			e.setInput(v.kind)
		}
	}
	for _, c := range s.of[colHidden] {
		cell := c.cell(row)
		isHidden := cell != "" && isSet(cell) != visibleNames.has(c)
		isClear := isBool(cell) && !isAnsweredQuestion
		if isHidden && (isClear || s.given[colHidden]) {
			e.flags |= isInternal
			s.filled[colHidden] = true
		}
	}
}

func (e *entry) setInput(k kind) {
	switch k {
	case kindUnknown:
		e.flags |= isUnknownKind
	case kindButton:
		e.input = event.InputButton
		e.flags &^= hasMedia // the buttons that a bot offers belong to its previous message
	case kindVoice:
		e.input = event.InputVoice
		e.flags |= hasMedia
	case kindMedia:
		e.input = event.InputAttachment
		e.flags |= hasMedia
	case kindText, kindInternal:
	}
}
