package report

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
)

// JSON writes the sheet as an array with one object per row. The keys match the CSV columns, and
// missing values are null.
func (s *Sheet) JSON(w io.Writer) error {
	names := s.header()
	rows := make([]string, len(s.Rows))
	for i := range s.Rows {
		members := make([]string, len(names))
		for k, cell := range s.cells(&s.Rows[i]) {
			if v, ok := cell.(float64); ok {
				members[k] = fmt.Sprintf("%q:%s", names[k], cmp.Or(formatPlain(v), "null"))
				continue
			}
			text, err := json.Marshal(cell)
			if err != nil {
				return err
			}
			members[k] = fmt.Sprintf("%q:%s", names[k], text)
		}
		if s.Rows[i].warnings != nil {
			list, err := json.Marshal(s.Rows[i].warnings, jsontext.AllowInvalidUTF8(true)) // a warning can quote the input
			if err != nil {
				return err
			}
			members = append(members, `"warnings":`+string(list))
		}
		rows[i] = "{" + strings.Join(members, ",") + "}"
	}
	_, err := fmt.Fprintf(w, "[%s]\n", strings.Join(rows, ","))
	return err
}
