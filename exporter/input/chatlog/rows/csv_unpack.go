package rows

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// An unpacker splits the CSV cells that hold a message together with its author. Such a cell is either a JSON object, as LangChain and
// n8n store it, or the transcript of a whole chat, as Copilot Studio exports it. The parts become new columns.
type unpacker struct {
	*table
	read func() (Row, error)

	json       jsonReader
	message    int // column that may hold JSON, or -1
	transcript int // column that may hold transcripts, or -1

	row      Row    // the current row of the file
	rest     string // the part of its transcript that has not been returned yet
	position int
	cells    []string
}

// unpacking returns a function that unpacks the rows from read. It returns read itself if a column already names the author.
func unpacking(t *table, read func() (Row, error)) func() (Row, error) {
	u := &unpacker{table: t, read: read, json: jsonReader{table: t, index: map[string]int{}}}
	u.message = slices.IndexFunc(t.columns, func(name string) bool { return strings.EqualFold(name, "message") })
	u.transcript = slices.IndexFunc(t.columns, func(name string) bool { return strings.HasSuffix(strings.ToLower(name), "transcript") })
	hasAuthor := slices.ContainsFunc(t.columns, func(name string) bool { return nameTraits([]byte(name)).has(speakerKey | answerKey) })
	hasPackedCells := u.message >= 0 || u.transcript >= 0
	if hasAuthor || !hasPackedCells {
		return read
	}
	for i, name := range t.columns {
		u.json.index[name] = i
	}
	return u.next
}

// speakerLabel matches the start of a message in a transcript.
var speakerLabel = regexp.MustCompile(`(?:^|;)\s*(User|Bot|Agent|Copilot) says:`)

func (u *unpacker) next() (Row, error) {
	if u.rest != "" {
		return u.nextMessage()
	}
	var err error
	if u.row, err = u.read(); err != nil {
		return Row{}, err
	}
	if text := u.cell(u.transcript); speakerLabel.MatchString(text) {
		u.rest = text
		u.position = 0
		return u.nextMessage()
	}
	text := u.cell(u.message)
	j := &u.json
	if !strings.HasPrefix(text, "{") {
		return u.row, nil
	}
	j.reset([]byte(text))
	if j.parse() != nil || !j.looksLikeMessage(0) {
		return u.row, nil
	}
	j.path = append(append(j.path[:0], u.columns[u.message]...), '.')
	j.addMembers(0, -1, true)
	return u.replace(u.message)
}

func (s *shapes) looksLikeMessage(n int32) bool {
	own := s.traitsOf(n)
	hasContent := own.has(textKey) || s.member(n, "data") >= 0
	return hasContent && own.has(speakerKey|typeKey)
}

func (u *unpacker) cell(column int) string {
	if column < 0 || column >= len(u.row.Cells) {
		return ""
	}
	return u.row.Cells[column]
}

// nextMessage returns the next message of the current transcript.
func (u *unpacker) nextMessage() (Row, error) {
	label := speakerLabel.FindStringSubmatchIndex(u.rest)
	speaker := u.rest[label[2]:label[3]]
	text := u.rest[label[1]:]
	u.rest = ""
	if next := speakerLabel.FindStringIndex(text); next != nil {
		u.rest = text[next[0]:]
		text = text[:next[0]]
	}
	u.position++
	u.json.addText("role", speaker)
	u.json.addText("text", strings.TrimSuffix(text, ";"))
	u.json.addText("position", strconv.Itoa(u.position))
	return u.replace(u.transcript)
}

// replace returns the current row with the added cells instead of the cell that they come from.
func (u *unpacker) replace(column int) (Row, error) {
	u.cells = append(u.cells[:0], u.row.Cells...)
	u.cells[column] = ""
	u.cells = u.json.flush(u.cells)
	return Row{Line: u.row.Line, Cells: u.cells}, u.json.err
}
