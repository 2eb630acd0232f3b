package natstest

import (
	"bufio"
	"io"
	"regexp"
	"strings"
	"testing"
	"time"
)

// reportedTime matches the server's time in a response of the JetStream API, up to the seconds.
var reportedTime = regexp.MustCompile(`"ts":"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d`)

// WithClockAt returns a URL at which the server reports the given time as its own. A test that builds a history in stages needs it,
// because the exporter would otherwise advance to the present in the first stage.
func WithClockAt(t testing.TB, url string, at time.Time) string {
	t.Helper()
	replacement := []byte(`"ts":"` + at.UTC().Format("2006-01-02T15:04:05")) // keeps the length of the message
	l := newLinkWith(t, func(to io.Writer, from io.Reader) (int64, error) {
		lines := bufio.NewReader(from)
		for {
			line, err := lines.ReadBytes('\n')
			if err != nil {
				return 0, err
			}
			if _, err := to.Write(reportedTime.ReplaceAllLiteral(line, replacement)); err != nil {
				return 0, err
			}
		}
	})
	l.setTarget(strings.TrimPrefix(url, "nats://"))
	return "nats://" + l.listener.Addr().String()
}
