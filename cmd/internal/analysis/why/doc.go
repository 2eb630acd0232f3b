// Package why finds what failing chats, replies or calls have in common, in order to explain an alert or a change in a KPI.
//
//  1. A Question defines, for an alert or a KPI, what counts as a case and which cases are bad (question.go).
//  2. Cases judges the chats and events from package chats, and records the dimension values involved in each case (cases.go).
//  3. Compare searches for values that have more bad cases than before (compare.go) and returns an Answer (answer.go).
//
// Many values and start times are tried, so the difficulty is to avoid naming a cause that stands out only by chance.
package why
