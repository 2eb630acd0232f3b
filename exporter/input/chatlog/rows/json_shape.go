package rows

import (
	"bytes"
	"cmp"
	"unicode"
)

// probes is the number of elements that decide what a list contains.
const probes = 16

// shapes recognizes messages and chats in a tree.
type shapes struct {
	tree
	found map[int32]content // results of find, which would otherwise take time exponential in the depth
}

// reset starts a tree for text.
func (s *shapes) reset(text []byte) {
	s.tree.reset(text)
	if s.found == nil || len(s.found) > 1000 { // clearing a map takes time proportional to its largest size
		s.found = map[int32]content{}
	}
	clear(s.found)
}

// keyTraits returns the traits of the key of n.
func (s *shapes) keyTraits(n int32) traits { return nameTraits(s.key(n)) }

// traitsOf returns the traits of an object. A value that is a time counts whatever its key.
func (s *shapes) traitsOf(n int32) (all traits) {
	if s.kind(n) != '{' {
		return 0
	}
	for member := range s.children(n) {
		all |= s.keyTraits(member)
		if !all.has(timeKey) && isTimeValue(s.raw(member)) {
			all |= timeKey
		}
	}
	return all
}

// isTimeValue reports whether a JSON value is a string with a time of day, or a Unix time in seconds or milliseconds.
func isTimeValue(raw []byte) bool {
	if raw[0] == '"' {
		return len(raw) < 40 && bytes.IndexByte(raw, ':') > 0 && resemblesTime(string(raw))
	}
	if raw[0] != '1' {
		return false
	}
	whole, _, _ := bytes.Cut(raw, []byte("."))
	return len(whole) == 10 || len(whole) == 13
}

// unwrap returns the message in an element of a list of messages. An element that is not a message stands for its only member that is.
func (s *shapes) unwrap(n int32) int32 {
	message := n
	for member := range s.children(n) {
		if !s.isWrappedMessage(member) {
			continue
		}
		if string(s.key(member)) == "message" {
			message = member
			break
		}
		if message != n {
			return n
		}
		message = member
	}
	if message == n {
		return n
	}
	if own := s.traitsOf(n); own.has(timeKey|speakerKey) || own.isTurn() {
		return n
	}
	return message
}

func (s *shapes) isWrappedMessage(member int32) bool {
	if kind := s.kind(member); kind != '{' && kind != 'n' {
		return false
	}
	own := s.traitsOf(member)
	if string(s.key(member)) == "message" {
		return s.kind(member) == 'n' || own.has(timeKey) // the root of a tree of replies has no message
	}
	isHalfOfTurn := s.keyTraits(member).has(questionKey|userKey) && !own.isMessage()
	return own.has(timeKey) && own.isReply() && !isHalfOfTurn
}

// isList reports whether n is an array, or an object that maps IDs to objects or arrays.
func (s *shapes) isList(n int32) bool {
	if s.kind(n) != '{' || !s.hasChildren(n) {
		return s.kind(n) == '['
	}
	members, ids := 0, 0
	for member := range s.children(n) {
		if kind := s.kind(member); kind != '{' && kind != '[' {
			return false
		}
		if bytes.ContainsFunc(s.key(member), func(r rune) bool { return unicode.IsDigit(r) || r == '@' || r == '-' }) {
			ids++
		} else if s.isKnownField(member) {
			return false
		}
		members++
	}
	if 2*ids > members || s.keyTraits(n).has(messagesKey) {
		return true
	}
	return members > 1 && s.every(n, s.isChat)
}

// isKnownField reports whether the key of a member names a part of a message or a chat, so that it cannot be an ID.
func (s *shapes) isKnownField(member int32) bool {
	key := s.keyTraits(member)
	isKnownArray := key != 0 && s.kind(member) == '['
	return isKnownArray || key.has(detailKey|messagesKey|listKey)
}

// every reports whether the first children of n that are not empty all match.
func (s *shapes) every(n int32, match func(int32) bool) bool {
	seen := 0
	for child := range s.children(n) {
		if !s.hasChildren(child) {
			continue
		}
		if !match(child) {
			return false
		}
		seen++
		if seen == probes {
			break
		}
	}
	return seen > 0
}

// some reports whether any of the first children of n matches.
func (s *shapes) some(n int32, match func(int32) bool) bool {
	seen := 0
	for child := range s.children(n) {
		if match(child) {
			return true
		}
		seen++
		if seen == probes {
			break
		}
	}
	return false
}

// confidence says how sure it is that a list holds the messages of a chat.
type confidence uint8

const (
	notMessages confidence = iota
	possible               // see hasMessageColumns
	untimed                // the list has a fitting name and speakers, but no times
	unnamed                // the elements look like messages, but the name of the list is unknown
	certain
)

// judge rates list n as the messages of a chat.
func (s *shapes) judge(n int32) confidence {
	var elements traits
	s.some(n, func(element int32) bool {
		if s.kind(element) == '{' {
			elements |= s.traitsOf(s.unwrap(element))
		}
		return false
	})
	named := s.keyTraits(n).has(messagesKey)
	timed := elements.has(timeKey)
	hasMessageKeys := elements.has(speakerKey|typeKey|textKey) || elements.isTurn()
	hasTypedText := elements.has(textKey) && elements.has(typeKey)
	looksLikeMessages := elements.isRow() || elements.isAnsweredText() || hasTypedText
	switch {
	case named && timed && hasMessageKeys:
		return certain
	case timed && looksLikeMessages:
		return unnamed
	case named && elements.isRow():
		return untimed
	case timed && s.hasMessageColumns(n):
		return possible
	}
	return notMessages
}

// content is the list that an object holds.
type content struct {
	list       int32
	confidence confidence // notMessages if there is no list
	chats      bool       // the elements are chats rather than messages
	elements   int32
	values     int32 // at any depth
}

// find returns the messages or chats in n, at any depth. Of several lists it returns the most certain and then the longest, so a
// chat that stores its messages twice yields them once.
func (s *shapes) find(n int32) content {
	c, ok := s.found[n]
	if !ok && s.hasChildren(n) && !s.isDeep(n) {
		c = s.search(n)
		s.found[n] = c
	}
	return c
}

func (s *shapes) search(n int32) (best content) {
	if s.isList(n) {
		// Look inside the elements first, because a chat with a time and a type also resembles a message.
		if s.some(n, s.isChat) {
			return s.describe(n, certain, true)
		}
		return s.describe(n, s.judge(n), false)
	}
	for member := range s.children(n) {
		isDetail := s.keyTraits(member).has(detailKey) && !(s.kind(member) == '[' && s.some(member, s.isChat))
		if !s.hasChildren(member) || isDetail {
			continue
		}
		if c := s.find(member); c.confidence != notMessages && c.isBetter(best) {
			best = c
		}
	}
	// An object without a time is not a row, so its "response" is not an answer.
	if response := s.member(n, "response"); best.confidence == notMessages && response >= 0 && !s.traitsOf(n).has(timeKey) {
		best = s.find(response)
	}
	if best.confidence == notMessages || best.chats {
		return best
	}
	// A turn or a message may carry a list too, such as the history in its prompt. The keys "user" and "bot" alone do not make a turn,
	// because they may name the participants of a chat.
	if best.confidence == possible && s.columnTraits(n).has(textKey|questionKey|answerKey) {
		return content{}
	}
	own := s.traitsOf(n)
	isTurn := own.isTurn() && own.has(questionKey|answerKey)
	hasText := own.isMessage() || own.isAnsweredText()
	isMessage := hasText && best.confidence != certain
	isAnswered := own.isMessage() && s.replies(n) == best.list
	if isTurn || isMessage || isAnswered {
		return content{}
	}
	return best
}

func (s *shapes) isChat(n int32) bool { return s.find(n).confidence != notMessages }

// describe returns the content for a list.
func (s *shapes) describe(list int32, level confidence, chats bool) content {
	c := content{list: list, confidence: level, chats: chats, values: s.nodes[list].after - list}
	for range s.children(list) {
		c.elements++
	}
	return c
}

func (c content) isBetter(other content) bool {
	return cmp.Or(int(c.confidence)-int(other.confidence), int(c.elements-other.elements), int(c.values-other.values)) > 0
}

// records returns the list of rows or chats in a top-level value, or -1 if the value is itself a row or a chat.
func (s *shapes) records(root int32) int32 {
	if s.kind(root) == '[' {
		return root
	}
	own := s.traitsOf(root)
	c := s.find(root)
	switch {
	case c.chats && !own.has(ownIDKey|chatIDKey), c.confidence != notMessages && c.list == root:
		return c.list
	case own.has(ownIDKey|chatIDKey) || own.isRow() || own.has(userKey):
		return -1
	case c.confidence != notMessages:
		namesChats := s.some(c.list, func(n int32) bool { return s.traitsOf(n).has(chatIDKey) })
		mayMixChats := namesChats && !s.hasEnclosingID(root, c.list)
		if s.keyTraits(c.list).has(listKey) || mayMixChats {
			return c.list
		}
		if s.keyTraits(c.list).has(messagesKey) || own.has(timeKey) {
			return -1
		}
		return c.list
	}
	return s.wrapped(root)
}

// hasEnclosingID reports whether an object between n and its descendant list has an ID.
func (s *shapes) hasEnclosingID(n, list int32) bool {
	for ; n != list; n = s.childToward(n, list) {
		if s.traitsOf(n).has(ownIDKey | chatIDKey) {
			return true
		}
	}
	return false
}

// wrapped returns the list of objects in an API response whose rows have unfamiliar keys, or -1.
func (s *shapes) wrapped(n int32) int32 {
	if s.isList(n) && s.some(n, func(element int32) bool { return s.kind(element) == '{' }) {
		return n
	}
	if s.kind(n) != '{' || s.isDeep(n) {
		return -1
	}
	timed := s.traitsOf(n).has(timeKey)
	for member := range s.children(n) {
		key := s.keyTraits(member)
		isResultList := key.has(listKey) && s.kind(member) == '['
		mayContainList := !timed && !key.has(detailKey)
		if isResultList || mayContainList {
			if list := s.wrapped(member); list >= 0 {
				return list
			}
		}
	}
	return -1
}

// childToward returns the child of n that is or contains the given descendant.
func (s *shapes) childToward(n, descendant int32) int32 {
	for s.nodes[descendant].parent != n {
		descendant = s.nodes[descendant].parent
	}
	return descendant
}
