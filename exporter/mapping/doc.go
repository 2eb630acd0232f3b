// Package mapping translates the JSON messages that a team's bots already publish into events, with a jq program.
//
// The program receives each JSON value of a message, and the variables $subject and $header. Each of its outputs is a flat object,
// which a [Translator] encodes as a CloudEvent. Package event then validates that event like any other, so the rest of the exporter
// knows only one schema. Every reader of messages uses a [Decoder], which combines the two steps.
//
// Two rules apply to the whole package:
//
//   - The result depends only on the program and the message, because a replay after a crash and every replica must count the same.
//     A program therefore cannot read the clock, and its limits count steps instead of time.
//   - No error contains a value from a message, because messages contain what users wrote. The exception is [Failure.Raised].
package mapping
