package span

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"io"
	"strings"
)

// An attribute can contain JSON of any length, such as all messages of a long chat. Truncating it would
// lose the last message, and the members that follow a long text, such as a response's token counts. The
// decoders therefore replace such JSON with an outline, which they make while the input streams past.

// maxOutlineString is the length in bytes to which the strings within long JSON are truncated. It leaves room for any name or ID.
const maxOutlineString = 256

// outlinePrefix starts every outline. The first member summarizes the messages.
const outlinePrefix = `{"bot.messages":`

// outlinedList is the JSON form of a [messageList].
type outlinedList struct {
	LastRole     Role     `json:"last_role,omitempty"`
	UserMessages int      `json:"user_messages,omitzero"`
	Tools        []string `json:"tools,omitempty"`
}

// outlineJSON reads a JSON array or object in constant memory, and returns an object of about limit bytes
// at most that stands for it. The object has a summary of the input's messages, and the small members
// of the input. The result is "" if the input is invalid.
func outlineJSON(in io.Reader, limit int) string {
	texts := newStringTruncator(in, maxOutlineString)
	defer texts.release()
	members := &smallMembers{limit: limit}
	d := newJSONDecoder("")
	defer d.release()
	d.readFrom(io.TeeReader(texts, members))
	defer d.readFrom(&d.reader) // the pool must not keep the request in memory
	list, ok := readMessages(d)
	if !ok {
		return ""
	}
	summary, _ := json.Marshal(outlinedList{list.lastRole, list.userMessages, list.tools}, jsontext.AllowInvalidUTF8(true)) // cannot fail
	return strings.ToValidUTF8(outlinePrefix+string(summary)+string(members.kept)+"}", "\uFFFD")
}

// outlinedMessages returns the summary of the messages if the text is an outline.
func outlinedMessages(text string) (list messageList, ok bool) {
	if !strings.HasPrefix(text, outlinePrefix) {
		return messageList{}, false
	}
	var summary outlinedList
	if json.Unmarshal(member(text, "bot.messages"), &summary) != nil {
		return messageList{}, false
	}
	// A sender could have written the text itself, so the values are checked like any others.
	list = messageList{lastRole: roles[string(summary.LastRole)], userMessages: max(summary.UserMessages, 0)}
	for _, name := range summary.Tools {
		list.tools = appendToolName(list.tools, name)
	}
	return list, true
}

// smallMembers is a writer that keeps the small members of the JSON object that is written to it.
type smallMembers struct {
	limit int    // for all members together; one member may use half of it
	kept  []byte // the members, each preceded by a comma

	member   []byte // the beginning of the current member
	isObject bool
	depth    int
	inString bool
	escaped  bool
	run      int // bytes since the last bracket, comma or string
}

// errLongToken stops the decoder, which would hold any amount of whitespace or digits in memory.
var errLongToken = errors.New("JSON token is too long")

func (m *smallMembers) Write(p []byte) (int, error) {
	for _, c := range p {
		endsMember := m.advance(c)
		switch {
		case m.run > maxText:
			return 0, errLongToken
		case !m.isObject:
		case endsMember:
			m.endMember()
		case len(m.member) <= m.limit/2:
			m.member = append(m.member, c)
		}
	}
	return len(p), nil
}

// advance updates the position within the JSON, and reports whether c precedes or follows a member of the outermost value.
func (m *smallMembers) advance(c byte) (isBoundary bool) {
	switch {
	case m.escaped:
		m.escaped = false
	case m.inString:
		m.escaped = c == '\\'
		m.inString = c != '"'
	case c == '"':
		m.inString = true
	case c == '{', c == '[':
		m.depth++
		isBoundary = m.depth == 1
		if isBoundary {
			m.isObject = c == '{'
		}
	case c == '}', c == ']':
		m.depth--
		isBoundary = m.depth == 0
	case c == ',':
		isBoundary = m.depth == 1
	default:
		m.run++
		return false
	}
	m.run = 0
	return isBoundary
}

func (m *smallMembers) endMember() {
	member := bytes.TrimSpace(m.member)
	isSmall := len(m.member) <= m.limit/2 && len(m.kept)+len(member) < m.limit
	if len(member) > 0 && isSmall {
		m.kept = append(m.kept, ',')
		m.kept = append(m.kept, member...)
	}
	m.member = m.member[:0]
}
