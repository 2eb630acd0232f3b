package chats

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"
)

// WriteJSON writes an array with one object per chat, each on its own line. The keys are the column names of the CSV format, and a
// value that is not known is null.
func (r *Rows) WriteJSON(w io.Writer, table Table) (Written, error) {
	out := bufio.NewWriter(w)
	names := header(r.numericColumns())
	for i, name := range names {
		names[i] = string(appendJSON(nil, name)) + ":"
	}
	var line []byte
	separator := "[\n"
	written, err := r.eachSelected(table, func(cells []any) error {
		line = append(line[:0], separator+"{"...)
		separator = ",\n"
		for i, cell := range cells {
			line = append(line, names[i]...)
			line = appendJSON(line, cell)
			line = append(line, ',')
		}
		line[len(line)-1] = '}'
		_, err := out.Write(line)
		return err
	})
	if err != nil {
		return written, err
	}
	end := "\n]\n"
	if written.Rows == 0 {
		end = "[]\n"
	}
	_, err = out.WriteString(end)
	return written, errors.Join(err, out.Flush())
}

// appendJSON appends a cell as a JSON value. An empty cell is null.
func appendJSON(b []byte, cell any) []byte {
	switch v := cell.(type) {
	case nil, unknownFlag:
		return append(b, "null"...)
	case bool:
		return strconv.AppendBool(b, v)
	case int64:
		return strconv.AppendInt(b, v, 10)
	case decimal:
		return strconv.AppendFloat(b, float64(v), 'f', -1, 64)
	case time.Time:
		return appendJSON(b, v.Format(time.RFC3339))
	case string:
		if v == "" {
			return appendJSON(b, nil)
		}
		quoted, _ := json.Marshal(v) //nolint:errchkjson // encoding a string cannot fail
		return append(b, quoted...)
	}
	return appendJSON(b, fmt.Sprint(cell))
}
