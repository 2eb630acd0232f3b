package dedup

import (
	"context"
	"errors"
)

// Delivery tracks whether the events of one request were stored in JetStream. If a later request
// drops a span as a duplicate of a span in this request, it must not report success until this
// request's events are stored.
type Delivery struct {
	done         chan struct{}
	stored       bool
	dependencies map[*Delivery]bool // earlier deliveries that must succeed
}

// NewDelivery returns a delivery that is in progress.
func NewDelivery() *Delivery {
	return &Delivery{done: make(chan struct{})}
}

func (d *Delivery) dependOn(other *Delivery) {
	if other != d {
		if d.dependencies == nil {
			d.dependencies = map[*Delivery]bool{}
		}
		d.dependencies[other] = true
	}
}

func (d *Delivery) failed() bool {
	select {
	case <-d.done:
		return !d.stored
	default:
		return false
	}
}

// Finish records the outcome of the request and then waits for the deliveries that it depends on.
// It returns an error if any of them failed.
func (d *Delivery) Finish(ctx context.Context, err error) error {
	d.stored = err == nil
	close(d.done)
	needs := d.dependencies
	d.dependencies = nil // free the references, because a Delivery stays in memory long after its request
	if err != nil {
		return err
	}
	for other := range needs {
		select {
		case <-other.done:
			if !other.stored {
				return errors.New("a concurrent request that reported the same calls failed")
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return nil
}

// AlreadyStored is a Delivery that has already succeeded. It is used for spans that are already
// stored, such as those from the span stream, so that their duplicates need not wait.
var AlreadyStored = func() *Delivery {
	d := NewDelivery()
	d.stored = true
	close(d.done)
	return d
}()
