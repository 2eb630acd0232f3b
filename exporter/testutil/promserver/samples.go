package promserver

import (
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/self"
	"github.com/bot-exporter/bot-exporter/exporter/testutil"
	"github.com/bot-exporter/bot-exporter/exporter/testutil/proctest"
)

// StartWithSamples starts a server that has the samples of an OpenMetrics text without its last line.
func StartWithSamples(t *testing.T, text string) *proctest.Server {
	t.Helper()
	data := t.TempDir()
	file := testutil.TempFile(t, "samples.om", text+"# EOF\n")
	promtool := proctest.Tool(t, "PROMTOOL")
	proctest.Run(t, exec.Command(promtool, "tsdb", "create-blocks-from", "openmetrics", "--quiet", "--max-block-duration=5000h", file, data))
	return Start(t, Options{Config: "{}", DataDir: data, Flags: []string{"--storage.tsdb.retention.time=100y"}})
}

// TargetStart is the time from which the hours of a Target count.
var TargetStart = time.Date(2026, 3, 10, 0, 0, 0, 0, time.UTC)

// Target describes a scraped exporter whose stream has 5 user messages an hour and 7 unique users.
type Target struct {
	labels      string
	firstEvent  int
	from, until time.Duration
}

// NewTarget returns a target that is scraped between two hours. Targets with the same firstEvent count the same stream.
func NewTarget(labels string, firstEvent, from, until int) Target {
	return Target{labels, firstEvent, time.Duration(from) * time.Hour, time.Duration(until) * time.Hour}
}

// With returns the target with a further label.
func (s Target) With(name, value string) Target {
	s.labels += fmt.Sprintf(",%s=%q", name, value)
	return s
}

// Write writes the samples of a series, which is given up to the place of the target's labels.
func (s Target) Write(text *strings.Builder, series string, value func(hours float64) float64) {
	for at := s.from; at <= s.until; at += 2 * time.Minute {
		fmt.Fprintf(text, "%s%s} %v %d\n", series, s.labels, value(at.Hours()), TargetStart.Add(at).Unix())
	}
}

// WriteExporter writes the samples of all series of the exporter.
func (s Target) WriteExporter(text *strings.Builder) {
	s.Write(text, self.Ready.Name+"{", Constantly(1))
	s.Write(text, self.FirstEvent.Name+"{", Constantly(s.firstEvent))
	s.Write(text, collectors.UsersActive.Name+`{bot="shop",channel="web",window="1d",`, Constantly(7))
	s.Write(text, collectors.Messages.Name+`{bot="shop",channel="web",sender="user",`, func(hours float64) float64 { return 1000 + 5*hours })
}

// Constantly returns the values of a series that never changes.
func Constantly(v int) func(float64) float64 { return func(float64) float64 { return float64(v) } }
