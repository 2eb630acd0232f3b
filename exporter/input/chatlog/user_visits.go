package chatlog

import "github.com/bot-exporter/bot-exporter/exporter/input/spool"

// userVisits records the chats of each user. It keeps them in a Sorter, so that its memory does not grow with the number of users.
type userVisits struct {
	spool.Sorter
	chats int // those in which a row names a user
}

// add records the users who wrote in each of the chats, except for the anonymous user.
func (v *userVisits) add(chats [][]entry, anonymous string) error {
	for _, chat := range chats {
		previous := anonymous
		for i := range chat {
			m := &chat[i]
			if m.role != roleUser || m.user == previous {
				continue
			}
			if previous == anonymous {
				v.chats++
			}
			previous = m.user
			if err := v.Add(spool.Key{hash(m.user), int64(v.chats)}, nil); err != nil {
				return err
			}
		}
	}
	return nil
}

// anyReturns reports whether a user wrote in more than one chat.
func (v *userVisits) anyReturns() (bool, error) {
	var previous spool.Key
	found := false
	err := v.Each(func(key spool.Key, _ []byte) error {
		found = found || key[0] == previous[0] && key[1] != previous[1]
		previous = key
		return nil
	})
	return found, err
}
