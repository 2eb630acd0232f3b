package exporter

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

const (
	// lateFrom is how old an event is that looks like one of a wrong clock or time zone.
	lateFrom = time.Hour
	// lateInRow is how many such events must come without one in time: phones send some late.
	lateInRow = 10
	// clocksFor is how long the first page tells of an assistant, after its last event of a wrong time.
	clocksFor = time.Hour
	maxClocks = 100 // assistants
)

// clocks finds assistants whose events have times that cannot be right. It is in no checkpoint.
type clocks map[string]*clock

type clock struct {
	stored int64         // when the last event of a wrong time was
	late   time.Duration // how old that was; negative for one of the future
	row    int           // late ones since the last that was in time
	beyond bool          // it counted as of when it was stored
}

// hear takes an event that was counted.
func (c *clocks) hear(e *event.Event, stored int64, past, future time.Duration) {
	if !e.HasTime {
		return
	}
	late := time.Unix(0, stored).Sub(time.Unix(0, e.Time)) // as much as fits
	beyond := late > past || late < -future
	of := (*c)[e.Bot]
	switch {
	case of == nil && (!beyond && late < lateFrom || len(*c) == maxClocks):
		return
	case of == nil:
		if *c == nil {
			*c = clocks{}
		}
		of = &clock{}
		(*c)[strings.Clone(e.Bot)] = of
	case !beyond && late < lateFrom:
		if of.row = 0; !of.beyond {
			delete(*c, e.Bot)
		}
		return
	}
	of.stored, of.late, of.beyond = stored, late, of.beyond || beyond
	of.row++
}

// now returns a sentence for each assistant of which it was seen lately.
func (c clocks) now(at int64) (told []string) {
	for _, bot := range slices.Sorted(maps.Keys(c)) {
		of := c[bot]
		if at-of.stored >= int64(clocksFor) || !of.beyond && of.row < lateInRow {
			continue
		}
		text := fmt.Sprintf("%s sends events that are %s old", bot, about(of.late))
		if of.late < 0 {
			text = fmt.Sprintf("%s sends events that are %s ahead", bot, about(of.late.Abs()))
		}
		if of.beyond {
			text += ", and count as of when they came"
		}
		told = append(told, text+": check its clock and time zone")
	}
	return told
}

// about writes a time as people say it.
func about(d time.Duration) string {
	switch hours := d.Round(time.Hour).Hours(); {
	case hours >= 48:
		return fmt.Sprintf("%.0f days", hours/24)
	case hours >= 2:
		return fmt.Sprintf("%.0f hours", hours)
	}
	return fmt.Sprintf("%.0f minutes", d.Minutes())
}
