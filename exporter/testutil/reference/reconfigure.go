package reference

// reconfigure applies new settings from the next message on. Existing counts and admitted label
// values are kept.
//
// Decision: If the time zone changes, the current day ends at the next midnight in the new zone.
func (f *model) reconfigure(opt Options) {
	f.opt = opt
	for id, messages := range f.days {
		delete(f.days, id)
		id.day = f.dayOf()
		f.days[id] = messages
	}
}

// moveToPair relabels a user, and the user's message count for the day, with the (bot, channel)
// pair p. This is needed if the user was counted under "__other__" until a cardinality limit was
// raised. u is nil if the user has no record yet.
func (f *model) moveToPair(id userKey, u *user, p pair) {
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

// currentPair returns the current values of a chat's bot and channel labels. They can differ from
// c.pair if a cardinality limit was raised after the chat opened.
//
// Decision: Events within a chat use the current labels, but the chat's end is counted under the
// labels it was opened with.
func (f *model) currentPair(c *chat) pair { return f.pairOf(c.key.Bot, c.key.Channel) }

// latest truncates a list to the given maximum length by dropping elements from the front.
func latest[T any](list []T, limit int) []T { return list[max(0, len(list)-limit):] }
