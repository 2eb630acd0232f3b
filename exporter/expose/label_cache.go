package expose

import "slices"

// labelCache holds the encoded labels of the previous series. Consecutive series share most of
// their labels, so only the labels from the first difference onward have to be encoded again.
type labelCache struct {
	write func(dst []byte, label int, id uint32) []byte // appends one label
	b     []byte
	ends  []int // for each label, the offset in the buffer b at which it ends
	ids   []uint32
}

// start resets the cache for a new family.
func (p *labelCache) start(labels int, write func(dst []byte, label int, id uint32) []byte) {
	p.write = write
	p.b = p.b[:0]
	p.ends = slices.Grow(p.ends[:0], labels)[:labels]
	p.ids = nil
}

// encode returns the encoded labels for the given value IDs. The result is valid until the next
// call.
func (p *labelCache) encode(ids []uint32) []byte {
	same := 0
	for same < len(p.ids) && p.ids[same] == ids[same] {
		same++
	}
	if same < len(ids) {
		p.b = p.b[:0]
		if same > 0 {
			p.b = p.b[:p.ends[same-1]]
		}
	}
	for i := same; i < len(ids); i++ {
		p.b = p.write(p.b, i, ids[i])
		p.ends[i] = len(p.b)
	}
	p.ids = ids
	return p.b
}
