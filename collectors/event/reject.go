package event

import "slices"

// Reject is the error that Decode returns. It records why a message was rejected and which field is
// at fault. It never contains values from the message, so it is safe to log.
type Reject struct {
	Reason Reason
	Kind   Kind   // the event's kind; None if the type attribute is unknown or was not checked
	Field  string // path of the field, such as "data.bot"; empty if no field is at fault

	NotInherited bool // Field is missing from a mapped event, and no earlier event of its chat is known to have it

	// ReceiverRejected is set if the message is a report from the HTTP receiver (see DeadLetter).
	// It is the number of events that the receiver rejected.
	ReceiverRejected uint64
}

func (r *Reject) Error() string {
	if r.Field == "" {
		return r.Reason.String()
	}
	return r.Reason.String() + ": " + r.Field
}

// Reason is the reason for rejecting a message. It is an enum because it is used as a metric label.
type Reason uint8

// Reasons for rejecting a message. The package comment lists the order of the checks.
const (
	TooLarge      Reason = iota + 1 // the payload exceeds the size limit
	Malformed                       // not exactly one valid JSON value: bad syntax or UTF-8, duplicate keys, or too deep
	NotCloudEvent                   // not an object, or specversion is not 1.0
	UnknownType                     // the type attribute names no known kind
	MissingField                    // a required field is absent or empty
	InvalidValue                    // wrong JSON type, length or value
)

var reasons = []string{"too_large", "malformed", "not_cloudevent", "unknown_type", "missing_field", "invalid_value"}

func (r Reason) String() string { return enumName(reasons, uint8(r)) }

// ParseReason returns the Reason with the given name, or 0 if there is none.
func ParseReason(name string) Reason { return Reason(slices.Index(reasons, name) + 1) }
