package event

import "slices"

// Reject is the error of Decode: why a message cannot be applied, and which field is to blame. It never holds a
// value of the message, so that it can be logged.
type Reject struct {
	Reason Reason
	Kind   Kind   // that type names; None for the reasons before UnknownType
	Field  string // path of the field, such as "data.bot"; empty where there is none

	Refused uint64 // events that a receiver refused for this, where the message is a DeadLetter that tells of them; else 0
}

func (r *Reject) Error() string {
	if r.Field == "" {
		return r.Reason.String()
	}
	return r.Reason.String() + ": " + r.Field
}

// Reason is why a message cannot be applied. The list is closed: it is a label.
type Reason uint8

// Reasons for a reject, in the order in which they are checked.
const (
	TooLarge      Reason = iota + 1 // payload above the size limit
	Malformed                       // not one strict JSON value: syntax, UTF-8, duplicate names, depth
	NotCloudEvent                   // not an object, or specversion is not 1.0
	UnknownType                     // type is none of the kinds
	MissingField                    // a required field is absent or empty
	InvalidValue                    // wrong JSON type, length or value
)

var reasons = []string{"too_large", "malformed", "not_cloudevent", "unknown_type", "missing_field", "invalid_value"}

func (r Reason) String() string { return name(reasons, uint8(r)) }

// ReasonOf returns the Reason of a name, or 0.
func ReasonOf(name string) Reason { return Reason(slices.Index(reasons, name) + 1) }
