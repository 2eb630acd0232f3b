// Package span decodes OTLP requests and classifies their spans. It holds all knowledge of how
// instrumentations name their attributes, in one convention file for each.
//
// A [Decoder] reduces each span to the attributes that can affect an event, and [Pack] encodes the
// result for the span stream. [Classify] turns a [Span] into a [Step]. Two parts of the classification
// need several spans, so the caller runs them when it has those: [ReconcileOutcomes] and [ScoreScales.Decide].
package span
