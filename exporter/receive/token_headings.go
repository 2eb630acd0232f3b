package receive

import (
	"bytes"
	"regexp"
)

// A name switches between digits, letters and symbols only a few times, plus once for every few letters of its words.
const (
	maxNameSwitches  = 3
	lettersPerSwitch = 2
)

var (
	sectionHeader = regexp.MustCompile(`^\[.*\]$`)
	uuidPattern   = regexp.MustCompile(`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}`)
	hexToken      = regexp.MustCompile(`^[[:xdigit:]]+:?$`)

	// namePart matches the text between separators, except for abbreviations such as "k8s" and "eu1a".
	namePart      = regexp.MustCompile(`[^-_./:]{5,}`)
	characterRun  = regexp.MustCompile(`[A-Z]?[a-z]+|[A-Z]+|[0-9]+|[^A-Za-z0-9]+`)
	possibleWord  = regexp.MustCompile(`[A-Z][a-z]{3,}|\b[a-z]{4,}\b|\b[A-Z]{4,}\b`)
	pronounceable = regexp.MustCompile(`(?i)^[^aeiouy]{0,2}([aeiouy][^aeiouy]{0,3})+$`)
)

// isHeading reports whether a line of the token file is a heading or an INI comment, such as "[shop]", "Staging:" or "; shop".
// A password generator can put the same characters at the ends of a token, so the rest of the line decides.
func isHeading(line []byte) bool {
	isMarked := sectionHeader.Match(line) || bytes.HasPrefix(line, []byte(";")) || bytes.HasSuffix(line, []byte(":"))
	return isMarked && !isRandomSecret(line)
}

// isRandomSecret is stricter than isStrong, which also holds for a long name that contains "B2B" or a customer's UUID.
func isRandomSecret(line []byte) bool {
	if !isStrong(line) || uuidPattern.Match(line) {
		return false
	}
	isSection := sectionHeader.Match(line)
	line = bytes.Trim(line, ";[]")
	if hexToken.Match(line) {
		return !isSection // a section can be named after an account's ID
	}
	var switches, wordLetters int
	for _, part := range namePart.FindAll(line, -1) {
		switches += len(characterRun.FindAll(part, -1)) - 1
	}
	for _, word := range possibleWord.FindAll(bytes.ReplaceAll(line, []byte("_"), []byte("-")), -1) {
		if pronounceable.Match(word) {
			wordLetters += len(word)
		}
	}
	return switches > maxNameSwitches+wordLetters/lettersPerSwitch
}
