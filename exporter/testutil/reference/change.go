package reference

// change lets other settings hold from the next message on. What was counted stays, and so do label values that have a name.
//
// Decision: the day that runs ends at the next midnight of a new time zone.
func (f *fold) change(opt Options) {
	f.opt = opt
	for id, messages := range f.days {
		delete(f.days, id)
		id.day = f.dayOf()
		f.days[id] = messages
	}
}

// follow moves a user to the labels of a bot and channel that had none of their own until a limit was raised, with the messages of
// the day. The user is nil if none is known.
func (f *fold) follow(id userKey, u *user, p pair) {
	if u != nil {
		u.series.pair = p
	}
	for day, messages := range f.days {
		if day.userKey == id && day.pair != p {
			delete(f.days, day)
			day.pair = p
			f.days[day] += messages
		}
	}
}

// now returns the labels that the bot and channel of a chat have now.
//
// Decision: they hold for what happens in it. Its end is counted under those with which it opened.
func (f *fold) now(c *chat) pair { return f.pairOf(c.key.Bot, c.key.Channel) }

// latest returns the last so many of a list, which begins with the oldest.
func latest[T any](list []T, most int) []T { return list[max(0, len(list)-most):] }
