package turns

import (
	"hash/maphash"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// signature identifies a kind of work. An application handles each user message in the same way,
// whereas it generates a title at another endpoint, in another span or with another model.
type signature struct {
	name                   span.NameDigest
	scope, activity, model string
}

func (s signature) key() key { return key(maphash.Comparable(keySeed, s)) }

// signature returns the hash of the span's signature. Within a request to the application, only the
// endpoint matters.
func (n *node) signature() key {
	if n.request != nil && n.request.endpoint != span.ModelEndpoint {
		return signature{name: n.request.endpoint}.key()
	}
	s := signature{name: n.ownName, scope: n.Scope(), activity: n.DedupKey()}
	if n.IsChatCall() {
		s.model = span.ModelOf(n)
	}
	return s.key()
}
