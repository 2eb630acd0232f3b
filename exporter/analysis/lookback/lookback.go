// Package lookback chooses which parts of a large stream the why and verdict commands read.
package lookback

import (
	"context"
	"slices"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
	"github.com/bot-exporter/bot-exporter/exporter/util/timetext"
)

const (
	day         = 24 * time.Hour
	maxLookback = 28 // days
)

// DaysEarlier returns the same hours as r on an earlier day. The hours follow the clock of r's time zone, even across a change to
// or from daylight saving time.
func DaysEarlier(r timetext.TimeRange, days int) timetext.TimeRange {
	if days == 0 {
		return r
	}
	same := timetext.TimeRange{From: r.From.AddDate(0, 0, -days), To: r.To.AddDate(0, 0, -days)}
	if same.To.Before(same.From) { // the clock was set back during r
		same.To = same.From.Add(r.Length())
	}
	return same
}

// BaselineDays returns how many days the periods of a baseline lie before the given period, in ascending order. The periods may
// touch, but do not overlap.
func BaselineDays(span timetext.TimeRange) []int {
	const maxPeriods = 14
	step := max(1, int(span.Length()/day))
	if step%7 == 6 { // One more day gives the same weekdays.
		step++
	}
	for DaysEarlier(span, step).To.After(span.From) {
		step++
	}
	list := []int{step}
	for days := 2 * step; days <= maxLookback && len(list) < maxPeriods; days += step {
		list = append(list, days)
	}
	return list
}

// ComparableDays returns the same hours of each day that the ranges cover in their last four weeks. The ranges must be in ascending
// order. The hours are the longest part of the first range that lies within one day.
func ComparableDays(ranges []timetext.TimeRange) (days []timetext.TimeRange) {
	first := ranges[0]
	midnight := session.EndOfDay(first.From)
	hours := timetext.TimeRange{From: first.From, To: earlier(midnight, first.To)}
	nextDay := timetext.TimeRange{From: midnight, To: earlier(session.EndOfDay(midnight), first.To)}
	if nextDay.Length() > hours.Length() {
		hours = nextDay
	}
	last := int(ranges[len(ranges)-1].To.Sub(hours.From) / day)
	for n := max(0, last-maxLookback); n <= last; n++ {
		same := DaysEarlier(hours, -n)
		covers := func(r timetext.TimeRange) bool { return !same.From.Before(r.From) && !same.To.After(r.To) }
		if slices.ContainsFunc(ranges, covers) {
			days = append(days, same)
		}
	}
	return days
}

// Merge returns ranges that cover the same times as the given ranges, in ascending order and without
// overlaps. It drops empty ranges.
func Merge(ranges []timetext.TimeRange) (merged []timetext.TimeRange) {
	for _, r := range slices.SortedFunc(slices.Values(ranges), func(a, b timetext.TimeRange) int { return a.From.Compare(b.From) }) {
		switch n := len(merged); {
		case !r.To.After(r.From):
		case n > 0 && !r.From.After(merged[n-1].To):
			merged[n-1].To = later(merged[n-1].To, r.To)
		default:
			merged = append(merged, r)
		}
	}
	return merged
}

// Pad extends each range by a lead-in and a tail, and merges the results. If the last range reaches
// end, which is the time of the stream's last message, its To becomes zero, so that the messages
// that arrive in the meantime are read too.
func Pad(ranges []timetext.TimeRange, leadIn, tail time.Duration, end time.Time) (padded []timetext.TimeRange) {
	for _, r := range ranges {
		padded = append(padded, timetext.TimeRange{From: earlier(r.From, end).Add(-leadIn), To: earlier(r.To, end).Add(tail)})
	}
	padded = Merge(padded)
	if len(padded) > 0 && !padded[len(padded)-1].To.Before(end) {
		padded[len(padded)-1].To = time.Time{}
	}
	return padded
}

// Search looks for something in a stream, backward from within.To and in growing steps. For each
// step, it calls scan, which returns the time of a match in the given range, or the zero time.
// Search returns the last match, once it has scanned the duration quiet before that match or has
// reached within.From. It returns the zero time if there is no match.
func Search(ctx context.Context, within timetext.TimeRange, quiet time.Duration,
	scan func(context.Context, timetext.TimeRange) (time.Time, error)) (found time.Time, err error) {
	to := within.To
	for step := time.Hour; to.After(within.From); step *= 2 {
		from := to.Add(-step)
		if !found.IsZero() {
			from = found.Add(-quiet)
			if !from.Before(to) {
				break
			}
			from = earlier(from, to.Add(-time.Hour))
		}
		match, err := scan(ctx, timetext.TimeRange{From: from, To: to})
		if err != nil {
			return time.Time{}, err
		}
		if !match.IsZero() {
			found = match
		}
		to = from
	}
	return found, nil
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
