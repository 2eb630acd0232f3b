package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// KeptDays is the number of days that the history keeps. A report on last year and the year before needs up to 25 months
// in January. Days without a file do not count, so that a wrong clock cannot make the whole history expire.
const KeptDays = 800

// Label says which time a File covers. It is also the name of the file, so that a reader opens only the files that it needs.
type Label struct {
	// Range lies within Date, except that it may include earlier days on which nothing happened.
	Range
	Date   session.Date
	Offset int // the time zone's offset from UTC at the end of the Range, in seconds
}

// File is a Day in encoded form.
type File struct {
	Label
	Read func() ([]byte, error)
}

// InMemory returns a File with the given contents.
func InMemory(l Label, data []byte) File {
	return File{l, func() ([]byte, error) { return data, nil }}
}

const (
	dateLayout = "2006-01-02-0700"
	nameSuffix = ".day"
)

// Name returns a file name such as 2026-12-27+0100_1798326000000000000_1798412400000000000.day.
func (l Label) Name() string {
	date := time.Date(1970, time.January, 1+int(l.Date), 0, 0, 0, 0, time.FixedZone("", l.Offset))
	return fmt.Sprintf("%s_%d_%d%s", date.Format(dateLayout), l.From, l.To, nameSuffix)
}

// ParseName returns the Label that has the given name, and reports whether there is one.
func ParseName(name string) (l Label, ok bool) {
	day, times, _ := strings.Cut(name, "_")
	date, err := time.Parse(dateLayout, day)
	if err != nil {
		return l, false
	}
	l.Date = session.DateOf(date)
	_, l.Offset = date.Zone()
	_, err = fmt.Sscanf(times, "%d_%d", &l.From, &l.To)
	return l, err == nil && l.From >= 0 && l.From < l.To && l.Name() == name
}

// InZone reports whether the day was recorded in a time zone with the same offset as the given zone.
func (l Label) InZone(zone *time.Location) bool { return l.Offset == offsetAt(l.To, zone) }

// offsetAt returns the offset of a time zone just before the given time, in seconds but rounded to whole minutes.
func offsetAt(end int64, zone *time.Location) int {
	_, offset := time.Unix(0, end-1).In(zone).Zone()
	return offset - offset%60
}

// Select sorts the files by time, and drops each file that the files before it cover completely. Files overlap only if
// days were counted twice, such as after the restore of an older backup. Among equal files, the first is kept.
func Select(files []File) (selected []File) {
	files = slices.Clone(files)
	sortByTime(files)
	for _, f := range files {
		if len(selected) == 0 || f.To > selected[len(selected)-1].To {
			selected = append(selected, f)
		}
	}
	return selected
}

func sortByTime(files []File) {
	slices.SortStableFunc(files, func(a, b File) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(b.To, a.To)) })
}

// Covers reports whether the files leave no gap in r.
func Covers(files []File, r Range) bool {
	for _, f := range Select(files) {
		if f.From <= r.From {
			r.From = max(r.From, f.To)
		}
	}
	return r.From >= r.To
}
