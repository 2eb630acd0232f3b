package reportpage

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Error is a message that clients receive instead of a report.
type Error struct {
	Status      int // HTTP status code
	Title, Text string
}

func (e *Error) Error() string { return e.Title + ": " + e.Text }

var errReportFailed = &Error{http.StatusInternalServerError, "The report failed",
	`The exporter could not calculate the report. For the reason, search its log for "failed to calculate report".`}

// reportResult is a report in all formats, or the reason why there is none.
type reportResult struct {
	page     htmlpage.Parts
	files    map[string][]byte // the downloads, by format
	fileName string            // without an extension
	err      *Error
}

func (r *reportResult) size() (n int) {
	for _, file := range r.files {
		n += len(file)
	}
	return n + len(r.page.Top) + len(r.page.Rest)
}

// calculate calculates and renders the report of a job. It recovers from panics, because it runs
// outside the HTTP server's goroutines.
func (r *Reporter) calculate(ctx context.Context, j *reportJob, e Engine) (result reportResult) {
	defer func() {
		if p := recover(); p != nil {
			r.cfg.Log.Error("failed to calculate report", "panic", p, "stack", string(debug.Stack()))
			result = reportResult{err: errReportFailed}
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, reportTimeout)
	defer cancel()
	var err error
	if j.key.isChats {
		result, err = r.exportChats(ctx, j.key.selection)
	} else {
		result, err = r.makeAndRender(ctx, j, e)
	}
	if err != nil {
		return reportResult{err: r.explain(ctx, err)}
	}
	return result
}

func (r *Reporter) makeAndRender(ctx context.Context, j *reportJob, e Engine) (reportResult, error) {
	s := j.key.selection
	made, err := r.make(ctx, s, j)
	if s.from == "" && errors.Is(err, report.ErrNoData) { // A new installation has no data for last week.
		s.from, s.to = r.existingData(err)
		made, err = r.make(ctx, s, j)
	}
	if err != nil {
		return reportResult{}, err
	}
	made.Why = r.cfg.Why
	made.Chats = r.cfg.Chats
	if !j.key.hidesChats {
		made.DownloadsSince = r.downloadsSince(ctx)
	}
	return renderReport(made, j.key.controls(e, r.cfg.Zone))
}

func (r *Reporter) periodOf(s selection) (report.Period, error) {
	// A period ends at a full second. Round up, so that it includes the latest event.
	now := time.Now().Add(time.Second - time.Nanosecond)
	period, err := report.ParsePeriod(s.from, s.to, now, r.cfg.Zone)
	if err != nil { // The request was valid, so the period has become empty, as "today" is at midnight.
		return period, fmt.Errorf("%w: %w", report.ErrNoData, err)
	}
	return period, nil
}

func (r *Reporter) make(ctx context.Context, s selection, j *reportJob) (*report.Report, error) {
	period, err := r.periodOf(s)
	if err != nil {
		return nil, err
	}
	if j.key.approximate {
		period = period.Approximate()
	}
	o := report.Options{Period: period, Windows: r.cfg.Windows, Bot: s.bot, Channel: s.channel}
	return r.cfg.Make(ctx, o.Charted(), func(done, all uint64) {
		j.read.Store(done)
		j.total.Store(all)
	})
}

// existingData returns the period to show if err says that last week has no data. If the error does not
// tell which days have data, the result is the current week.
func (r *Reporter) existingData(err error) (from, to string) {
	if noData := (*report.NoDataError)(nil); errors.As(err, &noData) {
		return noData.Available.From.Format(time.DateOnly), noData.Available.To.Format(time.DateOnly)
	}
	return "now/w", "now/w"
}

// explain returns the message for an error. It never copies the text of an unknown error, which can
// contain addresses and credentials.
func (r *Reporter) explain(ctx context.Context, err error) *Error {
	var message *Error
	var noData *report.NoDataError
	switch {
	case errors.Is(ctx.Err(), context.Canceled):
		return errShuttingDown
	case ctx.Err() != nil:
		r.cfg.Log.Error("failed to calculate report", "err", err, "timeout", reportTimeout)
		return &Error{http.StatusGatewayTimeout, "The report took too long", fmt.Sprintf(
			"The calculation was stopped after %.0f minutes. Choose a shorter period, or run bot-exporter report --storage.path=DIR.",
			reportTimeout.Minutes())}
	case errors.As(err, &message):
		r.cfg.Log.Info("failed to calculate report", "err", err)
		return message
	case errors.As(err, &noData):
		text := fmt.Sprintf("There is no data %s. The available data is %s.", noData.Period, noData.Available)
		return &Error{http.StatusNotFound, "No data", strings.Join(append([]string{text}, noData.Reasons...), " ")}
	case errors.Is(err, report.ErrNoData):
		r.cfg.Log.Info("found no data for report", "err", err)
		return &Error{http.StatusNotFound, "No data", "There is no data for this selection. Choose another period, bot or channel. " +
			"If the exporter is new, check on the status page that events arrive."}
	default:
		r.cfg.Log.Error("failed to calculate report", "err", err)
		return errReportFailed
	}
}

// renderReport renders a report in all formats, so that downloads need no second calculation.
func renderReport(r *report.Report, c htmlpage.Controls) (reportResult, error) {
	c.Bots = union(c.Bots, r.Bots)
	c.Channels = union(c.Channels, r.Channels)
	page, err := r.Page(c)
	if err != nil {
		return reportResult{}, fmt.Errorf("render html: %w", err)
	}
	result := reportResult{page: page, files: map[string][]byte{}, fileName: fileName("bot-report", r.Period.TimeRange, c.Bot, c.Channel)}
	for format, write := range map[string]func(io.Writer) error{"csv": r.CSV, "page.csv": r.PageCSV, "json": r.JSON} {
		var b bytes.Buffer
		if err := write(&b); err != nil {
			return result, fmt.Errorf("render %s: %w", format, err)
		}
		result.files[format] = bytes.Clone(b.Bytes()) // without the buffer's spare capacity
	}
	return result, nil
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

var unsafeInFileName = regexp.MustCompile(`[^\pL\pN]+`)

// fileName returns a name such as bot-report_2026-12-14_2026-12-20_shop.
func fileName(prefix string, p timetext.TimeRange, filters ...string) string {
	parts := []string{prefix, p.From.Format(time.DateOnly), p.To.Add(-time.Nanosecond).Format(time.DateOnly)}
	for _, name := range filters {
		name = strings.Trim(unsafeInFileName.ReplaceAllString(name, "-"), "-")
		if name != "" {
			parts = append(parts, fmt.Sprintf("%.40s", name))
		}
	}
	return strings.Join(parts, "_")
}
