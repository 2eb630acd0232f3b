package timetext

import "time"

// TimeRange is a time interval that includes From and excludes To.
type TimeRange struct{ From, To time.Time }

// Length returns the duration of r, rounded to the second.
func (r TimeRange) Length() time.Duration { return r.To.Sub(r.From).Round(time.Second) }

// Since returns the part of r from t on. The result is empty if r ends before t.
func (r TimeRange) Since(t time.Time) TimeRange {
	t = t.In(r.From.Location())
	if r.From.Before(t) {
		r.From = t
	}
	if r.To.Before(r.From) {
		r.To = r.From
	}
	return r
}

// Overlap returns the part of r that lies within other. The result is empty if there is none.
func (r TimeRange) Overlap(other TimeRange) TimeRange {
	if end := other.To.In(r.To.Location()); end.Before(r.To) {
		r.To = end
	}
	return r.Since(other.From)
}

// String returns the range in words, to the minute.
func (r TimeRange) String() string {
	const layout = "2006-01-02 15:04"
	return "from " + r.From.Format(layout) + " to " + r.To.Format(layout)
}
