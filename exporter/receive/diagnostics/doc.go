// Package diagnostics tracks what the receiver finds in the traces of each service. It counts the results, tests them for common
// mistakes in the instrumentation, and logs and publishes the outcome. Package tracesummary defines that outcome and its warnings.
//
// The receiver and the check command both use a [Tracker], so a saved trace file gets the same report as a live service.
package diagnostics
