package cli

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Limits of the log: logBurst messages with the same text per logPeriod. Texts that differ only in digits, such as
// addresses, count as the same, and so do all texts beyond logTexts.
const (
	LogBurst  = 10
	logPeriod = time.Minute
	logTexts  = 256
)

// LogLimiter keeps repeated messages from filling the log. The first message of the next period says how many it dropped. It is
// off until On is called, and again after Off, so that messages of the start and the end are never dropped.
type LogLimiter struct {
	slog.Handler
	*logCounts
}

type logCounts struct {
	on      atomic.Bool
	mu      sync.Mutex
	since   time.Time      // begin of the period
	texts   map[string]int // messages in it
	dropped int
}

// NewLogLimiter returns a logLimit in front of a handler.
func NewLogLimiter(next slog.Handler) *LogLimiter { return &LogLimiter{next, &logCounts{}} }

// On starts limiting.
func (l *LogLimiter) On() { l.on.Store(true) }

// Off stops limiting.
func (l *LogLimiter) Off() { l.on.Store(false) }

// Handle passes a message on unless it exceeds the limit.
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

// WithAttrs returns a handler with the same counts.
func (l *LogLimiter) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &LogLimiter{l.Handler.WithAttrs(attrs), l.logCounts}
}

// WithGroup returns a handler with the same counts.
func (l *LogLimiter) WithGroup(name string) slog.Handler {
	return &LogLimiter{l.Handler.WithGroup(name), l.logCounts}
}

// count reports whether a message passes, and how many were dropped if it is the first to say so.
func (l *logCounts) count(text string, now time.Time) (pass bool, dropped int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if over := now.Sub(l.since) >= logPeriod; over || !l.on.Load() {
		dropped, l.dropped = l.dropped, 0
		if over {
			l.since, l.texts = now, map[string]int{}
		}
		return true, dropped
	}
	if l.texts[text] == 0 && len(l.texts) >= logTexts {
		text = "" // shared by all further texts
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
