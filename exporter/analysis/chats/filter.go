package chats

import (
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/exporter/util/console"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

// Filter selects chats by the attributes that can be a likely cause. The zero value selects all chats.
type Filter struct {
	With   []string // attributes as in DimensionValue.String, with only printable characters; all of them must match
	Failed *Failure // if set, the attributes must describe a failure of the chat
}

// Failure defines the replies, ratings or outcomes that a KPI counts as failed.
type Failure struct {
	KPI    collectors.Quotient
	Max    int64              // a case has failed if its numerator is between 1 and Max
	Period timetext.TimeRange // in which the KPI counted the failure; a zero To means no end
	IsLate bool               // a chat can fail after it has ended
	// Factors returns the IDs of the attributes that may explain a case.
	Factors func(*Reader, *Record, *Case) []uint32
}

// Prepare makes the rows keep the details that a filter needs. It must be called before the first event.
func (r *Rows) Prepare(f Filter) {
	if f.Failed != nil {
		r.Itemize = f.Failed.KPI
		r.Turns = true
	}
}

// passes reports whether a filter selects a chat.
func (r *Rows) passes(c *Record, f Filter) bool {
	if f.Failed == nil {
		return r.hasAll(c, c.Values, f.With)
	}
	cases := c.Cases
	if outcome := f.Failed.KPI.Numerator.OfEnd; outcome != nil && c.Ended {
		cases = []Case{{At: c.endedAt, Numerator: outcome(&c.End), Turn: c.Turn}}
	}
	return slices.ContainsFunc(cases, func(in Case) bool {
		hasFailed := in.Numerator > 0 && in.Numerator <= f.Failed.Max
		return hasFailed && isWithin(f.Failed.Period, in.At) && r.hasAll(c, f.Failed.Factors(r.Reader, c, &in), f.With)
	})
}

// hasAll reports whether each wanted attribute is among the given IDs, or is the segment or a source of the chat.
func (r *Rows) hasAll(c *Record, ids []uint32, wanted []string) bool {
	for _, text := range wanted {
		unquoted := strings.ReplaceAll(text, `"`, "") // The pages print a cause with quotes.
		matches := func(v DimensionValue) bool {
			attribute := console.Printable(v.String())
			return attribute == text || attribute == unquoted
		}
		ofChat := []DimensionValue{r.Values[c.SegmentOfEvents], {Source, c.Source, ""}, {Source, c.ReplySource, ""}}
		if !slices.ContainsFunc(ofChat, matches) && !slices.ContainsFunc(ids, func(id uint32) bool { return matches(r.Values[id]) }) {
			return false
		}
	}
	return true
}

// isWithin reports whether a time is in a range, which has no end if its To is zero.
func isWithin(span timetext.TimeRange, unixNano int64) bool {
	at := time.Unix(0, unixNano)
	return !at.Before(span.From) && (span.To.IsZero() || at.Before(span.To))
}
