package span

import (
	"slices"
	"strings"
)

// conversationNames and generalNames cover ID attributes that belong to no particular framework.
// They are separate conventions because their precedence differs. An attribute that names a
// conversation is more specific than session.id, which can span several conversations.
var (
	conversationNames = convention{
		names: map[Field][]string{
			Chat: slices.Concat(idAttributes("", "conversation", "chat"), []string{"chat.id", metadataConversation}),
		},
	}
	generalNames = convention{
		names: map[Field][]string{
			// Some logging libraries put the operating system's thread into thread_id, so it must not
			// override session.id. The attribute thread.id always has that meaning and is never read.
			Chat: slices.Concat(idAttributes("", "thread", "session"), []string{"gen_ai.session.id"}),
			User: slices.Concat([]string{"gen_ai.user.id", "enduser.pseudo.id", "llm.user"}, idAttributes("", "user"), []string{"end_user_id"}),
		},
	}
)

var (
	// sessionAttributes can identify a visit rather than a conversation. Browser monitoring copies
	// session.id to all spans of a visit, and several LLM instrumentations use it for the conversation.
	sessionAttributes = []string{"session.id", "session_id", "sessionId"}
	// genericAttributes are also found on requests that merely load or change a conversation.
	genericAttributes = slices.Concat(sessionAttributes, idAttributes("", "conversation", "chat", "thread"), []string{"chat.id"})
)

// HasIncidentalID reports whether the span's conversation ID alone does not suggest a chat. An example is the session.id that browser
// monitoring adds to HTTP requests and database queries.
func (s *Span) HasIncidentalID() bool {
	_, attribute := s.Conversation()
	if !IsGenericAttribute(attribute) {
		return false
	}
	return s.httpMethod() != "" || strings.Contains(s.scope, "instrumentation")
}

// IsSessionAttribute reports whether an attribute can identify a visit rather than a conversation.
func IsSessionAttribute(name string) bool { return slices.Contains(sessionAttributes, name) }

// IsGenericAttribute reports whether an attribute with a conversation ID is also found on spans that handle no message.
func IsGenericAttribute(name string) bool { return slices.Contains(genericAttributes, name) }
