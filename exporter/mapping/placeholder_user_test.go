package mapping

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestPlaceholderIsNoUser(t *testing.T) {
	for name, c := range map[string]struct {
		story              []string
		users, recontacted int
	}{
		"two visitors":    {[]string{"0s message.user user=guest", "2h message.user chat=8 user=guest"}, 2, 0},
		"a login":         {[]string{"0s message.user user=00000000-0000-0000-0000-000000000000", "1m message.user user=ada"}, 1, 0},
		"after the login": {[]string{"0s message.user user=ada", "1m message.user user=unknown"}, 1, 0},
		"0 is a real ID":  {[]string{"0s message.user user=0", "2h message.user chat=8 user=0"}, 1, 1},
	} {
		t.Run(name, func(t *testing.T) {
			counted, _ := tell(t, c.story)
			assert.Equal(t, c.users, counted.total("bot_users_new_total"), "new users")
			assert.Equal(t, c.recontacted, counted.total("bot_chats_recontacted_total"), "repeat contacts")
		})
	}
}
