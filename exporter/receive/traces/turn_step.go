package traces

// chatStep is a classified span together with its place in a conversation.
type chatStep struct {
	*classifiedStep
	// chat and user start as the span's own IDs. A span without them can adopt the IDs of related spans.
	chat, user identifier

	nearestChat   string
	turn          *turn
	ranTools      []string
	strayHandover bool
	merged        *mergedStep
}

// identifier is a conversation ID or user ID, and the attribute that provides it.
type identifier struct{ id, attribute string }

func newChatStep(classified *classifiedStep) *chatStep {
	s := &chatStep{classifiedStep: classified}
	s.chat.id, s.chat.attribute = s.Conversation()
	s.user.id, s.user.attribute = s.UserID()
	return s
}

// deduplicated returns the step as [Completed.Remember] has related it to other spans. Scores and deferred answers have no relations.
func (s *chatStep) deduplicated() *mergedStep {
	if s.merged == nil {
		return alone(s.classifiedStep)
	}
	return s.merged
}
