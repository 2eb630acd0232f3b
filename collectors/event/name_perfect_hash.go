package event

import "strconv"

// nameTable is a perfect hash table that maps field names or kind names to their indexes. The
// tables are built at startup from fields and kinds, so each name is spelled in only one place.
//
// In benchmarks, an ordinary hash table made decoding 5% slower, and a Go map made decoding and
// applying events 7% slower overall.
type nameTable struct {
	mul  uint32
	slot [256]struct {
		name string
		at   uint8
	}
}

// These tables look up the JSON keys at the top level of an event, in data and in data.agent. The
// kindNames table looks up event kinds.
var (
	attributeNames = fieldNames("")
	dataNames      = fieldNames("data")
	agentNames     = fieldNames("data.agent")
	kindNames      = newNameTable(func(yield func(string, uint8)) {
		for _, k := range Kinds() {
			yield(k.String(), uint8(k))
		}
	})

	fAgent = dataNames.find("agent")
)

// fieldNames returns the lookup table for the keys of one JSON object. The argument is the object's
// path: "data", "data.agent", or "" for the top level. If several fields share a name, as the two
// fields named score do, the name maps to the first of them.
func fieldNames(in string) *nameTable {
	return newNameTable(func(yield func(string, uint8)) {
		seen := map[string]bool{}
		for i := 1; i < len(fields); i++ {
			if f := &fields[i]; f.In == in && !seen[f.Name] {
				seen[f.Name] = true
				yield(f.Name, uint8(i))
			}
		}
	})
}

// newNameTable builds a lookup table of the names and indexes that the given iterator yields. It
// tries different hash multipliers until no two names share a slot.
func newNameTable(each func(yield func(name string, at uint8))) *nameTable {
	var keys []uint32
	each(func(name string, _ uint8) { keys = append(keys, hashKey(name)) })
	const golden = 0x9e3779b1
	n := &nameTable{mul: golden}
	for tried := 1; !n.collisionFree(keys); tried++ {
		if tried == 1<<20 {
			panic("BUG: two names have the same length and the same first, middle and last byte, multipliers tried: " + strconv.Itoa(tried))
		}
		n.mul = uint32(2*tried+1) * golden
	}
	each(func(name string, at uint8) {
		s := &n.slot[hashKey(name)*n.mul>>24]
		s.name = name
		s.at = at
	})
	return n
}

// collisionFree reports whether every key hashes to a different slot.
func (n *nameTable) collisionFree(keys []uint32) bool {
	var taken [len(n.slot)]bool
	for _, k := range keys {
		slot := k * n.mul >> 24
		if taken[slot] {
			return false
		}
		taken[slot] = true
	}
	return true
}

// hashKey packs the length and the first, middle and last bytes of a non-empty name into one
// number. If two names in a table have the same key, newNameTable panics.
func hashKey(name string) uint32 {
	l := len(name)
	return uint32(l) | uint32(name[0])<<8 | uint32(name[l/2])<<16 | uint32(name[l-1])<<24
}

// find returns the index for name, or 0 if name is unknown.
func (n *nameTable) find(name string) uint8 {
	if name == "" {
		return 0
	}
	if s := &n.slot[hashKey(name)*n.mul>>24]; s.name == name {
		return s.at
	}
	return 0
}
