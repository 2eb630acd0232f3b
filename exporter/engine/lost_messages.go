package engine

// earlyDeletionsSection is an optional checkpoint section that exists only during the first catch-up.
const earlyDeletionsSection = "early_deletions"

// countLost counts missing messages as lost, except for as many as were already deleted at the first start, and returns the
// number of lost messages. With a subject filter, nothing counts as lost, because the messages may have had other subjects.
func (e *Engine) countLost(missing uint64) uint64 {
	early := min(missing, e.earlyDeletions)
	e.earlyDeletions -= early
	if missing == early || len(e.status.stream.Subjects) > 0 {
		return 0
	}
	e.set.AddLost(missing - early)
	return missing - early
}
