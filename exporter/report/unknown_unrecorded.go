package report

import "github.com/bot-exporter/bot-exporter/collectors"

// unrecordedBucket is the signal that a KPI lacks on the days that an earlier release wrote. See history.RecordedBucket.
var unrecordedBucket = &collectors.Signal{Name: "histogram buckets", Reason: unrecordedReason}

// unrecordedOffers is missing if a response rate exceeds [collectors.KPI.UnknownAbove].
var unrecordedOffers = &collectors.Signal{
	Name: "CSAT survey offers", Reason: "there are more ratings than csat.offered events, so some surveys were not reported",
}

// unrecordedReason continues a sentence after "because".
const unrecordedReason = "the history has waits from release 0.11.0 or earlier, which did not record the service level"

// markUnrecorded notes that a cell has no value, because the data of a signal is incomplete.
func (result *Result) markUnrecorded(c cell, missing *collectors.Signal) {
	if result.unrecorded == nil {
		result.unrecorded = map[cell]*collectors.Signal{}
	}
	result.unrecorded[c] = missing
}
