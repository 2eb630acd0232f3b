package timetext

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// One resolver reads the times in order, so that its cached offset must end before each change.
func TestResolverFollowsChangesOfTheClocks(t *testing.T) {
	zone, err := time.LoadLocation("America/Chicago")
	require.NoError(t, err)
	r := NewResolver(zone)
	for _, c := range []struct {
		text, utc string
		result    Result
	}{
		{"2026-01-15 12:00", "18:00", Exact}, {"2026-01-16 12:00", "18:00", Exact},
		{"2026-03-08 01:59", "07:59", Exact}, {"2026-03-08 02:00", "08:00", Skipped}, {"2026-03-08 03:00", "08:00", Exact},
		{"2026-07-15 12:00", "17:00", Exact}, {"2026-03-08 01:59", "07:59", Exact},
		{"2026-11-01 00:59", "05:59", Exact}, {"2026-11-01 01:00", "06:00", Repeated}, {"2026-11-01 02:00", "08:00", Exact},
		{"2026-11-01 01:30 CDT", "06:30", Exact}, {"2026-11-01 01:30 CST", "07:30", Exact},
		{"2026-04-15 12:00 CST", "18:00", Exact}, {"2026-09-15 12:00 CST", "18:00", Exact},
		{"2026-11-15 12:00 Europe/Rome", "11:00", Exact}, {"2026-10-25 02:30 Europe/Rome", "00:30", Repeated},
		{"2026-01-15 12:00 UTC", "12:00", Exact}, {"2026-01-15T12:00:00Z", "12:00", Exact},
		{"2026-01-15 12:00 IST", "", UnknownZone}, {"2026-01-15 12:00 Europe/Nowhere", "", UnknownZone},
		{"2026-02-29 12:00", "", NoSuchDate}, {"3 April", "", NoSuchDate},
	} {
		s, _ := Scan(c.text)
		got, result := r.Resolve(&s, Unknown)
		assert.Equal(t, c.result, result, c.text)
		if c.utc != "" {
			assert.Equal(t, c.utc, got.UTC().Format("15:04"), c.text)
		}
	}
}

func TestAmbiguousAbbreviationsHaveNoOffset(t *testing.T) {
	for name := range strings.FieldsSeq("AST BST CDT CST GST IST PST SST") {
		assert.True(t, Ambiguous(name), name)
	}
	for name := range abbreviations {
		assert.False(t, Ambiguous(name), name)
	}
}
