package chats

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
	"github.com/bot-exporter/bot-exporter/collectors/metric"
)

// maxListedSegments is the number of segments that an error message lists.
const maxListedSegments = 10

// Errors that Reader.CheckFilterMatched returns or wraps.
var (
	ErrNoEvents       = errors.New("found no events to analyze; check that the bot sends events, and that they are not test events")
	ErrNoMatch        = errors.New("no chats match --bot and --channel")
	ErrNoSegmentMatch = errors.New("no chats match --segment")
)

// CheckFilterMatched returns an error if no event matched --bot, --channel and --segment. The error
// lists the values that do occur.
func (r *Reader) CheckFilterMatched(set *collectors.Set) error {
	if r.Seen() {
		return r.checkSegmentMatched()
	}
	bots, _ := set.Bots()
	if len(bots) == 0 {
		return ErrNoEvents
	}
	channels, _ := set.Channels()
	available := fmt.Sprintf("the bots %s and the channels %s", strings.Join(bots, ", "), strings.Join(channels, ", "))
	return fmt.Errorf("%w; the events contain %s", ErrNoMatch, strings.Map(metric.Printable, available))
}

// checkSegmentMatched returns an error if no chat matched --segment. The error lists some of the segments that do occur.
func (r *Reader) checkSegmentMatched() error {
	if r.Segment == "" || r.Matched > 0 {
		return nil
	}
	names := r.Names(Segment)
	if len(names) == 0 {
		return fmt.Errorf("%w=%q, because no chat has a segment; check that the bot sends the segment field", ErrNoSegmentMatch, r.Segment)
	}
	// List a similar name first, because the list can be cut short.
	if i := slices.Index(names, spelling.Closest(r.Segment, names)); i > 0 {
		names = slices.Concat(names[i:i+1], names[:i], names[i+1:])
	}
	var listed []string
	for _, name := range names[:min(len(names), maxListedSegments)] {
		listed = append(listed, strconv.Quote(name))
	}
	available := strings.Join(listed, ", ")
	if more := len(names) - len(listed); more > 0 {
		available += fmt.Sprintf(" and %d more", more)
	}
	return fmt.Errorf("%w=%q; the events contain the segments %s", ErrNoSegmentMatch, r.Segment, available)
}
