package span

import (
	"encoding/json/jsontext"
	"slices"
	"strings"
)

// UnreadID is an attribute that the decoder skipped, although its name suggests a conversation ID
// or a user ID.
type UnreadID struct {
	Attribute string
	User      bool // the name suggests a user rather than a conversation
}

// UnreadIDs returns the span's unread attributes that look like IDs. They do not survive [Pack].
func (s *Span) UnreadIDs() []UnreadID { return s.unreadIDs }

// maxUnreadIDs limits how many unread attributes are noted per span.
const maxUnreadIDs = 6

var (
	conversationWords = []string{"conversation", "conv", "convo", "session", "thread", "chat", "dialog", "dialogue", "room"}
	userWords         = []string{"user", "customer", "visitor", "sender", "contact", "member", "participant", "caller"}
	containerWords    = []string{"metadata", "attributes", "context", "properties"}
	// unrelatedIDs lists parts of attribute names that identify an operating system thread, a
	// protocol session or the owner of an API key.
	unrelatedIDs = []string{"mcp", "api_key", "db.", "process.", "tls.", "lk."}
)

// noteUnreadID remembers the name of a skipped attribute if it looks like an ID. The prefix is put
// before the name.
func (s *Span) noteUnreadID(prefix string, name []byte) {
	n := len(name)
	if n < len("chatid") {
		return
	}
	// Setting bit 0x20 converts an ASCII letter to lower case.
	endsWithID := name[n-2]|0x20 == 'i' && name[n-1]|0x20 == 'd'
	if !endsWithID || len(s.unreadIDs) == maxUnreadIDs {
		return
	}
	subject := name[:len(name)-len("id")]
	if last := subject[len(subject)-1]; last == '.' || last == '_' || last == '-' {
		subject = subject[:len(subject)-1]
	}
	isUser := endsWithAny(subject, userWords)
	looksLikeID := isUser || endsWithAny(subject, conversationWords)
	if !looksLikeID || string(name) == "thread.id" {
		return
	}
	attribute := TruncateName(strings.ToValidUTF8(prefix+string(name), "\uFFFD"))
	if !slices.ContainsFunc(unrelatedIDs, func(part string) bool { return strings.Contains(attribute, part) }) {
		s.unreadIDs = append(s.unreadIDs, UnreadID{attribute, isUser})
	}
}

// endsWithAny reports whether a name ends with one of the lower-case words, ignoring case.
func endsWithAny(name []byte, words []string) bool {
	return slices.ContainsFunc(words, func(word string) bool {
		at := len(name) - len(word)
		return at >= 0 && name[at]|0x20 == word[0] && strings.EqualFold(string(name[at:]), word)
	})
}

// mayHoldIDs reports whether the name of an attribute suggests a JSON object with the application's
// own values.
func mayHoldIDs(name []byte) bool { return endsWithAny(name, containerWords) }

// maxSearchedBytes limits how much of a JSON object is searched for IDs, because an attribute named
// context can also hold whole documents.
const maxSearchedBytes = 4 << 10

// noteUnreadMembers remembers the members of a JSON object that look like IDs.
func (s *Span) noteUnreadMembers(attribute, object string) {
	d := newJSONDecoder(object[:min(len(object), maxSearchedBytes)])
	defer d.release()
	if t, err := d.ReadToken(); err != nil || t.Kind() != '{' {
		return
	}
	for prefix := attribute + "."; d.PeekKind() == jsontext.KindString; {
		name, err := d.ReadValue()
		if err != nil {
			return
		}
		s.noteUnreadID(prefix, name[1:len(name)-1])
		if d.SkipValue() != nil {
			return
		}
	}
}
