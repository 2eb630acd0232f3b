package receive

import (
	"bytes"
	"net/http"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/mistakes"
)

// tableAdvice is added to the response if a table of messages is posted as events.
const tableAdvice = "the request looks like a table, but the receiver accepts only CloudEvents; " + mistakes.PastChatsAdvice

// isTooOld reports whether the exporter will replace the event's time with its arrival time because of its age.
func (s *server) isTooOld(e *event.Event, now time.Time) bool {
	return e.HasTime && s.Chats.MaxPast > 0 && now.Sub(time.Unix(0, e.Time)) > s.Chats.MaxPast
}

// warnAboutOldEvents tells the operator that old events cannot fill in the history. The warning is not part of the response,
// because event brokers such as Knative treat a response body that is not a CloudEvent as a failed delivery.
func (s *server) warnAboutOldEvents() {
	s.rejectionLog.warn(s.Log, "received events that are older than time.max_past, so they are counted at the time they were received",
		"max_past", s.Chats.MaxPast.String(), "hint", "check the bot's clock and time zone; "+mistakes.PastChatsAdvice)
}

// adviseOnTable adds tableAdvice to the rejection of a request that holds a table. The text is as much of the body as was read.
func adviseOnTable(err error, r *http.Request, text []byte) error {
	if !looksLikeTable(r, text) {
		return err
	}
	switch e := err.(type) { //nolint:errorlint // the error is rebuilt, so each layer is handled in turn
	case rejection:
		e.text += "\n" + tableAdvice
		return e
	case redactedError:
		return redactedError{adviseOnTable(e.error, r, text), e.logText}
	}
	return err
}

// looksLikeTable reports whether a request holds a CSV or TSV file. Tools such as curl do not set a matching content type, so it
// also looks for a line with at least three cells near the start of the body.
func looksLikeTable(r *http.Request, text []byte) bool {
	const sampleSize = 1024
	text = bytes.TrimSpace(text[:min(len(text), sampleSize)])
	if r.Header.Get("Ce-Specversion") != "" || bytes.IndexAny(text, "{[") == 0 {
		return false
	}
	if mediaType := strings.ToLower(r.Header.Get("Content-Type")); strings.Contains(mediaType, "csv") ||
		strings.Contains(mediaType, "tab-separated-values") {
		return true
	}
	for line := range bytes.Lines(text) {
		line, _, _ = bytes.Cut(line, []byte("{")) // the commas of a JSON object separate no cells
		for _, separator := range []string{",", ";", "\t", "|"} {
			if bytes.Count(line, []byte(separator)) >= 2 {
				return true
			}
		}
	}
	return false
}
