package timetext

import (
	"math"
	"strings"
	"time"
)

const (
	hour = 3600
	day  = 24 * hour

	// maxZoneNames limits the names that a Resolver looks up. The time zone database has about 600.
	maxZoneNames = 1000
)

// abbreviations holds the offsets of the common abbreviations that have only one meaning in the time zone database.
var abbreviations = map[string]int{
	"WET": 0, "WEST": hour, "CET": hour, "CEST": 2 * hour, "MEZ": hour, "MESZ": 2 * hour, "EET": 2 * hour, "EEST": 3 * hour, "MSK": 3 * hour,
	"WAT": hour, "CAT": 2 * hour, "SAST": 2 * hour, "EAT": 3 * hour,
	"PKT": 5 * hour, "WIB": 7 * hour, "HKT": 8 * hour, "SGT": 8 * hour, "JST": 9 * hour, "KST": 9 * hour,
	"AWST": 8 * hour, "ACST": 9.5 * hour, "ACDT": 10.5 * hour, "AEST": 10 * hour, "AEDT": 11 * hour, "NZST": 12 * hour, "NZDT": 13 * hour,
	"EST": -5 * hour, "EDT": -4 * hour, "MST": -7 * hour, "MDT": -6 * hour, "PDT": -7 * hour,
	"AKST": -9 * hour, "AKDT": -8 * hour, "HST": -10 * hour,
}

// Ambiguous reports whether the abbreviation is in common use for several zones. For example, IST is used in India, Ireland and Israel.
func Ambiguous(abbreviation string) bool {
	switch abbreviation {
	case "AST", "BST", "CDT", "CST", "GST", "IST", "PST", "SST":
		return true
	}
	return false
}

// Result says how a Resolver found an instant.
type Result uint8

// The results of Resolve. The last two have no instant.
const (
	Exact       Result = iota
	Repeated           // The clocks were set back, so the local time occurred twice. The instant is the first occurrence.
	Skipped            // The clocks were set forward past the local time. The instant uses the offset from before the change.
	NoSuchDate         // The date is incomplete or does not exist.
	UnknownZone        // The zone is unknown, or its abbreviation is ambiguous.
)

// Resolver turns stamps into instants. It is not safe for concurrent use.
type Resolver struct {
	home  cachedZone
	named map[string]*cachedZone // nil for a name that does not exist
}

// NewResolver returns a Resolver that uses zone for times without a zone, and to interpret abbreviations.
func NewResolver(zone *time.Location) *Resolver {
	return &Resolver{home: cachedZone{location: zone}}
}

// Resolve returns the instant of s, using order if the text leaves the order of the date open.
func (r *Resolver) Resolve(s *Stamp, order Order) (time.Time, Result) {
	y, m, d, ok := s.Civil(order)
	if !ok {
		return time.Time{}, NoSuchDate
	}
	wall := time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Unix() + int64(s.Clock/time.Second)
	offset, result := r.offset(s, wall)
	return time.Unix(wall-int64(offset), int64(s.Clock%time.Second)), result
}

// SecondOccurrence returns the other instant of a Repeated time without a zone.
func (r *Resolver) SecondOccurrence(first time.Time) time.Time {
	_, before := first.In(r.home.location).Zone()
	_, after := first.Add(day * time.Second).In(r.home.location).Zone()
	return first.Add(time.Duration(before-after) * time.Second)
}

// offset returns the offset from UTC of s. The argument wall is the local time of s in seconds since 1970.
func (r *Resolver) offset(s *Stamp, wall int64) (int, Result) {
	switch {
	case s.HasOffset || s.Zone == "UTC":
		return s.Offset, Exact
	case s.Zone == "":
		return r.home.offset(wall)
	case strings.Contains(s.Zone, "/"):
		if zone := r.load(s.Zone); zone != nil {
			return zone.offset(wall)
		}
		return 0, UnknownZone
	}
	// The other seasons matter near a change of the clocks, and for programs that print standard time all year.
	for _, days := range [...]int64{0, -1, 1, -120, 120} {
		if name, offset := time.Unix(wall+days*day, 0).In(r.home.location).Zone(); name == s.Zone {
			return offset, Exact
		}
	}
	if offset, ok := abbreviations[s.Zone]; ok {
		return offset, Exact
	}
	return 0, UnknownZone
}

func (r *Resolver) load(name string) *cachedZone {
	zone, seen := r.named[name]
	if seen || len(r.named) >= maxZoneNames {
		return zone
	}
	name = strings.Clone(name)
	if location, err := time.LoadLocation(name); err == nil {
		zone = &cachedZone{location: location}
	}
	if r.named == nil {
		r.named = map[string]*cachedZone{}
	}
	r.named[name] = zone
	return zone
}

// cachedZone finds the offsets of local times. time.Date cannot do that, because it leaves the result for repeated and skipped times
// unspecified.
type cachedZone struct {
	location *time.Location
	from, to int64 // local times that are at least a day away from any change of the clocks
	cached   int   // the offset between from and to
}

func (z *cachedZone) offset(wall int64) (int, Result) {
	if z.from <= wall && wall < z.to {
		return z.cached, Exact
	}
	at := func(unix int64) int {
		_, offset := time.Unix(unix, 0).In(z.location).Zone()
		return offset
	}
	before, after := at(wall-day), at(wall+day)
	if before == after {
		start, end := time.Unix(wall, 0).In(z.location).ZoneBounds()
		z.from = start.Unix() + day
		z.to = end.Unix() - day
		z.cached = at(wall)
		if end.IsZero() {
			z.to = math.MaxInt64
		}
		return before, Exact
	}
	fitsBefore := at(wall-int64(before)) == before
	fitsAfter := at(wall-int64(after)) == after
	switch {
	case fitsBefore && fitsAfter:
		return before, Repeated
	case fitsBefore:
		return before, Exact
	case fitsAfter:
		return after, Exact
	}
	return before, Skipped
}
