package diagnostics

import "slices"

// maxDistinct is the number of chats or users of a service above which they are no longer counted. The metrics have the exact numbers.
const maxDistinct = 1000

// distinctSet is a sorted set of up to maxDistinct hashes. 32 bits of each hash are enough to count so few values.
type distinctSet []uint32

// add adds the hash of an ID, unless it is 0.
func (s *distinctSet) add(hash uint64) {
	if hash == 0 || len(*s) == maxDistinct {
		return
	}
	if i, found := slices.BinarySearch(*s, uint32(hash)); !found {
		*s = slices.Insert(*s, i, uint32(hash))
	}
}

// These are the numbers of consecutive messages in one conversation from which the conversation is taken to be shared by everybody.
const (
	sharedByUsers     = 3   // if it is the service's only conversation and has several users
	sharedByAnonymous = 10  // if it is the service's only conversation and has no user ID
	sharedInAnyCase   = 100 // more than one person writes in a trial
)

// conversationRun describes the consecutive user messages of a service that have the same conversation ID.
type conversationRun struct {
	conversation, user uint64 // hashes; the user is the first known user
	messages           int
	severalUsers       bool
	hadOthers          bool // the service has had other conversations
}

// add records a user message, and reports whether everybody seems to share its conversation.
func (r *conversationRun) add(conversation, user uint64) (shared bool) {
	if r.messages > 0 && conversation != r.conversation {
		*r = conversationRun{hadOthers: true}
	}
	if r.user == 0 {
		r.user = user
	}
	r.conversation = conversation
	if user != 0 && user != r.user {
		r.severalUsers = true
	}
	r.messages++
	switch {
	case !r.hadOthers && r.severalUsers:
		return r.messages >= sharedByUsers
	case !r.hadOthers && r.user == 0:
		return r.messages >= sharedByAnonymous
	}
	return r.messages >= sharedInAnyCase
}
