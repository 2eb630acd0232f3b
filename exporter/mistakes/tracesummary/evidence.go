package tracesummary

import (
	"fmt"
	"math/bits"
)

// Check names a property of a service's traces that a receiver tests repeatedly, for example on each LLM call or each turn.
type Check string

// These are the checks. Each is named after the problem that makes it fail. The values must not change, because streams hold them.
const (
	NoCalls              Check = "no_activity"
	CallWithoutTokens    Check = "call_without_tokens"
	Sampling             Check = "sampling"
	StatedSampling       Check = "stated_sampling"
	ChatsNotEnabled      Check = "chats_not_enabled"
	CallOutsideTurn      Check = "no_conversation"
	NoUser               Check = "no_user"
	SharedConversation   Check = "shared_conversation"
	ConnectionTurn       Check = "connection_turn"
	SeveralMessages      Check = "several_messages"
	TurnWithoutCalls     Check = "turn_without_calls"
	CallAfterTurn        Check = "call_after_turn"
	ToolLoopInCall       Check = "tool_loop_in_call"
	LostCall             Check = "lost_call"
	UncountedTool        Check = "uncounted_tool"
	AnswerWithoutMessage Check = "answer_without_message"
	StrayHandover        Check = "stray_handover"
	UnlistedHandoverTool Check = "unlisted_handover_tool"
	UnknownScale         Check = "unknown_scale"
	MissingParent        Check = "missing_parent"
)

// historyLength is the number of results that Evidence remembers.
const historyLength = 64

// Evidence holds the recent results of a check. Times are in Unix milliseconds.
type Evidence struct {
	Failures uint64 `json:"failures,omitzero,string"` // has one bit for each result; the lowest bit is the newest result
	Results  uint8  `json:"results"`                  // number of results in Failures
	Last     int64  `json:"last"`                     // time of the newest result
	LastPass int64  `json:"last_pass,omitzero"`       // 0 if the check has never passed
	// Passed is set if the check has passed in the receiver that made the results. LastPass also covers other receivers.
	Passed bool `json:"passed,omitzero"`
	// Settled is set once the first failure is so old that the spans which could disprove it would have arrived.
	Settled bool `json:"settled,omitzero"`
}

// Add records a result.
func (e *Evidence) Add(failed bool, at int64) {
	e.Failures <<= 1
	e.Results = min(e.Results+1, historyLength)
	e.Last = at
	if failed {
		e.Failures |= 1
	} else {
		e.LastPass = at
		e.Passed = true
	}
}

// Retract turns the newest failure into a pass.
func (e *Evidence) Retract() {
	e.Failures &= e.Failures - 1
	e.LastPass = e.Last
	e.Passed = true
}

// merge combines the evidence of two receivers. The newer results count, so a fix that one receiver has seen clears the warning.
func (e Evidence) merge(o Evidence) Evidence {
	if o.Last >= e.Last {
		e, o = o, e
	}
	e.LastPass = max(e.LastPass, o.LastPass)
	e.Settled = e.Settled || o.Settled
	return e
}

// Failing reports whether the newest result is a failure.
func (e Evidence) Failing() bool { return e.Failures&1 != 0 }

// alwaysFails reports whether the check has failed at least n times and has never passed. It suits properties that a correct service
// shows only in some of its traces. After a pass, only a whole day of failures counts, which is likely to be a regression.
func (e Evidence) alwaysFails(n int) bool {
	run := bits.TrailingZeros64(^e.Failures)
	if e.LastPass != 0 {
		return run == historyLength && e.Last-e.LastPass > Retention.Milliseconds()
	}
	return run >= n
}

// oftenFails reports whether at least a quarter of the recent results are failures, and the problem does not seem to be fixed. It
// suits properties that a correct service shows in almost all of its traces.
//
// The problem seems fixed once the current run of passes is more than twice as long as any run between two failures. If every result
// was a failure, the first pass therefore clears the warning. If passes and failures alternate, the warning stays.
func (e Evidence) oftenFails() bool {
	failures := bits.OnesCount64(e.Failures)
	isRare := 4*failures < int(e.Results)
	isIsolated := failures == 1 && e.Results > 1
	if failures == 0 || isRare || isIsolated {
		return false
	}
	current := bits.TrailingZeros64(e.Failures)
	longest := 0
	for rest := e.Failures >> current >> 1; rest != 0; {
		run := bits.TrailingZeros64(rest)
		longest = max(longest, run)
		rest = rest >> run >> 1
	}
	return current <= 2*longest
}

// hasLargeGap reports whether more than a quarter of the recent results are failures, and at least n of them. Unlike with
// oftenFails, their order does not matter. If there are only failures, one fewer is enough.
func (e Evidence) hasLargeGap(n int) bool {
	if !e.Passed {
		return e.alwaysFails(max(1, n-1))
	}
	failures := bits.OnesCount64(e.Failures)
	return failures >= n && 4*failures > int(e.Results)
}

// share describes the recent failures, as in "5 of 14".
func (e Evidence) share() string {
	return fmt.Sprintf("%d of %d", bits.OnesCount64(e.Failures), e.Results)
}
