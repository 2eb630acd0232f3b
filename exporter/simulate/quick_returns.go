package simulate

// quickReturns holds the users of one bot's channel who have just left a chat and are about to open
// another. Such a user takes the place of the user who was drawn for a new chat, so quick returns
// change neither the number of chats nor what happens in them.
type quickReturns struct {
	queue taskQueue // earliest time of each return; task.index is the user's index in the users field
	users slab[returningUser]
}

// returningUser holds the fields that identify a user in a chat's events.
type returningUser struct {
	id, language string
	device       *device
}

// maxReturnDelay is how long after its earliest time a return can still happen. If a channel is so
// quiet that no chat starts in that period, the user does not return.
const maxReturnDelay = 15 * 60 * second

// planQuickReturn randomly decides whether the user who is leaving c opens another chat within
// minutes. If c has no chat.ended event, it is still open by then.
func (s *Simulator) planQuickReturn(c *chat) {
	if c.test || !s.habits.chance(quickReturnShare) {
		return
	}
	r := &c.botChannel.returns
	r.queue.push(task{s.now + s.habits.wait(150, 0.8), r.users.put(&returningUser{c.user, c.language, c.device})})
}

// assignQuickReturn gives the new chat c to a returning user, if a return is due.
func (s *Simulator) assignQuickReturn(c *chat) {
	r := &c.botChannel.returns
	for len(r.queue) > 0 && r.queue[0].at <= s.now {
		due := r.queue.pop()
		if u := r.users.remove(due.index); s.now-due.at <= maxReturnDelay {
			c.user = u.id
			c.language = u.language
			c.device = u.device
			return
		}
	}
}
