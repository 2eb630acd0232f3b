package reportpage

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/timetext"
)

// formatChats selects a CSV file with the chats of one feedback type instead of a report.
const formatChats = "chats"

// ChatDownloads provides the chats that a report counts. Clients see an error only if it is an *Error.
type ChatDownloads interface {
	// Allow returns the reason why a client may not see chat IDs, or nil.
	Allow(r *http.Request) *Error
	// Since returns the time of the oldest stored event. It fails if the events cannot be replayed.
	Since(ctx context.Context) (time.Time, error)
	// Write writes the chats of a feedback type that closed in a time range.
	Write(ctx context.Context, w io.Writer, of report.Pair, closed timetext.TimeRange, feedback string) error
}

// refuseChats returns the reason why a request for chats is refused, or nil.
func (r *Reporter) refuseChats(request *http.Request, feedback string) *Error {
	switch {
	case r.cfg.Downloads == nil:
		return &Error{http.StatusForbidden, "Chat downloads are disabled",
			"Start the exporter with --web.enable-chat-downloads, or run bot-exporter chats."}
	case !slices.Contains(report.FeedbackTypes, feedback):
		return &Error{http.StatusBadRequest, "Invalid request",
			fmt.Sprintf(`invalid "feedback": expected one of %s, but got %q`, strings.Join(report.FeedbackTypes, ", "), feedback)}
	default:
		return r.cfg.Downloads.Allow(request)
	}
}

// downloadsSince returns the zero time if the page cannot offer downloads, so that it suggests the command instead.
func (r *Reporter) downloadsSince(ctx context.Context) time.Time {
	if r.cfg.Downloads == nil {
		return time.Time{}
	}
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // The report must not wait for NATS.
	defer cancel()
	since, err := r.cfg.Downloads.Since(ctx)
	if err != nil {
		r.cfg.Log.Info("the report cannot offer chat downloads", "err", err)
		return time.Time{}
	}
	return since
}

// exportChats calculates a download of chats.
func (r *Reporter) exportChats(ctx context.Context, s selection) (reportResult, error) {
	period, err := r.periodOf(s)
	if err != nil {
		return reportResult{}, err
	}
	since, err := r.cfg.Downloads.Since(ctx)
	if err != nil {
		return reportResult{}, err
	}
	since = since.In(r.cfg.Zone)
	if !since.Before(period.To) {
		stored := timetext.TimeRange{From: since, To: time.Now().In(r.cfg.Zone)}
		return reportResult{}, &report.NoDataError{Period: period.TimeRange, Available: stored}
	}
	var file bytes.Buffer
	err = r.cfg.Downloads.Write(ctx, &file, report.Pair{Bot: s.bot, Channel: s.channel}, period.TimeRange, s.feedback)
	name := fileName("bot-chats", period.Since(since), s.bot, s.channel, s.feedback)
	return reportResult{files: map[string][]byte{"csv": file.Bytes()}, fileName: name}, err
}
