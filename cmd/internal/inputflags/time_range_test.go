package inputflags

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// If the end of a time range is given as a day or a month, the range includes all of it. For
// example, --from=2026-03-15 with the end 2026-03 is valid and ends with March.
func TestParseTimeRangeIncludesTheLastDayOrMonth(t *testing.T) {
	rome, err := time.LoadLocation("Europe/Rome")
	require.NoError(t, err)
	for times, want := range map[[2]string]string{
		{"", ""}:                                         "0001-01-01T00:00:00Z 0001-01-01T00:00:00Z",
		{"2026-03-02", ""}:                               "2026-03-02T00:00:00+01:00 0001-01-01T00:00:00Z",
		{"", "2026-03"}:                                  "0001-01-01T00:00:00Z 2026-04-01T00:00:00+02:00",
		{"2026-03-15", "2026-03"}:                        "2026-03-15T00:00:00+01:00 2026-04-01T00:00:00+02:00",
		{"2026-03", "2026-03-15"}:                        "2026-03-01T00:00:00+01:00 2026-03-16T00:00:00+01:00",
		{"2026-03-15T12:00:00Z", "2026-03-15"}:           "2026-03-15T13:00:00+01:00 2026-03-16T00:00:00+01:00",
		{"2026-03-15T12:00:00Z", "2026-03-15T12:00:00Z"}: "2026-03-15T13:00:00+01:00 2026-03-15T13:00:00+01:00",
		{"2026-03-15", "2026-03-14"}:                     "--end=2026-03-14 must not be before --from=2026-03-15",
		{"2026-04", "2026-03"}:                           "--end=2026-03 must not be before --from=2026-04",
	} {
		t.Run(times[0]+" to "+times[1], func(t *testing.T) {
			span, err := ParseTimeRange(times[0], "end", times[1], rome)
			if err != nil {
				require.EqualError(t, err, want)
				return
			}
			require.Equal(t, want, span.From.Format(time.RFC3339)+" "+span.To.Format(time.RFC3339))
		})
	}
}
