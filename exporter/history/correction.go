package history

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// recountedSeries marks a Day that a Correction has replaced. Such a day gives way to a backup.
const recountedSeries = "recounted"

func (d *Day) isRecounted() bool { return slices.Contains(d.Series, recountedSeries) }

// Correction holds the days that a Fill has recorded, to replace the stored days of the same time.
type Correction struct {
	Range
	Days        []File
	Chats       ClosedChats
	Settings    *session.Config
	Before      Reason // why the replay starts after the first counted message; empty if it does not
	Recount     Recount
	KeepsUsers  bool // the replay has not remembered its users long enough to correct their numbers
	IsRequested bool // a user has asked for the recount, so it may read more subjects and streams than the stored days have

	HasOtherSubjects bool // the subject filter has changed at some time
}

// correctsMapping reports whether the user has declared the mapping of some stored days wrong.
func (c *Correction) correctsMapping() bool { return c.IsRequested && c.Recount.OtherMappingUntil != 0 }

// correctsInput is like correctsMapping, but includes the other settings that decide which events are counted.
func (c *Correction) correctsInput() bool {
	return c.correctsMapping() || c.IsRequested && c.Recount.InputChanged != 0
}

// Reason says why days are not replaced.
type Reason string

// Reasons for keeping days.
const (
	Expired    Reason = "the messages are no longer in the stream"
	OtherInput Reason = "the mapping or a setting has changed since"

	otherMessages Reason = "messages were deleted or lost, or other streams or subjects were read"
	misread       Reason = "the current mapping cannot read all messages that were counted"
	lacksChats    Reason = "some chats or ratings depend on earlier messages that could not be recounted"
	otherUsers    Reason = "only the numbers of users were kept, because earlier visits could not be recounted"
	otherZone     Reason = "the time zone has changed since"
	otherTimeouts Reason = "a timeout has changed since, so some chats would count twice or not at all"
	otherLabels   Reason = "some label values no longer fit into the limits"
)

// Plan is the effect of a Correction.
type Plan struct {
	Change
	Replaced  int // the number of days that are replaced
	Kept      []KeptRun
	KeptUntil int64 // the end of the last stored day that is not fully corrected, or 0
	// DoubtUntil is the end of the last time in which the replay does not match the stored days, or 0. Nothing may be learned
	// from a replay that includes it.
	DoubtUntil int64
	// RefusedUntil is the end of the last day that was refused because the replay lacks messages or chats, or 0.
	RefusedUntil int64
}

// KeptRun is a run of days that stay as they are.
type KeptRun struct {
	First, Last session.Date
	Reason      Reason
}

// warmUp returns how long the counts of any replay suffer from the lack of earlier chats.
func warmUp(settings *session.Config) int64 {
	return int64(max(settings.RecontactWindow, settings.LongestTimeout()))
}

// Plan decides which stored days to replace.
func (c *Correction) Plan(all []File) Plan {
	stored := slices.DeleteFunc(Select(all), func(f File) bool { return f.From >= c.To })
	comparison := c.compare(stored)
	var plan Plan
	var added, corrected []File
	var refused, partlyKept []doubt
	for _, f := range c.Days {
		if f.From < c.Recount.MissedUntil {
			added = append(added, f)
			continue
		}
		day, reason := comparison.correct(f, stored)
		if reason != "" {
			refused = append(refused, doubt{f.Range, reason})
			if reason != otherZone && reason != otherLabels {
				plan.RefusedUntil = f.To
			}
			continue
		}
		corrected = append(corrected, day)
		if comparison.lacksVisits(f.Range) && comparison.hasOtherUsers(f.Range) {
			partlyKept = append(partlyKept, doubt{f.Range, otherUsers})
		}
	}
	unsafeUntil := c.unsafeBordersUntil(stored, slices.Concat(added, corrected))
	for _, f := range corrected {
		if f.From < unsafeUntil {
			refused = append(refused, doubt{f.Range, otherTimeouts})
			continue
		}
		added = append(added, f)
		plan.Replaced++
	}
	for _, f := range stored {
		if !Covers(added, f.Range) {
			plan.keep(f.Label, c.reasonFor(f.Range, refused))
		} else if reason := firstReason(partlyKept, f.Range); reason != "" {
			plan.keep(f.Label, reason)
		}
	}
	for _, d := range comparison.doubts {
		plan.DoubtUntil = max(plan.DoubtUntil, d.To)
	}
	plan.Change = mergeOneByOne(all, added)
	return plan
}

// unsafeBordersUntil returns the time before which no day may be replaced, or 0. With another timeout, a chat closes on another day, so
// the days up to that change can only be replaced all together. A user who requests a recount wants the new timeout anyway.
func (c *Correction) unsafeBordersUntil(stored, corrected []File) int64 {
	if c.Recount.TimeoutsChanged == 0 || c.IsRequested {
		return 0
	}
	allClosed := c.Recount.TimeoutsChanged + int64(c.Settings.LongestTimeout())
	isKept := func(f File) bool { return f.From < allClosed && !Covers(corrected, f.Range) }
	if slices.ContainsFunc(stored, isKept) {
		return allClosed
	}
	return 0
}

// reasonFor says why a stored file stays, given the days of the replay that were refused.
func (c *Correction) reasonFor(stored Range, refused []doubt) Reason {
	if stored.From < c.From && c.Before != "" {
		return c.Before
	}
	if reason := firstReason(refused, stored); reason != "" {
		return reason
	}
	return otherMessages
}

func (p *Plan) keep(l Label, reason Reason) {
	p.KeptUntil = l.To
	if last := len(p.Kept) - 1; last >= 0 && p.Kept[last].Reason == reason && l.Date <= p.Kept[last].Last+1 {
		p.Kept[last].Last = l.Date
		return
	}
	p.Kept = append(p.Kept, KeptRun{l.Date, l.Date, reason})
}

// correct returns the day that replaces the stored days of its time, or else the reason why they stay.
func (c *comparison) correct(f File, stored []File) (File, Reason) {
	if reason := c.objection(f.Range); reason != "" {
		return f, reason
	}
	rivals, _ := readParts(overlapping(stored, f.Range))
	day, err := new(Decoder).Decode(f, true)
	if err != nil || len(rivals) == 0 {
		return f, otherMessages
	}
	day.Series = append(day.Series, recountedSeries)
	switch {
	case !c.lacksVisits(f.Range):
		day.KnownSince = rivals[0].day.KnownSince
	case slices.ContainsFunc(rivals, func(p part) bool { return p.source.Date != f.Date || p.From < f.From || p.To > f.To }):
		return f, otherZone
	default:
		day.takeUsers(rivals, c.otherHandovers)
	}
	return InMemory(f.Label, day.encode()), ""
}

func overlapping(files []File, r Range) []File {
	return slices.DeleteFunc(slices.Clone(files), func(f File) bool { return !f.Overlaps(r) })
}

// mergeOneByOne is like Merge, but needs memory for only one decoded day.
func mergeOneByOne(stored, added []File) (total Change) {
	files := stored
	for _, f := range added {
		change := Merge(files, []File{f}, PreferStored)
		files = change.Apply(files)
		total.Write = change.Apply(total.Write)
	}
	for _, f := range stored {
		if !hasLabel(files, f.Label) {
			total.Remove = append(total.Remove, f.Label)
		}
	}
	return total
}
