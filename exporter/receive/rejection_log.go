package receive

import (
	"log/slog"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/util/bounded"
)

const (
	// repeatInterval is how long a rejectionLog omits the repetitions of a line.
	repeatInterval = 15 * time.Minute
	// maxTrackedLines limits how many different lines a rejectionLog remembers.
	maxTrackedLines = 256
)

// rejectionLog logs each distinct warning once per repeatInterval, because a misconfigured sender
// repeats its mistake with every request. The zero value is ready to use.
type rejectionLog struct {
	mu    sync.Mutex
	lines bounded.Map[string, *loggedLine]
}

type loggedLine struct {
	at      time.Time
	repeats int // number of times that the line was omitted since then
}

// warn logs a warning unless it repeats a recent warning. The attributes are alternating names and
// values, and those with an empty value are left out.
func (l *rejectionLog) warn(log *slog.Logger, msg string, attributes ...string) {
	repeats, ok := l.admit(msg+"\x00"+strings.Join(attributes, "\x00"), time.Now())
	if !ok {
		return
	}
	var args []any
	for pair := range slices.Chunk(attributes, 2) {
		if pair[1] != "" {
			args = append(args, slog.String(pair[0], pair[1]))
		}
	}
	if repeats > 0 {
		args = append(args, slog.Int("repeats", repeats))
	}
	log.Warn(msg, args...)
}

// admit reports whether a line should be logged, and how often it was omitted since it was last logged.
func (l *rejectionLog) admit(line string, now time.Time) (repeats int, ok bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	expired := func(last *loggedLine) bool { return now.Sub(last.at) >= repeatInterval }
	last := l.lines.Peek(line) // the lines stay in the order in which they expire
	switch {
	case last != nil && !expired(last):
		last.repeats++
		return 0, false
	case last != nil:
		repeats = last.repeats
	case !l.lines.MakeRoom(maxTrackedLines, expired):
		return 0, true // the process's log limiter still applies
	}
	l.lines.Put(line, &loggedLine{at: now}, maxTrackedLines)
	return repeats, true
}

// knownSegment matches the path segments of the receiver's API and of the APIs that senders confuse it with.
var knownSegment = regexp.MustCompile(`^(|-|v\d|v1development|api|public|otel|otlp|traces?|spans|logs|metrics|profiles|events|` +
	`ingestion|scores|projects|prompts|runs|batch|health|healthy|healthz|ready|status|favicon\.ico|Export|Check|` +
	`opentelemetry\.proto\.collector\.[a-z]{1,16}\.v\w{1,16}\.[A-Za-z]{1,16}Service|grpc\.health\.v1\.Health)$`)

// maxLoggedSegments limits how many segments of a path are logged.
const maxLoggedSegments = 8

// safePath returns a path for the log. It replaces every segment that is not well known with "*",
// because senders put tokens and user IDs into paths.
func safePath(path string) string {
	segments := strings.SplitN(path, "/", maxLoggedSegments+1)
	for i, segment := range segments {
		if !knownSegment.MatchString(segment) {
			segments[i] = "*"
		}
	}
	return strings.Join(segments, "/")
}

// safeMethod returns a method for the log. It replaces a nonstandard method with "*".
func safeMethod(method string) string {
	switch method {
	case http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete, http.MethodOptions:
		return method
	default:
		return "*"
	}
}
