package turns

import (
	"slices"

	"github.com/bot-exporter/bot-exporter/exporter/receive/traces/span"
)

// httpRequest is an HTTP server span. A request has at most one turn per conversation.
type httpRequest struct {
	key, trace   key
	turns        smallMap[conversation, *Turn]
	end          uint64
	conversation key             // hash of the span's own conversation ID
	endpoint     span.NameDigest // digest of the span's name, which consists of the method and the route
	hasCaller    bool            // the span has a parent in the calling process

	idAttribute, userAttribute string // the attributes that provide the span's own conversation ID and user ID
}

// enclosingRequest returns the HTTP request that the span is or belongs to, or nil. A span that
// starts long after the request and its own parent have ended has merely inherited their context.
func (n *node) enclosingRequest() *httpRequest {
	if n.IsRequest() {
		return &httpRequest{
			key: n.key, trace: n.trace.key, end: n.End(), conversation: keyOf(n.chat.id), endpoint: n.ownName, hasCaller: n.Span.ParentID() != "",
			idAttribute: n.chat.attribute, userAttribute: n.user.attribute,
		}
	}
	if n.parent == nil || n.parent.request == nil {
		return nil
	}
	end := n.parent.request.end
	if n.parent.Step != nil {
		end = max(end, n.parent.End())
	}
	if n.Start() >= end+minUserPause {
		return nil
	}
	return n.parent.request
}

// remember records that a turn is part of the request, which may be nil.
func (r *httpRequest) remember(t *Turn) {
	if r != nil {
		r.turns.put(t.conversation, t)
	}
}

// servesApplication reports whether r, which may be nil, is a request from a user to the
// application. Otherwise, it may be a call that the turn t has sent through an LLM gateway.
func (r *httpRequest) servesApplication(t *Turn) bool {
	if r == nil || r.endpoint == span.ModelEndpoint {
		return false
	}
	return !r.hasCaller || r.trace != t.trace
}

// isConnection reports whether the span covers a whole WebSocket connection.
func (n *node) isConnection() bool {
	if !n.IsServer() {
		return false
	}
	isMessage := func(child *node) bool { return child.Step != nil && child.IsSocketMessage() }
	return n.IsUpgrade() || slices.ContainsFunc(n.children, isMessage)
}
