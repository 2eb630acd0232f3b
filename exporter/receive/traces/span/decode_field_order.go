package span

import (
	"slices"
	"sync/atomic"
)

// Neither protobuf nor JSON gives fields an order, so a resource or scope can follow its records.
// Both decide how a record is decoded, so such records wait in their encoded form. SDKs send the
// resource and the scope first, so their records never wait.

const (
	// maxHeldBytes limits the size of the waiting records of all requests together. Above the limit,
	// records are decoded with what is known about their resource and scope so far.
	maxHeldBytes = 64 << 20
	// minHeldBytes is how many bytes each request may hold, even if maxHeldBytes is exceeded.
	minHeldBytes = 512 << 10
	// heldRecordOverhead estimates the memory of a heldRecord without its data.
	heldRecordOverhead = 96
)

// recordQueue tracks the current resource and scope of a request, and holds the spans or log records
// that wait for them.
type recordQueue struct {
	decode func(record []byte, scope string, from *Resource) error
	total  *atomic.Int64 // bytes that all requests hold

	from       *Resource
	hasService bool    // the resource has a service name
	scope      *string // a pointer, so that the waiting records see a name that follows them
	held       []heldRecord
	size       int64
	overflow   bool // the current resource has exceeded the limit, so its records no longer wait
}

type heldRecord struct {
	data  []byte
	scope *string
}

func (q *recordQueue) startResource() {
	q.from = newResource(nil)
	q.hasService = false
	q.overflow = false
}
func (q *recordQueue) startScope() { q.scope = new(string) }

// mergeResource adds attributes to the current resource. Protobuf merges a message that is repeated.
func (q *recordQueue) mergeResource(attrs attributes) {
	if q.from.attrs != nil {
		// Keep one value for each attribute that is read, so that the work does not grow with each repetition.
		all := slices.Concat(q.from.attrs, attrs)
		attrs = nil
		for _, name := range resourceAttributes {
			if a := all.get(name); a != nil {
				attrs = append(attrs, *a)
			}
		}
	}
	q.from.set(attrs)
	q.hasService = attrs.get("service.name") != nil
}

// mustWait reports whether the next record has to wait for its resource, its scope or earlier records.
func (q *recordQueue) mustWait() bool {
	if q.overflow {
		return false
	}
	return len(q.held) > 0 || *q.scope == "" || !q.hasService
}

// reserve reports whether there is room to hold a record of the given size. If there is not, it decodes
// the waiting records, and the caller must decode the record itself.
func (q *recordQueue) reserve(size uint64) (ok bool, err error) {
	needed := int64(min(size, maxHeldBytes)) + heldRecordOverhead
	q.size += needed
	q.overflow = q.total.Add(needed) > maxHeldBytes && q.size > minHeldBytes
	if q.overflow {
		return false, q.flush()
	}
	return true, nil
}

// hold keeps a record for which reserve has found room.
func (q *recordQueue) hold(record []byte) { q.held = append(q.held, heldRecord{record, q.scope}) }

// add decodes a record, or holds it if it has to wait.
func (q *recordQueue) add(record []byte) error {
	if q.mustWait() {
		ok, err := q.reserve(uint64(cap(record)))
		if ok {
			q.hold(record)
		}
		if ok || err != nil {
			return err
		}
	}
	return q.decode(record, *q.scope, q.from)
}

// endScope decodes the waiting records, unless they also wait for their resource.
func (q *recordQueue) endScope() error {
	if !q.hasService {
		return nil
	}
	return q.flush()
}

// flush decodes the waiting records.
func (q *recordQueue) flush() error {
	defer q.discard()
	for i, r := range q.held {
		q.held[i] = heldRecord{}
		if err := q.decode(r.data, *r.scope, q.from); err != nil {
			return err
		}
	}
	return nil
}

// discard drops the waiting records and frees their share of the limit.
func (q *recordQueue) discard() {
	if q.size > 0 {
		q.total.Add(-q.size)
		q.held = nil
		q.size = 0
	}
}
