package rows

import (
	"bytes"
	"io"
)

// previewBytes limits the size of a first response that can be read as a chat. A larger response is streamed as rows.
const previewBytes = MaxRowBytes / 4

// ChooseRecords decides how to read API responses that wrap a list of messages. Such a response is either one chat or a page of rows,
// and only the meanings of the columns can tell. The function areChats receives the start of the input in both forms.
//
// ChooseRecords must be called before Next, and returns the reader to use instead of r.
func (r *Reader) ChooseRecords(areChats func(pages, chats *Reader) bool) (*Reader, error) {
	if r.responses == nil {
		return r, nil
	}
	start, err := io.ReadAll(io.LimitReader(r.responses, previewBytes))
	if err != nil {
		return nil, err
	}
	asChats := areChats(preview(start, false), preview(start, true))
	return newReader(io.MultiReader(bytes.NewReader(start), r.responses), asChats)
}

// preview returns a reader that ends at the first error, because the text may be cut off anywhere.
func preview(text []byte, asChats bool) *Reader {
	r, err := newReader(bytes.NewReader(text), asChats)
	if err != nil {
		return &Reader{err: io.EOF}
	}
	next := r.next
	r.next = func() (Row, error) {
		if row, err := next(); err == nil {
			return row, nil
		}
		return Row{}, io.EOF
	}
	return r
}
