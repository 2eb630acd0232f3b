package statuspage

import (
	"cmp"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/exporter/engine"
	"github.com/bot-exporter/bot-exporter/exporter/recount"
)

// recountShownFor is how long the page mentions a finished recount or a changed mapping. The report warns for longer.
const recountShownFor = 7 * 24 * time.Hour

// recountSection describes the recount, and the days that need one.
type recountSection struct {
	recount.Status
	IsRecent     bool   // Result is worth showing
	OtherMapping string // a warning
	Command      string // empty if another recount would not help
}

func newRecountSection(status engine.Status, now time.Time, o Options) (s recountSection) {
	if o.Recount != nil {
		s.Status = o.Recount()
	}
	s.IsRecent = now.Sub(s.Result.At) < recountShownFor
	s.OtherMapping = status.Recount.OtherMapping(now.Add(-recountShownFor), cmp.Or(o.Zone, time.UTC))
	if status.Recount.InputChanged != 0 {
		s.Command = cmp.Or(o.Program, "bot-exporter") + " recount " + strings.Join(o.ReportFlags, " ")
	}
	return s
}
