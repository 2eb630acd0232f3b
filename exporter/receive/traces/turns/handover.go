package turns

import (
	"slices"
	"strings"

	"github.com/bot-exporter/bot-exporter/collectors/event"
	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// HandoverTools lists common names of tools that request a handover to a human agent.
var HandoverTools = []string{
	"transfer_to_human", "transfer_to_human_agent", "handoff_to_human", "hand_over_to_human", "escalate_to_human", "request_human",
	"talk_to_human", "connect_to_human",
	"transfer_to_live_agent", "transfer_to_operator", "human_handoff", "human_handover", "live_agent_handoff", "escalate_to_support",
	"create_support_ticket",
}

var (
	// toolSuffixes lists the words with which frameworks extend a tool's name. LibreChat, for example,
	// appends "_mcp_" and the name of the server. Other suffixes change the meaning, as in
	// request_human_approval or transfer_to_human_resources.
	toolSuffixes = []string{"tool", "mcp", "post", "async", "function", "action"}
	// otherVerbs lists the words that change the meaning of the name that follows them.
	otherVerbs = []string{"cancel", "can", "should", "check", "is", "get", "undo", "end", "no", "not", "before", "after"}
)

// HandoverToolMatcher returns a function that reports whether a tool is in the list. It ignores
// case and word separators, and the prefixes and suffixes that frameworks add to a name.
func HandoverToolMatcher(tools []string) func(tool string) bool {
	wordCounts := map[string]int{} // indexed by the name without separators
	longest := 0
	for _, name := range tools {
		words, _ := span.ToolWords(name)
		joined := strings.Join(words, "")
		wordCounts[joined] = max(wordCounts[joined], len(words))
		longest = max(longest, len(joined))
	}
	return func(tool string) bool {
		words, qualified := span.ToolWords(tool)
		for first := range words {
			if first > 0 && !qualified[first] && slices.Contains(otherVerbs, words[first-1]) {
				continue
			}
			joined := ""
			for last := first; last < len(words) && len(joined) < longest; last++ {
				joined += words[last]
				count := wordCounts[joined]
				// A single word, such as "support", is too common to match after just any prefix.
				startsName := count > 1 || first == 0 || qualified[first]
				if count == 0 || !startsName {
					continue
				}
				if last+1 == len(words) || slices.Contains(toolSuffixes, words[last+1]) {
					return true
				}
			}
		}
		return false
	}
}

// botState holds what the assembler has learned about a bot's instrumentation.
type botState struct {
	hasTurns     bool
	hasToolSpans bool
	// earlyHandovers holds the latest calls to a handover tool whose turn has not arrived.
	earlyHandovers []earlyHandover
	lastHandover   uint64 // start time of the turn that requested a handover most recently
}

// earlyHandover is a call to a handover tool that was counted without a turn.
type earlyHandover struct {
	trace, conversation key
	at                  uint64
}

const (
	// maxBots limits the number of bots with a botState.
	maxBots           = 1000
	maxEarlyHandovers = 32
)

func (a *Assembler) stateOf(bot string) *botState {
	state, ok := a.bots.Get(bot)
	if !ok {
		state = &botState{}
		a.bots.Put(strings.Clone(bot), state, maxBots)
	}
	return state
}

// Handover is a turn's request for a human agent.
type Handover struct {
	Turn *Turn
	Step *Step
	At   uint64
}

// findHandovers adds the handover requests of the counted spans to out, at most one per turn. It
// prefers the span of the tool to the model's request for the tool.
func (a *Assembler) findHandovers(done []*node, out *Completed, isHandoverTool func(tool string) bool) {
	add := func(t *Turn, s *Step, at uint64) {
		if !t.handoverRequested {
			t.handoverRequested = true
			a.stateOf(t.conversation.bot).lastHandover = t.start
			out.Handovers = append(out.Handovers, Handover{t, s, at})
		}
	}
	var stray []*node
	for _, n := range done {
		a.trackApproval(n, isHandoverTool)
		switch {
		case n.Kind() != event.ToolCalled || !isHandoverTool(span.ToolOf(n)), n.resumesHandover:
		case n.turn != nil:
			add(n.turn, n.Step, n.Start())
		default:
			state := a.stateOf(n.Bot())
			state.earlyHandovers = slices.Delete(state.earlyHandovers, 0, max(0, len(state.earlyHandovers)+1-maxEarlyHandovers))
			state.earlyHandovers = append(state.earlyHandovers, earlyHandover{n.trace.key, keyOf(n.chat.id), n.Start()})
			stray = append(stray, n)
		}
	}
	for _, n := range done {
		isInnerSpan := n.parent != nil && n.parent.turn == n.turn
		if n.turn == nil || isInnerSpan {
			continue
		}
		state := a.stateOf(n.Bot())
		if i := slices.IndexFunc(state.earlyHandovers, n.turnEncloses); i >= 0 {
			add(n.turn, n.Step, state.earlyHandovers[i].at)
			state.earlyHandovers = slices.Delete(state.earlyHandovers, i, i+1)
		}
	}
	for _, n := range done {
		switch {
		case n.turn == nil || n.Kind() != event.LLMCalled:
		case slices.ContainsFunc(n.RequestedTools(), isHandoverTool):
			add(n.turn, n.Step, n.End())
		case slices.ContainsFunc(n.ranTools, isHandoverTool) && !n.resumesHandover:
			add(n.turn, n.Step, n.Start())
		}
	}
	for _, n := range stray { // a turn at about that time may have counted the handover in another way
		last := a.stateOf(n.Bot()).lastHandover
		n.strayHandover = last == 0 || n.Start() >= last+uint64(toolTimeout)
	}
}

// trackApproval follows a handover that waits for the user's approval. One turn requests it, and the next turn runs the tool before
// it calls the model. The spans must be passed in the order of their turns.
func (a *Assembler) trackApproval(n *node, isHandoverTool func(tool string) bool) {
	t := n.turn
	if t == nil {
		return
	}
	isTool := n.Kind() == event.ToolCalled && isHandoverTool(span.ToolOf(n))
	if isTool || slices.ContainsFunc(n.ranTools, isHandoverTool) {
		recent := a.recentTurns[t.conversation]
		i := slices.Index(recent, t)
		n.resumesHandover = n.precedesCalls && i > 0 && recent[i-1].handoverPending
		t.handoverPending = isTool && n.EndedByControlFlow()
	}
	if slices.ContainsFunc(n.RequestedTools(), isHandoverTool) && n.IsChatCall() {
		t.handoverPending = true
	}
}

// turnEncloses reports whether a call to a handover tool was made during the turn of the span n, in
// the span's trace or conversation.
func (n *node) turnEncloses(h earlyHandover) bool {
	t := n.turn
	if h.at < t.start || h.at > max(t.end, n.End()) {
		return false
	}
	if h.conversation == keyOf(t.conversation.id) {
		return true
	}
	return h.conversation == keyOf("") && h.trace == n.trace.key
}
