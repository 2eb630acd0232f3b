// Package rejections decides whether events are rejected more often than before, for the commands why and verdict.
package rejections

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/bot-exporter/bot-exporter/collectors/event"
)

const (
	// Tolerance is the factor by which rejections may become more frequent without counting as a rise.
	Tolerance = 2
	// MinRate is the number of rejected events per unit of traffic that never matters.
	MinRate = 0.002

	minEvidence = 3 // standard errors by which a rise must exceed the tolerance
)

// Class is a type of fault.
type Class struct {
	Kind   event.Kind // event.None if it could not be read
	Reason event.Reason
}

// Counts holds the numbers of rejected events in a period.
type Counts struct {
	ByClass map[Class]float64
	Traffic float64 // for example, the number of chats
}

func (c Counts) rate(class Class) float64 { return c.ByClass[class] / max(1, c.Traffic) }

// Rise is a class of rejections that has become more frequent.
type Rise struct {
	Class
	Expected float64 // the earlier number, scaled to the current traffic
	Now      float64
}

// RisenSince returns the classes that are clearly more frequent than in the median earlier period. Each class is tested alone,
// so that a steady flow of one fault cannot hide another.
func (c Counts) RisenSince(earlier ...Counts) (risen []Rise) {
	if len(earlier) == 0 {
		return nil
	}
	classes := slices.SortedFunc(maps.Keys(c.ByClass), func(a, b Class) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Reason, b.Reason))
	})
	for _, class := range classes {
		slices.SortStableFunc(earlier, func(a, b Counts) int { return cmp.Compare(a.rate(class), b.rate(class)) })
		old := earlier[(len(earlier)-1)/2]
		growth := max(1, c.Traffic) / max(1, old.Traffic)
		allowed := Tolerance * growth
		// This compares two Poisson counts on the square root scale, where each has a variance of 1/4.
		excess := math.Sqrt(c.ByClass[class]+0.375) - math.Sqrt(allowed*(old.ByClass[class]+0.375))
		evidence := 2 * excess / math.Sqrt(1+allowed)
		if evidence > minEvidence && c.rate(class) > MinRate {
			risen = append(risen, Rise{class, growth * old.ByClass[class], c.ByClass[class]})
		}
	}
	return risen
}
