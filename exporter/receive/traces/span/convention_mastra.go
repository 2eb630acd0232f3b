package span

// mastra covers the attributes that Mastra adds to the GenAI conventions: github.com/mastra-ai/mastra.
// In Mastra's memory, a thread is a conversation, and the resource that owns it is usually a user.
var mastra = convention{
	names: map[Field][]string{
		Chat: {"mastra.metadata.threadId"},
		User: {"mastra.metadata.userId", "mastra.metadata.resourceId"},
	},
}
