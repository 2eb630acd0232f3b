package span

import (
	"hash/maphash"
	"strings"
)

// stringCache lets spans share the short strings that they repeat, such as the names of operations
// and models. A new string replaces the older string in its slot.
type stringCache [256]string

const maxCachedString = 64 // bytes

var textSeed = maphash.MakeSeed()

// get returns b as a string, with any invalid UTF-8 replaced.
func (c *stringCache) get(b []byte) string {
	if len(b) > maxCachedString {
		return strings.ToValidUTF8(string(b), "\uFFFD")
	}
	slot := &c[maphash.Bytes(textSeed, b)%uint64(len(c))]
	if *slot != string(b) {
		*slot = strings.ToValidUTF8(string(b), "\uFFFD")
	}
	return *slot
}
