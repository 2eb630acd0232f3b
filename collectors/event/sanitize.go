package event

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// This file removes personal data and secrets from the fields that become labels.

// OtherError is OpenTelemetry's name for an error of an unknown type.
const OtherError = "_OTHER"

const identifierLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_."

// successWords are what programming languages and APIs write instead of an error.
var successWords = []string{
	"none", "null", "nil", "<nil>", "undefined", "false", "0", "-", "n/a", "[]", "{}",
	"ok", "200 ok", "success", "succeeded", "no error", "no_error",
}

// ErrorType returns the type that the value of the field error names, or "" if the value means success. An error's message can
// contain anything, so it becomes the name of the exception that it starts with, or [OtherError].
func ErrorType(value string) string {
	if value == "" || slices.ContainsFunc(successWords, func(word string) bool { return strings.EqualFold(word, value) }) {
		return ""
	}
	if len(value) <= MaxName && strings.Trim(value, identifierLetters) == "" { // much faster than the regular expressions
		return value
	}
	if match := wrappedType.FindStringSubmatch(value); match != nil {
		return ErrorType(match[1] + match[2])
	}
	name, _, hasMessage := strings.Cut(value, ": ")
	if hasMessage && !exceptionName.MatchString(name) || !isErrorName(name) {
		return OtherError
	}
	return name
}

var (
	exceptionName = regexp.MustCompile(`^\S+(Error|Exception)$`)
	wrappedType   = regexp.MustCompile(`^(?:<class '([\w.]+)'>$|Error code: (\d{3})\b)`) // from Python, and from the SDKs of LLM providers
	leadingStatus = regexp.MustCompile(`^(HTTP )?\d{3} `)
	valueInName   = regexp.MustCompile(`[@="'?,{]|(^|[ :])/|\d{7}|\d\.\d+\.\d`) // an address, a quotation, a path or a long number
)

// isErrorName reports whether a text is one code or identifier, or a few words such as "429 Too Many Requests".
func isErrorName(text string) bool {
	const maxWords, maxDigitsAmongWords = 3, 3
	hasUnspacedScript := strings.ContainsFunc(text, func(r rune) bool { return r > unicode.MaxASCII && !unicode.Is(unicode.Latin, r) })
	if len(text) > MaxName || hasUnspacedScript || valueInName.MatchString(text) || digitsInToken.MatchString(text) {
		return false
	}
	if !strings.Contains(text, " ") {
		return true
	}
	digits := 0
	for _, r := range text {
		if unicode.IsDigit(r) {
			digits++
		}
	}
	return digits <= maxDigitsAmongWords && strings.Count(leadingStatus.ReplaceAllString(text, ""), " ") < maxWords
}

// digitsInToken matches letters and digits that alternate, and the start of a UUID.
var digitsInToken = regexp.MustCompile(`\d[a-zA-Z]+\d+[a-zA-Z]|[a-zA-Z]\d+[a-zA-Z]+\d|[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-`)

var (
	letterToken  = regexp.MustCompile(`[a-zA-Z0-9]{32}|([a-z]{1,2}[A-Z]{1,3}){5}`)
	leadingWords = regexp.MustCompile(`^([A-Z]?[a-z]{2,15}-)+`)
	longNumber   = regexp.MustCompile(`[a-zA-Z]*(\d{5}|\d{3}-\d{3,}-\d{3})[a-zA-Z0-9]*`)
	urlStart     = regexp.MustCompile(`^([^/]*:)?\s*//`)
	contactLink  = regexp.MustCompile(`(?i)^(mailto|tel|sms):|^\+[^/]*$|^[^/]*@[^/]*$`)
)

// SanitizeDestination removes the parts of a link that can be personal data or a secret. For example,
// "https://user:pw@example.com/orders/70001?q=1" becomes "https://example.com/orders/*".
func SanitizeDestination(destination string) string {
	if i := strings.IndexAny(destination, "?#;"); i >= 0 {
		destination = strings.TrimSuffix(destination[:i], " ")
	}
	// A contact link has the address of the bot's own team.
	if isPlain(destination, "_-.:/") || contactLink.MatchString(destination) {
		return destination
	}
	scheme := urlStart.FindString(destination)
	parts := strings.Split(destination[len(scheme):], "/")
	for i, part := range parts {
		switch {
		case i == 0 && scheme != "":
			parts[i] = part[strings.LastIndexByte(part, '@')+1:]
		case isPlain(part, "_-."):
		case strings.Contains(part, "@"), strings.Contains(part, "%40"):
			parts[i] = "*"
		case digitsInToken.MatchString(part), letterToken.MatchString(part):
			parts[i] = leadingWords.FindString(part) + "*"
		default:
			parts[i] = longNumber.ReplaceAllString(part, "*")
		}
	}
	return scheme + strings.Join(parts, "/")
}

// isPlain reports whether a text has only short words in lower case between the separators, as most labels do. It is much faster
// than the regular expressions.
func isPlain(text, separators string) bool {
	const maxWord = 31
	letters := 0
	for _, c := range []byte(text) {
		switch {
		case 'a' <= c && c <= 'z' && letters < maxWord:
			letters++
		case strings.IndexByte(separators, c) >= 0:
			letters = 0
		default:
			return false
		}
	}
	return true
}
