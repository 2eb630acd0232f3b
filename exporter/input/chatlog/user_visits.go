package chatlog

// userVisits finds out whether any user has written in more than one chat.
type userVisits struct {
	chats      int           // the chats in which a user with an ID wrote
	lastChat   map[int64]int // the number of each user's chat, by the hash of the user ID; nil once a user has returned
	anyReturns bool
}

// add records the users who wrote in a chat, except for the anonymous user.
func (v *userVisits) add(chat []entry, anonymous string) {
	number := v.chats + 1
	for i := range chat {
		m := &chat[i]
		if v.anyReturns || m.role != roleUser || m.user == anonymous {
			continue
		}
		if v.lastChat == nil {
			v.lastChat = map[int64]int{}
		}
		user := hash(m.user)
		last := v.lastChat[user]
		v.lastChat[user] = number
		v.chats = number
		if last != 0 && last != number {
			v.anyReturns = true
			v.lastChat = nil
		}
	}
}
