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
	KeptUntil    string // see recount.Result
	OtherMapping string // a warning
	Command      string // empty if another recount would not help
}

func newRecountSection(status engine.Status, now time.Time, o Options) (s recountSection) {
	zone := cmp.Or(o.Zone, time.UTC)
	if o.Recount != nil {
		s.Status = o.Recount()
	}
	s.IsRecent = now.Sub(s.Result.At) < recountShownFor
	if kept := s.Result.KeptUntil; !kept.IsZero() {
		s.KeptUntil = kept.In(zone).Format("2006-01-02 15:04 MST")
	}
	s.OtherMapping = status.Recount.OtherMapping(now.Add(-recountShownFor), zone)
	if status.Recount.InputChanged != 0 {
		s.Command = cmp.Or(o.Program, "bot-exporter") + " recount " + strings.Join(o.ReportFlags, " ")
	}
	return s
}
