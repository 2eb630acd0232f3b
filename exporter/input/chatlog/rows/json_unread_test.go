package rows

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMessagesInOtherListsAreCounted(t *testing.T) {
	for name, c := range map[string]struct {
		text         string
		read, unread int
	}{
		"lists next to a version":    {`{"version":1,"c1":[$Q,$A],"c2":[$L],"c3":[$L]}`, 2, 2},
		"a list before the rows":     {`{"version":1,"pinned":[$L],"data":[$Q,$A]}`, 2, 1},
		"archived chats":             {`{"version":1,"open":[{"messages":[$Q,$A]}],"archived":[{"messages":[$L]}]}`, 2, 1},
		"two lists in a chat":        {`[{"id":"x","messages":[$Q,$A],"live":[$L]},{"id":"y","live":[$L],"messages":[$Q,$A]}]`, 4, 2},
		"unfamiliar keys":            {`{"a":[{"wann":"2026-01-05 09:00","x":1,"y":2}],"b":[{"wann":"2026-01-05 09:01","x":1,"y":2}]}`, 1, 1},
		"a key that some rows lack":  {`{"data":[{"role":"user","time":1,"text":"q","x":1},$A],"more":[$L],"n":2}`, 2, 1},
		"a copy of a message":        {`[{"id":"x","last":$A,"messages":[$Q,$A]}]`, 2, 0},
		"a prompt inside a message":  {`[{"id":"x","messages":[$Q,{"role":"bot","time":2,"text":"a","input":[$L]}]}]`, 2, 0},
		"other objects in a wrapper": {`{"data":[$Q,$A],"users":[{"role":"admin","time":1,"name":"text"}]}`, 2, 0},
		"other objects in a chat":    {`[{"id":"x","messages":[$Q,$A],"users":[{"role":"admin","time":1}]}]`, 2, 0},
		"chats with the same keys":   {`[{"id":"u","chats":[{"role":"x","time":1,"text":"title","messages":[$Q,$A]}]}]`, 2, 0},
		"no time":                    {`{"data":[{"role":"user","text":"q","x":1}],"more":[{"role":"bot","text":"a","x":1}],"n":2}`, 1, 0},
		"two times":                  {`{"data":[{"time":1,"date":1,"a":1},{"time":2,"date":2,"a":1}],"more":[{"time":3,"date":3,"a":1}],"n":2}`, 2, 1},
		"too few common keys":        {`{"data":[{"time":1,"a":"x"},{"time":2,"a":"y"}],"more":[{"time":3,"a":"z"}],"n":2}`, 2, 0},
	} {
		t.Run(name, func(t *testing.T) {
			all := mustRead(t, replaced(expand(c.text), "$L", `{"role":"user","time":1767603700,"text":"later"}`))
			want := map[string]int{}
			if c.unread > 0 {
				want[SkipUnreadList] = c.unread
			}
			require.Len(t, all.rows, c.read)
			require.Equal(t, want, all.Skipped())
		})
	}
}

func TestEveryListOfMessagesWithRepliesIsRead(t *testing.T) {
	const turn = `{"timestamp":"2026-01-05T09:00:00Z","message":"q","reply":"a"}`
	all := mustRead(t, replaced(`{"550":[],"551":[$T,$T],"552":[$T]}`, "$T", turn), "chat.id", "reply")
	require.Equal(t, []string{"551¦a", "551¦a", "552¦a"}, all.rows)
	require.Equal(t, map[string]int{skipEmptyChat: 1}, all.Skipped())

	all = mustRead(t, `[{"timestamp":1,"message":"q","reply":"new","context":[`+turn+`]}]`, "reply")
	require.Equal(t, []string{"new"}, all.rows, "earlier turns in a row are not its messages")
}
