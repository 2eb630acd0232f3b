package report

import "github.com/bot-exporter/bot-exporter/collectors"

// unrecordedBucket is the signal that a KPI lacks on the days that an earlier release wrote. See history.RecordedBucket.
var unrecordedBucket = &collectors.Signal{Name: "histogram buckets", Reason: unrecordedReason}

// unrecordedReason continues a sentence after "because".
const unrecordedReason = "the history has waits from release 0.11.0 or earlier, which did not record the service level"

// markUnrecorded notes that a cell has no value, because the history lacks the bucket of some of its observations.
func (result *Result) markUnrecorded(c cell) {
	if result.unrecorded == nil {
		result.unrecorded = map[cell]bool{}
	}
	result.unrecorded[c] = true
}
