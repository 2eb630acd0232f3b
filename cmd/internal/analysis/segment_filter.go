package analysis

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/bot-exporter/bot-exporter/cmd/internal/analysis/chats"
	"github.com/bot-exporter/bot-exporter/collectors/event/spelling"
)

// maxListedSegments is the number of segments that an error message lists.
const maxListedSegments = 10

var errNoSegmentMatch = errors.New("no chats match --segment")

// checkSegmentMatched returns an error if no chat matched --segment. The error lists some of the segments that do occur.
func checkSegmentMatched(r *chats.Reader) error {
	if r.Segment == "" || r.Matched > 0 {
		return nil
	}
	names := r.Names(chats.Segment)
	if len(names) == 0 {
		return fmt.Errorf("%w=%q, because no chat has a segment; check that the bot sends the segment field", errNoSegmentMatch, r.Segment)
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
	return fmt.Errorf("%w=%q; the events contain the segments %s", errNoSegmentMatch, r.Segment, available)
}
