package rows

import "io"

// repairer rewrites the invalid JSON that exports commonly contain: NaN, which Python writes for a missing value, comments, Markdown
// fences, and commas, zero bytes and byte-order marks between top-level values. Replacements have the same length, so positions in errors
// remain correct.
type repairer struct {
	in                io.Reader
	depth             int
	inString, escaped bool
	inNaN, inComment  bool
}

func (r *repairer) Read(p []byte) (int, error) {
	n, err := r.in.Read(p)
	r.repair(p[:n])
	return n, err
}

func startsComment(c byte) bool { return c == '#' || c == '/' || c == '`' }

// repair rewrites the next part of the input in place.
func (r *repairer) repair(text []byte) {
	for i, c := range text {
		if r.inString { // a line break cannot be part of a string, so it ends a string that was cut off
			isClosingQuote := c == '"' && !r.escaped
			r.inString = c != '\n' && !isClosingQuote
			r.escaped = !r.escaped && c == '\\'
			continue
		}
		continuesComment := r.inComment && c != '\n'
		r.inComment = continuesComment || startsComment(c)
		if r.inComment {
			text[i] = ' '
			continue
		}
		switch c {
		case '"':
			r.inString = true
		case '\n':
			r.inNaN = false
		case '{', '[':
			r.depth++
		case '}', ']':
			r.depth = max(r.depth-1, 0) // a line that lacks its start has extra brackets
		case ',', 0, 0xef, 0xbb, 0xbf:
			if r.depth == 0 {
				text[i] = ' '
			}
		case 'N': // NaN becomes "[ ]", which has an empty cell like null
			r.inNaN = !r.inNaN
			if r.inNaN {
				text[i] = '['
			} else {
				text[i] = ']'
			}
		case 'a':
			if r.inNaN {
				text[i] = ' '
			}
		}
	}
}
