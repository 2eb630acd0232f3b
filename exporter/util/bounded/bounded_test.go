package bounded

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// abc returns a Map with the entries a=1, b=2 and c=3.
func abc() *Map[string, int] {
	m := &Map[string, int]{}
	m.Put("a", 1, 3)
	m.Put("b", 2, 3)
	m.Put("c", 3, 3)
	return m
}

func describe(m *Map[string, int]) string {
	var entries []string
	for key, value := range m.All() {
		entries = append(entries, fmt.Sprint(key, "=", value))
	}
	return strings.Join(entries, " ")
}

func TestFullMapEvictsTheLeastRecentlyUsedEntry(t *testing.T) {
	for want, use := range map[string]func(*Map[string, int]){
		"b=2 c=3 d=4": func(m *Map[string, int]) { m.Peek("a") },
		"c=3 a=1 d=4": func(m *Map[string, int]) { m.Get("a") },
		"c=3 a=9 d=4": func(m *Map[string, int]) { m.Put("a", 9, 3) },
		"a=1 c=3 d=4": func(m *Map[string, int]) { m.Delete("b") },
	} {
		t.Run(want, func(t *testing.T) {
			m := abc()
			use(m)
			m.Put("d", 4, 3)
			require.Equal(t, want, describe(m))
			require.Equal(t, 3, m.Len())
		})
	}
}

func TestMakeRoomDeletesOnlyExpiredEntriesOfAFullMap(t *testing.T) {
	for name, c := range map[string]struct {
		limit, expiredUpTo int
		fits               bool
		want               string
	}{
		"not full":     {4, 3, true, "a=1 b=2 c=3"},
		"none expired": {3, 0, false, "a=1 b=2 c=3"},
		"some expired": {3, 2, true, "c=3"},
		"all expired":  {3, 3, true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			m := abc()
			require.Equal(t, c.fits, m.MakeRoom(c.limit, func(v int) bool { return v <= c.expiredUpTo }))
			require.Equal(t, c.want, describe(m))
		})
	}
}

func TestLookupsReturnTheValueOrZero(t *testing.T) {
	for key, want := range map[string]int{"b": 2, "x": 0} {
		value, ok := abc().Get(key)
		require.Equal(t, want, value)
		require.Equal(t, want != 0, ok)
		require.Equal(t, want, abc().Peek(key))
	}
}

func TestIterationCanStopEarly(t *testing.T) {
	calls := 0
	abc().All()(func(string, int) bool {
		calls++
		return false
	})
	require.Equal(t, 1, calls)
}
