package lint

import (
	"bytes"
	"encoding/json/jsontext"
	"encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"strings"
)

// explainMalformed describes why payload is malformed. For a syntax error, it includes the line and
// column.
func explainMalformed(payload []byte) string {
	values := jsontext.NewDecoder(bytes.NewReader(payload))
	if _, err := values.ReadValue(); err == nil {
		if _, err := values.ReadValue(); err == nil {
			return "the message has more than one JSON value; send one CloudEvent per message"
		}
	}
	var v jsontext.Value
	if err := json.Unmarshal(payload, &v); err != nil {
		return explainSyntaxError(payload, err)
	}
	return "the payload is nested too deeply; the limit is 64 levels"
}

// FindSyntaxError checks text that holds several JSON values, either one per line or in an array.
// It returns the number of values before the first syntax error and a description of that error.
// The description is empty if the text is valid.
func FindSyntaxError(text []byte) (before int, why string) {
	for d := jsontext.NewDecoder(bytes.NewReader(text)); ; {
		var err error
		switch d.PeekKind() {
		case '[', ']', 0:
			_, err = d.ReadToken()
		default:
			_, err = d.ReadValue()
			if err == nil {
				before++
			}
		}
		switch {
		case errors.Is(err, io.EOF) && d.StackDepth() == 0:
			return before, ""
		case err != nil:
			return before, explainSyntaxError(text, err)
		}
	}
}

func explainSyntaxError(payload []byte, err error) string {
	at := len(payload)
	if syntax := (*jsontext.SyntacticError)(nil); errors.As(err, &syntax) {
		at = min(int(syntax.ByteOffset), at)
		err = syntax.Err
	}
	if strings.Contains(err.Error(), "surrogate") {
		err = fmt.Errorf("%w; a string was probably truncated in the middle of a character", err)
	}
	before := string(payload[:at])
	line := strings.Count(before, "\n") + 1
	column := at - strings.LastIndex(before, "\n")
	return fmt.Sprintf("the payload is not valid JSON at line %d, column %d: %s", line, column,
		strings.TrimPrefix(err.Error(), "jsontext: "))
}
