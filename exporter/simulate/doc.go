// Package simulate generates an endless stream of chatbot events for a shop and a bank, for demos, load tests and alert drills.
// The stream is deterministic, and golden tests keep it stable across releases. Changing the order or number of random draws
// changes all later events.
//
// A Simulator has its own clock, which starts at Config.Start and jumps to the next event on every call to Next. To generate two
// weeks of history, start two weeks ago and call Until with the present time. The chats that are open at that point form
// a plausible live state. No chats are open at the start, so the first hour lacks long chats, and all users appear new for a while.
//
// A live stream assigns its own stored times, which has these consequences:
//   - An event that is more than 24 hours older than its stored time is counted at the stored time, so published history must be
//     shorter than that. For longer history, use NDJSON, which includes the simulated stored times.
//   - The exporter's idle timeouts follow the stored time, so abandoned chats in published history stay open until they time out
//     in real time.
//   - A clock that runs faster than real time would produce future timestamps. Publish maps them to real time, which divides
//     durations and response times by Pace.Speed. To get more traffic with realistic durations, raise Config.ChatsPerHour instead.
//
// All events are valid, but the traffic is deliberately messy. Bots write first and are mostly ignored. Clicks are repeated as
// messages. Users change ratings and survey responses, sometimes after the chat, open two tabs, or report their device late. Human
// agents take up to an hour to respond, join without a request, and do not work at night. Events can arrive out of order.
// Users send several messages before they get one reply, and open a new chat within minutes of the last one. Many chats have no
// chat.ended event. Some chats have coarse timestamps, so that a question and its reply can have the same time.
// Config.OutageEvery adds outages, after which events arrive late.
//
// The shop reports each user's membership plan as the segment, on the first event of a chat. The bank reports no segments.
//
// About 30% of the events describe AI activity: agent results, LLM calls, tool calls, guardrail checks and evaluations. Every 12
// hours, each bot's LLM provider fails for a while and another provider takes over. Config.NoAI omits these events without changing
// any others.
//
// The package depends only on the event schema. It starts no goroutines, and only Publish reads the real clock. A Simulator is not
// safe for concurrent use.
package simulate
