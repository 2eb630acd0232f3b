package reportpage

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestReportRejectsTheSegmentParameterInEveryFormat(t *testing.T) {
	for format := range contentTypes {
		for _, query := range []string{"segment=acme", "segment=&segment=acme"} {
			t.Run(format+" "+query, func(t *testing.T) {
				inReportBubble(t, func(t *testing.T, s *reportServer) {
					w := s.get(query + "&format=" + format)
					require.Equal(t, http.StatusBadRequest, w.Code)
					require.Contains(t, w.Body.String(), "Segments table, or use --segment with the commands why, chats and verdict")
					require.Empty(t, w.Header().Get("Content-Disposition"), "the message must not be saved as a report")
				})
			})
		}
	}
}

func TestReportAcceptsAnEmptySegmentAndUnknownParameters(t *testing.T) {
	for _, query := range []string{"segment=", "segment", "utm_source=mail", "segments=acme"} {
		t.Run(query, func(t *testing.T) {
			inReportBubble(t, func(t *testing.T, s *reportServer) {
				require.Equal(t, http.StatusOK, s.get(query).Code)
			})
		})
	}
}
