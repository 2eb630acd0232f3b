// Package statuspage renders the exporter's status page, and the current KPIs as CSV and JSON. Package web serves and caches them.
package statuspage

import (
	"net/url"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/incident"
	"github.com/bot-exporter/bot-exporter/exporter/recount"
)

// Options describe the rest of the process to the status page.
type Options struct {
	HasReport       bool            // whether /report is switched on
	HasDownloads    bool            // whether the reader may download chats
	Grafana         *url.URL        // base URL for links to dashboards; may be nil
	Windows         []time.Duration // rolling windows for unique users; empty selects the defaults
	Program         string          // the shell-quoted name that runs this program; empty selects bot-exporter
	ConnectionFlags []string        // non-default flags that other commands need to reach the stream
	SettingFlags    []string        // flags that make other commands count events like this exporter
	ReportFlags     []string        // flags that make the report command read the history
	WhyFlags        []string        // further flags for the commands why and check
	Receiver        *url.URL        // URL of the receiver in this process; may be nil
	SendCommand     string          // shell command that sends a sample event to that receiver
	TypePrefix      string          // prefix of event types; empty selects the default
	Warnings        func() []string // returns warnings to show on the status page; may be nil
	SpanSummary     func() string   // describes the receiver's span stream on the status page; may be nil

	Storage       func() *StorageProblem    // returns the embedded NATS server's shortage of storage, or nil; may be nil
	RejectedReads func() map[string]float64 // counts the GET and HEAD requests that the receiver rejected, by reason; may be nil

	Recount func() recount.Status // may be nil

	Cause    func(incident.Subject) incident.Cause // returns the likely cause of an open incident; may be nil
	Releases incident.ReleaseFinder                // may be nil
	Zone     *time.Location                        // the time zone of the report; nil means UTC
}
