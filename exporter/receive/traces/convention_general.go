package traces

import "slices"

// conversationNames and generalNames cover ID attributes that belong to no particular framework.
// They are separate conventions because their precedence differs. An attribute that names a
// conversation is more specific than session.id, which can span several conversations.
var (
	conversationNames = convention{
		names: map[field][]string{
			chat: slices.Concat(idAttributes("", "conversation", "chat"), []string{"chat.id", metadataConversation}),
		},
	}
	generalNames = convention{
		names: map[field][]string{
			// Some logging libraries put the operating system's thread into thread_id, so it must not
			// override session.id. The attribute thread.id always has that meaning and is never read.
			chat: slices.Concat(idAttributes("", "thread", "session"), []string{"gen_ai.session.id"}),
			user: slices.Concat([]string{"gen_ai.user.id", "enduser.pseudo.id", "llm.user"}, idAttributes("", "user"), []string{"end_user_id"}),
		},
	}
)
