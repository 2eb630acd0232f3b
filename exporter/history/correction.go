package history

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors"
	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// recountedSeries marks a Day that a Correction has replaced. Such a day gives way to a backup.
const recountedSeries = "recounted"

func (d *Day) isRecounted() bool { return slices.Contains(d.Series, recountedSeries) }

// Correction holds the days that a Fill has recorded, to replace the stored days of the same time.
type Correction struct {
	Range
	Days        []File
	Settings    *session.Config
	MissedUntil int64 // see Recount
	IsLate      bool  // the stored days know of messages before the Range
	KeepsUsers  bool  // the replay has not remembered its users long enough
	IsRequested bool  // a user has asked for the recount, so it may read more subjects and streams than the stored days have
}

// Plan is the effect of a Correction.
type Plan struct {
	Change
	Replaced  int   // the number of days that are replaced
	KeptUntil int64 // the end of the last stored day that stays as it is, or 0
	// DoubtUntil is the end of the last time in which the replay does not match the stored days, or 0. Nothing may be learned
	// from a replay that includes it.
	DoubtUntil int64
}

// WarmUp returns how long the counts of a replay suffer from the lack of earlier chats.
func WarmUp(settings *session.Config) int64 {
	return int64(max(settings.RecontactWindow, settings.LongestTimeout()))
}

// Plan decides which stored days to replace. It keeps a day unless the replay has seen the same messages on that day and during
// the WarmUp before it.
func (c *Correction) Plan(all []File) Plan {
	stored := slices.DeleteFunc(Select(all), func(f File) bool { return f.From >= c.To })
	comparison := c.compare(stored)
	var plan Plan
	var added, replaced []File
	for _, f := range c.Days {
		if f.From < c.MissedUntil {
			added = append(added, f)
			continue
		}
		day, ok := c.correct(f, stored, comparison)
		if ok {
			added = append(added, day)
			replaced = append(replaced, day)
		}
	}
	for _, f := range stored {
		if f.From >= c.MissedUntil && !Covers(replaced, f.Range) {
			plan.KeptUntil = f.To
		}
	}
	for _, doubt := range comparison.doubts {
		plan.DoubtUntil = max(plan.DoubtUntil, doubt.To)
	}
	plan.Replaced = len(replaced)
	plan.Change = mergeOneByOne(all, added)
	return plan
}

// correct returns the day that replaces the stored days of its time. It reports false if they must stay.
func (c *Correction) correct(f File, stored []File, comparison *comparison) (File, bool) {
	if comparison.lacksMessagesWithin(f.Range, WarmUp(c.Settings)) {
		return f, false
	}
	// An event can still name a chat that began before the WarmUp.
	mayLackChats := comparison.lacksMessagesWithin(f.Range, int64(c.Settings.OriginRetention()))
	if mayLackChats && comparison.lostEventsOfUnknownChats(f.Range) {
		return f, false
	}
	rivals, _ := readParts(overlapping(stored, f.Range))
	day, err := new(Decoder).Decode(f, true)
	if err != nil || len(rivals) == 0 {
		return f, false
	}
	day.KnownSince = rivals[0].day.KnownSince
	day.Series = append(day.Series, recountedSeries)
	if c.KeepsUsers || comparison.lacksMessagesWithin(f.Range, f.From) {
		isOtherDay := func(p part) bool { return p.source.Date != f.Date || p.From < f.From || p.To > f.To }
		if slices.ContainsFunc(rivals, isOtherDay) { // such as after a change of the time zone
			return f, false
		}
		day.takeUsers(rivals)
	}
	return InMemory(f.Label, day.encode()), true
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

// takeUsers replaces the numbers of users with the stored numbers, because they depend on visits that the replay has not seen.
func (d *Day) takeUsers(stored []part) {
	metrics := append(slices.Clip(levelMetrics()), collectors.UsersNew, collectors.UserReturns)
	isOfUsers := d.seriesOf(metrics)
	d.Changes = slices.DeleteFunc(d.Changes, func(p Point) bool {
		series, _ := p.Series()
		return isOfUsers[series]
	})
	d.Visits = nil
	for _, s := range stored {
		cancelLevels(d, stepOf(s.From+1)) // each file starts from 0
		d.addSeries(s.day, s.day.seriesOf(metrics))
		for _, p := range s.day.Visits {
			group, age, pause := p.splitGroupCell()
			d.Visits = append(d.Visits, Point{groupCell(len(d.Groups)+group, age, pause), p.Step, p.N})
		}
		d.Groups = append(d.Groups, s.day.Groups...)
		d.UsersSince = s.day.UsersSince
	}
}

// addSeries adds the selected series of another day, with their changes.
func (d *Day) addSeries(other *Day, isSelected []bool) {
	indexes := make([]int, len(other.Series))
	for i, name := range other.Series {
		if isSelected[i] {
			indexes[i] = len(d.Series)
			d.Series = append(d.Series, name)
		}
	}
	for _, p := range other.Changes {
		if series, field := p.Series(); isSelected[series] {
			d.Changes = append(d.Changes, Point{seriesCell(indexes[series], field), p.Step, p.N})
		}
	}
}
