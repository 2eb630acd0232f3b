package rules

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	"go.yaml.in/yaml/v3"
)

// annotations holds the templates of an alert by name.
type annotations map[string]string

// MarshalYAML writes the texts before the links.
func (a annotations) MarshalYAML() (any, error) {
	names := []string{"summary", "description"}
	for _, name := range slices.Sorted(maps.Keys(a)) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	n := &yaml.Node{Kind: yaml.MappingNode}
	for _, name := range names {
		var key, value yaml.Node
		key.SetString(name)
		value.SetString(a[name])
		n.Content = append(n.Content, &key, &value)
	}
	return n, nil
}

// The lengths at which the lines of a template are broken, without their indentation.
const maxTextLength, maxActionLength = 150, 180

var (
	// textAnnotation matches a summary, a description or a link, unless it has characters that need double quotes.
	textAnnotation = regexp.MustCompile(`(?m)^( +)(summary|description|dashboard_url): ([^"|].*)$`)
	// templateWord matches an action or a word, and the space before it.
	templateWord = regexp.MustCompile(" *(?:{{(?:`[^`]*`|[^`])*?}}|[^ {]+|.)")
	// stepStart matches the words that start a line: declarations, queries and optional sentences.
	stepStart   = regexp.MustCompile(`^ ?{{ (\$\w+ := |with |range )`)
	declaration = regexp.MustCompile(`^ ?{{ \$\w+ := `)
	// actionBreak matches the longest start of an action that ends after a query, or else before a PromQL operator.
	actionBreak = regexp.MustCompile("^(.*`) \\$|^(.*\\S) (?:or|unless|[-/]) ")
)

// foldAnnotations rewrites the long templates in a YAML file as folded blocks, in which a line break stands for a space.
// The YAML encoder cannot be told where to break such a block.
func foldAnnotations(file []byte) []byte {
	return textAnnotation.ReplaceAllFunc(file, func(line []byte) []byte {
		match := textAnnotation.FindStringSubmatch(string(line))
		indent, name, scalar := match[1], match[2], match[3]
		isPlainLink := name == "dashboard_url" && !strings.Contains(scalar, "| query")
		var text string
		if isPlainLink || len(name+scalar) <= maxActionLength || yaml.Unmarshal([]byte(scalar), &text) != nil {
			return line
		}
		lines := append([]string{indent + name + ": >-"}, templateLines(text)...)
		return []byte(strings.Join(lines, "\n  "+indent))
	})
}

// templateLines splits a template into one line per step. Joined by spaces, the lines expand to the same text as the template.
func templateLines(text string) (lines []string) {
	var line, previous string
	for _, word := range templateWord.FindAllString(text, -1) {
		switch {
		case line == "" || !startsLine(line, previous, word):
			line += word
		case strings.HasPrefix(word, " "):
			lines = append(lines, line)
			line = word[1:]
		case strings.HasPrefix(word, "{{"):
			lines = append(lines, line)
			line = "{{-" + word[len("{{"):]
		default: // the word follows a declaration
			lines = append(lines, strings.TrimSuffix(line, "}}")+"-}}")
			line = word
		}
		parts := splitAction(line)
		lines = append(lines, parts[:len(parts)-1]...)
		line = parts[len(parts)-1]
		previous = word
	}
	return append(lines, line)
}

// startsLine reports whether a word starts a new line instead of continuing the given line.
func startsLine(line, previous, word string) bool {
	followsSpace := strings.HasPrefix(word, " ")
	switch {
	case stepStart.MatchString(word), declaration.MatchString(previous):
		return true
	case word == "{{ else }}", strings.HasPrefix(word, " --"): // the branch or the flag's value needs room
		return len(line) > maxTextLength*3/4
	case strings.HasSuffix(line, ".{{ end }}"), strings.HasSuffix(line, "{{ end }}{{ end }}"): // an optional sentence has ended
		return followsSpace
	}
	return followsSpace && len(line+word) > maxTextLength
}

// splitAction splits a line that a query makes too long.
func splitAction(line string) []string {
	if len(line) <= maxActionLength {
		return []string{line}
	}
	match := actionBreak.FindStringSubmatch(line[:maxActionLength])
	if match == nil {
		return []string{line}
	}
	start := match[1] + match[2]
	return append([]string{start}, splitAction(line[len(start)+1:])...)
}
