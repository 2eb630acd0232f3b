// Package turns assembles classified spans into conversation turns, and finds their handovers and
// votes. rules.go decides which turn a span belongs to. The rules read each span as it was
// classified, because spans are deduplicated only once their turn is complete.
package turns
