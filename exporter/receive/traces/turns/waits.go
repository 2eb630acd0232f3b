package turns

import "time"

// Wait describes the spans of one service that wait for a parent span.
type Wait struct {
	Traces  int
	Longest time.Duration
	// Repeated is set if several traces of one conversation wait. The user has then written again, so the earlier turn has probably ended.
	Repeated bool
}

const (
	// minReportedWait leaves out most spans whose parent arrives with the next batch.
	minReportedWait = 4 * time.Second
	// maxWaitSearch limits the number of spans that one call of Waits visits.
	maxWaitSearch = 20_000
)

// Waits returns, by service, the spans that are waiting for a parent span at the given time in Unix nanoseconds. It leaves out spans that
// would not produce any event. If very many spans wait, it examines only some of them.
func (a *Assembler) Waits(now int64) map[string]Wait {
	type source struct {
		conversation
		scope string // two instrumentations may report one turn in two traces
	}
	waits := map[string]Wait{}
	seen := map[*traceTree]bool{}
	sources := map[source]bool{}
	budget := maxWaitSearch
	for _, n := range a.deadlines {
		budget--
		if budget < 0 {
			break
		}
		waited := time.Duration(now - n.firstArrivalAt)
		if waited < minReportedWait || n.isFinalRoot() || !n.mayProduceEvents(&budget) {
			continue
		}
		w := waits[n.Bot()]
		w.Longest = max(w.Longest, waited)
		if !seen[n.trace] {
			of := source{conversation{n.Bot(), n.trace.conversation}, n.Scope()}
			w.Traces++
			if of.id != "" && sources[of] {
				w.Repeated = true
			}
			seen[n.trace] = true
			sources[of] = true
		}
		waits[n.Bot()] = w
	}
	return waits
}

// mayProduceEvents reports whether a waiting span or one of its descendants is relevant to the metrics. Each span that it visits reduces
// the budget.
func (n *node) mayProduceEvents(budget *int) bool {
	*budget--
	if *budget < 0 || n.Step == nil || n.counted {
		return false
	}
	if n.IsActivity() || n.canStartTurn() {
		return true
	}
	for _, child := range n.children {
		if child.mayProduceEvents(budget) {
			return true
		}
	}
	return false
}
