package rows

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"iter"
)

// maxDepth is the nesting depth from which a JSON value is not searched for chats. Only replies are read at any depth.
const maxDepth = 24

// maxValues limits the number of values in a row or chat, because a value takes up to twelve times more memory in a tree than in text.
const maxValues = 2_000_000

var errTooManyValues = fmt.Errorf("the row or chat has more than the limit of %d JSON values", maxValues)

// lenient accepts what exports contain although strict JSON forbids it.
var lenient = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}

// node is a JSON value in a tree. Its positions refer to the text of the tree, which MaxRowBytes keeps within int32.
type node struct {
	keyStart, keyEnd int32 // the quoted key, if the value is a member of an object
	start, end       int32
	parent           int32
	after            int32 // index of the first node that is not a descendant
}

// tree indexes the values in JSON text, in document order. A value is identified by its index. The buffers are reused.
type tree struct {
	text    []byte
	nodes   []node
	input   bytes.Buffer
	decoder jsontext.Decoder
	scratch []byte
}

// reset starts a tree for text.
func (t *tree) reset(text []byte) {
	t.text = text
	t.nodes = t.nodes[:0]
	t.input = *bytes.NewBuffer(text)
	t.decoder.Reset(&t.input, lenient...)
}

// parse adds the next value in the text. If the text is cut off or invalid, the tree keeps everything before the error.
func (t *tree) parse() error { return t.parseValue(node{}) }

func (t *tree) parseValue(n node) error {
	if len(t.nodes) == maxValues {
		return errTooManyValues
	}
	d := &t.decoder
	kind := d.PeekKind()
	if kind != '{' && kind != '[' {
		value, err := d.ReadValue()
		if err == nil {
			n.start, n.end = t.span(len(value))
			n.after = t.size() + 1
			t.nodes = append(t.nodes, n)
		}
		return err
	}
	_, err := d.ReadToken()
	n.start, _ = t.span(1)
	at := t.size()
	t.nodes = append(t.nodes, n)
	for err == nil {
		if next := d.PeekKind(); next == '}' || next == ']' {
			_, err = d.ReadToken()
			break
		}
		child := node{parent: at}
		if kind == '{' {
			var key jsontext.Value
			if key, err = d.ReadValue(); err != nil {
				break
			}
			child.keyStart, child.keyEnd = t.span(len(key))
		}
		err = t.parseValue(child)
	}
	_, t.nodes[at].end = t.span(0)
	t.nodes[at].after = t.size()
	return err
}

// span returns the position of the last size bytes that were parsed.
func (t *tree) span(size int) (start, end int32) {
	offset := t.decoder.InputOffset()
	return int32(offset - int64(size)), int32(offset)
}

func (t *tree) size() int32 { return int32(len(t.nodes)) }

// kind returns the first byte of a value.
func (t *tree) kind(n int32) byte { return t.text[t.nodes[n].start] }

func (t *tree) raw(n int32) []byte { return t.text[t.nodes[n].start:t.nodes[n].end] }

// hasChildren reports whether n is an object or array with content.
func (t *tree) hasChildren(n int32) bool { return t.nodes[n].after > n+1 }

// isDeep reports whether n has at least maxDepth ancestors.
func (t *tree) isDeep(n int32) bool {
	for range maxDepth {
		if n == 0 {
			return false
		}
		n = t.nodes[n].parent
	}
	return true
}

// children returns the members of an object or the elements of an array.
func (t *tree) children(n int32) iter.Seq[int32] {
	return func(yield func(int32) bool) {
		for child := n + 1; child < t.nodes[n].after; child = t.nodes[child].after {
			if !yield(child) {
				return
			}
		}
	}
}

// key returns the key of a member, or nil for an element. The result is valid until the next call.
func (t *tree) key(n int32) []byte {
	quoted := t.text[t.nodes[n].keyStart:t.nodes[n].keyEnd]
	if len(quoted) == 0 {
		return nil
	}
	t.scratch = appendUnquoted(t.scratch[:0], quoted)
	return t.scratch
}

// member returns the member of object n with the given key, or -1.
func (t *tree) member(n int32, key string) int32 {
	for child := range t.children(n) {
		if string(t.key(child)) == key {
			return child
		}
	}
	return -1
}

// appendCell appends the cell for a value. Null and empty containers have an empty cell.
func (t *tree) appendCell(text []byte, n int32) []byte {
	raw := t.raw(n)
	isContainer := raw[0] == '[' || raw[0] == '{'
	switch {
	case raw[0] == '"':
		return appendUnquoted(text, raw)
	case raw[0] == 'n', isContainer && len(bytes.TrimSpace(raw[1:])) <= 1:
		return text
	default:
		return append(text, raw...)
	}
}

func appendUnquoted(text, quoted []byte) []byte {
	if bytes.IndexByte(quoted, '\\') < 0 {
		return append(text, quoted[1:len(quoted)-1]...)
	}
	text, _ = jsontext.AppendUnquote(text, quoted) // the only possible error is invalid UTF-8, which is replaced
	return text
}
