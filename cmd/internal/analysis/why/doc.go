// Package why finds what failing chats, replies or calls have in common, in order to explain an
// alert or a change in a KPI.
//
// A "case" is one such chat, reply or call, and a "bad" case is one that failed. The "factors" of a
// case are its attributes, such as its channel, topic or model (see chats.DimensionValue).
//
//   - A Question defines, for an alert or a KPI, what counts as a case and which cases are bad (failure_kinds.go).
//   - Cases judges the chats and events from package chats, and records the factors of each case (collect_cases.go).
//     The segment and the event sources of a chat are added when all events have been read (chat_attributes.go).
//   - Compare searches for factors that have more bad cases than before (find_causes.go) and returns an Answer (answer.go).
//     It estimates when the problem began (find_onset.go), and then picks the factors (rank_candidates.go) with the strongest
//     evidence (evidence_scores.go) among the weighted cases (weighted_sample.go).
//   - If an alert covers two rates, Explain answers for the rate that got worse (two_rates.go).
//   - A rise that recurs at the same local time on earlier days is a Pattern, not a Cause (daily_patterns.go).
//   - The Answer also says who is affected (affected_groups.go), how abandoned chats ended (chat_endings.go), and whether more
//     events are rejected than before (rejected_events.go).
//
// Many factors and start times are tried, so the difficulty is to avoid naming a cause that stands
// out only by chance.
package why
