package cli

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestLogLimiterDropsRepeatedMessages(t *testing.T) {
	text, now := &bytes.Buffer{}, time.Unix(1_700_000_000, 0)
	l := NewLogLimiter(slog.NewTextHandler(text, nil))
	passed := func(h slog.Handler, n int, message string) int {
		t.Helper()
		text.Reset()
		for range n {
			require.NoError(t, h.Handle(context.Background(), slog.NewRecord(now, slog.LevelWarn, message, 0)))
		}
		return strings.Count(text.String(), "\n")
	}
	require.Equal(t, 50, passed(l, 50, "starting"), "the limit is initially off")
	l.On()
	require.Equal(t, LogBurst, passed(l, 15, "broken"))
	require.Equal(t, 1, passed(l, 1, "another"))
	for _, same := range []slog.Handler{l.WithAttrs([]slog.Attr{slog.String("component", "nats")}), l.WithGroup("g")} {
		require.Zero(t, passed(same, 1, "broken"), "derived handlers must share the limit")
	}
	now = now.Add(logPeriod)
	require.Equal(t, 1, passed(l, 1, "broken"))
	require.Contains(t, text.String(), "msg=broken suppressed=7")
	now = now.Add(logPeriod)
	require.Equal(t, 1+LogBurst, passed(l, 15, "broken"))
	require.NotContains(t, text.String(), "suppressed")
	now = now.Add(logPeriod)
	require.Equal(t, 1, passed(l, 1, "broken"))
	require.Contains(t, text.String(), "suppressed=4", "only the last period counts")

	// Texts that differ only in an address share a limit, and the number of tracked texts is
	// bounded.
	all := 0
	for i := range 1000 {
		all += passed(l, 1, fmt.Sprintf("TLS handshake error from 10.0.0.%d:%d: EOF", i%256, i))
	}
	require.Equal(t, LogBurst, all)
	for i := range 5000 {
		passed(l, 1, "text "+strings.Repeat("x", i))
	}
	require.Len(t, l.texts, maxLogTexts+1)
	l.Off()
	require.Equal(t, 50, passed(l, 50, "broken"), "nothing may be dropped after Off")
	require.Contains(t, text.String(), "suppressed=")
}

func TestLogLimiterKeepsLevelAndAttributes(t *testing.T) {
	text := &bytes.Buffer{}
	var level slog.LevelVar
	log := slog.New(NewLogLimiter(slog.NewTextHandler(text, &slog.HandlerOptions{Level: &level})))
	log.Debug("no")
	level.Set(slog.LevelDebug)
	log.With("a", 1).WithGroup("g").Debug("yes", "b", 2)
	require.Contains(t, text.String(), "level=DEBUG msg=yes a=1 g.b=2\n")
	require.NotContains(t, text.String(), "msg=no")
}
