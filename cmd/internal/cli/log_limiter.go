package cli

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// These constants limit repeated log messages. The same text is logged at most LogBurst times per
// logPeriod, plus once if it is the message that starts the period. Digits are ignored when texts
// are compared, so messages that differ only in an IPv4 address share a limit. To bound memory,
// only maxLogTexts texts are tracked separately, and all further texts share one limit.
const (
	LogBurst    = 10
	logPeriod   = time.Minute
	maxLogTexts = 256
)

// LogLimiter is a slog.Handler that keeps repeated messages from flooding the log. It drops
// repetitions beyond a limit per minute, and adds the number of dropped messages to the first
// message of the next minute. It limits only between calls to [LogLimiter.On] and [LogLimiter.Off],
// so that callers can exempt startup and shutdown messages.
type LogLimiter struct {
	slog.Handler
	*logCounts
}

type logCounts struct {
	on      atomic.Bool
	mu      sync.Mutex
	since   time.Time      // start of the current period
	texts   map[string]int // number of messages per text in the current period
	dropped int
}

// NewLogLimiter returns a LogLimiter that forwards messages to next.
func NewLogLimiter(next slog.Handler) *LogLimiter { return &LogLimiter{next, &logCounts{}} }

// On starts limiting.
func (l *LogLimiter) On() { l.on.Store(true) }

// Off stops limiting.
func (l *LogLimiter) Off() { l.on.Store(false) }

// Handle forwards a message unless it exceeds the limit.
func (l *LogLimiter) Handle(ctx context.Context, r slog.Record) error {
	pass, dropped := l.count(withoutDigits(r.Message), r.Time)
	if !pass {
		return nil
	}
	if dropped > 0 {
		r = r.Clone()
		r.AddAttrs(slog.Int("suppressed", dropped))
	}
	return l.Handler.Handle(ctx, r)
}

// WithAttrs implements slog.Handler. The new handler shares the limits of l.
func (l *LogLimiter) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &LogLimiter{l.Handler.WithAttrs(attrs), l.logCounts}
}

// WithGroup implements slog.Handler. The new handler shares the limits of l.
func (l *LogLimiter) WithGroup(name string) slog.Handler {
	return &LogLimiter{l.Handler.WithGroup(name), l.logCounts}
}

// count records a log message and reports whether it may be logged. It also returns how many
// messages were dropped since that number was last reported. The number is reported only with the
// first message of a period, or while limiting is off, and is 0 otherwise.
func (l *logCounts) count(text string, now time.Time) (pass bool, dropped int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	periodEnded := now.Sub(l.since) >= logPeriod
	if periodEnded || !l.on.Load() {
		dropped = l.dropped
		l.dropped = 0
		if periodEnded {
			l.since = now
			l.texts = map[string]int{}
		}
		return true, dropped
	}
	if l.texts[text] == 0 && len(l.texts) >= maxLogTexts {
		text = "" // All untracked texts share this key.
	}
	if l.texts[text] == LogBurst {
		l.dropped++
		return false, 0
	}
	l.texts[text]++
	return true, 0
}

func withoutDigits(text string) string {
	return strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' {
			return -1
		}
		return r
	}, text)
}
