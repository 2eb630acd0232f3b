package span

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestPackKeepsSpansWithUnusualIDs(t *testing.T) {
	for name, traceID := range map[string]string{
		"base64": "CvdlGRbNQ92ESOshHIAxnA==", "printable": "61626364", "long": strings.Repeat("ab", 200),
	} {
		t.Run(name, func(t *testing.T) {
			from := newResource(nil)
			id := func(span string) string { return ShortenID(traceID + "/" + span) }
			stored := repack(t, []*Span{{id: id("01"), resource: from}, {id: id("02"), parent: id("01"), resource: from}})
			require.NotEmpty(t, stored[0].id)
			require.NotEqual(t, stored[0].id, stored[1].id)
			require.Equal(t, stored[0].id, stored[1].parent)
		})
	}
}
