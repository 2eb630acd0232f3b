// Package configfile provides helpers for parsing hand-written YAML configuration files. Its errors
// give the line number and suggest a fix. It normalizes names exactly as package event does,
// because a configured name would otherwise never match an event.
//
// The package does no I/O and knows nothing about individual settings.
package configfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"unicode/utf8"

	"go.yaml.in/yaml/v3"
)

// NonBreakingSpaceHint continues a sentence that starts with a line number.
const NonBreakingSpaceHint = "contains a non-breaking space (U+00A0); replace it with a regular space"

// commonMistakes lists easily overlooked causes of YAML syntax errors, each with a hint for the
// error message.
var commonMistakes = []struct {
	find *regexp.Regexp
	hint string
}{
	{regexp.MustCompile(`(?m)^ *\t+[^\s#]`), "begins with a tab; indent with spaces"},
	{regexp.MustCompile(`\x{a0}`), NonBreakingSpaceHint},
	{regexp.MustCompile("(?m)^```"), "is a Markdown code fence; remove it"},
}

// Parse parses text as a single YAML document. The returned node is empty if text contains only
// comments.
func Parse(text []byte) (*yaml.Node, error) {
	// Require UTF-8, unless the file starts with a UTF-16 byte order mark, which YAML also
	// supports.
	if !bytes.HasPrefix(text, []byte("\xff\xfe")) && !bytes.HasPrefix(text, []byte("\xfe\xff")) {
		for i, line := range bytes.Split(text, []byte("\n")) {
			if !utf8.Valid(line) {
				return nil, fmt.Errorf("line %d is not valid UTF-8; save the file with UTF-8 encoding", i+1)
			}
		}
	}
	var file yaml.Node
	d := yaml.NewDecoder(bytes.NewReader(text))
	err := d.Decode(&file)
	for err == nil {
		var extra yaml.Node
		err = d.Decode(&extra)
		if err == nil && extra.Content[0].ShortTag() != "!!null" {
			return nil, fmt.Errorf("line %d begins another YAML document; remove the --- separator or the extra document",
				extra.Content[0].Line)
		}
	}
	if errors.Is(err, io.EOF) {
		return &file, checkCommasInNumbers(&file)
	}
	for _, s := range commonMistakes {
		if at := s.find.FindIndex(text); at != nil {
			return nil, fmt.Errorf("%w: line %d %s", err, 1+bytes.Count(text[:at[0]], []byte("\n")), s.hint)
		}
	}
	return nil, err
}

// checkCommasInNumbers returns an error if a YAML mapping in braces contains a number with a comma,
// such as {limit: 0,6}. YAML would read that as the value 0 followed by a key named 6.
func checkCommasInNumbers(n *yaml.Node) error {
	for i, item := range n.Content {
		if n.Kind == yaml.MappingNode && n.Style&yaml.FlowStyle != 0 && i%2 == 0 && i > 0 {
			previous := n.Content[i-1].Value
			value := n.Content[i+1]
			if value.ShortTag() == "!!null" && value.Value == "" && integerPattern.MatchString(previous) &&
				integerPattern.MatchString(item.Value[:min(1, len(item.Value))]) {
				return fmt.Errorf("line %d: invalid number %s,%s: YAML treats the comma as a separator; "+
					"use a decimal point and no thousands separators",
					item.Line, previous, item.Value)
			}
		}
		if err := checkCommasInNumbers(item); err != nil {
			return err
		}
	}
	return nil
}

var integerPattern = regexp.MustCompile(`^-?[0-9]+$`)
