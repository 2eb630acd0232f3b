// Package why finds what failing chats, replies or calls have in common, in order to explain an alert or a change in a KPI.
// Start with Investigate, which reads the events (read_stream.go) and answers a question.
//
// A "case" is one such chat, reply or call, and a "bad" case is one that failed. The "factors" of a
// case are its attributes, such as its channel, topic or model (see chats.DimensionValue).
//
//   - A Question says which measure of package chats explains an alert or a KPI (failure_kinds.go, questions.go).
//   - Cases derives the cases and their factors from the records of package chats (collect_cases.go, chat_attributes.go).
//   - Explain (explain.go) marks the bad cases. For amounts such as response times, the limit follows from the baseline (thresholds.go).
//     It then searches for factors that have more bad cases than before (find_causes.go) and returns an Answer (answer.go).
//     It estimates when the problem began (find_onset.go), and then picks the factors (rank_candidates.go) with the strongest
//     evidence (evidence_scores.go) among the weighted cases (weighted_sample.go).
//   - The comparison leaves out earlier outages (earlier_outages.go), and the time after the problem has ended (find_end.go).
//   - If that finds nothing, a new version is compared with the versions that ran at the same time (compare_releases.go).
//   - If nothing stands out, a release is named if the problem began with it (full_releases.go). An attribute that every chat has is
//     never named (universal_attributes.go).
//   - One user is named if that user's chats make up most of the rise (single_user.go).
//   - If the start is given, each channel that no cause explains is also searched alone (channel_causes.go).
//   - Summarize reduces the answer to the cause of one channel, for notifications (summary.go).
//   - A fall in traffic has no bad cases, so it is compared with earlier days instead (missing_chats.go).
//   - A rise that recurs at the same local time on earlier days is a Pattern, not a Cause (daily_patterns.go).
//   - The Answer also says who is affected (affected_groups.go), how abandoned chats ended (chat_endings.go), and whether more
//     events are rejected than before (rejected_events.go).
//
// Many factors and start times are tried, so the difficulty is to avoid naming a cause that stands
// out only by chance.
package why
