package reportpage

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// formatChats selects a CSV file with chats instead of a report.
const formatChats = "chats"

// ChatSelection selects the chats and the format of a download.
type ChatSelection struct {
	report.ChatFilter
	With   string // the attributes that the chats must have, one on each line
	Failed string // the KPI by which the chats must have failed
	Excel  bool
}

// ChatDownloads provides the chats that a report counts. Clients see an error only if it is an *Error.
type ChatDownloads interface {
	// Allow returns the reason why a client may not see chat IDs, or nil.
	Allow(r *http.Request) *Error
	// Since returns the time of the oldest stored event. It fails if the stream cannot be read.
	Since(ctx context.Context) (time.Time, error)
	// Write writes the selected chats of a period.
	Write(ctx context.Context, w io.Writer, of report.Pair, period timetext.TimeRange, s ChatSelection) error
}

// AllowsChats reports whether downloads are enabled and the client may use them, so that its pages can link to them.
func (r *Reporter) AllowsChats(request *http.Request) bool {
	return r.cfg.Downloads != nil && r.cfg.Downloads.Allow(request) == nil
}

// refuseChats returns the reason why a request for chats is refused, or nil.
func (r *Reporter) refuseChats(request *http.Request, filter report.ChatFilter) *Error {
	if r.cfg.Downloads == nil {
		return &Error{http.StatusForbidden, "Chat downloads are disabled",
			"Start the exporter with --web.enable-chat-downloads, or run bot-exporter chats."}
	}
	badFeedback := checkChoice("feedback", filter.Feedback, report.FeedbackTypes)
	badOutcome := checkChoice("outcome", filter.Outcome, report.Outcomes)
	badChats := checkChoice("chats", request.URL.Query().Get("chats"), []string{"closed", "active"})
	return cmp.Or(badFeedback, badOutcome, badChats, r.cfg.Downloads.Allow(request))
}

// checkChoice checks an optional parameter.
func checkChoice(name, value string, choices []string) *Error {
	if value == "" || slices.Contains(choices, value) {
		return nil
	}
	return &Error{http.StatusBadRequest, "Invalid request",
		fmt.Sprintf("invalid %q: expected one of %s, but got %q", name, strings.Join(choices, ", "), value)}
}

// downloadsSince returns the zero time if the page cannot offer downloads, so that it suggests the command instead.
func (r *Reporter) downloadsSince(ctx context.Context) time.Time {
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
	err = r.cfg.Downloads.Write(ctx, &file, report.Pair{Bot: s.bot, Channel: s.channel}, period.TimeRange, s.chats)
	of := s.chats
	name := fileName("bot-chats", period.Since(since), s.bot, s.channel, of.Segment, of.Topic, of.With, of.Failed, of.Outcome, of.Feedback)
	return reportResult{files: map[string][]byte{"csv": file.Bytes()}, fileName: name}, err
}
