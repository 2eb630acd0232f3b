package history

import (
	"fmt"
	"time"

	"github.com/bot-exporter/bot-exporter/collectors/session"
)

// Recount says what was counted with other rules or another mapping, and when it is counted again. Its times are stream
// times in Unix nanoseconds, or 0.
type Recount struct {
	Changed int64 // the last change of the rules or the settings
	Due     int64 // the next automatic recount
	// InputChanged is the last change of the mapping or of the settings that select events. An automatic recount starts there,
	// because only the user knows whether they suit the earlier messages.
	InputChanged      int64
	TimeoutsChanged   int64 // the last change of a timeout in use, as long as earlier days have the old timeout
	OtherMappingUntil int64 // the history has days up to here that were counted with another mapping
	MissedUntil       int64 // the messages up to here were counted without a Recorder, as releases up to 0.5.0 do

	// WasConfirmed says that a user has requested a recount, so the counters may include events that never took place.
	WasConfirmed bool
	// IsDueForCases says that the chats that were open at the change have been recounted, and only the help desk's cases remain.
	IsDueForCases bool
}

func (r *Recount) rulesChanged(at int64) {
	r.Changed = at
	r.Due = at
}

// Finished describes a recount that has ended.
type Finished struct {
	At        int64 // the messages up to here have been counted again
	KeptUntil int64 // see Plan
	Settings  *session.Config
	// LacksConversations says that the exporter does not know all conversations that the help desk has according to the replay.
	LacksConversations bool
}

// Finish notes the end of a recount. The chats that were open at the change close with a mix of old and new rules, so the recount is
// due once more when they have closed. The help desk can continue the conversations from before the change for another week.
func (r *Recount) Finish(f Finished) {
	r.MissedUntil = 0
	if f.KeptUntil < r.TimeoutsChanged {
		r.TimeoutsChanged = 0
	}
	timeout := f.Settings.LongestTimeout()
	interval := int64(timeout + time.Hour)
	chatsHaveClosed := r.Changed+interval <= f.At
	mayHaveOldCases := f.At < r.Changed+int64(timeout+session.CaseWindow)
	r.IsDueForCases = chatsHaveClosed && mayHaveOldCases && f.LacksConversations
	switch {
	case !chatsHaveClosed:
		r.Due = r.Changed + interval
	case r.IsDueForCases:
		r.Due = f.At + interval
	default:
		r.Due = 0
	}
}

// Confirm notes that the user has declared the mapping and the settings right for all messages, and that the recount has kept
// some days up to the given time.
func (r *Recount) Confirm(keptUntil int64) {
	r.WasConfirmed = true
	r.InputChanged = 0
	r.TimeoutsChanged = 0
	r.OtherMappingUntil = min(r.OtherMappingUntil, keptUntil)
}

// OtherMapping returns a warning if a period that starts at the given time includes days of another mapping. Otherwise, it
// returns "".
func (r Recount) OtherMapping(from time.Time, zone *time.Location) string {
	if !from.Before(time.Unix(0, r.OtherMappingUntil)) || r.OtherMappingUntil == 0 {
		return ""
	}
	until := formatTime(r.OtherMappingUntil, zone)
	if r.InputChanged == 0 {
		return fmt.Sprintf("Some numbers up to %s were counted with another mapping. The recount could not correct them.", until)
	}
	return fmt.Sprintf("The days up to %s were counted with another mapping. If the current mapping also reads their messages "+
		"correctly, run bot-exporter recount.", until)
}

// Warnings describes the counts between two times that are not corrected yet.
func (r Recount) Warnings(from, to time.Time, zone *time.Location) (warnings []string) {
	if text := r.OtherMapping(from, zone); text != "" {
		warnings = append(warnings, text)
	}
	changed := time.Unix(0, r.Changed)
	switch {
	case r.Due == 0 || !from.Before(time.Unix(0, r.Due)):
	case r.Due <= r.Changed:
		warnings = append(warnings, fmt.Sprintf("The days up to %s have not been recounted since the upgrade. The exporter's status "+
			"page shows the progress.", formatTime(r.Due, zone)))
	case to.After(changed) && !r.IsDueForCases:
		warnings = append(warnings, fmt.Sprintf("The chats that were open on %s are counted partly with earlier rules or settings. "+
			"The exporter corrects their outcomes on %s.", formatTime(r.Changed, zone), formatTime(r.Due, zone)))
	}
	return warnings
}

func formatTime(at int64, zone *time.Location) string {
	return time.Unix(0, at).In(zone).Format("2006-01-02 15:04 MST")
}
