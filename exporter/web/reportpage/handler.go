// Package reportpage serves /report. It parses the requests, queues the calculations and caches their results. Package report
// calculates and renders each report.
package reportpage

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/report"
	"github.com/bot-exporter/bot-exporter/exporter/report/htmlpage"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
	"github.com/bot-exporter/bot-exporter/exporter/web"
)

const (
	maxParameterBytes = 256 // length of each query parameter
	// progressInterval is how long a browser waits for a report before it gets a progress page.
	progressInterval = 2 * time.Second
	busyRetryAfter   = "10" // seconds
)

// contentTypes lists the formats of a report.
var contentTypes = map[string]string{
	"html": "text/html; charset=utf-8", "csv": "text/csv; charset=utf-8; header=present", "json": "application/json",
	"page.csv": "text/csv; charset=utf-8; header=present",
}

// selection holds the parameters that select a report, as the client wrote them.
type selection struct {
	from, to, bot, channel string
	isChats                bool // the request is for chats instead of a report
	chats                  ChatSelection
}

// reportRequest is a request to /report.
type reportRequest struct {
	selection
	format  string
	browser bool // the client shows HTML, so it gets messages as pages instead of plain text
}

// Engine is the subset of *engine.Engine that the page uses.
type Engine interface {
	Read(f func(*collectors.Set)) engine.Status
}

// reportHandler serves /report.
type reportHandler struct {
	*Reporter
	engine Engine
}

// Handler returns the handler for /report.
func (r *Reporter) Handler(e Engine) http.Handler { return reportHandler{r, e} }

func (h reportHandler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Security-Policy", htmlpage.ContentSecurityPolicy)
	w.Header().Set("Cache-Control", "no-store")
	q, err := parseReportRequest(r)
	if target := htmlpage.URLOfForm(r.URL.Query()); err == nil && target != "" {
		w.Header().Set("Location", target) // http.Redirect would make the path absolute, which fails behind a proxy with a path prefix.
		w.WriteHeader(http.StatusSeeOther)
		return
	}
	var key reportKey
	if err == nil {
		key, err = newReportKey(q.selection, q.format, time.Now().In(h.cfg.Zone))
	}
	if err != nil {
		h.writeMessage(w, q, &Error{http.StatusBadRequest, "Invalid request", flagsToParameters.Replace(err.Error())})
		return
	}
	if q.isChats {
		if refusal := h.refuseChats(r, q.chats.ChatFilter); refusal != nil {
			h.writeMessage(w, q, refusal)
			return
		}
		q.format = "csv"
	}
	key.hidesChats = !h.AllowsChats(r)
	j := h.join(key, h.engine)
	if j == nil {
		w.Header().Set("Retry-After", busyRetryAfter)
		h.writeMessage(w, q, &Error{http.StatusServiceUnavailable, "Too many reports",
			"The exporter calculates one report at a time, and its queue is full. Try again in a few seconds."})
		return
	}
	switch finished := h.wait(w, r, j, q.browser); {
	case !finished:
		// Unlike a streamed response, a page that reloads itself works through proxies that buffer or
		// time out, and the final response has its own status code.
		w.Header().Set("Refresh", "0")
		h.writeMessage(w, q, &Error{http.StatusAccepted, "Calculating the report", j.describeProgress()})
	case j.result.err != nil:
		h.writeMessage(w, q, j.result.err)
	case q.format == "html":
		w.Header().Set("Content-Type", contentTypes[q.format])
		_ = h.writePage(w, j.result.page, key) // It fails only if the client is gone.
	default:
		name := j.result.fileName + "." + q.format
		w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
		w.Header().Set("Content-Type", contentTypes[q.format])
		if q.chats.Excel {
			w.Header().Set("Content-Type", "text/csv; charset=utf-16; header=present")
		}
		_, _ = w.Write(j.result.files[q.format])
	}
}

// wait waits for a job, leaves it, and reports whether it has finished. It returns early if the client
// disconnects, or after progressInterval if the client polls.
func (h reportHandler) wait(w http.ResponseWriter, r *http.Request, j *reportJob, polls bool) (finished bool) {
	// The write timeout is meant for slow clients, so it must not include the calculation.
	response := http.NewResponseController(w)
	_ = response.SetWriteDeadline(time.Time{})
	defer func() { _ = response.SetWriteDeadline(time.Now().Add(web.WriteTimeout)) }()
	var showProgress <-chan time.Time
	if polls {
		showProgress = time.After(progressInterval)
	}
	select {
	case <-j.done:
		h.leave(j)
		return true
	case <-r.Context().Done():
		h.leave(j)
	case <-showProgress:
		time.AfterFunc(pollGrace, func() { h.leave(j) })
	}
	return false
}

// writeMessage responds with a message instead of a report.
func (h reportHandler) writeMessage(w http.ResponseWriter, q reportRequest, m *Error) {
	var page bytes.Buffer
	controls := q.controls(h.engine, h.cfg.Zone)
	controls.InProgress = m.Status == http.StatusAccepted
	if q.format != "html" || report.MessagePage(&page, controls, m.Title, m.Text) != nil {
		http.Error(w, m.Error(), m.Status)
		return
	}
	w.Header().Set("Content-Type", contentTypes["html"])
	w.WriteHeader(m.Status)
	_, _ = w.Write(page.Bytes())
}

// flagsToParameters adapts the errors of report.ParsePeriod, which mention the flags of the command.
var flagsToParameters = strings.NewReplacer("--from=", "from=", "--to=", "to=", "--from", `"from"`, "--to", `"to"`)

// errSegmentParameter rejects the only unknown parameter that is not ignored. A report on all
// segments could otherwise be taken for the report on one customer, and be sent to that customer.
var errSegmentParameter = errors.New(`unsupported parameter "segment": the report cannot be limited to one segment; ` +
	"remove the parameter and see the report's Segments table, or use --segment with the commands why, chats and verdict")

// parseReportRequest parses the query string. If it fails, the result holds the valid parameters.
func parseReportRequest(r *http.Request) (reportRequest, error) {
	values, err := url.ParseQuery(r.URL.RawQuery)
	if err != nil {
		err = fmt.Errorf("invalid query string: %w", err)
	}
	get := func(name string) string {
		v := values.Get(name)
		if len(v) > maxParameterBytes || !utf8.ValidString(v) || strings.ContainsFunc(v, unicode.IsControl) {
			err = fmt.Errorf("invalid %q: expected at most %d bytes of UTF-8 text without control characters", name, maxParameterBytes)
			return ""
		}
		return v
	}
	var q reportRequest
	q.selection = selection{from: strings.TrimSpace(get("from")), to: strings.TrimSpace(get("to")), bot: get("bot"), channel: get("channel")}
	q.format = cmp.Or(strings.ToLower(get("format")), "html")
	q.chats.Excel = q.format == report.FormatChatsExcel
	q.isChats = q.format == formatChats || q.chats.Excel
	if q.isChats {
		q.chats.ChatFilter = report.ChatFilter{Feedback: get("feedback"), Outcome: get("outcome"), Topic: get("topic"), Segment: get("segment")}
		q.chats.With = joinAttributes(values["with"], get("any_topic"), get("tool"))
		q.chats.Failed = get("failed")
		q.chats.Active = get("chats") == "active"
	} else if contentTypes[q.format] == "" {
		err = fmt.Errorf(`invalid "format": expected html, csv, page.csv, json, chats or chats-excel, but got %q`, q.format)
		q.format = "html"
	}
	hasSegment := slices.ContainsFunc(values["segment"], func(v string) bool { return v != "" })
	if hasSegment && q.chats.Segment == "" {
		err = errSegmentParameter
	}
	q.browser = q.format == "html" && strings.Contains(r.Header.Get("Accept"), "text/html")
	return q, err
}

// joinAttributes returns the value of ChatSelection.With. The topic and the tool are optional.
func joinAttributes(with []string, topic, tool string) string {
	if topic != "" {
		with = append(with, "topic "+topic)
	}
	if tool != "" {
		with = append(with, "tool "+tool)
	}
	for i := range with {
		with[i] = console.Printable(with[i])
	}
	return strings.Join(with, "\n")
}

// controls returns the state of the page's picker. Its menus list the bots and channels that the
// exporter has counted.
func (s selection) controls(e Engine, zone *time.Location) htmlpage.Controls {
	c := htmlpage.Controls{From: s.from, To: s.to, Bot: s.bot, Channel: s.channel, Now: time.Now().In(zone)}
	e.Read(func(set *collectors.Set) {
		c.Bots, _ = set.Bots()
		c.Channels, _ = set.Channels()
	})
	return c
}
