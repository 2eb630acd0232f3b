package baseline

import "time"

// Test says which changes of a KPI are incidents.
type Test uint8

// Tests.
const (
	Worse    Test = iota + 1 // the KPI is closer than usual to the worst value of its scale
	Better                   // the opposite, for a score whose meaning the exporter does not know
	Collapse                 // a rate is almost zero
)

// MaxTests is the highest number of tests that a KPI can have.
const MaxTests = 2

// Spec says how a [Monitor] treats the subjects of one KPI.
type Spec struct {
	Name string
	// TwinOf names a KPI that this one measures too, on a part of its observations. As a cause, it has that name.
	TwinOf string

	Scale Scale
	Tests []Test // at most MaxTests
	// Margin is the share by which an incident needs more evidence. It leaves most of a bot's false alarms to its main KPIs.
	Margin float64
	// Spare is a number of failures that are never evidence, because one user can cause them.
	Spare float64
	// Lags says that a failure follows its observation by some minutes, as a handover follows the start of its chat.
	Lags bool
	// CountsChats says that each chat is one observation. A channel must have at most one such subject.
	CountsChats bool
	// Staffed says that the rate may be many times higher while a help desk is open.
	Staffed bool
	// Repeats says that one chat can fail many times, as when an agent retries a call.
	Repeats bool
	// DoubtsBadStart says that a subject that fails almost always from its start has an incident. See bad_start.go.
	DoubtsBadStart bool
	// OpensAtAnyRate lets the first opening of a help desk explain any rate. It suits a KPI with many subjects, which would
	// otherwise add up to frequent false alarms in their first weeks.
	OpensAtAnyRate bool
	// MayOmitSuccesses says that some bots report only failures, as a widget with only a thumbs-down does.
	MayOmitSuccesses bool
	// MayRetire says that a subject without observations has been removed, as a tool can be, so that its incident is over.
	MayRetire bool
	// Presence says that the rate counts events that are supposed to happen, such as ratings per chat.
	Presence bool
	// Queue says that those events are the acceptances of requests, which may wait while a help desk is closed. See help_desk.go.
	Queue bool
	// Bursts says that one observation can be followed by many of those events, so the rate can exceed 1.
	Bursts bool
	// Volume says that the KPI is the number of observations itself. See volume.go.
	Volume bool

	// Causes names the KPIs of the same channel whose incidents make this KPI worse, for up to Aftermath after their end.
	Causes    []string
	Aftermath time.Duration
	// LateCause names a KPI that is a cause only for the incidents that open after its own has ended. See [Subject.Delay].
	LateCause string

	Threshold Threshold // the zero value if the KPI has none
}
