// Package dedup makes each LLM call, tool call and agent run count once, although several
// instrumentations may report it, and their spans may arrive in any order and in different requests.
package dedup
