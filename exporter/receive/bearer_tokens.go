package receive

import (
	"bytes"
	"crypto/subtle"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"sync"

	"github.com/bot-exporter/bot-exporter/exporter/util/textinput"
)

// tokenList is the parsed contents of a tokens file.
type tokenList struct {
	tokens   [][]byte
	warnings []string // problems in the file; they cite line numbers but never the contents, which are secret
}

// minStrongLength is the minimum length of a token that is not reported as weak. It fits 128 random
// bits in hexadecimal.
const minStrongLength = 32

var (
	letterOrDigit      = regexp.MustCompile(`[\pL\pN]`)
	unexpandedVariable = regexp.MustCompile(`\$\{\{?\s*[A-Za-z_][\w.]*\s*([:?=+-][^}]*)?\}`)
	// digitThenLetter helps to distinguish random tokens from names that people make up. Nearly
	// every long random string has a digit followed by a letter, whereas a name such as
	// "shop-bot-2026" rarely does.
	digitThenLetter = regexp.MustCompile(`[0-9][A-Za-z]`)
)

// isStrong reports whether a token has at least 32 visible ASCII characters, without quotes or commas, and contains a digit that is
// directly followed by a letter.
func isStrong(token []byte) bool {
	unusual := func(c rune) bool { return c <= ' ' || c > '~' || strings.ContainsRune("\"'`,", c) }
	return len(token) >= minStrongLength && !bytes.ContainsFunc(token, unusual) && digitThenLetter.Match(token)
}

// parseTokens parses a tokens file. It evaluates each line independently, so adding a token never
// revokes another token.
func parseTokens(text []byte) *tokenList {
	list := &tokenList{}
	var weak, ambiguous, ignored []int
	lineEnd := []byte("\n")
	if !bytes.Contains(text, lineEnd) {
		lineEnd = []byte("\r")
	}
	for i, line := range bytes.Split(text, lineEnd) {
		line = bytes.TrimFunc(line, textinput.Invisible)
		switch {
		case len(line) == 0 || line[0] == '#':
		case !letterOrDigit.Match(line) || isHeading(line) || unexpandedVariable.Match(line):
			ignored = append(ignored, i+1)
		default:
			list.tokens = append(list.tokens, line)
			if !isStrong(line) {
				weak = append(weak, i+1)
			}
			if line[0] == ';' {
				ambiguous = append(ambiguous, i+1)
			}
		}
	}
	if weak != nil {
		list.warnings = append(list.warnings, "weak token on "+lineNumbers(weak)+": the token is accepted, but it may be easy to "+
			"guess. The whole line is used as the token, including any quotes or \"Bearer\" prefix. Replace it with the output of "+
			"\"openssl rand -hex 32\". If the line is a label or a comment, start it with #")
	}
	if ambiguous != nil {
		list.warnings = append(list.warnings, "token that starts with a semicolon on "+lineNumbers(ambiguous)+": the whole line is "+
			"accepted as a token. To revoke the token, delete the line or start it with #")
	}
	if ignored != nil {
		list.warnings = append(list.warnings, "ignored "+lineNumbers(ignored)+": a line is not a valid token if it has no letters or "+
			"digits, looks like a \"heading:\", a \"[section]\" or a \"; comment\", or contains an unexpanded ${VARIABLE}. "+
			"Replace the line with a token, or start it with # to make it a comment")
	}
	if list.tokens == nil {
		list.warnings = append(list.warnings, "no valid tokens found, so the receiver rejects all events. Generate a token with "+
			"\"openssl rand -hex 32\" and add it to the file on its own line")
	}
	return list
}

// maxListedLines limits how many line numbers a warning names.
const maxListedLines = 100

// lineNumbers formats line numbers as in "line 2, line 5".
func lineNumbers(numbers []int) string {
	var listed []string
	for _, n := range numbers[:min(len(numbers), maxListedLines)] {
		listed = append(listed, "line "+strconv.Itoa(n))
	}
	if more := len(numbers) - len(listed); more > 0 {
		listed = append(listed, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(listed, ", ")
}

// tokenFile is a tokens file that can be replaced at any time.
type tokenFile struct {
	path string
	log  *slog.Logger

	mu   sync.Mutex
	text []byte // the file's contents at the last read, used to detect changes
	list *tokenList
}

// read returns the current tokens, and logs the warnings if the file's contents have changed.
func (f *tokenFile) read() (*tokenList, error) {
	text, err := textinput.ReadAll(f.path)
	if err != nil {
		return nil, fmt.Errorf("read token file: %w", err)
	}
	if len(bytes.TrimFunc(text, textinput.Invisible)) == 0 {
		return nil, fmt.Errorf("token file %s is empty; add one token per line, such as the output of \"openssl rand -hex 32\"", f.path)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if !bytes.Equal(text, f.text) {
		f.text = text
		f.list = parseTokens(text)
		for _, warning := range f.list.warnings {
			f.log.Warn("token file has weak or invalid tokens", "file", f.path, "warning", warning)
		}
	}
	return f.list, nil
}

// errNoTokens is shown to clients that have not authenticated, so it does not name the file.
var errNoTokens = errors.New("the receiver's token file is unreadable or has no valid tokens; see the receiver's log")

// currentTokens rereads the tokens file. It returns errNoTokens if no client could authenticate.
func (s *server) currentTokens() ([][]byte, error) {
	list, err := s.tokens.read()
	if err != nil {
		s.Log.Error("failed to read token file; rejecting all events", "err", err)
		return nil, errNoTokens
	}
	if len(list.tokens) == 0 {
		return nil, errNoTokens
	}
	return list.tokens, nil
}

// requireToken wraps next so that it receives only requests with a valid token. It rereads the
// tokens file for each request.
func (s *server) requireToken(next http.Handler) http.Handler {
	if s.tokens == nil {
		return next
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		tokens, err := s.currentTokens()
		if err != nil { // Senders retry after 503, but drop their events after 401.
			s.reject(w, r, rejection{status: http.StatusServiceUnavailable, reason: notStored,
				text: "failed to authenticate the request: " + err.Error() + ", and retry when the file is fixed"})
			return
		}
		given := presentedToken(r)
		known := 0
		for _, t := range tokens {
			known |= subtle.ConstantTimeCompare([]byte(given), t)
		}
		if known == 0 {
			w.Header().Set("WWW-Authenticate", "Bearer")
			s.reject(w, r, rejection{status: http.StatusUnauthorized, reason: unauthorized,
				text: "missing or invalid token: send the header \"Authorization: Bearer TOKEN\" with a token from the " +
					"receiver's token file, or send the token as the password of basic authentication"})
			return
		}
		next.ServeHTTP(w, r)
	})
}

// presentedToken returns the request's bearer token, or "" if it has none. The password of basic
// authentication also counts as a token, because Langfuse's SDKs support no other scheme. The user
// name is ignored.
func presentedToken(r *http.Request) string {
	if _, password, ok := r.BasicAuth(); ok {
		return password
	}
	if scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
		return token
	}
	return ""
}
