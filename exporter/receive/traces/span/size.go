package span

import "unsafe"

// Size estimates the bytes of heap memory that a decoded span occupies, including its share of its
// resource. It does not include the [Step] that is made from the span. The result can change when
// more spans of the resource are decoded or when the span is translated, so a caller that subtracts
// it from a total must remember it.
func (s *Span) Size() int64 {
	n := allocated(int(unsafe.Sizeof(*s))) + allocated(len(s.id)) + allocated(len(s.parent)) + allocated(len(s.name)) + len(s.scope) +
		s.attrs.size() + allocated(cap(s.events)*int(unsafe.Sizeof(spanEvent{}))) + allocated(cap(s.links)*int(unsafe.Sizeof("")))
	for _, e := range s.events {
		n += allocated(len(e.name)) + e.attrs.size()
	}
	for _, id := range s.links {
		n += allocated(len(id))
	}
	return int64(n + s.resource.size/max(s.resource.spans, 1))
}

func (attrs attributes) size() int {
	n := allocated(cap(attrs) * int(unsafe.Sizeof(attribute{})))
	for i := range attrs {
		n += allocated(len(attrs[i].text))
		if !attrs[i].sharedName {
			n += allocated(len(attrs[i].name))
		}
	}
	return n
}

// allocated rounds a size up, about as Go's allocator does.
func allocated(size int) int { return (size + size/16 + 7) &^ 7 }
