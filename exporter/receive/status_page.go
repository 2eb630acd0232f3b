package receive

import (
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/metric"
	"github.com/bot-exporter/bot-exporter/exporter/receive/internal/prices"
)

// TokenWarnings reads a tokens file as New does, and returns its warnings.
func TokenWarnings(path string) ([]string, error) {
	list, err := (&tokenFile{path: path, log: slog.New(slog.DiscardHandler)}).read()
	if err != nil {
		return nil, err
	}
	return list.warnings, nil
}

// PriceWarnings reads a price list as New does, and returns its warnings.
func PriceWarnings(path string) ([]string, error) {
	file, err := prices.Open(path, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	return file.List().Warnings(), nil
}

// Warnings returns the current warnings about the tokens file, the price list and the span stream. They contain no token and no
// path, so a status page can show them.
func (r *Receiver) Warnings() []string { return r.server.warnings() }

func (s *server) warnings() (all []string) {
	add := func(subject string, warnings ...string) {
		for _, warning := range warnings {
			all = append(all, subject+": "+warning)
		}
	}
	if s.tokens != nil {
		if list, err := s.tokens.read(); err == nil {
			add("Token file", list.warnings...)
		} else {
			add("Token file", "the file is empty or unreadable, so the receiver rejects all events. Check that the file exists, is "+
				"readable and has one token per line")
		}
	}
	if s.pricer.list != nil {
		add("Price list", s.pricer.list.List().Warnings()...)
	}
	add("Span stream", spanWarnings(s.spans.Status())...)
	return all
}

// maxNormalSpanLag is the lag of the span stream above which the status pages show a warning.
const maxNormalSpanLag = time.Minute

func spanWarnings(s SpanStatus) (warnings []string) {
	if s.Lag > maxNormalSpanLag {
		warnings = append(warnings, fmt.Sprintf("the oldest unprocessed span is %s old, so chats from traces are counted late. "+
			"Check the log and the CPU usage of the receiver that is the active reader. See the BotReceiverLagging runbook",
			s.Lag.Round(time.Second)))
	}
	if s.Dropped > 0 {
		warnings = append(warnings, fmt.Sprintf("spans were dropped before they were processed (at least %d since this receiver "+
			"started), so their chats are not counted. Raise the stream's size or age limit, and check that no client purges or deletes "+
			"the stream. See the BotReceiverLostSpans runbook", s.Dropped))
	}
	if s.Unreadable > 0 {
		warnings = append(warnings, fmt.Sprintf("spans were unreadable (at least %d since this receiver started), so their chats are "+
			"not counted. Check that only receivers publish to the stream. See the BotReceiverLostSpans runbook", s.Unreadable))
	}
	return warnings
}

// SpanSummary describes the state of the span stream for a status page. It returns an empty string if the stream is not in use.
func (r *Receiver) SpanSummary() string { return spanSummary(r.SpanStatus()) }

func spanSummary(s SpanStatus) string {
	if !s.InUse {
		return ""
	}
	role := "on standby"
	if s.Active {
		role = "the active reader"
	}
	return fmt.Sprintf("Span stream: this receiver is %s. Lag: %s. Lost spans found by this receiver: %d",
		role, s.Lag.Round(time.Second), s.Dropped+s.Unreadable)
}

// status serves the receiver's status page at /-/status. The page must not be at /, because a
// proxy's redirect can turn a sender's POST into a GET, and the sender would mistake the 200
// response for an acknowledgement.
func (s *server) status(w http.ResponseWriter, _ *http.Request) {
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.Header().Set("Cache-Control", "no-store")
	warnings := s.warnings()
	reports := s.diagnostics.Reports()
	hasTraceWarnings := len(reports) > 0 && reports[0].Warnings != nil // services with warnings come first
	if warnings == nil && !hasTraceWarnings {
		fmt.Fprintln(w, "No warnings.")
	}
	for _, warning := range warnings {
		fmt.Fprintln(w, warning+".")
	}
	if summary := spanSummary(s.spans.Status()); summary != "" {
		fmt.Fprintln(w, summary+".")
	}
	for i := range reports {
		fmt.Fprintln(w)
		for _, line := range reports[i].Lines() {
			fmt.Fprintln(w, strings.Map(metric.Printable, line))
		}
	}
}
